"""Lab 20. Two services: shop sends each line of its input to orders, and billing writes an invoice for each order."""

import os
import sys
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

ROLE = os.environ["ROLE"]
DATA = Path(os.environ["LAB_DATA"])


def password() -> str:
    return (DATA / f"{ROLE}.password").read_text()


def on_error(error: KafkaError) -> None:
    print(f"{ROLE}: {error.str()}", file=sys.stderr)


def on_delivery(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)  # out of flush(), which only waits


settings = {
    "bootstrap.servers": os.environ["BOOTSTRAP_NO_TLS"],
    "client.id": os.environ["CLIENT_ID"],
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "PLAIN",
    "sasl.username": ROLE,
    "sasl.password": password(),
    "error_cb": on_error,
}
producer = Producer(settings)


def write(topic: str, value: str) -> None:
    producer.produce(topic, value, on_delivery=on_delivery)
    while producer.flush(1) > 0:  # it also calls on_error
        pass


def shop() -> None:
    for order in sys.stdin:
        write("orders", order.rstrip("\n"))


def billing() -> None:
    consumer = Consumer(
        settings | {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    consumer.subscribe(["orders"])
    while True:  # the grader stops the program
        message = consumer.poll(0.1)
        if message is None:
            continue
        if error := message.error():
            on_error(error)
            continue
        write("invoices", f"invoice for {(message.value() or b'').decode()}")
        consumer.commit(message=message, asynchronous=False)


if ROLE == "shop":
    shop()
else:
    billing()
