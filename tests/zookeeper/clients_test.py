"""Port 2181 as ZooKeeper's clients meet it: kazoo, health checks, and bytes that no client would send."""

import json
import queue
import socket
import struct

import pytest
from kazoo import exceptions

from support import nodes
from support.clusters import wait_until
from support.zookeeper import OldBroker, ZooKeeper

CONNECT = struct.pack(">iiqiqi", 44, 0, 0, 1, 0, 16) + bytes(16)


@pytest.fixture(scope="module")
def zookeeper(tmp_path_factory):
    with ZooKeeper(tmp_path_factory.mktemp("zookeeper")) as started:
        yield started


@pytest.fixture(scope="module")
def broker(zookeeper, tmp_path_factory):
    with OldBroker(tmp_path_factory.mktemp("broker"), zookeeper.address, {"broker.id": 1}) as started:
        yield started


@pytest.fixture
def client(zookeeper, broker):
    with zookeeper.client() as connected:
        yield connected


def topics(broker, *arguments):
    return nodes.tool("kafka-topics.sh", "--bootstrap-server", broker.bootstrap, *arguments, check=True).stdout


def test_watches_tell_of_a_topic_that_was_made_through_a_broker(client, broker):
    events = queue.Queue()
    assert client.exists("/brokers/topics/seen", watch=events.put) is None
    topics(broker, "--create", "--topic", "seen")
    assert events.get(timeout=60).type == "CREATED"
    client.get("/brokers/topics/seen", watch=events.put)
    topics(broker, "--alter", "--topic", "seen", "--partitions", "2")
    assert events.get(timeout=60).type == "CHANGED"
    data, stat = client.get("/brokers/topics/seen", watch=events.put)
    assert json.loads(data)["partitions"] == {"0": [1], "1": [1]} and stat.version == 1
    assert json.loads(data)["topic_id"] in topics(broker, "--describe", "--topic", "seen")
    topics(broker, "--delete", "--topic", "seen")
    assert events.get(timeout=60).type == "DELETED"


def test_a_killed_broker_leaves_the_tree(client, zookeeper, tmp_path):
    seen = queue.Queue()
    client.ChildrenWatch("/brokers/ids", lambda ids: seen.put(sorted(ids)))
    assert seen.get(timeout=60) == ["1"]
    with OldBroker(tmp_path, zookeeper.address, {"broker.id": 0}) as second:
        assert seen.get(timeout=60) == ["0", "1"]
        assert json.loads(client.get("/controller")[0])["brokerid"] == 0
        second.kill()
        assert seen.get(timeout=60) == ["1"]
        assert json.loads(client.get("/controller")[0])["brokerid"] == 1


def test_pipelined_writes_are_answered_in_order_and_reach_the_broker(client, broker):
    names = [f"piped-{number:02}" for number in range(20)]
    created = [client.create_async(f"/brokers/topics/{name}", b'{"partitions":{"0":[1]}}') for name in names]
    listed = client.get_children_async("/brokers/topics")
    assert [one.get(timeout=60) for one in created] == [f"/brokers/topics/{name}" for name in names]
    assert set(names) <= set(listed.get(timeout=60))
    wait_until(lambda: set(names) <= set(topics(broker, "--list").split()), "the broker has them")


SCRAM = b'{"version":1,"config":{"SCRAM-SHA-256":"salt=c2FsdA==,stored_key=hunter2,server_key=a,iterations=4096"}}'
REFUSED = {
    "own": (lambda c: c.create("/app"), exceptions.UnimplementedError, "needs a real ZooKeeper"),
    "ephemeral": (lambda c: c.create("/consumers/a", ephemeral=True), exceptions.UnimplementedError, "an ephemeral"),
    "scram": (lambda c: c.create("/config/users/a", SCRAM), exceptions.UnimplementedError, "SCRAM users cannot"),
    "delete": (lambda c: c.delete("/controller"), exceptions.UnimplementedError, "kafka-topics.sh --delete"),
    "election": (lambda c: c.create("/admin/reassign_partitions"), exceptions.UnimplementedError, "--bootstrap-server"),
    "multi": (lambda c: c.transaction().commit(), exceptions.UnimplementedError, "operation 14 is refused"),
    "deep": (lambda c: c.create("/brokers/topics/a", b"[" * 900_000), exceptions.BadArgumentsError, "must look like"),
    "no_broker": (
        lambda c: c.create("/brokers/topics/a", b'{"partitions":{"0":[9]}}'),
        exceptions.BadArgumentsError,
        "broker 9",
    ),
    "setting": (
        lambda c: c.create("/config/topics/a", b'{"config":{"retention.ms":"soon"}}'),
        exceptions.BadArgumentsError,
        "Invalid value soon",
    ),
}


@pytest.mark.parametrize("request_, error, reason", REFUSED.values(), ids=REFUSED)
def test_a_refusal_has_its_reason_in_the_log(client, zookeeper, request_, error, reason):
    with pytest.raises(error):
        request_(client)
    wait_until(lambda: reason in zookeeper.log_text(), f"the log says {reason}")
    assert "hunter2" not in zookeeper.log_text()
    assert client.exists("/brokers/ids/1") and not client.exists("/brokers/topics/a")


def test_four_letter_words(client, zookeeper):
    assert zookeeper.exchange(b"ruok\n") == b"imok"
    stat = zookeeper.exchange(b"stat").decode()
    assert "Clients:\n /127.0.0.1:" in stat and "Mode: standalone\n" in stat
    assert b"\t/brokers/ids/1\n" in zookeeper.exchange(b"dump")
    assert b"zk_server_state\tstandalone\n" in zookeeper.exchange(b"mntr")
    assert client.server_version()[:2] == (3, 5)


@pytest.mark.parametrize(
    "after_connect, reason",
    [
        (struct.pack(">i", 1 << 20), "ZooKeeper's have at most 1048575"),
        (struct.pack(">iiii", 12, 1, 4, 1 << 30), "a length is beyond the end"),
    ],
    ids=["too_large", "cut_short"],
)
def test_a_wrong_frame_closes_only_its_connection(client, zookeeper, after_connect, reason):
    assert len(zookeeper.exchange(CONNECT + after_connect)) == 40  # the answer to the first frame
    wait_until(lambda: reason in zookeeper.log_text(), f"the log says {reason}")
    assert client.exists("/brokers/ids/1")


def test_a_silent_session_is_closed(tmp_path):
    with ZooKeeper(tmp_path, {"tickTime": 50}) as quick:
        assert struct.unpack_from(">iii", quick.exchange(CONNECT)) == (36, 0, 100)


def test_a_client_that_reads_nothing_stops_nobody(client, zookeeper):
    listing = struct.pack(">iiii", 14, 1, 12, 1) + b"/\0"
    with socket.create_connection(("127.0.0.1", zookeeper.port), timeout=0.5) as greedy:
        greedy.sendall(CONNECT)
        with pytest.raises(TimeoutError):  # the server has stopped reading
            for _ in range(10_000):
                greedy.sendall(listing * 1000)
        assert client.exists("/brokers/ids/1")
