"""A dead host refuses no connection: its address drops the packets. Each worker of the tools' client must leave it.

The clients may wait an hour for a connection, so no timeout can be what ends their wait.
"""

import contextlib
import socket
import subprocess
from pathlib import Path

import pytest

from support import clusters, own_tools
from support.clusters import wait_until
from support.nodes import Kraftlab

PATIENT = own_tools.properties(*(f"socket.connection.setup.timeout{end}=3600000" for end in (".ms", ".max.ms")))
PARTS = {1: clusters.broker(Kraftlab), 2: clusters.broker(Kraftlab), 100: clusters.controller(Kraftlab)}
TOPICS = ("orders", "payments", "__consumer_offsets", "__transaction_state")
CONSUMERS = {
    "assigned": ["--partition", 0, "--offset", "earliest"],
    "classic": ["--group", "classic", "--from-beginning", *own_tools.properties("group.protocol=classic")],
    "consumer": ["--group", "consumer", "--from-beginning", *own_tools.properties("group.protocol=consumer")],
}


@contextlib.contextmanager
def silent(port):
    """A listener whose queue is full drops each further attempt to connect."""
    with socket.create_server(("127.0.0.1", port), backlog=0), contextlib.ExitStack() as fillers:
        for _ in range(4):
            filler = fillers.enter_context(socket.socket())
            filler.setblocking(False)
            filler.connect_ex(("127.0.0.1", port))
        yield


def is_waiting_for(process, port):
    """Whether the process has a connection to the port that is pending, or that is in the listener's queue."""
    own = set()
    for descriptor in Path(f"/proc/{process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):  # The process has closed it meanwhile.
            own.add(str(descriptor.readlink()))
    rows = [line.split() for line in Path("/proc/net/tcp").read_text().splitlines()[1:]]
    return any(
        row[2].endswith(f":{port:04X}") and row[3] in ("01", "02") and f"socket:[{row[9]}]" in own for row in rows
    )


def committed(bootstrap, group):
    rows = own_tools.run("kafka-consumer-groups", "--bootstrap-server", bootstrap, "--describe", "--group", group).out
    return [row.split()[3] for row in rows.splitlines() if row.startswith(f"{group} ")]


def read_a_new_payment(bootstrap):
    options = ["--topic", "payments", "--partition", 0, "--isolation-level", "read_committed", "--max-messages", 1]
    own_tools.check("kafka-console-consumer", "--bootstrap-server", bootstrap, *options, timeout=60)


@pytest.fixture
def cluster(tmp_path):
    """Node 1 leads every partition and coordinates everything. Its death is noticed when its session expires."""
    with clusters.Cluster(tmp_path, PARTS, properties={"kraftlab.fast.failover.enable": "false"}) as started:
        for topic in TOPICS:
            own_tools.create_topic(started.bootstrap, topic, "--replica-assignment", "1:2")
        yield started


def test_each_client_goes_on_with_the_new_leader_and_coordinator(cluster, tmp_path):
    survivor, outputs = cluster[2].bootstrap, {name: tmp_path / name for name in CONSUMERS}
    with contextlib.ExitStack() as stack:

        def start(tool, topic, *options, **streams):
            command = [tool, "--bootstrap-server", cluster.bootstrap, "--topic", topic, *PATIENT, *options]
            return stack.enter_context(own_tools.running(command, **streams))

        def send(order):
            print(order, file=producer.stdin, flush=True)

        def await_order(order):
            for name, output in outputs.items():
                wait_until(lambda file=output: order in file.read_text(), f"the {name} consumer has {order}")

        producer = start("kafka-console-producer", "orders", "--message-send-max-retries", 100, stdin=subprocess.PIPE)
        load = ["--num-records", 1_000_000, "--record-size", 10, "--throughput", 20, "--transaction-duration-ms", 200]
        clients = [producer, start("kafka-producer-perf-test", "payments", *load, "--transactional-id", "till")]
        for name, options in CONSUMERS.items():
            quick_commits = own_tools.properties("auto.commit.interval.ms=200")
            output = stack.enter_context(outputs[name].open("w"))
            clients.append(start("kafka-console-consumer", "orders", *options, *quick_commits, stdout=output))
        send("bread")
        await_order("bread")
        read_a_new_payment(survivor)

        cluster[1].kill()
        stack.enter_context(silent(cluster[1].port))
        send("tea")
        for client in clients:
            wait_until(lambda one=client: is_waiting_for(one, cluster[1].port), f"{client.args} waits for node 1")
        await_order("tea")
        read_a_new_payment(survivor)
        for group in ("classic", "consumer"):
            wait_until(lambda name=group: committed(survivor, name) == ["2"], f"{group} commits", interval=0.5)

        # The metadata worker and a coordinator's lookup take the bootstrap addresses in turn.
        late = ["--topic", "orders", "--group", "late", "--from-beginning", "--max-messages", 2, *PATIENT]
        read = own_tools.check("kafka-console-consumer", "--bootstrap-server", cluster.bootstrap, *late, timeout=60)
        assert read.split() == ["bread", "tea"]
