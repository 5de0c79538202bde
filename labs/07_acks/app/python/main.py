"""Lab 07. Send the lines of $LAB_DATA/orders.txt to `orders`, and write into `ledger` those that are
stored. This program writes all of them."""
import os

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


BOOTSTRAP = os.environ["BOOTSTRAP"]

producer = Producer({
    "bootstrap.servers": BOOTSTRAP,
    "batch.num.messages": 10,
    "acks": "1",  # TODO 2: which replicas must have the record?
})
sent = []
with open(os.environ["LAB_DATA"] + "/orders.txt", encoding="utf-8") as lines:
    for line in lines:
        order = line.rstrip("\n")
        # TODO 3: only its delivery report says whether an order is stored.
        producer.produce("orders", order)
        sent.append(order)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)
producer.flush()

ledger = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
for order in sent:
    ledger.produce("ledger", order)
    while len(ledger) >= 10_000:  # the queue is limited
        ledger.poll(0.1)
ledger.flush()
