"""Lab 10. A packer reads parcels, packs each one, and sends it to `packed`.
Three of these run at the same time, and should share the work."""
import os
import re
import signal
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())  # the grader asks the packer to stop
COMMON = {"bootstrap.servers": os.environ["BOOTSTRAP"],
          "client.id": os.environ["CLIENT_ID"]}  # packer-1, packer-2, packer-3


def pack(parcel):
    """b"parcel xyz takes 20 ms": the work itself."""
    if takes := re.search(rb"takes (\d+) ms", parcel or b""):
        time.sleep(int(takes[1]) / 1000)


# With linger.ms 0, the producer sends each record at once, and does not wait for more.
producer = Producer({**COMMON, "linger.ms": 0, "on_delivery": stop_on_error})
consumer = Consumer({
    **COMMON,
    "group.id": os.environ["CLIENT_ID"],  # TODO: who gets which parcels?
    "session.timeout.ms": 3000,  # the time limit between two heartbeats
    "heartbeat.interval.ms": 250,
    "max.poll.interval.ms": 3000,  # the time limit between two polls
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
})
consumer.subscribe(["parcels"])
while not stopping.is_set():
    message = consumer.poll(0.1)
    if message is None:
        continue
    if message.error():
        print(message.error())
        continue
    pack(message.value())
    producer.produce("packed", message.value())
    producer.flush()
    try:
        consumer.commit(message=message, asynchronous=False)
    except KafkaException as refused:  # the group rebalances
        print("not committed, so a packer may get the parcel again:", refused)
consumer.close()
