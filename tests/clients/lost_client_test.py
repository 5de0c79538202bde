"""Clients that bootstrap and cannot reach the address they are then told: the broker's log says so, and is
silent about clients that reach it, or only look around."""

import contextlib
import shutil
import subprocess
import threading

import pytest
from confluent_kafka import Consumer, Producer
from confluent_kafka.admin import AdminClient
from support.clusters import wait_until
from support.nodes import Kraftlab, dist, free_ports, java, libs
from support.traffic import QUIET, create_topic

SIGN = "it probably cannot reach"


def node_that_advertises(folder, host, port=None):
    """Listens on all addresses; what it advertises is never literally what the clients here dial."""
    own, controller = free_ports(2)
    return Kraftlab(folder, {"listeners": f"PLAINTEXT://:{own},CONTROLLER://127.0.0.1:{controller}",
                             "advertised.listeners": f"PLAINTEXT://{host}:{port or own}"}, ports=(own, controller))


@contextlib.contextmanager
def running(*commands):
    started = [subprocess.Popen([str(word) for word in command], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
                                stderr=subprocess.DEVNULL) for command in commands]
    try:
        for process in started:
            with contextlib.suppress(BrokenPipeError):
                process.stdin.write(b"line\n")
                process.stdin.close()
        yield
    finally:
        for process in started:
            process.kill()
            process.wait()


@contextlib.contextmanager
def stock_clients(bootstrap, turn=1):
    """Each wants to produce or to consume; yields their client ids, which end with the turn."""
    ids = [f"{name}-{turn}" for name in ("billing", "packing")]
    producer = Producer({"bootstrap.servers": bootstrap, "client.id": ids[0], **QUIET})
    producer.produce("orders", b"1")
    consumer = Consumer({"bootstrap.servers": bootstrap, "client.id": ids[1], "group.id": "packers", **QUIET})
    consumer.subscribe(["orders"])
    commands = []
    if shutil.which("kcat"):
        for mode in (["-P", "-t", "orders"], ["-C", "-t", "orders"], ["-G", "group", "orders"]):
            ids.append(f"kcat{mode[0]}-{turn}")
            commands.append(["kcat", "-b", bootstrap, "-X", f"client.id={ids[-1]}", *mode])
    if libs():
        ids.append(f"console-producer-{turn}")
        commands.append(java("org.apache.kafka.tools.ConsoleProducer", "--bootstrap-server", bootstrap,
                             "--topic", "orders", "--command-property", f"client.id={ids[-1]}"))
    with running(*commands):
        yield ids, lambda: (producer.poll(0), consumer.poll(0.05))
    producer.purge()
    consumer.close()


def look_around(bootstrap, stopped):
    """A program that watches a topic, and a health check that starts again and again."""
    watching = AdminClient({"bootstrap.servers": bootstrap, **QUIET})
    while not stopped.wait(0.5):
        with contextlib.suppress(Exception):
            watching.list_topics("orders", timeout=2)
        with contextlib.suppress(subprocess.TimeoutExpired):
            subprocess.run([dist() / "bin/kafka-broker-api-versions.sh", "--bootstrap-server", bootstrap],
                           capture_output=True, timeout=3)


def told_of(node):
    """The lines of the log about clients that cannot reach it, by client id."""
    return {line.split('"')[1]: line for line in node.log_text().splitlines() if SIGN in line}


def kind_of(client_id):
    return client_id.rpartition("-")[0]


def test_only_clients_that_cannot_reach_the_advertised_address_are_told_of(tmp_path):
    [nowhere] = free_ports(1)
    with node_that_advertises(tmp_path / "wrong", "127.0.0.1", nowhere) as wrong, \
            node_that_advertises(tmp_path / "right", "127.0.0.2") as right:
        create_topic(right.bootstrap, "orders")
        stopped = threading.Event()
        lookers = [threading.Thread(target=look_around, args=(node.bootstrap, stopped)) for node in (wrong, right)]
        for looker in lookers:
            looker.start()
        with stock_clients(right.bootstrap) as (_, serve_right), contextlib.ExitStack() as lost_clients:
            serving = [serve_right]
            # The broker needs 15 s, and may stay in doubt about a client: then another one of its kind joins.
            for turn in range(1, 7):
                ids, serve_wrong = lost_clients.enter_context(stock_clients(wrong.bootstrap, turn))
                serving.append(serve_wrong)
                kinds = {kind_of(name) for name in ids}

                def all_are_told_of():
                    for serve in serving:
                        serve()
                    return kinds <= {kind_of(name) for name in told_of(wrong)}
                with contextlib.suppress(AssertionError):
                    wait_until(all_are_told_of, "all are told of", 21)
                    break
        stopped.set()
        for looker in lookers:
            looker.join()
        lines = told_of(wrong)
        found = {kind_of(name) for name in lines}
        assert kinds <= found, f"in {turn} turns"
        assert found - kinds <= {"adminclient"}  # the health check: it cannot reach the broker either
        for part in ("WARN", "at 127.0.0.1 asked listener PLAINTEXT", f"127.0.0.1:{nowhere}", "advertised.listeners"):
            assert all(part in line for line in lines.values()), lines
        assert SIGN not in right.log_text()
