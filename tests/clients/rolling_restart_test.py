"""Brokers restart one after the other under stock clients. Each protocol keeps its own promise:

    share group      every record is delivered, and none again after a confirmed accept
    consumer group   every record is read once, because no member loses its partitions
    streams group    with exactly_once_v2, every word is counted once
"""

import collections
import subprocess

import pytest

from support import nodes
from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, combined, controller, wait_until
from support.diagnoses import Diagnoses
from support.members import Member, shared
from support.share_groups import QUICK, configure_group
from support.traffic import create_topic
from support.word_count import PARTITIONS, SOON, STREAMS, WORDS, Application, Counts, write_lines

LINES = 100  # at a time
# librdkafka fails a commit that it has queued again when it learns of the new coordinator, and then looks
# for the coordinator anew. It leaves that loop only if FindCoordinator is answered within retry.backoff.ms,
# so that request must not stand behind a Fetch that waits for 500 ms.
READER = {"group.protocol": "consumer", "fetch.wait.max.ms": 20}


class ShareWorker:
    """Apache Kafka's KafkaShareConsumer on the topic `lines`."""

    def __init__(self, folder, bootstrap):
        configure_group(bootstrap, "workers", auto_offset_reset="earliest")
        nodes.compile_java("clients/java/ShareWorker.java", folder)
        self.bootstrap, self.file = bootstrap, folder / "deliveries"
        with open(self.file, "w") as out:
            self.process = subprocess.Popen(nodes.java("ShareWorker", bootstrap, "workers", "lines", classes=folder),
                                            stdout=out)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def describe(self, *view):
        said = nodes.tool("kafka-share-groups.sh", "--bootstrap-server", self.bootstrap, "--describe",
                          "--group", "workers", *view).stdout
        return [line.split() for line in said.splitlines() if line.startswith("workers")]

    def finish(self, count):
        wait_until(lambda: [row[-1] for row in self.describe()] == ["0"] * PARTITIONS, "the lag is 0", 90)
        deliveries, done = collections.Counter(), set()
        for what, *record in map(str.split, self.file.read_text().splitlines()):
            assert tuple(record) not in done, f"{record} came again after it was accepted"
            (deliveries if what == "got" else done).update([tuple(record)])
        assert len(deliveries) == count
        assert all(times > 1 for (_, offset), times in deliveries.items() if int(offset) % 10 == 0)


def wait_for_full_isrs(cluster):
    wait_until(lambda: all(len(one.isrs) == len(one.replicas) for topic in metadata(cluster.bootstrap).topics.values()
                           for one in topic.partitions.values()), "all replicas are in sync", 60)


def test_three_kinds_of_groups_go_through_a_rolling_restart(kafka_libs, tmp_path):
    properties = {**SOON, **QUICK, "min.insync.replicas": "2", "group.streams.session.timeout.ms": "30000",
                  "transaction.state.log.replication.factor": "3", "transaction.state.log.min.isr": "2",
                  "group.consumer.heartbeat.interval.ms": "200", "group.consumer.min.heartbeat.interval.ms": "200"}
    properties["kraftlab.live.path"] = tmp_path / "live"
    with Cluster(tmp_path, {i: combined(nodes.Kraftlab) for i in (1, 2, 3)}, properties=properties) as cluster:
        for topic in ("lines", "counts"):
            create_topic(cluster.bootstrap, topic, PARTITIONS, replicas=3)
        readers = [Member(cluster, "readers", "lines", name, **READER) for name in "ab"]
        counts = Counts(cluster.bootstrap)
        with ShareWorker(tmp_path, cluster.bootstrap) as worker, Application(tmp_path, cluster.bootstrap, STREAMS):
            wait_until(lambda: shared(readers, PARTITIONS), "both readers have a partition")
            for rounds, node in enumerate([None, *cluster.brokers, None], 1):
                write_lines(cluster.bootstrap, [WORDS] * LINES)
                if node is not None:
                    node.restart()
                    wait_for_full_isrs(cluster)
                worker.finish(rounds * LINES)
                counts.read(rounds * LINES * len(WORDS))
        wait_until(lambda: sum(len(reader.got) for reader in readers) >= 5 * LINES, "the readers have everything")
        for reader in readers:
            reader.close()
        assert Diagnoses(tmp_path / "live").current(level="problem") == []
    assert [len(reader.got) for reader in readers] == [5 * LINES // PARTITIONS] * 2
    assert dict(counts.by_word) == {word: list(range(1, 5 * LINES + 1)) for word in WORDS}


@pytest.mark.long
def test_a_share_group_moves_to_apache_kafka_and_back_without_a_rebalance(kafka_libs, tmp_path):
    """At first both brokers lead partitions and coordinate. Then each of them does everything alone."""
    parts = {1: controller(nodes.Kraftlab), 2: broker(nodes.Kraftlab), 3: broker(nodes.ApacheKafka)}
    with Cluster(tmp_path, parts, properties=QUICK) as cluster:
        create_topic(cluster.bootstrap, "lines", PARTITIONS, replicas=2)
        epochs = set()
        with ShareWorker(tmp_path, cluster.bootstrap) as worker:
            for rounds, node in enumerate([None, *cluster.brokers], 1):
                if node is not None:
                    cluster.start()
                    wait_for_full_isrs(cluster)
                    node.stop()
                write_lines(cluster.bootstrap, [WORDS] * LINES)
                worker.finish(rounds * LINES)
                epochs.add(tuple(worker.describe("--state", "--verbose")[0][-4:]))
    assert epochs == {("Stable", "3", "3", "1")}
