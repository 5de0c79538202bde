"""Apache Kafka 4.4, which is newer than kraftlab: its jars, its broker, and its Java client."""

import subprocess

import pytest

from support import nodes
from support.folders import ROOT

VERSION = "4.4.0"


def newer_jars():
    """Skips the test if the jars of tests/clients/pom.xml could not be fetched."""
    jars = nodes.libs() and nodes.libs().parent / f"kafka-{VERSION}"
    if not jars or not jars.is_dir():
        pytest.skip(f"the jars of Kafka {VERSION} are not here")
    return jars


class NewerKafka(nodes.Node):
    name = f"kafka-{VERSION}"

    def format(self):
        words = ["format", "-t", nodes.CLUSTER_ID, "-c", self.file]
        nodes.run(nodes.java("kafka.tools.StorageTool", *words, jars=newer_jars()), check=True)

    def start_command(self):
        return nodes.java("kafka.Kafka", self.file, jars=newer_jars())


def use_newer_client(bootstrap):
    """Runs clients/java/Tour.java, which checks its own results."""
    command = nodes.java(str(ROOT / "tests/clients/java/Tour.java"), bootstrap, jars=newer_jars())
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert (done.returncode, done.stdout) == (0, f"kafka-clients {VERSION}\n"), done.stderr
