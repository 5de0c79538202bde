"""Dead letters of share groups are the same on both brokers. A seed decides the records, and each one's fate."""

import random

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from support import nodes  # noqa: E402
from support.clusters import wait_until  # noqa: E402
from support.dead_letters import DeadLetterQueue  # noqa: E402
from support.share_groups import ACCEPT, QUICK, REJECT, RELEASE  # noqa: E402

PARTITIONS, RECORDS, DELIVERY_LIMIT = 3, 8, 3


@pytest.fixture(scope="module")
def brokers(kafka_libs, tmp_path_factory):
    with (
        nodes.Kraftlab(tmp_path_factory.mktemp("ours"), QUICK) as ours,
        nodes.ApacheKafka(tmp_path_factory.mktemp("theirs"), QUICK) as theirs,
    ):
        yield ours, theirs


def write_records(queue, draw):
    """Returns what a member says at each delivery of each record. Apache Kafka 4.4.0 drops a record's own headers,
    so the records have none."""
    producer = queue.producer(**{"compression.type": draw.choice(["none", "gzip", "lz4", "snappy", "zstd"])})
    fates = {}
    for partition in range(PARTITIONS):
        for offset in range(RECORDS):
            key, value = (draw.choice([None, b"", draw.randbytes(20) * 50]) for _ in range(2))
            producer.produce(queue.topic, value, key, partition)
            fates[partition, offset] = [RELEASE] * draw.randrange(DELIVERY_LIMIT + 1) + [draw.choice([ACCEPT, REJECT])]
            if draw.random() < 0.3:
                assert producer.flush(30) == 0
    assert producer.flush(30) == 0
    return fates


def work_off(queue, fates):
    member = queue.worker("a")

    def topics(index, **fields):
        return [{"TopicId": queue.id, "Partitions": [{"PartitionIndex": index, **fields}]}]

    def poll():
        for index in range(PARTITIONS):
            for topic in member.fetch(Topics=topics(index))["Responses"]:
                for partition in topic["Partitions"]:
                    for first, last, count in (one.values() for one in partition["AcquiredRecords"]):
                        place = partition["PartitionIndex"]
                        types = [fates[place, offset][count - 1] for offset in range(first, last + 1)]
                        said = [{"FirstOffset": first, "LastOffset": last, "AcknowledgeTypes": types}]
                        assert member.acknowledge(Topics=topics(place, AcknowledgementBatches=said)) == 0
        return all(lag == 0 for _, lag in queue.offsets())

    wait_until(poll, "every record is finished", 120)


def letters_of(node, seed):
    """Returns the letters without the names of the topic and the group, which differ between the brokers."""
    draw = random.Random(seed)
    queue = DeadLetterQueue(node, PARTITIONS, draw.randint(1, 3), seed % 4 != 0, delivery_count_limit=DELIVERY_LIMIT)
    work_off(queue, write_records(queue, draw))
    names = {queue.topic.encode(): b"TOPIC", queue.group.encode(): b"GROUP"}
    letters = [
        letter._replace(headers=[(name, names.get(value, value)) for name, value in letter.headers])
        for letter in queue.letters()
    ]
    return sorted(letters, key=lambda letter: letter.headers)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(8))
def test_both_brokers_write_the_same_letters(brokers, seed):
    ours, theirs = (letters_of(node, seed) for node in brokers)
    assert ours == theirs != []
