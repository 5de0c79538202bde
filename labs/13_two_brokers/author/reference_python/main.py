"""confluent-kafka, idempotent: acks=all comes with it, and a retry appends nothing twice."""
import os

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP"],
                     "client.id": os.environ["CLIENT_ID"], "enable.idempotence": True,
                     "on_delivery": stop_on_error})
with open(f"{os.environ['LAB_DATA']}/{os.environ['STEP']}.txt", encoding="utf-8") as payments:
    for line in payments:
        producer.produce("payments", line.rstrip("\n"))
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)
producer.flush()
