"""The tools' producer and consumer among other members, with blocked pipes, and while brokers fail."""

import contextlib
import re
import subprocess

import pytest
from confluent_kafka import Consumer

from support import nodes, own_tools
from support.clusters import Cluster, broker, controller, wait_until
from support.java_tools import MAIN
from support.own_tools import check, create_topic, events_in, properties, running

SETTINGS = {
    "group.min.session.timeout.ms": "1000",
    "group.consumer.heartbeat.interval.ms": "300",
    "group.consumer.min.heartbeat.interval.ms": "300",
}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with nodes.Kraftlab(tmp_path_factory.mktemp("node"), SETTINGS) as node:
        create_topic(node.bootstrap, "six", "--partitions", 6)
        yield ("--bootstrap-server", node.bootstrap)


def owned(file):
    """The partitions that a verifiable consumer has."""
    partitions = set()
    for event in events_in(file):
        named = {entry["partition"] for entry in event.get("partitions", [])}
        if event["name"] == "partitions_assigned":
            partitions |= named
        elif event["name"] == "partitions_revoked":
            partitions -= named
    return partitions


def is_even(*shares):
    return set().union(*shares) == set(range(6)) and {len(share) for share in shares} == {6 // len(shares)}


@contextlib.contextmanager
def member(file, server, group, *options, java=False):
    tool = "kafka-verifiable-consumer"
    command = [*(nodes.java(MAIN[tool]) if java else [tool]), *server, "--topic", "six", "--group-id", group, *options]
    with file.open("w") as out, running(command, stdout=out) as process:
        yield process


@pytest.mark.parametrize("assignor", ["RoundRobin", "Sticky", "CooperativeSticky", "consumer"])
def test_a_group_with_javas_consumer(kafka_libs, server, tmp_path, assignor):
    options = ["--group-protocol", "consumer"]
    if assignor != "consumer":
        (tmp_path / "config").write_text("heartbeat.interval.ms=300")
        options = ["--assignment-strategy", f"org.apache.kafka.clients.consumer.{assignor}Assignor"]
        options += ["--command-config", tmp_path / "config"]
    first, java, last = (tmp_path / name for name in ("first", "java", "last"))
    with member(first, server, assignor, *options) as leader:
        wait_until(lambda: is_even(owned(first)), "the first member has all partitions", 60)
        with member(java, server, assignor, *options, java=True):
            wait_until(lambda: is_even(owned(first), owned(java)), "two members share them", 120)
            leader.terminate()
            wait_until(lambda: is_even(owned(java)), "the first member has left", 30)  # before its session ends
            with member(last, server, assignor, *options):
                wait_until(lambda: is_even(owned(java), owned(last)), "Java's member has shared them", 60)
    revoked = [len(event["partitions"]) for event in events_in(first) if event["name"] == "partitions_revoked"]
    assert revoked == ([3, 3] if assignor in ("CooperativeSticky", "consumer") else [6, 3])


@pytest.mark.parametrize("assignor", ["range", "cooperative-sticky"])
def test_a_group_with_librdkafkas_consumer(server, tmp_path, assignor):
    settings = {"bootstrap.servers": server[1], "group.id": assignor, "heartbeat.interval.ms": 300}
    with contextlib.closing(Consumer({**settings, "partition.assignment.strategy": assignor})) as consumer:
        consumer.subscribe(["six"])

        def theirs():
            consumer.poll(0.05)
            return {partition.partition for partition in consumer.assignment()}

        wait_until(lambda: is_even(theirs()), "librdkafka leads the group", 60)
        with member(tmp_path / "ours", server, assignor, "--assignment-strategy", assignor):
            wait_until(lambda: is_even(theirs(), owned(tmp_path / "ours")), "both share the partitions", 60)


def describe(server, group, *options):
    return own_tools.run("kafka-consumer-groups", *server, "--describe", "--group", group, *options).out


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_static_member_keeps_its_place(server, tmp_path, protocol):
    group = f"static-{protocol}"
    for run in ("first", "second"):
        with member(tmp_path / run, server, group, "--group-protocol", protocol, "--group-instance-id", "desk") as tool:
            wait_until(lambda: is_even(owned(tmp_path / run)), "it has all partitions", 30)  # noqa: B023
            tool.terminate()
            assert tool.wait(60) == 143
        assert "desk" in describe(server, group, "--members")


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_blocked_consumer_leaves_and_loses_nothing(server, protocol):
    name = f"blocked-{protocol}"
    lines = [f"{n:0100}\n" for n in range(5000)]
    check("kafka-console-producer", *server, "--topic", name, stdin="".join(lines))
    settings = [f"group.protocol={protocol}", "max.poll.interval.ms=4000", "auto.commit.interval.ms=50"]
    if protocol == "classic":  # without heartbeats the session would end first
        settings += ["session.timeout.ms=3000", "heartbeat.interval.ms=200"]
    command = ["kafka-console-consumer", *server, "--topic", name, "--group", name, "--from-beginning"]
    with running(command + properties(*settings), stdout=subprocess.PIPE, stderr=subprocess.PIPE) as consumer:
        assert "max.poll.interval.ms" in consumer.stderr.readline()
        wait_until(lambda: "Empty" in describe(server, name, "--state"), "the consumer has left", 30)
        committed = int(re.search(rf"{name} +0 +(\d+)", describe(server, name))[1])
        assert committed * len(lines[0]) <= 1 << 16, "more than the pipe has taken"
        printed = set()
        while lines[-1] not in printed:
            printed.add(consumer.stdout.readline())
        assert printed == set(lines)


def test_an_idle_producer_sends_what_it_has(server):
    with running(["kafka-console-producer", *server, "--topic", "idle"], stdin=subprocess.PIPE) as producer:
        print("typed", file=producer.stdin, flush=True)
        options = ("--topic", "idle", "--from-beginning", "--max-messages", 1, "--timeout-ms", 60000)
        assert check("kafka-console-consumer", *server, *options) == "typed\n"


def test_an_offset_out_of_range_follows_the_policy(server):
    check("kafka-console-producer", *server, "--topic", "short", stdin="only\n")
    options = (*server, "--topic", "short", "--partition", 0, "--offset", 9, "--max-messages", 1)
    assert check("kafka-console-consumer", *options, *properties("auto.offset.reset=earliest")) == "only\n"
    ended = own_tools.run("kafka-console-consumer", *options, *properties("auto.offset.reset=none"))
    assert "OffsetOutOfRangeException: Fetch position 9 is out of range for partition short-0" in ended.err


@pytest.fixture
def cluster(tmp_path):
    parts = {10: controller(nodes.Kraftlab), **{n: broker(nodes.Kraftlab) for n in (1, 2, 3)}}
    settings = {**SETTINGS, "offsets.topic.replication.factor": "3", "offsets.topic.num.partitions": "3"}
    with Cluster(tmp_path / "cluster", parts, properties=settings) as started:
        yield started


def lines_in(file):
    return file.read_text().split("\n")[:-1]


def test_no_record_is_lost_or_repeated_while_brokers_are_killed(cluster, tmp_path):
    server = ("--bootstrap-server", cluster.bootstrap, "--topic", "orders")
    create_topic(cluster.bootstrap, "orders", "--partitions", 3, "--replication-factor", 3)
    settings = properties("linger.ms=0", "batch.size=200", "retries=1000", "request.timeout.ms=30000")
    with contextlib.ExitStack() as stack:
        command = ["kafka-console-producer", *server, "--reader-property", "parse.key=true", *settings]
        producer = stack.enter_context(running(command, stdin=subprocess.PIPE))
        outputs = [tmp_path / "classic", tmp_path / "consumer"]
        for file in outputs:
            command = ["kafka-console-consumer", *server, "--from-beginning", "--group", file.name]
            command += properties(f"group.protocol={file.name}")
            stack.enter_context(running(command, stdout=stack.enter_context(file.open("w"))))
        for turn, victim in enumerate((1, 2, 3)):
            producer.stdin.writelines(f"{n % 10}\t{n}\n" for n in range(turn * 5000, (turn + 1) * 5000))
            producer.stdin.flush()
            wait_until(lambda: all(len(lines_in(file)) > turn * 5000 for file in outputs), "records", 120)  # noqa: B023
            cluster[victim].kill()
            cluster[victim].start()
        producer.stdin.close()
        assert producer.wait(120) == 0
        wait_until(lambda: all(len(lines_in(file)) >= 15000 for file in outputs), "all records", 120)
    for file in outputs:
        by_key = sorted(map(int, lines_in(file)), key=lambda n: n % 10)
        assert by_key == sorted(range(15000), key=lambda n: n % 10)


def test_a_consumer_notices_truncation(cluster, tmp_path):
    server = ("--bootstrap-server", cluster.bootstrap, "--topic", "clicks")
    unclean = ("--config", "unclean.leader.election.enable=true")
    create_topic(cluster.bootstrap, "clicks", "--replica-assignment", "1:2", *unclean)
    cluster[2].stop()
    check("kafka-console-producer", *server, stdin="lost 0\nlost 1\n")
    file = tmp_path / "read"
    command = ["kafka-console-consumer", *server, "--partition", 0, "--from-beginning"]
    with file.open("w") as out, running(command, stdout=out):
        wait_until(lambda: len(lines_in(file)) == 2, "the first leader's records", 60)
        cluster[1].stop()
        cluster[2].start()
        check("kafka-console-producer", *server, stdin="new 0\nnew 1\nnew 2\n")
        wait_until(lambda: "new 2" in lines_in(file), "the second leader's records", 60)
    assert lines_in(file) == ["lost 0", "lost 1", "new 0", "new 1", "new 2"]
