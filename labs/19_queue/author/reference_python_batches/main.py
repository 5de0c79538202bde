"""Lab 19 in another way: five orders at a time, one flush for all, and the next poll carries the acknowledgements.
It does not ask why an order failed: the delivery count decides between a retry and rejected."""
import os
import sys

from confluent_kafka import AcknowledgeType, Producer, ShareConsumer

TRIES = 3


def stop_on_error(error, _):
    if error:
        sys.exit(str(error))


def outcome_of(order):
    name, quantity, _, price, _, payment = order.value().decode().split()
    if price.isdigit() and (payment == "cash" or order.delivery_count() > 1):
        producer.produce("done", f"{name} {int(quantity) * int(price)} EUR", on_delivery=stop_on_error)
        return AcknowledgeType.ACCEPT
    if order.delivery_count() < TRIES:
        return AcknowledgeType.RELEASE
    producer.produce("rejected", order.value(), on_delivery=stop_on_error)
    return AcknowledgeType.REJECT


kafka = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
producer = Producer(kafka)
consumer = ShareConsumer({**kafka, "group.id": os.environ["GROUP"], "share.acknowledgement.mode": "explicit",
                          "max.poll.records": 5})
producer.list_topics("done")  # otherwise the first write can wait a second for this lookup
consumer.subscribe(["orders"])
while True:
    orders = consumer.poll(1)
    for error in filter(None, (order.error() for order in orders)):
        print(error)
    outcomes = [(order, outcome_of(order)) for order in orders if not order.error()]
    producer.flush()
    for order, outcome in outcomes:
        consumer.acknowledge(order, outcome)
