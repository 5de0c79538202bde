"""Lab 13. Sends every line of $LAB_DATA/$STEP.txt to the topic `payments`.
Both brokers must keep it, so that one of them may die."""
import os
import sys

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


producer = Producer({
    "bootstrap.servers": os.environ["BOOTSTRAP"],  # both brokers
    "client.id": os.environ["CLIENT_ID"],
    "acks": "1",
    "message.timeout.ms": 60000,
    "message.send.max.retries": 10000,
    "on_delivery": stop_on_error,
})
with open(f"{os.environ['LAB_DATA']}/{os.environ['STEP']}.txt", encoding="utf-8") as payments:
    for line in payments:
        producer.produce("payments", line.rstrip("\n"))
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)  # waits for delivery reports
sys.exit(1 if producer.flush(60) else 0)
