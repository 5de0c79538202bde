"""confluent-kafka: acts on five messages at a time, and commits once for the five."""
import os

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


bootstrap, source, sink = (os.environ[name] for name in ("BOOTSTRAP", "SOURCE", "SINK"))
count = int(os.environ["COUNT"])
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "linger.ms": 0,
                     "on_delivery": stop_on_error})
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "workers-" + source,
                     "group.instance.id": "worker-1", "auto.offset.reset": "earliest",
                     "enable.auto.commit": False})


def act(messages):
    for message in messages:
        producer.produce(sink, message.value())
    producer.flush()


def commit(messages):
    place = TopicPartition(source, 0, messages[-1].offset() + 1)
    consumer.commit(offsets=[place], asynchronous=False)


steps = [act, commit] if os.environ["MODE"] == "at-least-once" else [commit, act]
position = max(consumer.committed([TopicPartition(source, 0)])[0].offset, 0)
producer.list_topics(sink)  # otherwise the first effect can wait a second for this lookup
consumer.subscribe([source])
while position < count:
    messages = consumer.consume(5, timeout=0.2)
    for message in messages:
        if message.error():
            raise KafkaException(message.error())
    if messages:
        for step in steps:
            step(messages)
        position = messages[-1].offset() + 1
consumer.close()
