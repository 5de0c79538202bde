"""Lab 27. An idempotent producer waits for all in-sync replicas, and its retries keep the order."""

import os
from pathlib import Path

from confluent_kafka import KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


settings = {"bootstrap.servers": os.environ["BOOTSTRAP"], "enable.idempotence": True}
producer = Producer(settings)
for line in Path(os.environ["LAB_DATA"], f"input-{os.environ['STAGE']}.txt").read_text().splitlines():
    meter, reading = line.split(",")
    producer.produce("readings", reading, meter, on_delivery=stop_on_error)
    producer.poll(0)
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()
