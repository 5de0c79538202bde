"""What readers of committed records see of transactions that are open, committed or aborted, also after a
restart, across segments, and when records are deleted under them. The same tests run on Apache Kafka."""

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient

from support import nodes
from support.cluster_metadata import metadata
from support.clusters import Cluster, combined, wait_until
from support.traffic import QUIET, create_topic

SEGMENT = 1 << 20  # the smallest that Apache Kafka allows


def transactional(node, name):
    producer = Producer({"bootstrap.servers": node.bootstrap, "transactional.id": name, "linger.ms": 0,
                         "transaction.timeout.ms": 600_000, **QUIET})  # some stay open across restarts
    producer.init_transactions(60)
    return producer


def write(producer, *values, topic="ledger"):
    for value in values:
        producer.produce(topic, value, partition=0)
        producer.flush(60)


def committed(node, until, topic="ledger", **options):
    """What a reader of committed records gets before it has to wait at offset `until`. (Markers are written
    soon after the producer is told that its transaction ended.)"""
    consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "reader", "enable.partition.eof": True,
                         "isolation.level": "read_committed", "auto.offset.reset": "earliest", **QUIET, **options})
    consumer.assign([TopicPartition(topic, 0, 0)])
    values = []
    while True:
        message = consumer.poll(60)
        assert message is not None, f"after {len(values)} records nothing comes, not even the end"
        if not message.error():
            values.append(message.value()[:20].decode().strip(". "))
        elif message.offset() >= until:
            consumer.close()
            assert message.offset() == until
            return values


def restart(node, cleanly):
    """Apache Kafka is not killed: it is not always back after that."""
    if cleanly:
        node.restart()
    elif isinstance(node, nodes.Kraftlab):
        node.kill()
        node.start()


def test_an_open_transaction_holds_readers_back(either):
    create_topic(either.bootstrap, "ledger", segment_bytes=SEGMENT)
    first = transactional(either, "first")
    first.begin_transaction()
    write(first, "open")
    other = transactional(either, "other")
    other.begin_transaction()
    write(other, *(f"{number}".ljust(200_000, ".") for number in range(12)))  # over several segments
    other.commit_transaction(60)
    assert committed(either, until=0) == []
    for cleanly in (True, False):
        restart(either, cleanly)
        assert committed(either, until=0) == []
    write(first, "closed")
    first.commit_transaction(60)
    assert committed(either, until=16) == ["open", *map(str, range(12)), "closed"]  # and two markers


def delete_before(node, offset):
    admin = AdminClient({"bootstrap.servers": node.bootstrap, **QUIET})
    admin.delete_records([TopicPartition("ledger", 0, offset)])[TopicPartition("ledger", 0)].result(60)


def overlapping_transactions(node):
    """Two producers write by turns; what one of them writes is aborted."""
    kept, dropped = transactional(node, "kept"), transactional(node, "dropped")
    for turn in range(4):
        kept.begin_transaction()
        dropped.begin_transaction()
        for number in range(5):
            write(dropped, f"dropped {turn} {number}".ljust(120))
            write(kept, f"kept {turn} {number}".ljust(120))
        ends = [dropped.abort_transaction, kept.commit_transaction]
        for end in ends if turn % 2 else reversed(ends):
            end(60)
    return [f"kept {turn} {number}" for turn in range(4) for number in range(5)]


def test_aborted_records_are_never_read(either):
    """Nor by a reader whose fetches end inside of an aborted transaction, nor if its beginning was deleted."""
    create_topic(either.bootstrap, "ledger")
    kept = overlapping_transactions(either)
    small = {"message.max.bytes": 1000, "fetch.max.bytes": 1000, "max.partition.fetch.bytes": 300}
    for options in ({}, small):
        assert committed(either, until=48, **options) == kept  # 40 records, eight markers
    delete_before(either, 6)
    for cleanly in (True, False):
        restart(either, cleanly)
        assert committed(either, until=48) == kept[3:]


def test_records_of_an_open_transaction_may_be_deleted(either):
    create_topic(either.bootstrap, "ledger")
    producer = transactional(either, "writer")
    producer.begin_transaction()
    write(producer, *map(str, range(6)))
    delete_before(either, 4)
    assert committed(either, until=4) == []
    producer.commit_transaction(60)
    assert committed(either, until=7) == ["4", "5"]


def test_each_next_leader_knows_what_is_open_and_what_was_aborted(tmp_path):
    replicated = {"transaction.state.log.replication.factor": "3", "transaction.state.log.min.isr": "2"}
    with Cluster(tmp_path, {i: combined(nodes.Kraftlab) for i in (1, 2, 3)}, properties=replicated) as cluster:
        create_topic(cluster.bootstrap, "ledger", replicas=3)
        kept = overlapping_transactions(cluster)
        assert committed(cluster, until=48) == kept  # the last markers are written
        late = transactional(cluster, "late")
        late.begin_transaction()
        write(late, "open", "open")

        def ledger():
            return metadata(cluster.bootstrap).topics["ledger"].partitions[0]

        for _ in range(3):
            wait_until(lambda: len(ledger().isrs) == 3, "a replica does not catch up", timeout=60)
            leader = ledger().leader
            cluster[leader].kill()
            assert committed(cluster, until=48) == kept
            cluster[leader].start()
        late.commit_transaction(60)
        assert committed(cluster, until=51) == [*kept, "open", "open"]
