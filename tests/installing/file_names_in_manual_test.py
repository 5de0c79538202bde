"""The manual's commands install the new release, although an earlier one's files are in the same folder."""

import re

import pytest

from support.folders import ROOT

FILES = {
    "deb": "kraftlab_{}_amd64.deb",
    "whl": "kraftlab-{}-py3-none-manylinux_2_36_x86_64.whl",
    "tar.gz": "kraftlab-{}-linux-x86_64.tar.gz",
}


@pytest.mark.parametrize("kind", FILES)
@pytest.mark.parametrize("suffix", ["", "+2400.g1234abcd"], ids=["tagged", "untagged"])
def test_a_command_names_only_the_file_of_the_new_release(kind, suffix, tmp_path):
    """The shell puts 0.10.0 before 0.9.0, and apt installs the last of its files."""
    earlier, new = (tmp_path / FILES[kind].format(version + suffix) for version in ("0.9.0", "0.10.0"))
    earlier.touch()
    new.touch()
    [pattern] = re.findall(rf"(kraftlab\S*\.{re.escape(kind)})`", (ROOT / "notes/manual/installing.md").read_text())
    assert list(tmp_path.glob(pattern.replace("VERSION", "0.10.0"))) == [new]
