"""Lab 23. The output is also the state. Each total and its sale's offset are one transaction."""

import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

WINDOW_MS, GRACE_MS = int(os.environ["WINDOW_MS"]), int(os.environ["GRACE_MS"])
settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
reading = settings | {"group.id": "totals", "auto.offset.reset": "earliest", "enable.auto.commit": False}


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


producer = Producer(settings | {"linger.ms": 0, "transactional.id": "totals", "on_delivery": stop_on_error})
producer.init_transactions()  # first: it ends the transaction that an earlier start left open
producer.list_topics("totals")
sums = {key: int(value) for key, value in read_all("totals").items()}
stream_time = max((int(key.rpartition(" ")[2]) for key in sums), default=0)  # at least
consumer = Consumer(reading)
consumer.subscribe(["sales"])
while True:  # the grader stops the program; an error ends it, too
    sale = consumer.poll(1)
    if sale is None:
        continue
    stop_on_error(sale.error(), sale)
    sold_ms = sale.timestamp()[1]
    start = sold_ms - sold_ms % WINDOW_MS
    stream_time = max(stream_time, sold_ms)
    producer.begin_transaction()
    if stream_time < start + WINDOW_MS + GRACE_MS:
        key = f"{(sale.key() or b'').decode()} {start}"
        sums[key] = sums.get(key, 0) + int(sale.value() or b"0")
        producer.produce("totals", str(sums[key]), key)
    following = TopicPartition("sales", 0, (sale.offset() or 0) + 1)
    producer.send_offsets_to_transaction([following], consumer.consumer_group_metadata())
    producer.commit_transaction()
