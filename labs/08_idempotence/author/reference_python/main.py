"""confluent-kafka: one setting makes the client's retries harmless."""

import os

from confluent_kafka import KafkaError, Message, Producer

SETTINGS: dict[str, str | int] = {
    "bootstrap.servers": os.environ["BOOTSTRAP"],
    "batch.num.messages": 10,
    "enable.idempotence": True,
}


def report(error: KafkaError | None, _message: Message) -> None:
    if error is not None:
        print("not confirmed:", error)


with open(os.environ["LAB_DATA"] + "/payments.txt", "rb") as file:
    payments = file.read().splitlines()

producer = Producer(SETTINGS)
for payment in payments:
    producer.produce("payments", payment, on_delivery=report)
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()
