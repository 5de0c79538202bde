"""A broker whose data disk is full, while its metadata log has room. A limit on the size of the broker's files stands
for that disk: the logs of topics reach it, and the metadata log does not."""

import contextlib
import resource

import pytest
from confluent_kafka import Producer

from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, combined, controller, wait_until
from support.nodes import Kraftlab
from support.traffic import QUIET, create_topic

FILE_BYTES_MAX = 500_000
VALUE = bytes(50_000)
SHAPES = {
    "three voters": {i: combined(Kraftlab) for i in (1, 2, 3)},
    "the only voter": {1: combined(Kraftlab), 2: broker(Kraftlab), 3: broker(Kraftlab)},
    "only a broker": {1: broker(Kraftlab), 2: broker(Kraftlab), 3: broker(Kraftlab), 4: controller(Kraftlab)},
}


@contextlib.contextmanager
def full_disk(node):
    resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (FILE_BYTES_MAX, resource.RLIM_INFINITY))
    yield
    resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY, resource.RLIM_INFINITY))


def failures(bootstrap, records, timeout_ms=15_000):
    """Of so many records with acks=all. The timeout is below replica.lag.time.max.ms."""
    settings = {"enable.idempotence": True, "delivery.timeout.ms": timeout_ms, "batch.num.messages": 1}
    producer = Producer({"bootstrap.servers": bootstrap, **settings, **QUIET})
    errors = []
    for _ in range(records):
        producer.produce("t", VALUE, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(60) == 0
    return sum(error is not None for error in errors)


def partition(node):
    return metadata(node.bootstrap).topics["t"].partitions[0]


@pytest.mark.parametrize(
    "shape, replicas", [("three voters", [1, 2, 3]), ("the only voter", [1, 2, 3]), ("only a broker", [2, 1, 3])]
)
def test_the_others_take_over_and_the_broker_returns_when_there_is_room(disk_path, shape, replicas):
    with Cluster(disk_path, SHAPES[shape]) as cluster:
        create_topic(cluster.bootstrap, "t", assignment=[replicas])
        with full_disk(cluster[1]):
            assert failures(cluster.bootstrap, 20) == 0
            wait_until(lambda: sorted(partition(cluster[2]).isrs) == [2, 3], "broker 2 knows the smaller ISR", 10)
            assert "is full, so other brokers take over" in cluster[1].log_text()
        wait_until(lambda: len(partition(cluster[2]).isrs) == 3, "the broker is in sync again", 60, 0.3)


def test_a_full_directory_beside_another_goes_offline(disk_path):
    cluster = Cluster(disk_path, SHAPES["three voters"])
    cluster[1].properties |= {"log.dirs": f"{disk_path}/a,{disk_path}/b", "metadata.log.dir": cluster[1].data}
    with cluster:
        create_topic(cluster.bootstrap, "t", assignment=[[1, 2, 3]])
        with full_disk(cluster[1]):
            assert failures(cluster.bootstrap, 20) == 0
        assert "Stopping serving logs in dir" in cluster[1].log_text()
        assert 1 in metadata(cluster[2].bootstrap).brokers


def test_a_broker_that_nobody_can_replace_refuses_until_there_is_room(node):
    create_topic(node.bootstrap, "t", assignment=[[1]])
    with full_disk(node):
        assert failures(node.bootstrap, 20, timeout_ms=1000) > 0
        assert partition(node).leader == 1
    assert failures(node.bootstrap, 20) == 0
