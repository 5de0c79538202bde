"""Lab 11. A worker: reads SOURCE, and for each record has an effect, a record in SINK.
The grader kills it often in each mode, and starts it again."""
import os

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


bootstrap, source, sink = (os.environ[name] for name in ("BOOTSTRAP", "SOURCE", "SINK"))
at_least_once = os.environ["MODE"] == "at-least-once"
count = int(os.environ["COUNT"])
producer = Producer({"bootstrap.servers": bootstrap, "linger.ms": 0, "on_delivery": stop_on_error})
consumer = Consumer({
    "bootstrap.servers": bootstrap,
    "group.id": "workers-" + source,
    "group.instance.id": "worker-1",  # so that a restart gets its partition back at once
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
})


def act(message):
    """The effect. Returns when it is stored."""
    producer.produce(sink, message.value())
    producer.flush()


def commit(message):
    """Commits the offset after the message. Returns when the broker has answered."""
    consumer.commit(message=message, asynchronous=False)


# After a restart the group may have committed the end already: then there is nothing to wait for.
following = max(consumer.committed([TopicPartition(source, 0)])[0].offset, 0)
producer.list_topics(sink)  # otherwise the first effect can wait a second for this lookup
consumer.subscribe([source])
while following < count:
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    # TODO: MODE says what must not happen: a lost effect, or a repeated one. See at_least_once.
    commit(message)
    act(message)
    following = message.offset() + 1
consumer.close()
