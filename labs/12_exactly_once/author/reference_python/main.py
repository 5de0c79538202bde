"""Lab 12. Each output and the offset of its input are committed in one transaction."""

import os

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap, worker, source, sink = (os.environ[name] for name in ("BOOTSTRAP", "WORKER", "SOURCE", "SINK"))
producer = Producer({"bootstrap.servers": bootstrap, "linger.ms": 0, "transactional.id": worker})
producer.init_transactions()
producer.list_topics(sink)  # otherwise the first record waits up to a second for the topic's metadata
consumer = Consumer(
    {
        "bootstrap.servers": bootstrap,
        "group.id": worker,
        "group.instance.id": worker,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "isolation.level": "read_committed",
    }
)
consumer.subscribe([source])
while True:  # the grader stops the program; an error ends it, too
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    producer.begin_transaction()
    producer.produce(sink, f"{worker}: ".encode() + message.value())
    following = TopicPartition(source, message.partition(), message.offset() + 1)
    producer.send_offsets_to_transaction([following], consumer.consumer_group_metadata())
    producer.commit_transaction()
