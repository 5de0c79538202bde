"""confluent-kafka: the same three steps from a program."""
import os

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


BOOTSTRAP = os.environ["BOOTSTRAP"]

with open(os.environ["LAB_DATA"] + "/cities.txt", encoding="utf-8") as lines:
    cities = lines.read().splitlines()

admin = AdminClient({"bootstrap.servers": BOOTSTRAP})
created = admin.create_topics([NewTopic("cities", num_partitions=1, replication_factor=1)])
created["cities"].result()

consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": "readers",
                     "auto.offset.reset": "earliest"})
consumer.subscribe(["more-cities"])
more = []
while len(more) < 12:
    message = consumer.poll(1.0)
    if message is not None and message.error():
        raise KafkaException(message.error())
    if message is not None:
        more.append(message.value())
consumer.close()

producer = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
for city in cities + more:
    producer.produce("cities", city)
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()
