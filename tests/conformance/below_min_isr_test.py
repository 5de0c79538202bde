"""One of two brokers hangs and dies, so the last record of a coordinator's partition is never committed.
Its state can still be read, and lowering min.insync.replicas lets it write again."""

import contextlib
import os
import signal

import pytest
from confluent_kafka import Producer
from kafka.protocol.admin import DescribeGroupsRequest, ListGroupsRequest
from kafka.protocol.consumer import OffsetCommitRequest
from kafka.protocol.consumer.group import OffsetFetchRequest
from kafka.protocol.producer import InitProducerIdRequest

from support.cluster_metadata import view_of
from support.clusters import Cluster, broker, combined, wait_until
from support.nodes import ApacheKafka, Kraftlab, tool
from support.traffic import QUIET, create_topic
from support.wire import Wire

OFFSETS, TRANSACTIONS = "__consumer_offsets", "__transaction_state"
COORDINATOR_NOT_AVAILABLE = 15
PROPERTIES = {
    "min.insync.replicas": "2",
    "offsets.topic.num.partitions": "1",
    "transaction.state.log.num.partitions": "1",
    "offsets.commit.timeout.ms": "1000",
}


@pytest.fixture(params=[Kraftlab, pytest.param(ApacheKafka, marks=pytest.mark.long)], ids=lambda kind: kind.name)
def cluster(request, tmp_path):
    if request.param is ApacheKafka:
        request.getfixturevalue("kafka_libs")
    with Cluster(tmp_path, {1: combined(request.param), 2: broker(request.param)}, properties=PROPERTIES) as running:
        create_topic(running.bootstrap, "t", assignment=[[1]])
        for topic in (OFFSETS, TRANSACTIONS):
            create_topic(running.bootstrap, topic, assignment=[[1, 2]], cleanup_policy="compact", min_insync_replicas=2)
        yield running


def ask(node, request, version):
    with contextlib.closing(Wire(node)) as wire:
        return wire.ask(request, version)


def await_first_broker_alone(cluster, topic):
    def is_alone():
        partition = view_of(cluster[1].port).topics[topic].partitions[0]
        return (partition.leader, partition.isrs) == (1, [1])

    wait_until(is_alone, f"broker 1 leads {topic} with an ISR of one")


def lose_second_broker_during(write, cluster, topic):
    cluster[2].process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, cluster[2].process.pid, os.WSTOPPED)
    assert write() == COORDINATOR_NOT_AVAILABLE
    cluster[2].kill()
    await_first_broker_alone(cluster, topic)


def lower_min_isr(node, topic):
    """The default goes first. That empties the eligible leader replicas, so the second change alters no partition."""
    for entity in (("brokers", "--entity-default"), ("topics", "--entity-name", topic)):
        change = ("--alter", "--entity-type", *entity, "--add-config", "min.insync.replicas=1")
        tool("kafka-configs.sh", "--bootstrap-server", node.bootstrap, *change, check=True)


def test_groups_can_be_read_after_a_restart(cluster):
    def commit(offset):
        topic = OffsetCommitRequest.OffsetCommitRequestTopic
        partition = topic.OffsetCommitRequestPartition(partition_index=0, committed_offset=offset)
        request = OffsetCommitRequest(
            group_id="g", generation_id_or_member_epoch=-1, topics=[topic(name="t", partitions=[partition])]
        )
        return ask(cluster[1], request, 8).topics[0].partitions[0].error_code

    def committed(require_stable):
        response = ask(cluster[1], OffsetFetchRequest(group_id="g", topics=None, require_stable=require_stable), 7)
        return [partition.committed_offset for topic in response.topics for partition in topic.partitions]

    wait_until(lambda: commit(5) == 0, "a commit with both brokers")
    lose_second_broker_during(lambda: commit(6), cluster, OFFSETS)
    cluster[1].restart()
    await_first_broker_alone(cluster, OFFSETS)

    listed = wait_until(lambda: ask(cluster[1], ListGroupsRequest(), 3).groups, "the groups are listed")
    assert [group.group_id for group in listed] == ["g"]
    assert ask(cluster[1], DescribeGroupsRequest(groups=["g"]), 5).groups[0].group_state == "Empty"
    assert committed(require_stable=False) == [5]
    assert commit(7) != 0

    lower_min_isr(cluster[1], OFFSETS)
    wait_until(lambda: commit(8) == 0, "a commit with one broker")
    assert committed(require_stable=True) == [8]


@pytest.mark.parametrize("restarts", [False, True], ids=["running", "restarted"])
def test_lowering_min_isr_frees_transactions(cluster, restarts):
    def init():
        request = InitProducerIdRequest(transactional_id="x", transaction_timeout_ms=1000)
        return ask(cluster[1], request, 4).error_code

    wait_until(lambda: init() == 0, "a producer id with both brokers")
    lose_second_broker_during(init, cluster, TRANSACTIONS)
    if restarts:
        cluster[1].restart()
        await_first_broker_alone(cluster, TRANSACTIONS)

    lower_min_isr(cluster[1], TRANSACTIONS)
    producer = Producer({"bootstrap.servers": cluster[1].bootstrap, "transactional.id": "x", **QUIET})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("t", b"v")
    producer.commit_transaction(60)
