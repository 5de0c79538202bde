"""Testcontainers' own Kafka modules start the image, in Java and in Python."""

import os
import pathlib
import subprocess

import pytest

from compose.compose_test import receive, send
from support.engine import IMAGE, state
from support.folders import ROOT

HERE = pathlib.Path(__file__).parent
VERSIONED = "kraftlab:7.6.0"  # for KRaft, the Confluent modules read a version from the tag

pytestmark = [pytest.mark.long, pytest.mark.timeout(300, func_only=True)]

HOLDS_A_CONTAINER = """
import sys
from testcontainers.kafka import KafkaContainer

container = KafkaContainer(sys.argv[1])
with container.with_kraft() if sys.argv[2] == "kraft" else container as kafka:
    print(kafka.get_bootstrap_server(), flush=True)
    sys.stdin.read()
"""


def installed(function, versions, name):
    folder = state() / name
    script = f'source "{ROOT}/tests/support/install.sh"; "$@"'
    subprocess.run(["bash", "-c", script, "-", function, versions, folder], check=True)
    return folder


@pytest.fixture(scope="module")
def environment(engine):
    """Testcontainers pulls no image of its own, and reaches the container on this machine."""
    engine.docker("tag", IMAGE, VERSIONED)
    yield {
        **os.environ,
        "DOCKER_HOST": engine.host,
        "TESTCONTAINERS_RYUK_DISABLED": "true",
        "TESTCONTAINERS_CHECKS_DISABLE": "true",
        "TESTCONTAINERS_HOST_OVERRIDE": "127.0.0.1",
        "TESTCONTAINERS_CONNECTION_MODE": "docker_host",
    }
    engine.docker("rmi", VERSIONED)


@pytest.mark.parametrize("module", ["apache", "confluent", "old-zookeeper", "old-kraft"])
def test_java(environment, module, tmp_path):
    jars = installed("install_jars", HERE / "testcontainers_java/pom.xml", "testcontainers-jars")
    source = HERE / "testcontainers_java/RoundTrip.java"
    image = VERSIONED if module == "old-kraft" else IMAGE
    command = ["java", f"-Duser.home={tmp_path}", "-cp", f"{jars}/*", source, module, image]
    ended = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=240)
    assert (ended.returncode, ended.stdout) == (0, "hello\n"), ended.stderr[-6000:]


@pytest.mark.parametrize(("mode", "image"), [("zookeeper", IMAGE), ("kraft", VERSIONED)])
def test_python(environment, mode, image):
    venv = installed("install_python_packages", HERE / "requirements.txt", "testcontainers-venv")
    command = [venv / "bin/python", "-c", HOLDS_A_CONTAINER, image, mode]
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
        bootstrap = holder.stdout.readline().strip()
        assert bootstrap, "the container did not start"
        send(bootstrap, "orders", ["hello"])
        assert receive(bootstrap, "orders", 1) == ["hello"]
    assert holder.returncode == 0
