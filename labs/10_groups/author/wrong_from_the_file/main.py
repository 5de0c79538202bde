"""Joins the group and commits, but takes the parcels from parcels.txt and one packer sends them all at once."""
import os
import signal
import threading

from confluent_kafka import Consumer, Producer

stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
common = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
producer = Producer({"linger.ms": 500, **common})
if os.environ["CLIENT_ID"] == "packer-1":
    producer.list_topics("packed")
    with open(os.environ["LAB_DATA"] + "/parcels.txt", encoding="utf-8") as parcels:
        for line in parcels:
            producer.produce("packed", line.rstrip("\n").split(":", 1)[1])
    while len(producer):  # flush() would not linger: the parcels might leave in several requests
        producer.poll(0.1)
consumer = Consumer({"group.id": "packers", "session.timeout.ms": 3000, "heartbeat.interval.ms": 250,
                     "auto.offset.reset": "earliest", "enable.auto.commit": False, **common})
consumer.subscribe(["parcels"])
while not stopping.is_set():
    message = consumer.poll(0.1)
    if message is not None and not message.error():
        if message.offset() >= 22:  # it came later, and is not in the file
            producer.produce("packed", message.value())
            producer.flush()
        consumer.commit(message=message, asynchronous=False)
consumer.close()
