"""A released data folder keeps its users, ACLs and tokens, and one of ZooKeeper's mode its topics."""

import json
import tarfile
from pathlib import Path

import pytest

from released.make_secured_data import LINE, secured_broker_in, tool_as
from support import nodes
from support.security import PASSWORDS
from support.zookeeper import OldBroker, ZooKeeper

ARCHIVES = sorted(Path(__file__).parent.glob("*/secured_data.tar.xz"))
READ = ["--topic", "orders", "--partition", 0, "--offset", 0, "--max-messages", 1, "--timeout-ms", 60_000]


@pytest.fixture(params=ARCHIVES, ids=lambda archive: archive.parent.name)
def folder(request, tmp_path):
    with tarfile.open(request.param) as archive:
        archive.extractall(tmp_path)
    return tmp_path


def test_the_user_with_the_acl_and_her_token_read_and_another_user_does_not(folder):
    token = json.loads((folder / "token.json").read_text())
    with secured_broker_in(folder) as node:
        anna = tool_as(node, "anna", PASSWORDS["anna"], "kafka-console-consumer.sh", *READ)
        with_token = tool_as(node, *token, "kafka-console-consumer.sh", *READ, is_token=True)
        boris = tool_as(node, "boris", PASSWORDS["boris"], "kafka-console-consumer.sh", *READ)
    assert (anna.stdout, with_token.stdout) == (f"{LINE}\n", f"{LINE}\n"), (anna, with_token)
    assert not boris.stdout and "TopicAuthorizationException" in boris.stderr, boris


def test_zookeeper_and_its_broker_have_their_topic(folder):
    with (
        ZooKeeper(folder / "zookeeper") as zookeeper,
        OldBroker(folder / "broker", zookeeper.address, {"broker.id": 0}) as broker,
        zookeeper.client() as client,
    ):
        assert "orders" in client.get_children("/brokers/topics")
        read = nodes.tool("kafka-console-consumer.sh", "--bootstrap-server", broker.bootstrap, *READ)
    assert read.stdout == f"{LINE}\n", read
