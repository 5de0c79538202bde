"""Nodes that are replaced, upgraded, moved or far behind, on both brokers."""

import re
import shutil
import signal
from contextlib import closing

import pytest
from kafka.protocol.metadata import MetadataRequest

from support import nodes, own_tools
from support.cluster_metadata import metadata
from support.clusters import Cluster, addresses, broker, controller, wait_until
from support.producers import batch, error_codes
from support.schemas import ask
from support.traffic import create_topic
from support.wire import Wire

NOT_LEADER_OR_FOLLOWER = 6


def produce(node, topic):
    """The error code of one record with acks=all."""
    data = [{"Name": topic, "PartitionData": [{"Index": 0, "Records": batch([b"record"])}]}]
    with closing(Wire(node)) as wire:
        return error_codes(ask(wire, "Produce", 9, Acks=-1, TimeoutMs=1500, TopicData=data))[0]


def port_in_metadata(node, broker_id):
    with closing(Wire(node)) as wire:
        response = wire.ask(MetadataRequest(topics=[], allow_auto_topic_creation=False), 9)
    return {one.node_id: one.port for one in response.brokers}.get(broker_id)


def partition(node, topic):
    return metadata(node.bootstrap).topics[topic].partitions[0]


def features(node, words):
    return own_tools.run("kafka-features", "--bootstrap-server", node.bootstrap, *words.split())


def test_a_replaced_broker_that_wakes_up_acknowledges_nothing(tmp_path, either_kind):
    parts = {1: broker(either_kind), 2: broker(either_kind), 9: controller(either_kind)}
    with Cluster(tmp_path, parts) as cluster:
        leader, old = cluster[1], cluster[2]
        create_topic(cluster.bootstrap, "both", assignment=[[1, 2]], min_insync_replicas="2")
        create_topic(cluster.bootstrap, "alone", assignment=[[2]])
        old.process.send_signal(signal.SIGSTOP)
        ports = nodes.free_ports(2)
        moved = addresses("broker", ports) | {"advertised.listeners": f"PLAINTEXT://127.0.0.1:{ports[0]}"}
        new = either_kind(tmp_path / "new", old.properties | moved | {"log.dirs": tmp_path / "new/data"}, ports)
        shutil.copytree(old.data, new.data)
        cluster.nodes["replacement"] = new
        new.start()
        wait_until(lambda: produce(leader, "both") == 0, "the replacement is in sync")
        wait_until(lambda: produce(new, "alone") == 0, "the replacement leads")

        old.process.send_signal(signal.SIGCONT)
        wait_until(
            lambda: port_in_metadata(old, 2) == new.port and partition(old, "alone").leader == 2,
            "the old process has read the new registration",
        )
        new.process.send_signal(signal.SIGSTOP)
        codes = [produce(leader, "both") for _ in range(3)]
        assert 0 not in codes, "only the old process can have fetched that record"
        assert produce(old, "alone") == (NOT_LEADER_OR_FOLLOWER if either_kind is nodes.Kraftlab else 0)


def test_running_nodes_register_what_a_new_metadata_version_allows(tmp_path, either_kind):
    cluster = Cluster(tmp_path, {1: broker(either_kind), 2: broker(either_kind), 9: controller(either_kind)})
    for node in cluster.nodes.values():
        node.format_options += ["--release-version", "3.6"]

    def dumped():
        log = cluster[9].data / "__cluster_metadata-0" / f"{0:020}.log"
        return own_tools.check("kafka-dump-log", "--cluster-metadata-decoder", "--files", log)

    with cluster:
        assert features(cluster[1], "upgrade --feature metadata.version=30").code == 0
        wait_until(lambda: "REGISTER_CONTROLLER_RECORD" in dumped(), "the active controller registers")
        wait_until(lambda: len(re.findall(r'"logDirs":\["', dumped())) >= 2, "both brokers register a directory")
        cordon = ("--alter", "--broker", "2", "--add-config", "cordoned.log.dirs=*")
        own_tools.check("kafka-configs", "--bootstrap-server", cluster[2].bootstrap, *cordon)
        wait_until(lambda: '"cordonedLogDirs":["' in dumped(), "the controller learns of the cordon")
        create_topic(cluster.bootstrap, "new", partitions=6)
        assert {one.leader for one in metadata(cluster.bootstrap).topics["new"].partitions.values()} == {1}


def test_a_downgrade_is_refused_only_where_records_changed(tmp_path, either_kind):
    def passes(level):
        """Goes up to the level, and tries to go back by one."""
        assert features(node, f"upgrade --feature metadata.version={level}").code == 0
        return features(node, f"downgrade --feature metadata.version={level - 1} --dry-run").code == 0

    with either_kind(tmp_path, format_options=["--release-version", "3.3"]) as node:
        assert [level for level in range(8, 31) if not passes(level)] == [8, 11, 13, 14, 15, 17, 23, 30]


def test_a_broker_reaches_the_controller_on_its_second_listener(tmp_path, either_kind):
    cluster = Cluster(tmp_path, {1: broker(either_kind), 9: controller(either_kind)})
    second = f"127.0.0.1:{nodes.free_ports(1)[0]}"
    login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";'
    cluster[9].properties |= {
        "listeners": f"SECOND://{second},{cluster[9].properties['listeners']}",
        "controller.listener.names": "CONTROLLER,SECOND",
        "listener.security.protocol.map": "CONTROLLER:SASL_PLAINTEXT,SECOND:PLAINTEXT",
        "sasl.enabled.mechanisms": "PLAIN",
        "sasl.mechanism.controller.protocol": "PLAIN",
        "listener.name.controller.plain.sasl.jaas.config": login,
    }
    cluster[1].properties |= {
        "controller.listener.names": "SECOND",
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SECOND:PLAINTEXT",
        "controller.quorum.voters": f"9@{second}",
    }
    with cluster:
        create_topic(cluster.bootstrap, "new")


@pytest.mark.long
@pytest.mark.usefixtures("kafka_libs")
def test_our_broker_catches_up_with_a_leader_that_cuts_its_responses(tmp_path):
    cluster = Cluster(tmp_path, {1: broker(nodes.Kraftlab), 9: controller(nodes.ApacheKafka)})
    cluster[1].properties["controller.quorum.fetch.max.bytes"] = 1000
    with cluster:
        cluster[1].stop()
        behind = cluster.quorum().high_watermark
        wait_until(lambda: cluster.quorum().high_watermark > behind + 20, "1,440 bytes of NoOp records")
        cluster[1].start(timeout=30)
        assert "Fetched batches are refused" not in cluster[1].log_text()


def test_a_broker_with_the_id_of_the_controller_says_so(tmp_path):
    with Cluster(tmp_path, {1: broker(nodes.Kraftlab), 9: controller(nodes.Kraftlab)}, dynamic=True) as cluster:
        ports = nodes.free_ports(2)
        properties = {
            "process.roles": "broker",
            "node.id": 9,
            "controller.quorum.bootstrap.servers": cluster[9].bootstrap_controller,
            "initial.broker.registration.timeout.ms": 3000,
        }
        twin = nodes.Kraftlab(tmp_path / "twin", properties | addresses("broker", ports), ports)
        del twin.properties["controller.quorum.voters"]
        with pytest.raises(AssertionError, match="the active controller also has node.id=9"):
            twin.start()
