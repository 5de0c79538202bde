"""Lab 23. Sums the sales of each shop and minute, but with four mistakes."""

import os
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

WINDOW_MS, GRACE_MS = int(os.environ["WINDOW_MS"]), int(os.environ["GRACE_MS"])
settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
reading = settings | {"group.id": "totals", "auto.offset.reset": "earliest", "enable.auto.commit": False}


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def read_all(topic: str) -> dict[str, bytes]:
    """The last committed value of each key."""
    reader = Consumer(reading | {"enable.partition.eof": True, "fetch.wait.max.ms": 10})
    reader.list_topics(topic)  # otherwise the first fetch waits up to a second for the topic's metadata
    reader.assign([TopicPartition(topic, 0, 0)])
    values = {}
    while not (error := (record := reader.consume()[0]).error()):
        values[(record.key() or b"").decode()] = record.value() or b""
    if error.code() != KafkaError._PARTITION_EOF:
        raise KafkaException(error)
    reader.close()
    return values


producer = Producer(settings | {"linger.ms": 0, "on_delivery": stop_on_error})
producer.list_topics("totals")
sums: dict[str, int] = {}  # TODO 3: a new start has forgotten them
stream_time = 0
consumer = Consumer(reading)
consumer.subscribe(["sales"])
while True:  # the grader stops the program; an error ends it, too
    sale = consumer.poll(1)
    if sale is None:
        continue
    stop_on_error(sale.error(), sale)
    sold_ms = time.time_ns() // 1_000_000  # TODO 1: when did the sale happen?
    start = sold_ms - sold_ms % WINDOW_MS
    stream_time = max(stream_time, sold_ms)
    if stream_time < start + WINDOW_MS:  # TODO 2: when does the window close?
        key = f"{(sale.key() or b'').decode()} {start}"
        sums[key] = sums.get(key, 0) + int(sale.value() or b"0")
        producer.produce("totals", str(sums[key]), key)
    producer.flush()  # TODO 4: what if the program crashes between these two lines?
    consumer.commit(message=sale, asynchronous=False)
