"""Lab 04. Send each order with its customer as key, so that they stay in sequence.
Then send a receipt for each order, with its partition and offset."""
import os

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


BOOTSTRAP = os.environ["BOOTSTRAP"]  # the broker's address
receipts = []


def report(error, message):
    stop_on_error(error, message)
    # TODO: what identifies a record in a topic with three partitions?
    receipts.append((message.key(), "?"))


settings = {"bootstrap.servers": BOOTSTRAP}
# TODO: which partition does a producer in Java choose for a key?
producer = Producer(settings)
with open(os.environ["LAB_DATA"] + "/orders.txt", encoding="utf-8") as lines:
    for line in lines:
        customer, order = line.rstrip("\n").split("\t")
        # TODO: the key
        producer.produce("orders", order, on_delivery=report)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)  # waits for delivery reports
producer.flush()

desk = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
for customer, place in receipts:
    desk.produce("receipts", place, key=customer)
    while len(desk) >= 10_000:  # the queue is limited
        desk.poll(0.1)
desk.flush()
