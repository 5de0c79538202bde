"""Lab NN. An offset is committed after the broker has confirmed its copy."""

import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


producer = Producer(settings | {"on_delivery": stop_on_error})
consumer = Consumer(settings | {"group.id": "short-name", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["words"])
while True:  # an error ends the program, and its next start continues at the last commit
    record = consumer.poll(1)
    if record is None:
        continue
    stop_on_error(record.error(), record)
    producer.produce("capitals", (record.value() or b"").upper())
    producer.flush()
    consumer.commit(message=record, asynchronous=False)
