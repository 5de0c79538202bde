"""confluent-kafka: one group, and enough time for the longest parcel."""

import os
import signal
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
common = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
producer = Producer({**common, "linger.ms": 0, "on_delivery": stop_on_error})
consumer = Consumer(
    {
        **common,
        "group.id": "packers",
        "session.timeout.ms": 3000,
        "heartbeat.interval.ms": 250,
        "max.poll.interval.ms": 20000,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(["parcels"])
while not stopping.is_set():
    message = consumer.poll(0.1)
    if message is None:
        continue
    if message.error():
        print(message.error())
        continue
    parcel = message.value() or b""
    time.sleep(int(parcel.split()[-2]) / 1000)
    producer.produce("packed", parcel)
    producer.flush()
    try:
        consumer.commit(message=message, asynchronous=False)
    except KafkaException as refused:  # the group rebalances: the parcel will come again
        print(refused)
consumer.close()
