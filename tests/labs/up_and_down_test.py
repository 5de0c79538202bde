"""./lab up, status and down, with the programs that are built already."""

import os
import socket
import subprocess

import pytest

from support import nodes
from support.folders import BUILD, DIST, ROOT
from support.learner import environment_of


@pytest.fixture
def lab(tmp_path):
    build = tmp_path / "build"
    build.mkdir()
    (build / "kafka").symlink_to(DIST)
    (build / "kraftlab").symlink_to(BUILD / "kraftlab")
    for target in ("distribution", "kraftlab"):
        (build / f".built-{target}").touch()
        os.utime(build / f".built-{target}", (2**32, 2**32))  # newer than every source
    environment = dict(environment_of(tmp_path), KRAFTLAB_BUILD=str(build), KRAFTLAB_CONSOLE_PORT="0")

    def run(*words):
        return subprocess.run([ROOT / "lab", *words], env=environment, text=True, capture_output=True)

    yield run
    run("down")


def test_a_broker_comes_up_shows_its_topics_and_keeps_them_when_it_is_down(lab):
    port = nodes.free_block(2)
    address = f"127.0.0.1:{port}"
    assert lab("status").returncode == 3
    up = lab("up", "--port", str(port))
    assert up.returncode == 0 and f"listens on {address}" in up.stdout, up
    assert "Console: http://127.0.0.1:" in up.stdout
    server = ("--bootstrap-server", address, "--topic", "hello")
    assert nodes.tool("kafka-console-producer.sh", *server, stdin="Hello, Kafka\n").returncode == 0
    status = lab("status")
    assert status.returncode == 0 and address in status.stdout and "\n  hello\n" in status.stdout, status
    assert "already up" in lab("up").stdout

    down = lab("down")
    assert down.returncode == 0 and down.stdout.startswith("Stopped."), down
    assert lab("status").returncode == 3
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", port))

    assert lab("up", "--port", str(port)).returncode == 0
    read = nodes.tool("kafka-console-consumer.sh", *server, "--from-beginning", "--max-messages", "1")
    assert read.stdout == "Hello, Kafka\n"
