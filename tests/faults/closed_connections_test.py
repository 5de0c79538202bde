"""A request that arrived whole takes effect, although its client has closed the connection."""

import contextlib
import os
import socket
import ssl
import struct
import time
import zlib

import hostile_load as load
import pytest
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec

from support import nodes, security
from support.clusters import Cluster, combined, wait_until
from support.traffic import QUIET, create_topic

DELETE_RECORDS = 21
SMALL = load.batch(load.record(b"small"))
LARGE_GZIP = load.batch(zlib.compress(load.record(os.urandom(40_000)), wbits=31), codec=1)
LINES = "".join(f"line {number}\n" for number in range(6000))


def stored(node, topic, partitions=1, before=None):
    """How many records were stored, in all or before the log's start."""
    admin = AdminClient({"bootstrap.servers": node.bootstrap, **QUIET})
    wanted = before or OffsetSpec.latest()
    ends = admin.list_offsets({TopicPartition(topic, index): wanted for index in range(partitions)})
    return sum(end.result(30).offset for end in ends.values())


def await_stored(node, topic, count, partitions=1):
    wait_until(lambda: stored(node, topic, partitions) == count, f"{count} records in {topic}", 20, 0.1)


def send_and_close(connection, requests):
    """The kernel discards what it has not sent when an answer reaches a closed socket. So all is sent first."""
    with connection:
        connection.sendall(requests)
        wait_until(lambda: load.unsent_bytes(connection) == 0, "the broker's socket has everything")


@pytest.mark.parametrize("client", ["kcat", "console"])
def test_a_producer_without_acks_loses_nothing_that_is_compressed_anew(shared_node, client):
    create_topic(shared_node.bootstrap, client, compression_type="zstd")
    command = {
        "kcat": ["kcat", "-P", "-X", "acks=0", "-X", "batch.num.messages=50", "-t", client, "-b"],
        "console": [
            nodes.dist() / "bin/kafka-console-producer.sh",
            *("--request-required-acks", "0", "--topic", client, "--bootstrap-server"),
        ],
    }[client]
    nodes.run([*command, shared_node.bootstrap], stdin=LINES, check=True)
    await_stored(shared_node, client, 6000)


@pytest.mark.parametrize("acks", [0, 1, -1])
@pytest.mark.parametrize(
    "name, batches, requests", [("gzip", [LARGE_GZIP], 2), ("wide", [SMALL] * 500, 2), ("many", [SMALL], 500)]
)
def test_requests_before_the_close_are_stored(shared_node, name, batches, requests, acks):
    topic = f"{name}{acks}"
    create_topic(shared_node.bootstrap, topic, len(batches))
    with load.paused(shared_node):
        send_and_close(load.connect(shared_node.port), load.produce_request(topic, batches, acks) * requests)
    await_stored(shared_node, topic, len(batches) * requests, len(batches))


def test_a_long_delete_records_before_the_close_is_done(shared_node):
    create_topic(shared_node.bootstrap, "cut", 1000)
    load.ask(shared_node.port, load.produce_request("cut", [SMALL] * 1000))
    offsets = load.array([struct.pack(">iq", index, 1) for index in range(1000)])
    request = load.frame(DELETE_RECORDS, 1, load.array([load.text("cut") + offsets]) + struct.pack(">i", 30_000))
    with load.paused(shared_node):
        send_and_close(load.connect(shared_node.port), request)
    wait_until(lambda: stored(shared_node, "cut", 1000, OffsetSpec.earliest()) == 1000, "all logs are cut", 20, 0.1)


def test_requests_before_the_close_are_stored_with_tls(tmp_path):
    keys = security.Keys(tmp_path)
    with security.with_listeners(nodes.Kraftlab, tmp_path / "node", {"SAFE": "SSL"}, keys.properties()) as node:
        create_topic(node.bootstrap, "t", compression_type="zstd")
        context = ssl.create_default_context(cafile=keys / "ca.pem")
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        connection = context.wrap_socket(load.connect(node.ports["SAFE"]), server_hostname="127.0.0.1")
        with load.paused(node):
            send_and_close(connection, load.produce_request("t", [SMALL], 1) * 300)
        await_stored(node, "t", 300)


def test_a_half_closed_connection_gets_the_answers_that_had_to_wait(tmp_path):
    with Cluster(tmp_path, {i: combined(nodes.Kraftlab) for i in (1, 2, 3)}) as cluster:
        create_topic(cluster.bootstrap, "t", replicas=3)
        errors = []
        for node in cluster.brokers:
            with load.connect(node.port) as connection:
                connection.sendall(load.produce_request("t", [SMALL]) + load.fetch_request("t", [0], wait_ms=50))
                connection.shutdown(socket.SHUT_WR)
                errors += load.produce_errors(load.answer(connection), "t", 1)
                assert load.answer(connection)
                assert connection.recv(1) == b""
        assert errors.count(0) == 1, "one of them leads"


def test_abandoned_bombs_are_stored_and_hold_up_nobody(node, limit):
    create_topic(node.bootstrap, "bombs")
    create_topic(node.bootstrap, "honest")
    bomb = load.produce_request("bombs", [load.gzip_bomb(90_000_000)])
    began = time.monotonic()
    load.ask(node.port, bomb)
    one_bomb = time.monotonic() - began
    with contextlib.ExitStack() as stack:
        for _ in range(40):
            stack.enter_context(load.connect(node.port)).sendall(bomb)
        load.ask(node.port, security.API_VERSIONS)
    began = time.monotonic()
    for _ in range(10):
        answer = load.ask(node.port, load.produce_request("honest", [LARGE_GZIP]))
        assert load.produce_errors(answer, "honest", 1) == [0]
    assert time.monotonic() - began < limit(10 * one_bomb)
    wait_until(lambda: stored(node, "bombs") == 41, "all bombs are stored", 120, 0.5)
