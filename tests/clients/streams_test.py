"""A Kafka Streams application counts words with exactly_once_v2, while it and the brokers are killed: each
word is counted exactly once. Because every new count of a word is written, the committed counts of a word
have to be 1, 2, 3 and so on, without a gap and without a repetition.

The application uses a classic group, or a streams group (KIP-1071).
By default on one broker; KRAFTLAB_LONG=1: also on three, with more kills."""

import collections
import random

import pytest

from support import nodes
from support.clusters import Cluster, combined, wait_until
from support.traffic import create_topic
from support.word_count import CLASSIC, PARTITIONS, SOON, STREAMS, WORDS, Application, Counts, write_lines

BOTH_PROTOCOLS = pytest.mark.parametrize("properties", [CLASSIC, STREAMS], ids=["classic", "streams"])


def count_words(folder, servers, bootstrap, properties, rounds, replicas=1):
    """Each round kills the application, then a server, then both, in the middle of the work."""
    for topic in ("lines", "counts"):
        create_topic(bootstrap, topic, partitions=PARTITIONS, replicas=replicas)
    chance = random.Random(1)
    written = collections.Counter()
    counts = Counts(bootstrap)
    with Application(folder, bootstrap, properties) as application:
        for kill in range(3 * rounds):
            lines = [chance.choices(WORDS, k=5) for _ in range(200)]
            before = written.total()
            written.update(word for line in lines for word in line)
            write_lines(bootstrap, lines)
            counts.read(before + chance.randrange(1, 500))
            server = servers[kill % len(servers)]
            if kill % 3 != 0:
                server.kill()
            if kill % 3 != 1:
                application.kill()
                application.start()
            if kill % 3 != 0:
                server.start()
        counts.read(written.total())
    assert dict(counts.by_word) == {word: list(range(1, count + 1)) for word, count in written.items()}


@BOTH_PROTOCOLS
@pytest.mark.long
def test_each_word_is_counted_exactly_once(properties, kafka_libs, tmp_path):
    with nodes.Kraftlab(tmp_path / "kraftlab", SOON) as node:
        count_words(tmp_path, [node], node.bootstrap, properties, rounds=1)


@pytest.mark.timeout(900)
@pytest.mark.long
@BOTH_PROTOCOLS
def test_each_word_is_counted_exactly_once_by_a_cluster(properties, kafka_libs, tmp_path):
    replicated = {"transaction.state.log.replication.factor": "3", "transaction.state.log.min.isr": "2",
                  "min.insync.replicas": "2", **SOON}
    with Cluster(tmp_path, {i: combined(nodes.Kraftlab) for i in (1, 2, 3)}, properties=replicated) as cluster:
        count_words(tmp_path, cluster.brokers, cluster.bootstrap, properties, rounds=4, replicas=3)


def streams_group(node, *view):
    return nodes.tool("kafka-streams-groups.sh", "--bootstrap-server", node.bootstrap, "--describe",
                      "--group", "word-count", *view).stdout


@pytest.mark.long
@pytest.mark.parametrize("kind", [nodes.Kraftlab, nodes.ApacheKafka])
def test_a_standby_goes_on_counting(kind, kafka_libs, tmp_path):
    """Two instances with at_least_once. One is killed after it has committed everything."""
    properties = ("group.protocol=streams", "processing.guarantee=at_least_once")
    with kind(tmp_path / "node", {**SOON, "group.streams.num.standby.replicas": "1"}) as node:
        for name in ("lines", "counts"):
            create_topic(node.bootstrap, name, partitions=PARTITIONS)
        counts = Counts(node.bootstrap)
        with Application(tmp_path / "a", node.bootstrap, properties):
            with Application(tmp_path / "b", node.bootstrap, properties):
                wait_until(lambda: streams_group(node, "--members").count("STANDBY") == 2, "both have a standby", 90)
                write_lines(node.bootstrap, [WORDS] * 10)
                counts.read(10 * len(WORDS))
                wait_until(lambda: streams_group(node).count(" 0\n") == 2 * PARTITIONS, "no partition has a lag")
            write_lines(node.bootstrap, [WORDS] * 10)
            counts.read(20 * len(WORDS))
    assert dict(counts.by_word) == {word: list(range(1, 21)) for word in WORDS}
