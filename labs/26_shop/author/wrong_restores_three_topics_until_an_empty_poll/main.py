"""The outputs are the state, and each start reads the inputs again."""

import os
from collections import Counter

from confluent_kafka import Consumer, KafkaException, Message, Producer, TopicPartition

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
producer = Producer(settings | {"transactional.id": "shop", "linger.ms": 0})
producer.init_transactions()
consumer = Consumer(settings | {"group.id": "unused", "enable.auto.commit": False, "fetch.wait.max.ms": 50})
left: Counter[bytes] = Counter()
settled: set[bytes] = set()
orders: dict[bytes, bytes] = {}
paid: set[bytes] = set()


def parts_of(record: Message) -> tuple[str | None, bytes, bytes]:
    if record.error():
        raise KafkaException(record.error())
    return record.topic(), record.key() or b"", record.value() or b""


def take(topic: str | None, key: bytes, value: bytes) -> None:
    if topic == "stock":
        left[key] += int(value)
    else:
        settled.add(key)
        count, item = value.split()[:2]
        left[item] -= int(count) if topic == "shipments" else 0


consumer.assign([TopicPartition(topic, 0, 0) for topic in ("stock", "shipments", "refunds")])
while (record := consumer.poll(3)) is not None:
    take(*parts_of(record))
consumer.assign([TopicPartition(topic, 0, 0) for topic in ("orders", "payments")])
while True:
    if (record := consumer.poll(1)) is None:
        continue
    topic, key, value = parts_of(record)
    if topic == "orders":
        orders[key] = value
    elif value == b"paid":
        paid.add(key)
    if key in orders and key in paid and key not in settled:
        count, item = orders[key].split()[:2]
        outcome = "shipments" if left[item] >= int(count) else "refunds"
        producer.begin_transaction()
        producer.produce(outcome, orders[key], key)
        producer.commit_transaction(15)
        take(outcome, key, orders[key])
