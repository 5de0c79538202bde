"""Lab 28. An offset is committed after the broker has confirmed its copy."""

import os
import re

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def topic_of(value: bytes) -> str:
    event = re.fullmatch(rb"(click|purchase) \d+", value)
    return f"{event[1].decode()}s" if event else "dead-letters"


producer = Producer(settings | {"on_delivery": stop_on_error})
consumer = Consumer(settings | {"group.id": "router", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["events"])
while True:  # an error ends the program, and its next start continues at the last commit
    record = consumer.poll(1)
    if record is None:
        continue
    stop_on_error(record.error(), record)
    producer.produce(topic_of(record.value() or b""), record.value(), record.key())
    producer.flush()
    consumer.commit(message=record, asynchronous=False)
