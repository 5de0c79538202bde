"""confluent-kafka: the delivery reports say which orders go into the ledger."""

import os

from confluent_kafka import KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


BOOTSTRAP = os.environ["BOOTSTRAP"]
stored: list[bytes | None] = []


def report(error: KafkaError | None, message: Message) -> None:
    if error is None:
        stored.append(message.value())


with open(os.environ["LAB_DATA"] + "/orders.txt", "rb") as file:
    lines = file.read().splitlines()

orders = Producer({"bootstrap.servers": BOOTSTRAP, "acks": "all", "batch.num.messages": 10})
for line in lines:
    orders.produce("orders", line, on_delivery=report)
    while len(orders) >= 10_000:  # the queue is limited
        orders.poll(0.1)
orders.flush()

ledger = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
for order in stored:
    ledger.produce("ledger", order)
    while len(ledger) >= 10_000:  # the queue is limited
        ledger.poll(0.1)
ledger.flush()
