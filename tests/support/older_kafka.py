"""Apache Kafka 4.3, the release before kraftlab's: its jars, its broker, and a tour with either release's client."""

import pathlib
import subprocess

import pytest

from support import nodes
from support.folders import ROOT

OLDER, CURRENT = "4.3.0", "4.4.0"


def older_jars() -> pathlib.Path:
    """Skips the test if the jars of tests/clients/pom.xml could not be fetched."""
    jars = nodes.libs() and nodes.libs().parent / f"kafka-{OLDER}"
    if not jars or not jars.is_dir():
        pytest.skip(f"the jars of Kafka {OLDER} are not here")
    return jars


class OlderKafka(nodes.Node):
    name = f"kafka-{OLDER}"

    def format(self) -> None:
        words = ["format", "-t", nodes.CLUSTER_ID, "-c", self.file, *self.format_options]
        nodes.run(nodes.java("kafka.tools.StorageTool", *words, jars=older_jars()), check=True)

    def start_command(self) -> list[str]:
        return nodes.java("kafka.Kafka", self.file, jars=older_jars())


def use_java_client(bootstrap: str, version: str) -> None:
    """Runs clients/java/Tour.java, which checks its own results."""
    jars = older_jars() if version == OLDER else None
    command = nodes.java(str(ROOT / "tests/clients/java/Tour.java"), bootstrap, jars=jars)
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert (done.returncode, done.stdout) == (0, f"kafka-clients {version}\n"), done.stderr
