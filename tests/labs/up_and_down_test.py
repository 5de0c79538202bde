"""./lab up and the commands for its broker and the console, with the programs that are built already."""

import socket
import subprocess

import pytest

from support import nodes
from support.folders import BUILD, DIST, ROOT
from support.lab_script import Lab


@pytest.fixture
def lab(tmp_path):
    made = Lab(tmp_path)
    yield made
    made("down")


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
    assert "already up" in lab("up", "--port", str(port)).stdout

    down = lab("down")
    assert down.returncode == 0 and down.stdout.startswith("Stopped."), down
    assert lab("status").returncode == 3
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", port))

    assert lab("up", "--port", str(port)).returncode == 0
    read = nodes.tool("kafka-console-consumer.sh", *server, "--from-beginning", "--max-messages", "1")
    assert read.stdout == "Hello, Kafka\n"


def test_the_first_program_has_the_brokers_commands_until_the_labs_are_built(lab):
    address = lab.up()
    (lab.build / "kraftlab").unlink()
    (lab.build / "kraftlab-first").symlink_to(BUILD / "kraftlab-first")
    assert f"listens on {address}" in lab("status").stdout
    assert {"Build: quick", "Build: release"} & set(lab("status").stdout.splitlines())
    assert "Kafka Server started" in lab("logs").stdout
    refused = lab("reset-broker")
    assert refused.returncode == 1 and "run again with --yes" in refused.stderr
    assert (lab.state / "broker/data").exists()
    assert lab("reset-broker", "--yes").stdout.startswith("Stopped.")
    assert not (lab.state / "broker/data").exists() and not (lab.state / "console/pid").exists()


def test_a_broker_that_a_release_started_is_found_and_stopped(lab):
    lab.up()
    lab("down")
    command = [DIST / "bin/kafka-server-start.sh", lab.state / "broker/server.properties"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True) as broker:
        try:
            assert any(b"Kafka Server started" in line for line in broker.stdout)
            (lab.state / "broker/pid").write_text(f"{broker.pid}\n")
            assert f"pid {broker.pid}," in lab("status").stdout
            assert lab("down").stdout.startswith("Stopped.")
            assert broker.poll() is not None
        finally:
            broker.kill()


def test_a_pid_that_another_program_has_by_now_is_left_alone(lab):
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, start_new_session=True) as other:
        for folder in (lab.state / "broker", lab.state / "console"):
            folder.mkdir(parents=True)
            (folder / "pid").write_text(f"{other.pid}\n")
        assert lab("down").stdout == "The broker is not running.\n"
    assert other.returncode == 0


def test_a_new_checkout_answers_without_a_build(lab):
    (lab.build / "kraftlab").unlink()
    assert [lab(command).returncode for command in ("status", "down", "logs")] == [3, 0, 1]
    assert not lab.state.exists()


def test_a_tap_passes_requests_on_and_takes_its_console_with_it(lab):
    address, port = lab.up(), nodes.free_block(1)
    command = [ROOT / "lab", "tap", address, "--port", str(port)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, **lab.options) as tap:
        try:
            assert tap.stdout.readline().startswith("Console: http://127.0.0.1:")
            assert any(str(port) in line for line in tap.stdout)
            assert nodes.tool("kafka-topics.sh", "--bootstrap-server", f"127.0.0.1:{port}", "--list").returncode == 0
        finally:
            tap.terminate()
        assert tap.wait(timeout=60) == 0
    assert not (lab.state / "console/pid").exists()
