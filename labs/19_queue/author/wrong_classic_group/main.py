"""Believes that three members of a consumer group share one partition."""
import os

from confluent_kafka import Consumer, Producer

kafka = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
producer = Producer(kafka)
consumer = Consumer({**kafka, "group.id": os.environ["GROUP"], "auto.offset.reset": "earliest",
                     "heartbeat.interval.ms": 100})
consumer.subscribe(["orders"])
while True:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    name, quantity, _, price, *_ = order.value().decode().split()
    if price.isdigit():
        producer.produce("done", f"{name} {int(quantity) * int(price)} EUR")
    else:
        producer.produce("rejected", order.value())
    producer.flush()
