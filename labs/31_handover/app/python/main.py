"""Lab 31. Writes each customer's running total, but keeps the totals only in its memory."""

import os
from typing import NamedTuple

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition


class Entry(NamedTuple):
    offset: int  # The offset of the last order that the total includes.
    total: int


ALL_PARTITIONS = [0, 1, 2, 3]
settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
state: dict[str, Entry] = {}
tiers: dict[str, str] = {}


def restore(partitions: list[int]) -> None:
    """Loads the customers of these partitions into `state`."""
    # TODO 1: read these partitions of totals.


def on_assign(_: Consumer, assigned: list[TopicPartition]) -> None:
    """The consumer calls this inside poll(), before it returns any order of the assigned partitions."""
    partitions = [one.partition for one in assigned]
    print("assigned:", partitions)
    # TODO 2: another instance may have changed their totals.


def load_tiers() -> None:
    """Loads each customer's tier into `tiers`."""
    # TODO 3: read customers.


def read_all(topic: str, partitions: list[int]) -> list[Message]:
    """Returns the records of these partitions, from the beginning to the end."""
    reading = {"group.id": "unused", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 10}
    reader = Consumer(settings | reading)
    reader.list_topics(topic)  # Otherwise the first fetch waits up to a second for the topic's metadata.
    reader.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in partitions])
    records, unfinished = [], set(partitions)
    while unfinished:
        record = reader.poll(1)
        if record is None:
            continue
        if not (error := record.error()):
            records.append(record)
        elif error.code() == KafkaError._PARTITION_EOF:
            unfinished.discard(record.partition() or 0)
        else:
            raise KafkaException(error)
    reader.close()
    return records


def key_of(record: Message) -> str:
    return (record.key() or b"").decode()


def value_of(record: Message) -> str:
    return (record.value() or b"").decode()


def entry_in(record: Message) -> Entry:
    """Parses a record of totals."""
    return Entry(int(dict(record.headers() or [])["offset"] or b""), int(value_of(record).split()[0]))


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def count(order: Message) -> None:
    customer, offset = key_of(order), order.offset() or 0
    old = state.get(customer, Entry(-1, 0))
    if offset <= old.offset:
        return  # The total already includes this order, whose commit was lost.
    total = old.total + int(value_of(order))
    value = f"{total} {tiers[customer]}" if customer in tiers else str(total)
    producer.produce("totals", value, customer, partition=order.partition() or 0, headers={"offset": str(offset)})
    producer.flush()
    state[customer] = Entry(offset, total)


producer = Producer(settings | {"enable.idempotence": True, "on_delivery": stop_on_error})
producer.list_topics("totals")
consumer = Consumer(settings | {"group.id": "totals", "auto.offset.reset": "earliest", "enable.auto.commit": False})
load_tiers()
restore(ALL_PARTITIONS)
consumer.subscribe(["orders"], on_assign=on_assign)
while True:  # The grader stops the program. An error ends it, too.
    order = consumer.poll(1)
    if order is None:
        continue
    stop_on_error(order.error(), order)
    count(order)
    consumer.commit(message=order, asynchronous=False)
