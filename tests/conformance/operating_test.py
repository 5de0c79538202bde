"""What an operator meets: a stopped broker, a replaced disk, a newer release, and the time that a failover takes."""

import shutil
import time

import pytest
from confluent_kafka import Producer

from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, combined, controller, wait_until
from support.nodes import ApacheKafka, Kraftlab
from support.traffic import QUIET, Traffic, create_topic

THREE = {i: combined(Kraftlab) for i in (1, 2, 3)}
# With these, Apache Kafka 4.4 takes the first level of 4.5.
NEWER = {"unstable.feature.versions.enable": "true", "unstable.api.versions.enable": "true"}
WAY_OUT = "kafka-storage.sh format --release-version 4.4"


def leader_of(node, topic):
    return metadata(node.bootstrap).topics[topic].partitions[0].leader


def next_offset(bootstrap, topic):
    offsets = []
    producer = Producer({"bootstrap.servers": bootstrap, "delivery.timeout.ms": 20_000, **QUIET})
    producer.produce(topic, b"0", on_delivery=lambda error, message: offsets.append(error or message.offset()))
    producer.flush(30)
    return offsets[0]


def test_a_stopped_broker_counts_for_new_topics_and_the_first_group(tmp_path):
    with Cluster(tmp_path, THREE) as cluster:
        create_topic(cluster.bootstrap, "led", assignment=[[3, 1, 2]])
        assert cluster[3].stop() == 0
        create_topic(cluster[1].bootstrap, "later", replicas=3)
        with Traffic(cluster[1].bootstrap, "later") as traffic:
            traffic.more(5)
        traffic.check(group="first")


@pytest.mark.parametrize("end", ["stop", "kill"])
def test_a_replaced_disk_serves_its_partitions_again(tmp_path, end):
    with Cluster(tmp_path, {1: controller(Kraftlab), 2: broker(Kraftlab), 3: broker(Kraftlab)}) as cluster:
        create_topic(cluster.bootstrap, "single", assignment=[[2]])
        create_topic(cluster.bootstrap, "double", assignment=[[2, 3]])
        assert [next_offset(cluster.bootstrap, topic) for topic in ("single", "double")] == [0, 0]
        getattr(cluster[2], end)()
        shutil.rmtree(cluster[2].data)
        cluster[2].start()
        assert [next_offset(cluster.bootstrap, topic) for topic in ("single", "double")] == [0, 1]
        assert "single-0 begins anew" in cluster[2].log_text()


def test_the_failover_can_wait_as_apache_kafkas_does(tmp_path):
    properties = {"kraftlab.fast.failover.enable": "false", "broker.session.timeout.ms": "4000"}
    with Cluster(tmp_path, THREE, properties=properties | {"broker.heartbeat.interval.ms": "300"}) as cluster:
        victim, other, _ = sorted(THREE, key=lambda i: i == cluster.quorum().leader)
        create_topic(cluster.bootstrap, "t", assignment=[[victim, other]])
        began = time.monotonic()
        cluster[victim].kill()
        wait_until(lambda: leader_of(cluster[other], "t") == other, "another leader", 60, 0.1)
        assert time.monotonic() - began > 3


def refusal(node):
    with pytest.raises(AssertionError, match="the node did not start"):
        node.start(timeout=20)
    return node.log_text()


@pytest.mark.parametrize("options", [[], ["--standalone"]], ids=["static", "dynamic"])
def test_a_folder_of_a_newer_release_is_refused_with_the_way_out(kafka_libs, tmp_path, options):
    theirs = ApacheKafka(tmp_path, NEWER, format_options=[*options, "--release-version", "4.5-IV0"])
    theirs.write_properties()
    theirs.format()
    log = refusal(Kraftlab(tmp_path, format_options=options))
    assert "metadata.version at level 34 (Kafka 4.5 or later)" in log
    assert WAY_OUT in log


@pytest.mark.long
def test_a_node_that_joins_a_newer_cluster_ends_with_the_way_out(kafka_libs, tmp_path):
    cluster = Cluster(tmp_path, {1: controller(ApacheKafka), 2: broker(Kraftlab)})
    cluster[1].properties |= NEWER
    cluster[1].format_options += ["--release-version", "4.5-IV0"]
    with cluster[1]:
        log = refusal(cluster[2])
    assert "Kafka 4.5" in log
    assert WAY_OUT in log
