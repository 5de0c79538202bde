"""A broker whose data is on an imitated Windows drive, which renames and removes nothing that is open."""

import contextlib
import os
import pathlib
import socket
import subprocess

import pytest
from confluent_kafka import Producer
from kafka.protocol.consumer import FetchRequest

from support import nodes, own_tools
from support.clusters import wait_until
from support.wire import Wire

RECORDS, VALUE = 32, bytes(range(256)) * 2000  # more than a socket's buffers take


@pytest.fixture(scope="module")
def drive(tmp_path_factory):
    library = tmp_path_factory.mktemp("drive") / "windows_drive.so"
    source = pathlib.Path(__file__).with_name("windows_drive.cc")
    subprocess.run(["c++", "-shared", "-fPIC", "-o", library, source], check=True)
    return library


@pytest.fixture
def node(drive, tmp_path):
    class OnTheDrive(nodes.Kraftlab):
        def start_command(self):
            sanitizer = f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0"
            return ["env", f"LD_PRELOAD={drive}", sanitizer, *super().start_command()]

    made = OnTheDrive(tmp_path, {"log.segment.delete.delay.ms": 0})
    made.properties["log.dirs"] += f",{tmp_path / 'second'}"
    with made:
        own_tools.create_topic(made.bootstrap, "orders")
        producer = Producer({"bootstrap.servers": made.bootstrap, "log_level": 0})
        for _ in range(RECORDS):
            producer.produce("orders", VALUE)
        assert producer.flush(60) == 0
        yield made
        assert made.stop() == 0
        assert " ERROR " not in made.log_text()


@contextlib.contextmanager
def slow_consumer(node):
    """A connection whose response the broker has begun to send from the segment's file."""
    topic = FetchRequest.FetchTopic
    partition = topic.FetchPartition(partition=0, fetch_offset=0, partition_max_bytes=1 << 25)
    with contextlib.closing(Wire(node)) as wire:
        wire.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 17)
        wire.send(FetchRequest(max_bytes=1 << 25, topics=[topic(topic="orders", partitions=[partition])]), 12)
        wire.socket.recv(1, socket.MSG_PEEK)
        yield wire


def directories(node):
    return list(node.folder.glob("*/orders-0*"))


def end_offset(node):
    return own_tools.check("kafka-get-offsets", "--bootstrap-server", node.bootstrap, "--topic", "orders").strip()


def test_a_topic_is_deleted_while_its_records_are_being_sent(node):
    with slow_consumer(node):
        own_tools.check("kafka-topics", "--bootstrap-server", node.bootstrap, "--delete", "--topic", "orders")
        wait_until(lambda: not directories(node), "the topic's files are gone")
        own_tools.create_topic(node.bootstrap, "orders")
        assert end_offset(node) == "orders:0:0"


def test_a_replica_moves_while_its_records_are_being_sent(node):
    delay = ("--entity-type", "brokers", "--entity-name", 1, "--add-config", "log.segment.delete.delay.ms=600000")
    own_tools.check("kafka-configs", "--bootstrap-server", node.bootstrap, "--alter", *delay)
    [source] = directories(node)
    target = node.folder / ("second" if source.parent == node.data else "data")
    plan = node.folder / "plan.json"
    plan.write_text(
        f'{{"partitions": [{{"topic": "orders", "partition": 0, "replicas": [1], "log_dirs": ["{target}"]}}]}}'
    )
    with slow_consumer(node) as consumer:
        own_tools.check(
            "kafka-reassign-partitions",
            "--bootstrap-server",
            node.bootstrap,
            "--execute",
            "--reassignment-json-file",
            plan,
        )
        wait_until((target / "orders-0").exists, "the replica has moved")
        assert consumer.frame().count(VALUE) == RECORDS
    assert end_offset(node) == f"orders:0:{RECORDS}"
