"""A running idempotent producer can write to an empty partition that lacks its earlier batches.

Its next sequence is not 0. librdkafka, kafka-python and aiokafka would not recover from an error for that.
"""

import contextlib
import os
import shutil
import subprocess
import sys

import pytest
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient

from support import nodes, own_tools
from support.cluster_metadata import view_of
from support.clusters import Cluster, broker, combined, wait_until
from support.folders import ROOT
from support.grading import skip_without
from support.traffic import QUIET, create_topic

SOURCES = ROOT / "tests/clients/lines"
IN_PYTHON = ["librdkafka", "kafka-python", "aiokafka"]
TOPICS = [*IN_PYTHON, "java", "franz-go"]  # each client writes to the topic of its name
STORED = dict.fromkeys(TOPICS, "stored")
PROPERTIES = {"auto.create.topics.enable": "false"}


@pytest.fixture(scope="module")
def commands(kafka_libs, compiled, tmp_path_factory):
    skip_without("go")
    variables = dict(os.environ, LAB_CACHE=str(compiled))
    go = subprocess.check_output([ROOT / "labs/runtime/bin/lab-go", "main.go"], cwd=SOURCES, env=variables, text=True)
    classes = tmp_path_factory.mktemp("classes")
    nodes.compile_java("clients/lines/Lines.java", classes)
    python = {name: [sys.executable, SOURCES / "lines.py", name] for name in IN_PYTHON}
    return python | {"java": nodes.java("Lines", classes=classes), "franz-go": [go.strip()]}


@contextlib.contextmanager
def producers(commands, bootstrap):
    """Yields a function that sends a line with each client, and returns their results."""
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}

    def send(line):
        for process in processes.values():
            print(line, file=process.stdin, flush=True)
        return {name: process.stdout.readline().strip().partition(":")[0] for name, process in processes.items()}

    with contextlib.ExitStack() as stack:
        processes = {}
        for name, command in commands.items():
            processes[name] = stack.enter_context(subprocess.Popen([*command, bootstrap, name], **pipes))
            stack.callback(processes[name].kill)
        yield send


def create_topics(node, **settings):
    for topic in TOPICS:
        create_topic(node.bootstrap, topic, **settings)


def recreate_topics(node):
    own_tools.check("kafka-topics", "--bootstrap-server", node.bootstrap, "--delete", "--topic", "|".join(TOPICS))
    wait_until(lambda: not view_of(node.port).topics, "the topics are deleted")
    create_topics(node)


def recreate_topics_across_a_restart(node):
    own_tools.check("kafka-topics", "--bootstrap-server", node.bootstrap, "--delete", "--topic", "|".join(TOPICS))
    node.restart()
    create_topics(node)


def delete_the_data(node):
    node.kill()
    shutil.rmtree(node.data)
    node.start()
    create_topics(node)


def delete_records(node):
    admin = AdminClient({"bootstrap.servers": node.bootstrap, **QUIET})
    deletions = admin.delete_records([TopicPartition(topic, 0, 1) for topic in TOPICS])
    assert [deletion.result(60).low_watermark for deletion in deletions.values()] == [1] * len(TOPICS)


@pytest.mark.parametrize("loss", [recreate_topics, recreate_topics_across_a_restart, delete_the_data, delete_records])
def test_after_the_records_are_lost(either_kind, commands, tmp_path, loss):
    with either_kind(tmp_path, PROPERTIES) as node:
        create_topics(node)
        with producers(commands, node.bootstrap) as send:
            assert send("first") == STORED
            loss(node)
            # franz-go keeps a topic's id until its program purges the topic.
            assert send("second") == (STORED if loss is delete_records else STORED | {"franz-go": "UNKNOWN_TOPIC_ID"})


def test_after_the_first_batch_was_refused(either_kind, commands, tmp_path):
    with either_kind(tmp_path, PROPERTIES) as node:
        create_topics(node, max_message_bytes=200)
        with producers(commands, node.bootstrap) as send:
            assert "stored" not in send(os.urandom(500).hex()).values()
            # kafka-python repeats the first error from then on.
            assert send("second") == STORED | {"kafka-python": "MessageSizeTooLargeError(None)"}


def test_after_an_unclean_election_of_an_empty_replica(either_kind, commands, tmp_path):
    def wait_for(leader, isr):
        def has_them():
            partitions = [view_of(cluster[1].port).topics[topic].partitions[0] for topic in TOPICS]
            return all((one.leader, one.isrs) == (leader, isr) for one in partitions)

        wait_until(has_them, f"broker {leader} leads with the ISR {isr}")

    parts = {1: combined(either_kind), 2: broker(either_kind), 3: broker(nodes.Kraftlab)}
    with Cluster(tmp_path, parts, properties=PROPERTIES) as cluster:
        create_topics(cluster, assignment=[[3, 2]])
        cluster[2].stop()
        wait_for(3, [3])
        with producers(commands, cluster[1].bootstrap) as send:
            assert send("first") == STORED
            cluster[3].stop()
            cluster[2].start()
            election = ["--election-type", "unclean", "--all-topic-partitions"]
            own_tools.check("kafka-leader-election", "--bootstrap-server", cluster[1].bootstrap, *election)
            wait_for(2, [2])
            assert send("second") == STORED
