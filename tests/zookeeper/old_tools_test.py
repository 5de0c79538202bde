"""Kafka 2.8.2's own tools, on kraftlab and on ZooKeeper 3.5.9 with Kafka 2.8.2: the same output and znodes."""

import json
import re
import shlex

import pytest

from support.clusters import wait_until
from support.java_tools import JavaTools
from support.zookeeper import OldBroker, RealOldBroker, RealZooKeeper, ZooKeeper, old_jars

MAIN = {"topics": "kafka.admin.TopicCommand", "configs": "kafka.admin.ConfigCommand"}
COMMANDS = """
topics --list
topics --create --topic cities --partitions 2 --replication-factor 1 --config retention.ms=1000
topics --create --topic cities --partitions 1 --replication-factor 1
topics --create --topic cities --partitions 1 --replication-factor 1 --if-not-exists
topics --create --topic wide --partitions 1 --replication-factor 2
topics --create --topic gone --replica-assignment 7,7
topics --describe --topic cities
topics --describe --topic absent
topics --alter --topic cities --partitions 3
topics --alter --topic cities --partitions 1
topics --alter --topic cities --config cleanup.policy=compact
topics --describe --topics-with-overrides
topics --alter --topic cities --delete-config retention.ms
configs --alter --entity-type topics --entity-name cities --add-config segment.ms=7000,max.message.bytes=99
configs --alter --entity-type topics --entity-name cities --delete-config segment.ms
configs --describe --entity-type topics --entity-name cities
configs --alter --entity-type clients --entity-name 'a b' --add-config producer_byte_rate=1048576
configs --alter --entity-type users --entity-default --add-config request_percentage=12.5
configs --alter --user u --client c --add-config consumer_byte_rate=5
configs --describe --entity-type clients
configs --describe --entity-type users --entity-default
configs --describe --entity-type users --entity-type clients
configs --alter --entity-type brokers --entity-name 8 --add-config log.cleaner.threads=2
configs --describe --entity-type brokers --entity-name 8
topics --delete --topic gone
topics --delete --topic absent
topics --list
topics --describe
"""
OF_ONE_RUN = {"timestamp", "topic_id", "id", "port", "endpoints"}
# Only one of the two has these, or only for a while.
OWN = re.compile(r"/zookeeper/|/config/changes/|/latest_producer_id_block|/config/users/u$")


def znodes(client, path=""):
    """{path: (data, whether it is ephemeral)}, without what differs from run to run."""
    found = {}
    for name in client.get_children(path or "/"):
        child = f"{path}/{name}"
        if not OWN.match(child):
            data, stat = client.get(child)
            value = json.loads(data) if data else None
            if isinstance(value, dict):
                value = {key: type(one) if key in OF_ONE_RUN else one for key, one in value.items()}
            found[child] = (value, stat.ephemeralOwner != 0)
        found.update({} if child == "/config/changes" else znodes(client, child))
    return found


def settled(client):
    """Kafka 2.8.2's controller acts after the tool has ended."""
    if client.get_children("/admin/delete_topics"):
        return False
    for topic in client.get_children("/brokers/topics"):
        described = json.loads(client.get(f"/brokers/topics/{topic}")[0])
        states = [client.exists(f"/brokers/topics/{topic}/partitions/{p}/state") for p in described["partitions"]]
        if "topic_id" not in described or not all(states):
            return False
    return True


def transcript(tools, folder, zookeeper_kind, broker_kind):
    printed = {}
    with (
        zookeeper_kind(folder / "zookeeper") as zookeeper,
        broker_kind(folder / "broker", zookeeper.address, {"broker.id": 7}),
        zookeeper.client() as client,
    ):
        for number, line in enumerate(COMMANDS.strip().splitlines()):
            tool, *arguments = shlex.split(line)
            ended = tools.run(MAIN[tool], "--zookeeper", zookeeper.address, *arguments, timeout=90)
            printed[number, line] = (ended.code, re.sub(r"TopicId: \S+", "TopicId", ended.out))
            wait_until(lambda: settled(client), "the controller has acted")
        return printed, znodes(client)


@pytest.mark.long
def test_they_print_and_leave_the_same_on_both(tmp_path):
    tools = JavaTools(old_jars())
    ours, our_znodes = transcript(tools, tmp_path / "ours", ZooKeeper, OldBroker)
    real, real_znodes = transcript(tools, tmp_path / "real", RealZooKeeper, RealOldBroker)
    assert ours == real
    assert our_znodes == real_znodes
    assert "Partition: 2\tLeader: 7" in list(ours.values())[-1][1]


@pytest.mark.parametrize(
    "server", [ZooKeeper, pytest.param(RealZooKeeper, marks=pytest.mark.long)], ids=["kraftlab", "zookeeper"]
)
def test_srvr_has_the_lines_that_health_checks_look_for(server, tmp_path):
    with server(tmp_path) as zookeeper:
        lines = zookeeper.exchange(b"srvr").decode().splitlines()
        assert lines[0].startswith("Zookeeper version: 3.5.9-")
        assert lines[-2] == "Mode: standalone" and re.fullmatch(r"Node count: \d+", lines[-1])
        assert zookeeper.exchange(b"wchp") == b"wchp is not executed because it is not in the whitelist.\n"
