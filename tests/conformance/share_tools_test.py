"""kafka-share-groups.sh and kafka-console-share-consumer.sh beside Apache Kafka's, as in tools_test.py."""

import signal
import subprocess

import pytest
from confluent_kafka import Producer

from support import nodes
from support.own_tools import run as run_ours
from support.tool_cases import CASES, check_sequence, play, read_cases

SEQUENCES = read_cases(CASES.with_name("share_cases.txt"))
QUICK = {"group.share.heartbeat.interval.ms": 100, "group.share.min.heartbeat.interval.ms": 100,
         "group.share.assignment.interval.ms": 0, "offsets.topic.num.partitions": 1,
         "share.coordinator.state.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}


def test_same_output(pairing, stored, tmp_path):
    with pairing.kind(tmp_path / "node", QUICK) as node:
        for title, ends in play(pairing, node, SEQUENCES, tmp_path).items():
            check_sequence(stored, title, SEQUENCES[title], ends, node)
        node.kill()


@pytest.fixture(scope="module")
def broker(either_kind, tmp_path_factory):
    with either_kind(tmp_path_factory.mktemp("node"), QUICK) as node:
        yield node
        node.kill()


class Queue:
    """A topic and a share group with one name."""

    def __init__(self, node, name):
        self.name, self.bootstrap = name, node.bootstrap
        self.options = ["--bootstrap-server", node.bootstrap, "--group", name]
        self.consumer = [nodes.dist() / "bin/kafka-console-share-consumer.sh", *self.options, "--topic", name]
        nodes.tool("kafka-topics.sh", *self.options[:2], "--create", "--topic", name, check=True)
        nodes.tool("kafka-configs.sh", *self.options[:2], "--alter", "--entity-type", "groups", "--entity-name", name,
                   "--add-config", "share.auto.offset.reset=earliest", check=True)

    def write(self, lines):
        nodes.tool("kafka-console-producer.sh", *self.options[:2], "--topic", self.name, stdin=lines, check=True)

    def take(self, count, *options):
        return nodes.run([*self.consumer, "--max-messages", count, "--timeout-ms", 20_000, *options]).stdout.split()

    def admin(self, options, run=run_ours):
        return run("kafka-share-groups", *self.options, *options.split())[:2]


@pytest.fixture
def queue(request, broker):
    made = Queue(broker, request.node.originalname)
    yield made
    assert "was successful" in made.admin("--delete")[1]  # every member has left


def test_a_group_with_a_member(queue, java_tools):
    queue.write("one\n")
    with subprocess.Popen(queue.consumer, stdout=subprocess.PIPE, text=True) as member:
        try:
            assert member.stdout.readline() == "one\n"
            assert f"{queue.name}:0" in queue.admin("--describe --members")[1]
            for options in ("--describe --members", "--describe --members --verbose", "--describe --state --verbose",
                            "--delete", f"--delete-offsets --topic {queue.name}",
                            "--reset-offsets --all-topics --to-latest --execute"):
                assert queue.admin(options) == queue.admin(options, java_tools.run)
        finally:
            member.terminate()
    assert member.returncode == 128 + signal.SIGTERM


def test_an_exported_plan_restores_the_start_offsets(queue, tmp_path):
    queue.write("a\nb\nc\n")
    assert queue.admin(f"--reset-offsets --topic {queue.name} --to-offset 1 --execute")[0] == 0
    plan = tmp_path / "plan.csv"
    plan.write_text(queue.admin("--reset-offsets --all-topics --to-current --dry-run --export")[1])
    assert plan.read_text().split() == [f"{queue.name},0,1"]
    assert queue.admin("--reset-offsets --all-topics --to-latest --execute")[0] == 0
    assert queue.admin(f"--reset-offsets --from-file {plan} --execute")[0] == 0
    assert queue.take(2) == ["b", "c"]


def test_parts_of_a_batch_and_transaction_markers(queue):
    producer = Producer({"bootstrap.servers": queue.bootstrap, "transactional.id": queue.name})
    producer.list_topics(queue.name, 30)
    producer.init_transactions(30)
    for values in ("abc", "de"):
        producer.begin_transaction()
        for value in values:
            producer.produce(queue.name, value)
        producer.commit_transaction(30)
    assert queue.take(1) == ["a"]
    assert queue.take(2, "--command-property", "share.acquire.mode=record_limit",
                      "--command-property", "max.poll.records=1") == ["b", "c"]
    assert queue.take(1) == ["d"]
    assert queue.admin("--describe")[1].split()[-2] == "5"  # the start offset has passed the marker at 3


def test_a_record_that_was_not_printed_is_not_accepted(queue):
    queue.write("one\n")
    with open("/dev/full", "w") as full:
        ended = subprocess.run(queue.consumer, stdout=full, stderr=subprocess.PIPE, text=True, timeout=60)
    assert "Unable to write to standard out" in ended.stderr
    assert queue.take(1) == ["one"]
