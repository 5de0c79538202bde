"""A program that copies a topic in transactions is killed again and again, and so is the broker: the
copy has every record once, in order. One program uses librdkafka, the other one Apache Kafka's client.

KRAFTLAB_LONG=1: 100,000 records and 50 kills."""

import dataclasses
import os
import pathlib
import random
import subprocess
import sys
import time

import confluent_kafka
import pytest

from support import nodes
from support.traffic import create_topic

PROGRAM = pathlib.Path(__file__).with_name("transactional_copy.py")


@dataclasses.dataclass(frozen=True)
class Size:
    records: int
    per_transaction: int
    kills: int


LONG = Size(100_000, 500, 50)


def size(ordinary):
    return LONG if os.environ.get("KRAFTLAB_LONG") else ordinary


def write_input(bootstrap, records):
    for topic in ("in", "out"):
        create_topic(bootstrap, topic)
    producer = confluent_kafka.Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})
    for number in range(records):
        producer.produce("in", str(number), partition=0)
        producer.poll(0)
    assert producer.flush(60) == 0


def read_committed(bootstrap, at_least):
    """A commit is acknowledged before its marker is written, so the topic may seem to end early."""
    consumer = confluent_kafka.Consumer({"bootstrap.servers": bootstrap, "group.id": "audit",
                                         "enable.auto.commit": False, "enable.partition.eof": True,
                                         "isolation.level": "read_committed"})
    consumer.assign([confluent_kafka.TopicPartition("out", 0, 0)])
    numbers = []
    while True:
        message = consumer.poll(60)
        assert message is not None, f"nothing comes after {len(numbers)} of {at_least} records"
        if message.error():
            assert message.error().code() == confluent_kafka.KafkaError._PARTITION_EOF, message.error()
            if len(numbers) < at_least:
                continue
            consumer.close()
            return numbers
        numbers.append(int(message.value()))


def copy_under_kills(node, program, size):
    """In turns both, the program, the broker and again the program are killed."""
    write_input(node.bootstrap, size.records)
    command = [*program, node.bootstrap, str(size.per_transaction)]
    chance, began = random.Random(7), time.monotonic()
    for kill in range(size.kills):
        with subprocess.Popen(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as copier:
            for _ in range(chance.randrange(1, 4)):
                copier.stdout.readline()
            if kill % 4 == 2:
                node.kill()
                node.start()
                copier.stdout.readline()  # it goes on
            if kill % 4 == 0:
                node.kill()
            copier.kill()
        if kill % 4 == 0:
            node.start()
    subprocess.run(command, check=True, timeout=120, stdout=subprocess.DEVNULL)
    print(f"{size.records} records and {size.kills} kills took {time.monotonic() - began:.0f} s")
    assert read_committed(node.bootstrap, size.records) == list(range(size.records))


@pytest.mark.timeout(900)
def test_a_copy_in_transactions_survives_kills_of_client_and_broker(node):
    copy_under_kills(node, [sys.executable, PROGRAM], size(Size(400, 10, 8)))


@pytest.mark.timeout(900)
def test_a_copy_by_the_java_client_survives_them_too(node, kafka_libs, tmp_path):
    nodes.compile_java("clients/java/TransactionalCopy.java", tmp_path)
    copy_under_kills(node, nodes.java("TransactionalCopy", classes=tmp_path), size(Size(400, 10, 2)))
