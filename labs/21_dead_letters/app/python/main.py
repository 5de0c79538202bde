"""Lab 21. A worker: reads SOURCE, and charges each order at the bank. The grader starts one worker
for the topic orders and one for the topic retry. It kills both often, and starts them again."""

import os
import time
from collections.abc import Mapping

from bank import Bank
from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


source = os.environ["SOURCE"]
pause_ms, attempts_max = int(os.environ["PAUSE_MS"]), int(os.environ["ATTEMPTS"])
config = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
bank = Bank(config)
producer = Producer({**config, "linger.ms": 0, "on_delivery": stop_on_error})
consumer = Consumer(
    {
        **config,
        "group.id": os.environ["GROUP"],
        "group.instance.id": os.environ["CLIENT_ID"],  # so that a restart gets its partition back at once
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)


def write(topic: str, key: bytes | None, value: bytes | str | None, headers: Mapping[str, str | int]) -> None:
    """Returns when the record is stored."""
    producer.produce(topic, value, key, headers=[(name, str(text)) for name, text in headers.items()])
    producer.flush()


def commit(message: Message) -> None:
    """Commits the offset after the message. Returns when the broker has answered."""
    consumer.commit(message=message, asynchronous=False)


def headers_of(message: Message) -> dict[str, str]:
    return {name: value.decode() for name, value in dict(message.headers() or []).items() if isinstance(value, bytes)}


def sleep_until(timestamp_ms: int) -> None:
    time.sleep(max(0, timestamp_ms / 1000 - time.time()))


def handle(message: Message) -> None:
    # TODO 3: a retry must wait for its pause.
    answer = bank.charge(message.value())
    if answer.startswith("paid"):
        write("paid", message.key(), answer, {})
    else:
        # TODO 4: where did this order come from, and why did it fail?
        # TODO 2: this order is lost. Where should it go?
        print("skipped:", message.value(), answer, flush=True)
    commit(message)


for topic in ("paid", "retry", "dead-letters"):
    producer.list_topics(topic)  # otherwise the first write can wait a second for this lookup
consumer.subscribe([source])
while True:
    message = consumer.poll(1)
    if message is not None and message.error():
        raise KafkaException(message.error())
    if message is not None:
        handle(message)
