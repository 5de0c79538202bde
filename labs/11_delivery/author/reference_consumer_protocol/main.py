"""confluent-kafka with the consumer protocol (KIP-848). The broker sets the session timeout: after a death the
partition is free when that is over. Acts on one message at a time, and commits each."""
import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


SESSION_IS_OVER = (KafkaError.UNKNOWN_MEMBER_ID, KafkaError.FENCED_MEMBER_EPOCH, KafkaError._ASSIGNMENT_LOST)

bootstrap, source, sink = (os.environ[name] for name in ("BOOTSTRAP", "SOURCE", "SINK"))
count = int(os.environ["COUNT"])
producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "linger.ms": 0,
                     "on_delivery": stop_on_error})
consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "workers-" + source,
                     "group.protocol": "consumer", "auto.offset.reset": "earliest",
                     "enable.auto.commit": False})


def act(message):
    producer.produce(sink, message.value())
    producer.flush()


def commit(message):
    place = TopicPartition(source, 0, message.offset() + 1)
    consumer.commit(offsets=[place], asynchronous=False)


def start(consumer, partitions):
    """All may have been done before the last death."""
    global position
    position = max(consumer.committed(partitions)[0].offset, 0)


steps = [act, commit] if os.environ["MODE"] == "at-least-once" else [commit, act]
position = 0
producer.list_topics(sink)  # otherwise the first effect can wait a second for this lookup
consumer.subscribe([source], on_assign=start)
while position < count:
    message = consumer.poll(0.2)
    if message is not None and message.error():
        print(message.error())
    if message is None or message.error() or message.offset() != position:
        continue
    try:
        for step in steps:
            step(message)
        position += 1
    except KafkaException as refused:
        if refused.args[0].code() not in SESSION_IS_OVER:
            raise
        print(refused)  # poll() joins again, and reads from the last commit
consumer.close()
