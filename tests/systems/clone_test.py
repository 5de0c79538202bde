"""A clone as Git for Windows makes it, and the dev container."""

import json
import re
import subprocess

import pytest

from support.folders import ROOT


def git(*words):
    done = subprocess.run(["git", *words], cwd=ROOT, capture_output=True)
    if done.returncode != 0 and not (ROOT / ".git").exists():
        pytest.skip("this is no clone")
    assert done.returncode == 0, done.stderr
    return done.stdout.decode()


def test_with_autocrlf_only_the_scripts_of_cmd_get_crlf(tmp_path):
    git("-c", "core.autocrlf=true", "-c", "core.symlinks=false", "checkout-index", "-a", f"--prefix={tmp_path}/")
    entries = [line.split(None, 3) for line in git("ls-files", "-sz").split("\0")[:-1]]
    stored = git("hash-object", "--no-filters", *(tmp_path / name for *_, name in entries)).split()
    changed = {name for (_, blob, _, name), now in zip(entries, stored, strict=True) if blob != now}
    assert changed == {name for *_, name in entries if name.endswith((".bat", ".cmd"))} != set()
    assert b"\r\n" in (tmp_path / "tests/windows_files/bom-answers.txt").read_bytes()
    assert "./lab up" in subprocess.run([tmp_path / "lab", "help"], text=True, capture_output=True).stdout


def test_windows_can_hold_every_file():
    names = git("ls-files", "-z").split("\0")[:-1]
    refused = re.compile(r'[<>:"\\|?*]|[. ](/|$)|(^|/)(con|prn|aux|nul|com\d|lpt\d)([./]|$)', re.IGNORECASE)
    assert [name for name in names if refused.search(name)] == []
    assert len({name.lower() for name in names}) == len(names)


def test_the_dev_container_is_the_workbench():
    container = json.loads((ROOT / ".devcontainer.json").read_text())
    workbench = (ROOT / "compose/workbench.yml").read_text()
    assert f"dockerfile: {container['build']['dockerfile']}\n" in workbench
    assert "workspaceMount" not in container  # a clone in a volume has no local folder to mount
    state = container["containerEnv"]["KRAFTLAB_STATE"].replace("${containerWorkspaceFolder}", "/kraftlab")
    assert "..:/kraftlab\n" in workbench and f"KRAFTLAB_STATE: {state}\n" in workbench
