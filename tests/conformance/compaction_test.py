"""The same log compacted by Apache Kafka and here: the same records stay, and each reads the other's files."""

import random
import shutil

import confluent_kafka
import pytest

from support.clusters import wait_until
from support.nodes import ApacheKafka, Kraftlab, free_ports
from support.producers import RawProducer
from support.traffic import QUIET

NEVER, AT_ONCE = ({"log.cleaner.min.cleanable.ratio": ratio, "log.cleaner.backoff.ms": "100",
                   "log.cleaner.delete.retention.ms": "86400000"} for ratio in ("1.0", "0.0"))
KEYS, RECORDS = 300, 12000


def write(node):
    """Seven segments of 1 MB: values and tombstones, in batches of every codec, of producers with and without ids, and
    of transactions that are committed or aborted."""
    RawProducer(node).create("prices", cleanup_policy="compact", segment_bytes="1048576")
    chance = random.Random(1)
    codecs = ("none", "gzip", "snappy", "lz4", "zstd")
    for part in range(10):
        in_transactions = part % 3 == 1
        producer = confluent_kafka.Producer({
            "bootstrap.servers": node.bootstrap, "compression.type": codecs[part % 5], "linger.ms": 5,
            "batch.num.messages": 20 + part, **QUIET,
            **({"transactional.id": f"part {part}"} if in_transactions else {"enable.idempotence": part % 2 == 0})})
        if in_transactions:
            producer.init_transactions(60)
        for number in range(part * RECORDS // 10, (part + 1) * RECORDS // 10):
            if in_transactions and number % 100 == 0:
                producer.begin_transaction()
            key = str(number * 7919 % (KEYS + number // 50))
            producer.produce("prices", key=key, value=None if number % 11 == 0 else chance.randbytes(600),
                             timestamp=1_700_000_000_000 + number, headers=[("number", str(number))])
            producer.poll(0)
            if in_transactions and number % 100 == 99:
                assert producer.flush(60) == 0  # else an abort may overtake the start of its transaction
                (producer.abort_transaction if number % 300 == 299 else producer.commit_transaction)(60)
        assert producer.flush(60) == 0


def read(bootstrap, isolation):
    consumer = confluent_kafka.Consumer({"bootstrap.servers": bootstrap, "group.id": "reader", "check.crcs": True,
                                         "enable.partition.eof": True, "enable.auto.commit": False,
                                         "isolation.level": isolation, **QUIET})
    consumer.assign([confluent_kafka.TopicPartition("prices", 0, 0)])
    records = []
    while (message := consumer.poll(60)) is not None and message.error() is None:
        records.append((message.offset(), message.timestamp(), message.key(), message.value(), message.headers()))
    assert message is not None, "the consumer hangs"
    consumer.close()
    return records


def read_both(bootstrap):
    return read(bootstrap, "read_uncommitted"), read(bootstrap, "read_committed")


def compacted(kind, folder, ports):
    """The records that this broker's cleaner leaves of the log in `folder`."""
    with kind(folder, AT_ONCE, ports) as node:
        checkpoint = node.data / "cleaner-offset-checkpoint"
        wait_until(lambda: checkpoint.exists() and "prices 0 " in checkpoint.read_text(), "the log is compacted",
                   timeout=120)
        return checkpoint.read_text(), read_both(node.bootstrap)


@pytest.mark.usefixtures("kafka_libs")
@pytest.mark.long
def test_the_same_records_stay_and_each_reads_the_others_files(tmp_path):
    ports = free_ports(2)
    theirs, ours = tmp_path / "theirs", tmp_path / "ours"
    with ApacheKafka(theirs, NEVER, ports) as node:
        write(node)
        whole = read(node.bootstrap, "read_uncommitted")
    shutil.copytree(theirs, ours)

    offset, expected = compacted(ApacheKafka, theirs, ports)
    assert KEYS < len(expected[1]) <= len(expected[0]) < len(whole) / 2
    assert compacted(Kraftlab, ours, ports) == (offset, expected)
    for kind, folder in ((Kraftlab, theirs), (ApacheKafka, ours)):
        with kind(folder, NEVER, ports) as node:
            assert read_both(node.bootstrap) == expected, f"{kind.name} reads the other's files"
