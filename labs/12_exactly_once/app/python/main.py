"""Lab 12. Reads SOURCE and writes one record to SINK for each record that it reads.
The producer is idempotent. Is that exactly-once?"""
import os

from confluent_kafka import Consumer, KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


bootstrap, worker, source, sink = (
    os.environ[name] for name in ("BOOTSTRAP", "WORKER", "SOURCE", "SINK"))
producer = Producer({"bootstrap.servers": bootstrap, "linger.ms": 0, "enable.idempotence": True,
                     "on_delivery": stop_on_error})
# TODO 2: prepare the transactions once, here. Each output needs a transaction.
consumer = Consumer({
    "bootstrap.servers": bootstrap,
    "group.id": worker,
    "group.instance.id": worker,  # after a restart it gets its partition back at once
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "isolation.level": "read_uncommitted",  # TODO 4: which records may this consumer get?
})
consumer.subscribe([source])
while True:  # the grader stops the program
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    producer.produce(sink, f"{worker}: ".encode() + (message.value() or b""))
    # TODO 3: add the offset to the transaction here, before its commit.
    producer.flush()
    consumer.commit(message=message, asynchronous=False)
