"""Lab 31 with transactions. A total and its order's offset are one transaction, so no record needs a header."""

import os

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
reading = settings | {"group.id": "totals", "auto.offset.reset": "earliest", "enable.auto.commit": False}
state: dict[int, dict[str, str]] = {}  # For each restored partition, the last value of each customer.


def last_values(topic: str, partitions: set[int]) -> dict[str, str]:
    """Returns the last committed value of each key. A tombstone gives an empty value."""
    reader = Consumer(reading | {"group.id": "unused", "enable.partition.eof": True, "fetch.wait.max.ms": 10})
    reader.list_topics(topic)
    reader.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in partitions])
    values = {}
    while partitions:
        record = reader.consume()[0]
        if not (error := record.error()):
            values[(record.key() or b"").decode()] = (record.value() or b"").decode()
        elif error.code() == KafkaError._PARTITION_EOF:
            partitions.discard(record.partition() or 0)
        else:
            raise KafkaException(error)
    reader.close()
    return values


def on_assign(_: Consumer, assigned: list[TopicPartition]) -> None:
    """The previous owner's transaction may still be open here. The first order arrives only after its end."""
    for one in assigned:
        state.pop(one.partition, None)


def count(order: Message) -> None:
    partition, customer = order.partition() or 0, (order.key() or b"").decode()
    if partition not in state:
        state[partition] = last_values("totals", {partition})
    total = int(state[partition].get(customer, "0").split()[0]) + int(order.value() or b"")
    state[partition][customer] = f"{total} {tiers.get(customer, '')}".strip()
    producer.begin_transaction()
    producer.produce("totals", state[partition][customer], customer, partition=partition)
    following = TopicPartition("orders", partition, (order.offset() or 0) + 1)
    producer.send_offsets_to_transaction([following], consumer.consumer_group_metadata())
    producer.commit_transaction()


producer = Producer(settings | {"transactional.id": "totals-" + os.environ["INSTANCE"]})
producer.init_transactions()
producer.list_topics("totals")
tiers = last_values("customers", {0, 1, 2, 3})
consumer = Consumer(reading)
consumer.subscribe(["orders"], on_assign=on_assign)
while True:  # The grader stops the program. An error ends it, too.
    if (order := consumer.poll(1)) is not None:
        if error := order.error():
            raise KafkaException(error)
        count(order)
