"""Lab 10. A packer: reads parcels, packs each (which takes as long as it says), and sends it to `packed`.
Three of these run at the same time, and should share the work."""
import os
import re
import signal
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
COMMON = {"bootstrap.servers": os.environ["BOOTSTRAP"],
          "client.id": os.environ["CLIENT_ID"]}  # packer-1, packer-2, packer-3


def pack(parcel):
    """b"parcel xyz takes 20 ms": the work itself."""
    if takes := re.search(rb"takes (\d+) ms", parcel or b""):
        time.sleep(int(takes[1]) / 1000)


producer = Producer({**COMMON, "linger.ms": 0, "on_delivery": stop_on_error})
consumer = Consumer({
    **COMMON,
    "group.id": os.environ["CLIENT_ID"],  # TODO: who gets which parcels?
    "session.timeout.ms": 3000,  # after this time the group notices that a packer is dead
    "heartbeat.interval.ms": 250,
    "max.poll.interval.ms": 3000,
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
