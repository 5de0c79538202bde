"""confluent-kafka, and listeners named after where they lead."""
import os

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


place = os.environ["PLACE"]
bootstrap = {"inside": "broker:19092", "outside": "127.0.0.1:29092"}[place]
producer = Producer({"bootstrap.servers": bootstrap, "client.id": os.environ["CLIENT_ID"],
                     "on_delivery": stop_on_error})
with open(f"{os.environ['LAB_DATA']}/{place}.txt", encoding="utf-8") as orders:
    for line in orders:
        producer.produce("orders", line.rstrip("\n"))
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)
producer.flush()
