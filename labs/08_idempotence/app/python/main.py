"""Lab 08. Sends every line of $LAB_DATA/payments.txt to the topic `payments`, in order.
The broker's answer to one request gets lost, and the client sends that request again."""
import os
import sys

from confluent_kafka import Producer

failed = []


def report(error, _message):
    """Called for each message when the broker has stored it, or the client gives up."""
    if error is not None:
        print("not confirmed:", error)
        failed.append(error)


producer = Producer({
    "bootstrap.servers": os.environ["BOOTSTRAP"],
    "batch.num.messages": 10,  # small batches: a payment does not wait for many others
    # TODO: which setting makes a retry harmless?
})
with open(os.environ["LAB_DATA"] + "/payments.txt", encoding="utf-8") as payments:
    for line in payments:
        producer.produce("payments", line.rstrip("\n"), on_delivery=report)
        producer.poll(0)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)
producer.flush()
sys.exit(1 if failed else 0)
