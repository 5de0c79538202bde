"""kafka-first-tools stands in for kafka-tools while `./lab up` still builds the rest on a new machine."""

import shutil
import subprocess

import pytest

from support import nodes
from support.first_build import stand_in_for_the_build
from support.folders import BUILD


@pytest.fixture
def young_tree(tmp_path):
    """A distribution tree as it is when the first message is sent."""
    shutil.copytree(nodes.dist(), tmp_path / "kafka", symlinks=True, ignore=shutil.ignore_patterns("logs", "kafka-tools"))
    shutil.copy(BUILD / "kafka-first-tools", tmp_path)
    stand_in_for_the_build(tmp_path, "kafka/libs/kafka-tools")
    return tmp_path / "kafka/bin"


def test_a_first_message_needs_no_more(young_tree, tmp_path, monkeypatch):
    monkeypatch.setenv("KRAFTLAB_DIST", str(young_tree.parent))

    def run(tool, *arguments, said=""):
        return subprocess.run([young_tree / f"{tool}.sh", "--bootstrap-server", node.bootstrap, *arguments],
                              input=said, capture_output=True, text=True, timeout=60)
    with nodes.Kraftlab(tmp_path / "node") as node:  # formatted by the tools of that tree, too
        assert run("kafka-console-producer", "--topic", "hello", said="Hello, Kafka\n").returncode == 0
        read = run("kafka-console-consumer", "--topic", "hello", "--from-beginning", "--max-messages", "1")
        assert read.stdout == "Hello, Kafka\n"
        assert "hello\n" in run("kafka-topics", "--list").stdout
        assert nodes.tool("kafka-topics", "--version").stderr == ""
        assert not (young_tree / "../libs/kafka-tools").exists()
        later = run("kafka-get-offsets", "--topic", "hello")
        assert (later.stdout, later.stderr) == ("hello:0:1\n", "lab build\n")
