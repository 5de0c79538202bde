"""A broker under `ulimit -n 1024`: who cannot be served is refused, and the node lives."""

import contextlib
import resource
import socket

import hostile_load as load
import pytest

from support.clusters import wait_until
from support.nodes import Kraftlab
from support.security import API_VERSIONS

RECORD = load.batch(load.record(b"a record"))


class Limited(Kraftlab):
    def start_command(self):
        return ["sh", "-c", 'ulimit -n 1024 && exec "$@"', "sh", *super().start_command()]


@pytest.fixture
def node(tmp_path):
    _, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    with Limited(tmp_path, {"log.flush.offset.checkpoint.interval.ms": "200"}) as started:
        yield started
        assert started.stop() == 0
        assert "Too many open files" not in started.log_text()


def ask(connection, request):
    connection.sendall(request)
    return load.answer(connection)


def fetch_all(topic, partitions):
    return load.fetch_request(topic, range(partitions), min_bytes=1, partition_bytes=1 << 20)


def use_many_files(node, connection, topic, partitions):
    """Creates a topic, writes and reads a record in each partition, and waits until all are flushed."""
    assert load.creation_error(ask(connection, load.create_request(topic, partitions)), topic) == 0
    answer = ask(connection, load.produce_request(topic, [RECORD] * partitions))
    assert load.produce_errors(answer, topic, partitions) == [0] * partitions
    assert ask(connection, fetch_all(topic, partitions)).count(b"a record") == partitions
    checkpoint = node.data / "recovery-point-offset-checkpoint"

    def flushed():
        assert node.process.poll() is None, node.log_text()[-1000:]
        rows = checkpoint.read_text().splitlines() if checkpoint.exists() else []
        return sum(row.startswith(f"{topic} ") and row.endswith(" 1") for row in rows) == partitions

    wait_until(flushed, "all partitions are flushed", 120, 0.2)


def is_served(connection):
    try:
        return bool(ask(connection, API_VERSIONS))
    except ConnectionError:
        return False


@pytest.mark.parametrize("partitions", [600, 1500])
def test_more_partitions_than_descriptors(node, partitions):
    with load.connect(node.port) as connection:
        use_many_files(node, connection, "wide", partitions)


@pytest.mark.parametrize("listener", ["port", "controller_port"])
def test_silent_connections_give_way(node, listener):
    with contextlib.ExitStack() as stack:
        for _ in range(1100):
            stack.enter_context(load.connect(getattr(node, listener)))
        wait_until(lambda: "Refusing connections" in node.log_text(), "a warning", 20)
        use_many_files(node, stack.enter_context(load.connect(node.port)), "wide", 100)


def test_clients_above_the_budget_are_refused_until_others_leave(node):
    with contextlib.ExitStack() as stack:
        first = stack.enter_context(load.connect(node.port))
        assert is_served(first)
        served = sum(is_served(stack.enter_context(load.connect(node.port))) for _ in range(1100))
        assert 850 < served < 900
        assert "raise the limit (ulimit -n)" in node.log_text()
        assert is_served(stack.enter_context(load.connect(node.controller_port)))
        use_many_files(node, first, "wide", 100)
    wait_until(lambda: is_served(load.connect(node.port)), "a new client is served")


def test_answers_that_nobody_reads_do_not_take_the_descriptors(node):
    large = load.batch(load.record(bytes(10_000)))
    with contextlib.ExitStack() as stack:
        for topic in ("a", "b", "c"):
            load.create_topic(node.port, topic, 500)
            load.ask(node.port, load.produce_request(topic, [large] * 500))
            reader = stack.enter_context(socket.socket())
            reader.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            reader.connect(("127.0.0.1", node.port))
            reader.sendall(fetch_all(topic, 500))
            assert reader.recv(1)
        use_many_files(node, stack.enter_context(load.connect(node.port)), "wide", 100)
