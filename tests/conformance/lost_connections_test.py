"""A network that loses a connection tells neither end, as when a container gets another address."""

import contextlib

import pytest

from support import nodes, own_tools
from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, controller, wait_until
from support.lossy_relay import LossyRelay
from support.traffic import Traffic, create_topic

HOUR = "3600000"
SETTINGS = {
    "replica.socket.timeout.ms": HOUR,
    "replica.lag.time.max.ms": HOUR,
    "broker.session.timeout.ms": "4000",
    "broker.heartbeat.interval.ms": "500",
}


def replicate_from_1_to_2(cluster, topic):
    create_topic(cluster.bootstrap, topic, assignment=[[1, 2]])
    with Traffic(cluster[2].bootstrap, topic) as traffic:
        assert not traffic.errors


@pytest.mark.parametrize("kind", [nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)])
@pytest.mark.usefixtures("kafka_libs")
def test_a_follower_does_not_wait_on_its_connection_to_a_leader_that_died(tmp_path, kind):
    cluster = Cluster(tmp_path, {1: broker(kind), 2: broker(kind), 3: controller(kind)}, properties=SETTINGS)

    def partition():
        return metadata(cluster[2].bootstrap).topics["before"].partitions[0]

    with contextlib.closing(LossyRelay(cluster[1].port)) as relay:
        cluster[1].properties["advertised.listeners"] = f"PLAINTEXT://127.0.0.1:{relay.port}"
        with cluster:
            replicate_from_1_to_2(cluster, "before")
            relay.lose()
            cluster[1].kill()
            wait_until(lambda: partition().leader == 2, "broker 2 leads", interval=0.1)
            cluster[1].start()
            wait_until(lambda: len(partition().isrs) == 2, "broker 1 is in sync", interval=0.1)
            replicate_from_1_to_2(cluster, "after")


@pytest.mark.parametrize(
    "settings, seconds_max",
    [
        pytest.param({"controller.socket.timeout.ms": 3000}, 25, id="set"),
        pytest.param({}, 45, id="default", marks=pytest.mark.serial),
    ],
)
def test_a_broker_replaces_its_lost_connection_to_the_controller(tmp_path, either_kind, settings, seconds_max):
    cluster = Cluster(tmp_path, {1: broker(either_kind), 2: controller(either_kind)}, properties=settings)
    with contextlib.closing(LossyRelay(cluster[2].controller_port)) as relay:
        for node in cluster.nodes.values():
            node.properties["controller.quorum.voters"] = f"2@127.0.0.1:{relay.port}"
        with cluster:
            own_tools.create_topic(cluster.bootstrap, "t")
            relay.lose()
            own_tools.check("kafka-topics", "--bootstrap-server", cluster.bootstrap, "--describe", timeout=seconds_max)
