"""confluent-kafka: a batch waits a quarter of a second, and is compressed as one piece."""

import os
import time

from confluent_kafka import Producer

gap = int(os.environ["GAP_MS"]) / 1000
with open(os.environ["LAB_DATA"] + "/readings.txt", "rb") as file:
    readings = file.read().splitlines()

producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP"], "linger.ms": 250, "compression.type": "lz4"})
producer.list_topics("readings")  # otherwise the first reading may wait a second for the topic's metadata
for reading in readings:
    producer.produce("readings", reading)
    time.sleep(gap)
producer.flush()
