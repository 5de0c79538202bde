"""confluent-kafka: a batch waits a quarter of a second, and is compressed as one piece."""

import os
import time

from confluent_kafka import KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


gap = int(os.environ["GAP_MS"]) / 1000
with open(os.environ["LAB_DATA"] + "/readings.txt", "rb") as file:
    readings = file.read().splitlines()

producer = Producer(
    {
        "bootstrap.servers": os.environ["BOOTSTRAP"],
        "linger.ms": 250,
        "compression.type": "lz4",
        "on_delivery": stop_on_error,
    }
)
producer.list_topics("readings")  # otherwise the first reading may wait a second for the topic's metadata
for reading in readings:
    producer.produce("readings", reading)
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
    time.sleep(gap)
producer.flush()
