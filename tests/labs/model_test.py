"""The grader's model against the broker: after random writes and faults, it has what a consumer reads."""

import os
import random
import subprocess
import sys

import pytest
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition

from support import nodes
from support.folders import BUILD, ROOT
from support.traffic import QUIET

SEEDS = 40 if os.environ.get("KRAFTLAB_LONG") else 2
PARTITIONS = (0, 1)
QUICK = {"linger.ms": 1, "retry.backoff.ms": 5, "metadata.recovery.strategy": "none", **QUIET}
PLAIN = ({"acks": 0}, {"acks": 1}, {"enable.idempotence": True, "compression.type": "lz4"})


def producer_of(bootstrap, settings):
    producer = Producer({"bootstrap.servers": bootstrap, **QUICK, **settings})
    producer.list_topics("t", 60)
    if "transactional.id" in settings:
        producer.init_transactions(60)
    return producer


def consumer_of(bootstrap):
    options = {"group.id": "g", "enable.auto.commit": False, "enable.partition.eof": True}
    return Consumer({"bootstrap.servers": bootstrap, **options, **QUIET})


def write_at_random(bootstrap, chance):
    """Ends its process: librdkafka may hang when it closes a producer whose transaction is open."""
    consumer = consumer_of(bootstrap)
    fenced = []

    def send(producer, step):
        for number in range(chance.randint(1, 4)):
            producer.produce("t", f"{step}.{number}", partition=chance.choice(PARTITIONS))
        assert producer.flush(60) == 0

    plain = [producer_of(bootstrap, settings) for settings in PLAIN]
    transactional = producer_of(bootstrap, {"transactional.id": "x"})
    for step in range(1, 30):
        offset = TopicPartition("t", chance.choice(PARTITIONS), step)
        end = chance.choice(["none"] * 5 + ["commit", "commit", "abort", "fence"])
        if end != "none":
            transactional.begin_transaction()
            send(transactional, -step)
            transactional.send_offsets_to_transaction([offset], consumer.consumer_group_metadata(), 60)
        send(chance.choice(plain), step)
        if end == "fence":
            fenced.append(transactional)
            transactional = producer_of(bootstrap, {"transactional.id": "x"})
        elif end != "none":
            getattr(transactional, f"{end}_transaction")(60)
    plain[0].list_topics("t", 60)  # behind its last request without an answer
    os._exit(0)


def read_everything(consumer):
    consumer.assign([TopicPartition("t", partition, 0) for partition in PARTITIONS])
    for offset in consumer.committed(consumer.assignment(), 60):
        if offset.offset >= 0:
            yield f"offset g t {offset.partition} {offset.offset}"
    unread = set(PARTITIONS)
    while unread:
        message = consumer.poll(60)
        if message.error():
            assert message.error().code() == KafkaError._PARTITION_EOF
            unread.discard(message.partition())
        else:
            yield f"record t {message.partition()} {message.offset()} {message.value().decode()}"


@pytest.mark.parametrize("seed", range(SEEDS))
def test_the_model_has_what_a_consumer_reads(seed, tmp_path):
    chance = random.Random(seed)
    actions = ("lose", "lose", "refuse", "error NOT_ENOUGH_REPLICAS")
    faults = [f"{action} Produce at request {chance.randint(1, 35)}" for action in actions]
    faults.append(f"lose EndTxn at request {chance.randint(1, 4)}")
    evidence = tmp_path / "evidence"
    settings = {"num.partitions": 2, "kraftlab.evidence.path": evidence, "kraftlab.faults": "; ".join(faults)}
    with nodes.Kraftlab(tmp_path / "node", settings) as node:
        writer = [sys.executable, "-m", "labs.model_test", node.bootstrap, str(seed)]
        subprocess.run(writer, cwd=ROOT / "tests", check=True, timeout=120)
        consumer = consumer_of(node.bootstrap)
        read = sorted(read_everything(consumer))
        consumer.close()
    modeled = subprocess.check_output([BUILD / "model-probe", "facts", evidence], text=True)
    assert len(read) > 30
    assert sorted(modeled.splitlines()) == read


if __name__ == "__main__":
    write_at_random(sys.argv[1], random.Random(sys.argv[2]))
