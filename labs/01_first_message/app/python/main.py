"""Lab 01. Create the topic `cities` and write each line of $LAB_DATA/cities.txt to it.
Then read the 12 cities of the topic `more-cities`, and write them to `cities`, too."""
import os

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


BOOTSTRAP = os.environ["BOOTSTRAP"]  # the broker's address

with open(os.environ["LAB_DATA"] + "/cities.txt", encoding="utf-8") as lines:
    cities = lines.read().splitlines()


def create_topic():
    admin = AdminClient({"bootstrap.servers": BOOTSTRAP})
    # TODO: admin.create_topics(...) returns at once. Wait for its result.


def write(names):
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
    # TODO: one message for each name. Then wait until they are stored.


def read_more_cities():
    names = []
    consumer = Consumer({
        "bootstrap.servers": BOOTSTRAP,
        "group.id": "readers",
        # TODO: where does a consumer start that has never read anything?
    })
    # TODO: subscribe, and poll until you have 12 names.
    consumer.close()
    return names


create_topic()
write(cities)
more_cities = read_more_cities()
# TODO: write these cities, too.
