"""Transactions in a cluster of one broker of ours and one of Apache Kafka's.

Each coordinates some transactional ids and leads some partitions, so markers go both ways.
"""

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition

from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, controller
from support.nodes import ApacheKafka, Kraftlab, java, run
from support.traffic import QUIET, create_topic

PARTITIONS = 4
IDS = [f"app-{n}" for n in range(6)]


@pytest.fixture
def cluster(tmp_path):
    parts = {1: controller(Kraftlab), 2: broker(Kraftlab), 3: broker(ApacheKafka)}
    properties = {"transaction.state.log.num.partitions": str(PARTITIONS),
                  "transaction.state.log.replication.factor": "2"}
    with Cluster(tmp_path, parts, properties=properties) as cluster:
        create_topic(cluster.bootstrap, "ledger", partitions=PARTITIONS, replicas=1)
        yield cluster


def coordinators(cluster):
    """Which brokers coordinate IDS."""
    topic = metadata(cluster.bootstrap).topics["__transaction_state"]
    return {topic.partitions[java_hash(i) % PARTITIONS].leader for i in IDS}


def java_hash(text):
    value = 0
    for character in text:
        value = (31 * value + ord(character)) & 0xFFFFFFFF
    return abs(value - (1 << 32) if value >> 31 else value)


def committed(cluster, at_least):
    """Everything in the topic, as a reader of committed records sees it. A commit is acknowledged before its
    markers are written, so a partition may seem to end early."""
    consumer = Consumer({"bootstrap.servers": cluster.bootstrap, "group.id": "reader", **QUIET,
                         "isolation.level": "read_committed", "enable.partition.eof": True})
    consumer.assign([TopicPartition("ledger", p, 0) for p in range(PARTITIONS)])
    values, ended = [], set()
    while len(ended) < PARTITIONS or len(values) < at_least:
        message = consumer.poll(60)
        assert message is not None, f"{len(values)} of {at_least} records were read; partitions {ended} have ended"
        if message.error():
            ended.add(message.partition())
        else:
            ended.discard(message.partition())
            values.append(message.value().decode())
    consumer.close()
    return values


@pytest.mark.long
def test_old_clients_commit_on_both(cluster):
    expected = []
    for transactional_id in IDS:
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": transactional_id, **QUIET})
        producer.init_transactions(60)
        for number, commits in enumerate((True, False, True)):
            producer.begin_transaction()
            for partition in range(PARTITIONS):
                value = f"{transactional_id} {number} {partition}"
                producer.produce("ledger", value, partition=partition)
                expected += [value] if commits else []
            (producer.commit_transaction if commits else producer.abort_transaction)(60)
    assert coordinators(cluster) == {2, 3}
    assert sorted(committed(cluster, len(expected))) == sorted(expected)


@pytest.mark.long
def test_new_clients_commit_on_both(cluster):
    """Apache Kafka's producer of 4.3 leaves AddPartitionsToTxn to the brokers (KIP-890)."""
    for transactional_id in IDS:
        done = run(java("org.apache.kafka.tools.ProducerPerformance", "--topic", "ledger", "--num-records", "200",
                        "--record-size", "20", "--throughput", "-1", "--bootstrap-server", cluster.bootstrap,
                        "--transactional-id", transactional_id, "--transaction-duration-ms", "20"))
        assert "200 records sent" in done.stdout, done.stdout + done.stderr
    assert coordinators(cluster) == {2, 3}
    assert len(committed(cluster, 200 * len(IDS))) == 200 * len(IDS)
