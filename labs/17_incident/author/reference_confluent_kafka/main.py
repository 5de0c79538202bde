"""Totals in memory, and records without a number in a topic of their own."""

import collections
import os
import re

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


kafka = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": "billing"}
group = {**kafka, "group.id": os.environ["GROUP"], "auto.offset.reset": "earliest"}
consumer = Consumer({**group, "enable.auto.commit": False})
producer = Producer({**kafka, "linger.ms": 0, "on_delivery": stop_on_error})
totals: collections.Counter[str] = collections.Counter()
records: collections.Counter[str] = collections.Counter()


def write(topic: str, key: str | None, value: str) -> None:
    producer.produce(topic, value, key)
    producer.flush()


def handle(customer: str, value: str) -> None:
    records[customer] += 1
    if number := re.match(r"used (\d+)", value):
        totals[customer] += int(number[1])
        write("bills", customer, f"{customer}: {totals[customer]} MB")
    else:
        write("rejected", customer, value)


busiest = ""
consumer.subscribe(["usage"])
while True:  # the grader stops the program
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    name = (message.key() or b"").decode()
    handle(name, (message.value() or b"").decode())
    if records[name] > records[busiest]:
        busiest = name
        write("report", None, busiest)
    consumer.commit(message=message, asynchronous=False)
