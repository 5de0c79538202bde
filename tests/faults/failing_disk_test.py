"""A disk that fails under a broker with one log directory: the broker ends and says why, and what it had
acknowledged is there when it is started again. A write that is refused (a full disk) costs nothing.

A log directory that vanishes under a broker is a failed one: nothing is acknowledged any more that nobody will
read again, and the leaders of its partitions move."""

import pathlib
import shutil

import confluent_kafka
import pytest

from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, controller
from support.nodes import Kraftlab
from support.traffic import Traffic, create_topic

TOPIC = "ledger"


def send(producer, value):
    """The offset, or the error."""
    outcome = []
    producer.produce(TOPIC, value, partition=0,
                     on_delivery=lambda error, message: outcome.append(error or message.offset()))
    producer.flush(30)
    return outcome[0]


def read_all(bootstrap):
    consumer = confluent_kafka.Consumer({"bootstrap.servers": bootstrap, "group.id": "audit",
                                         "enable.partition.eof": True, "auto.offset.reset": "earliest"})
    consumer.assign([confluent_kafka.TopicPartition(TOPIC, 0, 0)])
    values = []
    while (message := consumer.poll(30)) is not None and message.error() is None:
        values.append(message.value())
    consumer.close()
    return values


def node_with(disk_path, fault):
    return Kraftlab(disk_path, {"log.flush.offset.checkpoint.interval.ms": "50",
                               "kraftlab.evidence.path": str(disk_path / "evidence"), "kraftlab.faults": fault})


def test_a_failed_fsync_ends_the_broker_and_nothing_is_lost(disk_path):
    with node_with(disk_path, f"fail-sync Produce of {TOPIC} at request 2") as node:
        create_topic(node.bootstrap, TOPIC)
        producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, "acks": "all"})
        assert [send(producer, b"one"), send(producer, b"two")] == [0, 1]
        assert node.process.wait(30) == 1
        node.process = None
        node.follower.join(10)
        log = node.log_text()
        assert f"ERROR Stopping serving logs in dir {node.data}: fsync {node.data}/{TOPIC}-0/" in log
        assert "FATAL Shutdown broker because the directory of the metadata log failed" in log
        del node.properties["kraftlab.faults"]
        node.start()
        assert read_all(node.bootstrap) == [b"one", b"two"]
        assert send(confluent_kafka.Producer({"bootstrap.servers": node.bootstrap}), b"three") == 2


def test_a_write_that_fails_is_an_error_that_a_client_repeats(disk_path):
    with node_with(disk_path, f"fail-write Produce of {TOPIC} at request 2 times 3") as node:
        create_topic(node.bootstrap, TOPIC)
        producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, "acks": "all",
                                             "enable.idempotence": True})
        assert [send(producer, b"one"), send(producer, b"two")] == [0, 1]
        assert node.log_text().count("(an injected fault)") >= 1
        assert read_all(node.bootstrap) == [b"one", b"two"]
        assert node.stop() == 0


def test_a_broker_whose_only_directory_is_removed_ends(disk_path):
    with Kraftlab(disk_path) as node:
        create_topic(node.bootstrap, TOPIC)
        producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, "acks": "all"})
        assert send(producer, b"one") == 0
        shutil.rmtree(node.data, ignore_errors=True)
        assert node.process.wait(30) == 1
        node.process = None
        node.follower.join(10)
        log = node.log_text()
        assert f"ERROR Stopping serving logs in dir {node.data}: {node.data}" in log
        assert "under the running broker" in log
        assert "FATAL Shutdown broker because the directory of the metadata log failed" in log


def test_leaders_move_from_a_directory_that_vanishes(disk_path, limit):
    """Apache Kafka 4.3.0 acknowledges into the deleted files for up to 5 s more: until its next checkpoint."""
    cluster = Cluster(disk_path, {1: controller(Kraftlab), 2: broker(Kraftlab), 3: broker(Kraftlab)})
    more = {node_id: disk_path / f"more-{node_id}" for node_id in (2, 3)}
    for node_id, directory in more.items():
        cluster[node_id].properties["log.dirs"] = f"{cluster[node_id].data},{directory}"
    with cluster:
        create_topic(cluster.bootstrap, TOPIC, partitions=4, replicas=2)
        leaders = {number: partition.leader
                   for number, partition in metadata(cluster.bootstrap).topics[TOPIC].partitions.items()}
        partition, leader = next((number, leader) for number, leader in leaders.items()
                                 if pathlib.Path(more[leader], f"{TOPIC}-{number}").is_dir())
        with Traffic(cluster.bootstrap, TOPIC, partition) as traffic:
            traffic.more(20)
            more[leader].rename(disk_path / "away")
            traffic.more(200)
        after = metadata(cluster.bootstrap).topics[TOPIC].partitions
        assert after[partition].leader not in (leader, -1)
        assert all(found.leader != -1 for found in after.values())
        assert cluster[leader].process.poll() is None, "the broker serves its other directory"
        traffic.check()
        assert traffic.longest_gap < limit(2)
