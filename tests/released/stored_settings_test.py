"""The broker starts with the settings that a release stored or shipped."""

import re
import subprocess
import tarfile
from pathlib import Path

import pytest
import yaml

from released.make_settings import STORED
from support import nodes

HERE = Path(__file__).parent


def git(*words):
    """Runs in the checkout of the tests, because the programs may be those of a package, which has no history."""
    return subprocess.check_output(["git", *words], cwd=HERE.parents[1], text=True)


def test_dynamic_settings_apply_although_a_file_cannot_have_them(tmp_path):
    with tarfile.open(HERE / "1984dbc0/settings.tar.xz") as archive:
        archive.extractall(tmp_path)
    with nodes.Kraftlab(tmp_path) as node:
        options = ("--bootstrap-server", node.bootstrap, "--describe", "--all", "--broker", "1")
        described = nodes.tool("kafka-configs.sh", *options, check=True).stdout
    assert STORED.items() <= dict(re.findall(r"(?m)^  ([\w.]+)=(\S*)", described)).items()


def kraft_nodes_in_compose_files(commit):
    """The properties of each node, with the defaults of the files' variables."""
    for path in git("ls-tree", "-r", "--name-only", commit, "compose").splitlines():
        if path.endswith("/docker-compose.yml"):
            text = re.sub(r"\$\{\w+:-([^}]*)\}", r"\1", git("show", f"{commit}:{path}"))
            for service in yaml.safe_load(text)["services"].values():
                if "KAFKA_PROCESS_ROLES" in (variables := service.get("environment", {})):
                    yield {
                        name.removeprefix("KAFKA_").lower().replace("_", "."): value
                        for name, value in variables.items()
                        if name.startswith("KAFKA_")
                    }


@pytest.mark.parametrize("commit", sorted(file.parent.name for file in HERE.glob("*/files.tar.xz")))
def test_the_compose_files_of_a_release_are_accepted(commit, tmp_path):
    all_properties = list(kraft_nodes_in_compose_files(commit))
    assert all_properties
    for number, properties in enumerate(all_properties):
        node = nodes.Kraftlab(tmp_path / str(number))
        node.properties = properties | {"log.dirs": node.data}
        node.write_properties()
        node.format()  # It validates the settings as a start does.
