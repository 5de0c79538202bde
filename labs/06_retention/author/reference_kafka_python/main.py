"""Another client: kafka-python, which also creates the topics."""
import os

from kafka import KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import KafkaAdminClient, NewTopic

bootstrap, data, day = (os.environ[name] for name in ("BOOTSTRAP", "LAB_DATA", "DAY"))
day_ms = 24 * 60 * 60 * 1000


def lines_of(topic, of_day):
    with open(f"{data}/{topic}-{of_day}.txt", encoding="utf-8") as file:
        return file.read().splitlines()


def create_topics():
    admin = KafkaAdminClient(bootstrap_servers=bootstrap)
    admin.create_topics([
        NewTopic("visits", 1, 1, topic_configs={"retention.ms": str(7 * day_ms),
                                                "segment.ms": str(day_ms)}),
        NewTopic("addresses", 1, 1, topic_configs={"cleanup.policy": "compact",
                                                   "segment.ms": str(day_ms)})])
    admin.close()


def send_day(producer):
    for line in lines_of("addresses", day):
        event, name, *address = line.split(" ", 2)
        value = None if event == "left" else "".join(address).encode()
        producer.send("addresses", key=name.encode(), value=value).get()
    for line in lines_of("visits", day):
        producer.send("visits", line.encode()).get()


def send_forecast(producer):
    first = len(lines_of("visits", 1))
    following = sum(len(lines_of("addresses", of_day)) for of_day in (1, 4, 7))
    producer.send("forecast", key=b"visits", value=str(first).encode()).get()
    producer.send("forecast", key=b"addresses", value=str(following).encode()).get()


def read_book():
    place = TopicPartition("addresses", 0)
    consumer = KafkaConsumer(bootstrap_servers=bootstrap, auto_offset_reset="earliest")
    consumer.assign([place])
    consumer.seek_to_beginning(place)
    end = consumer.end_offsets([place])[place]
    book = {}
    while consumer.position(place) < end:
        for record in consumer.poll(timeout_ms=1000).get(place, []):
            book[record.key] = record.value
    return {name: address for name, address in book.items() if address is not None}


if day == "1":
    create_topics()
producer = KafkaProducer(bootstrap_servers=bootstrap)
if day == "9":
    for name, address in read_book().items():
        producer.send("book", key=name, value=address).get()
else:
    send_day(producer)
    if day == "7":
        send_forecast(producer)
