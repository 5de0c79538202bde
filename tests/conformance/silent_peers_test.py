"""A paused broker keeps its connections open. The tools leave it after one timeout, as Apache Kafka's do."""

import contextlib
import signal
import subprocess
import time

import pytest

from support import java_tools, nodes, own_tools
from support.clusters import Cluster, broker, controller, wait_until
from support.lossy_relay import LossyRelay
from support.nodes import ApacheKafka, Kraftlab
from support.producers import RawProducer

pytestmark = pytest.mark.usefixtures("kafka_libs")

ONE_TIMEOUT_BUT_NOT_TWO_S = 50  # request.timeout.ms is 30 s
NEVER = 600_000
SYNC_GROUP = 14
ONE_PARTITION = {"offsets.topic.num.partitions": 1, "share.coordinator.state.topic.num.partitions": 1}
READERS = {
    "classic": ["kafka-console-consumer", "--group", "classic", "--from-beginning"],
    "consumer": ["kafka-console-consumer", "--group", "consumer", "--from-beginning"]
    + own_tools.properties("group.protocol=consumer"),
    "share": ["kafka-console-share-consumer", "--group", "share"],
}


@contextlib.contextmanager
def two_brokers(folder, kind, coordinators="1:2", properties=None):
    """Yields the cluster and the relay that broker 1 advertises. Broker 1 leads the topic t."""
    parts = {1: broker(kind), 2: broker(kind), 3: controller(kind)}
    cluster = Cluster(folder, parts, properties=ONE_PARTITION | (properties or {}))
    with contextlib.closing(LossyRelay(cluster[1].port)) as relay:
        cluster[1].properties["advertised.listeners"] = f"PLAINTEXT://127.0.0.1:{relay.port}"
        with cluster:
            own_tools.create_topic(cluster.bootstrap, "t", "--replica-assignment", "1:2")
            for topic in ("__consumer_offsets", "__share_group_state"):
                own_tools.create_topic(cluster.bootstrap, topic, "--replica-assignment", coordinators)
            yield cluster, relay


def console(cluster, tool, *options, **streams):
    """The tool of the cluster's own distribution, which is given only the address of broker 1."""
    program = [tool] if isinstance(cluster[1], Kraftlab) else nodes.java(java_tools.MAIN[tool])
    command = [*program, "--bootstrap-server", cluster[1].bootstrap, "--topic", "t", *options]
    return own_tools.running(command, **streams)


@pytest.mark.serial
@pytest.mark.parametrize(
    "kind, coordinators",
    [
        (Kraftlab, "2:1"),
        (ApacheKafka, "2:1"),
        (Kraftlab, "1:2"),  # here Apache Kafka's consumer can need longer with group.protocol=consumer
    ],
)
def test_the_console_tools_leave_a_paused_broker_after_one_request_timeout(tmp_path, kind, coordinators):
    with two_brokers(tmp_path, kind, coordinators) as (cluster, _), contextlib.ExitStack() as stack:
        group = ["--entity-type", "groups", "--entity-name", "share"]
        earliest = ["--alter", "--add-config", "share.auto.offset.reset=earliest"]
        own_tools.check("kafka-configs", "--bootstrap-server", cluster.bootstrap, *group, *earliest)
        for name, command in READERS.items():
            output = stack.enter_context((tmp_path / name).open("w"))
            stack.enter_context(console(cluster, *command, stdout=output))
        producer = stack.enter_context(console(cluster, "kafka-console-producer", stdin=subprocess.PIPE))

        def pass_through(word, timeout):
            began = time.monotonic()
            print(word, file=producer.stdin, flush=True)
            waits = {}

            def all_have_read():
                for name in READERS:
                    if word in (tmp_path / name).read_text().split():
                        waits.setdefault(name, round(time.monotonic() - began, 1))
                return len(waits) == len(READERS)

            try:
                wait_until(all_have_read, f"all consumers print '{word}'", timeout, interval=0.1)
            finally:
                print(f"seconds until '{word}': {waits}")

        pass_through("before", 120)
        time.sleep(2)  # the connections for metadata become idle
        cluster[1].process.send_signal(signal.SIGSTOP)
        pass_through("after", ONE_TIMEOUT_BUT_NOT_TWO_S)


@pytest.mark.parametrize("kind", [Kraftlab, pytest.param(ApacheKafka, marks=pytest.mark.long)])
def test_a_consumer_leaves_a_coordinator_that_is_paused_during_sync_group(tmp_path, kind):
    session = {"broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}
    with two_brokers(tmp_path, kind, properties=session) as (cluster, relay), (tmp_path / "read").open("w") as output:
        own_tools.check("kafka-console-producer", "--bootstrap-server", cluster.bootstrap, "--topic", "t", stdin="x")
        leader = RawProducer(cluster[1])  # of the group; it never sends the assignment
        join = {
            "GroupId": "classic",
            "GroupInstanceId": "leader",
            "SessionTimeoutMs": NEVER,
            "RebalanceTimeoutMs": NEVER,
        }
        join |= {"ProtocolType": "consumer", "Protocols": [{"Name": "range", "Metadata": bytes(6) + b"\xff" * 4}]}
        member = leader.ask("JoinGroup", 6, **join)["MemberId"]

        def members():
            return leader.ask("DescribeGroups", 5, Groups=["classic"])["Groups"][0]["Members"]

        with console(cluster, *READERS["classic"], *own_tools.properties("request.timeout.ms=5000"), stdout=output):
            wait_until(lambda: len(members()) == 2, "the consumer has joined")
            assert leader.ask("JoinGroup", 6, MemberId=member, **join)["Leader"] == member
            # Before that, the consumer is still in JoinGroup, where it rightly waits for max.poll.interval.ms.
            wait_until(lambda: SYNC_GROUP in relay.api_keys, "the consumer has sent SyncGroup")
            cluster[1].process.send_signal(signal.SIGSTOP)
            wait_until(lambda: (tmp_path / "read").read_text() == "x\n", "the consumer reads from broker 2")


def run_with(properties, tool, node, *options):
    arguments = ["--bootstrap-server", node.bootstrap, "--command-config", "/dev/stdin", *options]
    return own_tools.run(tool, *arguments, stdin="\n".join(properties), timeout=60)


@pytest.mark.parametrize(
    "command",
    [
        "kafka-topics --describe --topic t",
        "kafka-topics --create --topic u",
        "kafka-configs --alter --topic t --add-config retention.ms=1",
    ],
)
def test_a_tool_does_not_blame_the_broker_for_a_dead_controller(tmp_path, command, limit):
    tool, *options = command.split()
    with Cluster(tmp_path, {1: broker(Kraftlab), 2: controller(Kraftlab)}) as cluster:
        own_tools.create_topic(cluster.bootstrap, "t")
        cluster[2].kill()
        wait_ms = 1000 * limit(2, generous=8)  # the broker has so long to show that it runs
        timeouts = [f"request.timeout.ms={wait_ms}", f"default.api.timeout.ms={wait_ms + 500}"]
        ended = run_with(timeouts, tool, cluster[1], *options)
    assert ended.code == 1
    assert f"{cluster[1].bootstrap} is running, but has not responded" in ended.err
    assert "kafka-metadata-quorum.sh describe --status" in ended.err
    assert "Is a broker running" not in ended.err


def test_a_tool_waits_for_a_paused_broker_no_longer_than_its_timeout_option(tmp_path):
    patient = [f"request.timeout.ms={NEVER}", f"socket.connection.setup.timeout.ms={NEVER}"]
    with Cluster(tmp_path, {1: broker(Kraftlab), 2: controller(Kraftlab)}) as cluster:
        cluster[1].process.send_signal(signal.SIGSTOP)
        ended = run_with(patient, "kafka-consumer-groups", cluster[1], "--list", "--timeout", "1000")
    assert "Timed out after 1000 ms" in ended.out + ended.err
    assert "Is a broker running there" in ended.err
