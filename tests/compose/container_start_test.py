"""What the image does with variables that are not right, without an engine: the same scripts and programs."""

import os
import pathlib
import socket
import subprocess

import pytest
import yaml
from support import nodes

RUN = pathlib.Path(__file__).parents[2] / "compose/image/run"


@pytest.fixture
def start(tmp_path):
    (tmp_path / "config").mkdir()
    for part in ("bin", "libs"):
        (tmp_path / part).symlink_to(nodes.dist() / part)

    def run(**variables):
        """The message that ends it."""
        ended = subprocess.run(["sh", RUN], capture_output=True, text=True, timeout=30,
                               env={"PATH": os.environ["PATH"], "KRAFTLAB_TREE": str(tmp_path),
                                    "KRAFTLAB_MOUNTINFO": os.devnull, **variables})
        assert ended.returncode == 1, ended.stdout + ended.stderr
        return ended.stderr

    return run


def test_a_broker_whose_zookeeper_is_silent_is_told_all_at_once_in_its_own_words(start, tmp_path):
    message = start(KAFKA_BROKER_ID="1", KAFKA_ZOOKEEPER_CONNECT=f"127.0.0.1:{nodes.free_ports(1)[0]}",
                    KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS="100", KAFKA_LOG_DIRS=str(tmp_path / "data"),
                    KAFKA_ADVERTISED_LISTENERS="PLAINTEXT://kafka:9092")
    assert "ZooKeeper did not answer" in message
    for line in ("  KAFKA_PROCESS_ROLES: broker,controller", "  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER",
                 "  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093",
                 "  KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:9092,CONTROLLER://:9093",
                 "Remove these, which have no effect any more: KAFKA_ZOOKEEPER_CONNECT, KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS"):
        assert line in message.splitlines(), message
    assert "compose/one-broker/docker-compose.yml" in message


def test_quotes_that_belong_to_a_variable_are_named(start):
    message = start(KAFKA_NODE_ID='"1"', KAFKA_PROCESS_ROLES="broker,controller", KAFKA_CONTROLLER_LISTENER_NAMES="CONTROLLER",
                    KAFKA_CONTROLLER_QUORUM_VOTERS="1@localhost:9093", KAFKA_LISTENERS="PLAINTEXT://:9092,CONTROLLER://:9093")
    assert "The quotes are part of the value. Remove them: node.id=1" in message
    assert "KAFKA_NODE_ID" in message


def test_a_cluster_id_may_begin_with_a_dash(start, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as taken:  # the broker ends after the folder is formatted
        port, [controller] = taken.getsockname()[1], nodes.free_ports(1)
        start(CLUSTER_ID="-L6g3nShT-eMCtK--X86sw", KAFKA_NODE_ID="1", KAFKA_PROCESS_ROLES="broker,controller",
              KAFKA_CONTROLLER_LISTENER_NAMES="CONTROLLER", KAFKA_CONTROLLER_QUORUM_VOTERS=f"1@127.0.0.1:{controller}",
              KAFKA_LISTENERS=f"PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}",
              KAFKA_LOG_DIRS=str(tmp_path / "data"))
    assert "cluster.id=-L6g3nShT-eMCtK--X86sw" in (tmp_path / "data/meta.properties").read_text()


@pytest.mark.parametrize("name, change, cause", [("sasl", {"KAFKA_SASL_ENABLED_MECHANISMS": "GSSAPI"}, "GSSAPI is not"),
                                                 ("authorizer", {"KAFKA_AUTHORIZER_CLASS_NAME": "my.Authorizer"},
                                                  "KAFKA_AUTHORIZER_CLASS_NAME")])
def test_security_that_the_broker_lacks_is_refused_by_name(start, tmp_path, name, change, cause):
    file = pathlib.Path(__file__).with_name("files") / f"{name}.yml"
    variables = yaml.safe_load(file.read_text())["services"]["kafka"]["environment"] | change
    assert cause in start(**{key: str(value) for key, value in variables.items()}, KAFKA_LOG_DIRS=str(tmp_path / "data"))
