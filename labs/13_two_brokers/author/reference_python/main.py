"""confluent-kafka, idempotent: acks=all comes with it, and a retry appends nothing twice."""
import os

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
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
