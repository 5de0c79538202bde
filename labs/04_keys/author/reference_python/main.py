"""confluent-kafka: Java's partitioner, and a receipt from each delivery report."""

import os
from pathlib import Path

from confluent_kafka import KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


stored: list[Message] = []


def report(error: KafkaError | None, message: Message) -> None:
    if error is not None:
        raise KafkaException(error)
    stored.append(message)


producer = Producer(
    {"bootstrap.servers": os.environ["BOOTSTRAP"], "partitioner": "murmur2_random", "on_delivery": stop_on_error}
)
lines = Path(os.environ["LAB_DATA"], "orders.txt").read_text(encoding="utf-8").splitlines()
for line in lines:
    customer, order = line.split("\t")
    producer.produce("orders", order, key=customer, on_delivery=report)
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()

for record in stored:
    producer.produce("receipts", f"{record.partition()}/{record.offset()}", key=record.key())
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()
