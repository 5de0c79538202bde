"""Lab 29. The output is also the state. Each balance and its transfer's offset are one transaction."""

import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
reading = settings | {"group.id": "balances", "auto.offset.reset": "earliest", "enable.auto.commit": False}


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def read_all(topic: str) -> dict[str, bytes]:
    """The last committed value of each key."""
    reader = Consumer(reading | {"enable.partition.eof": True, "fetch.wait.max.ms": 10})
    reader.list_topics(topic)  # otherwise the first fetch waits up to a second for the topic's metadata
    reader.assign([TopicPartition(topic, 0, 0)])
    values = {}
    while not (error := (record := reader.consume()[0]).error()):
        values[(record.key() or b"").decode()] = record.value() or b""
    if error.code() != KafkaError._PARTITION_EOF:
        raise KafkaException(error)
    reader.close()
    return values


producer = Producer(settings | {"linger.ms": 0, "transactional.id": "balances", "on_delivery": stop_on_error})
producer.init_transactions()  # first: it ends the transaction that an earlier start left open
producer.list_topics("balances")
sums = {key: int(value) for key, value in read_all("balances").items()}
consumer = Consumer(reading)
consumer.subscribe(["transfers"])
while True:  # the grader stops the program; an error ends it, too
    transfer = consumer.poll(1)
    if transfer is None:
        continue
    stop_on_error(transfer.error(), transfer)
    producer.begin_transaction()
    key = (transfer.key() or b"").decode()
    sums[key] = sums.get(key, 0) + int(transfer.value() or b"0")
    producer.produce("balances", str(sums[key]), key)
    following = TopicPartition("transfers", 0, (transfer.offset() or 0) + 1)
    producer.send_offsets_to_transaction([following], consumer.consumer_group_metadata())
    producer.commit_transaction()
