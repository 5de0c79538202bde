"""confluent-kafka: a new segment each day, a forecast from the files, and a book from the topic."""

import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


BOOTSTRAP, DATA, DAY = (os.environ[name] for name in ("BOOTSTRAP", "LAB_DATA", "DAY"))
DAY_MS = 24 * 60 * 60 * 1000
SETTINGS = {
    "visits": {"retention.ms": str(7 * DAY_MS), "segment.ms": str(DAY_MS)},
    "addresses": {"cleanup.policy": "compact", "segment.ms": str(DAY_MS)},
}


def lines_of(topic: str, day: str) -> list[str]:
    with open(f"{DATA}/{topic}-{day}.txt", encoding="utf-8") as file:
        return file.read().splitlines()


def create_topics() -> None:
    admin = AdminClient({"bootstrap.servers": BOOTSTRAP})
    topics = [NewTopic(name, 1, 1, config=config) for name, config in SETTINGS.items()]
    for created in admin.create_topics(topics).values():
        created.result()


def send_day(producer: Producer) -> None:
    for line in lines_of("addresses", DAY):
        event, name, *address = line.split(" ", 2)
        producer.produce("addresses", None if event == "left" else "".join(address), key=name)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)
    for line in lines_of("visits", DAY):
        producer.produce("visits", line)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)


def send_forecast(producer: Producer) -> None:
    start = len(lines_of("visits", "1"))
    end = sum(len(lines_of("addresses", day)) for day in ("1", "4", "7"))
    producer.produce("forecast", str(start), key="visits")
    producer.produce("forecast", str(end), key="addresses")


def read_addresses() -> dict[bytes | None, bytes | None]:
    consumer = Consumer(
        {
            "bootstrap.servers": BOOTSTRAP,
            "group.id": "book",
            "auto.offset.reset": "earliest",
            "enable.partition.eof": True,
        }
    )
    consumer.assign([TopicPartition("addresses", 0)])
    book: dict[bytes | None, bytes | None] = {}
    while True:
        message = consumer.poll(1)
        if message is None:
            continue
        if error := message.error():
            if error.code() != KafkaError._PARTITION_EOF:
                raise RuntimeError(error)
            consumer.close()
            return book
        if message.value() is not None:
            book[message.key()] = message.value()
        else:
            book.pop(message.key(), None)


if DAY == "1":
    create_topics()
writer = Producer({"bootstrap.servers": BOOTSTRAP, "on_delivery": stop_on_error})
if DAY == "9":
    for customer, current in read_addresses().items():
        writer.produce("book", current, key=customer)
        while len(writer) >= 10_000:  # the queue is limited
            writer.poll(0.1)
else:
    send_day(writer)
if DAY == "7":
    send_forecast(writer)
writer.flush()
