"""kafka-python. The brokers create the topic with the defaults of cluster.properties."""

import os
import pathlib

from kafka import KafkaProducer

producer = KafkaProducer(
    bootstrap_servers=os.environ["BOOTSTRAP"].split(","),
    client_id=os.environ["CLIENT_ID"],
    acks="all",
    retries=10000,
)
for payment in pathlib.Path(os.environ["LAB_DATA"], f"{os.environ['STEP']}.txt").read_bytes().splitlines():
    producer.send("payments", payment).get()
