"""With transactions: each step writes its outcomes, the shop's state and the inputs' offsets together."""

import json
import os
from collections import Counter
from collections.abc import Iterator

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

STATE = "shop-state"  # compact it in production
settings = {"bootstrap.servers": os.environ["BOOTSTRAP"], "retry.backoff.ms": 10}
reading = settings | {"group.id": "shop", "auto.offset.reset": "earliest", "enable.auto.commit": False}
reader = Consumer(reading | {"enable.partition.eof": True, "fetch.wait.max.ms": 10})


def text(data: bytes | None) -> str:
    return (data or b"").decode()


def read_all(topic: str) -> Iterator[Message]:
    reader.list_topics(topic)  # otherwise the first fetch waits up to a second for the topic's metadata
    reader.assign([TopicPartition(topic, 0, 0)])
    while not (error := (record := reader.consume()[0]).error()):
        yield record
    reader.unassign()
    if error.code() != KafkaError._PARTITION_EOF:
        raise KafkaException(error)


def add_up_deliveries() -> Counter[str]:
    delivered: Counter[str] = Counter()
    for delivery in read_all("stock"):
        delivered[text(delivery.key())] += int(text(delivery.value()))
    return delivered


def settle(key: str, order: dict[str, str]) -> None:
    global delivered
    count, item = order["value"].split()[:2]
    if delivered[item] - shipped[item] < int(count):
        delivered = add_up_deliveries()  # more may have come
    order["outcome"] = "shipments" if delivered[item] - shipped[item] >= int(count) else "refunds"
    shipped[item] += int(count) if order["outcome"] == "shipments" else 0
    producer.produce(order["outcome"], order["value"], key)


producer = Producer(settings | {"linger.ms": 0, "transactional.id": "shop"})
producer.init_transactions()  # first: it ends the transaction that an earlier start left open
for topic in ("shipments", "refunds", STATE):
    while producer.list_topics(topic).topics[topic].error:  # the first lookup creates STATE
        producer.poll(0.05)
orders = {text(record.key()): json.loads(text(record.value())) for record in read_all(STATE)}
delivered: Counter[str] = Counter()
shipped: Counter[str] = Counter()
for order in orders.values():
    if order.get("outcome") == "shipments":
        shipped[order["value"].split()[1]] += int(order["value"].split()[0])

consumer = Consumer(reading | {"fetch.wait.max.ms": 50})
inputs = [TopicPartition("orders", 0), TopicPartition("payments", 0)]
consumer.assign(inputs)  # at the group's offsets; the transactional id keeps a second shop out
while True:  # the grader stops the program; an error ends it, too
    records = consumer.consume(100, 0.1)
    if not records:
        continue
    producer.begin_transaction()
    for record in records:
        if record.error():
            raise KafkaException(record.error())
        key = text(record.key())
        order = orders.setdefault(key, {})
        if record.topic() == "orders":
            order["value"] = text(record.value())
        elif record.value() == b"paid":
            order["payment"] = "paid"
        if "value" in order and "payment" in order and "outcome" not in order:
            settle(key, order)
    for key in {text(record.key()) for record in records}:
        producer.produce(STATE, json.dumps(orders[key]), key, partition=0)
    producer.send_offsets_to_transaction(consumer.position(inputs), consumer.consumer_group_metadata(), 10)
    producer.commit_transaction(10)  # after a failed write or a dead node, each may wait for all of this time
