"""confluent-kafka: send, flush, forward everything up to the end of the partition, commit."""

import os
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


BOOTSTRAP = os.environ["BOOTSTRAP"]

producer = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
for order in Path(os.environ["LAB_DATA"], "orders.txt").read_text(encoding="utf-8").splitlines():
    producer.produce("orders", order)
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()

consumer = Consumer(
    {
        "bootstrap.servers": BOOTSTRAP,
        "group.id": "shop",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "enable.partition.eof": True,
    }
)
consumer.subscribe(["payments"])
while True:
    message = consumer.poll(1.0)
    if message is None:
        continue
    if error := message.error():
        if error.code() == KafkaError._PARTITION_EOF:
            break
        raise KafkaException(error)
    producer.produce("shipping", message.value())
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()
consumer.commit(asynchronous=False)
consumer.close()
