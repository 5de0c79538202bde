"""kafka-python, as a static member that takes three messages at a time. Sends again by hand, if a
record was not stored."""
import os

from kafka import KafkaConsumer, KafkaProducer, TopicPartition
from kafka.errors import CommitFailedError, KafkaError, RebalanceInProgressError

bootstrap, source, sink = (os.environ[name] for name in ("BOOTSTRAP", "SOURCE", "SINK"))
count = int(os.environ["COUNT"])
place = TopicPartition(source, 0)
producer = KafkaProducer(bootstrap_servers=bootstrap, acks="all", retries=0)
consumer = KafkaConsumer(source, bootstrap_servers=bootstrap, group_id="workers-" + source,
                         auto_offset_reset="earliest", enable_auto_commit=False, max_poll_records=3,
                         group_instance_id="worker-1")
stored = set()  # offsets: after a refused commit, their messages come again


def act(messages):
    for message in messages:
        while message.offset not in stored:
            try:
                producer.send(sink, message.value).get(timeout=10)
                stored.add(message.offset)
            except KafkaError as error:
                print("again:", error)


def commit(_messages):
    consumer.commit()  # the offset after what the last poll() returned


steps = [act, commit] if os.environ["MODE"] == "at-least-once" else [commit, act]
# Without the topic's partitions it joins its group twice, and may hang after the second time.
consumer.partitions_for_topic(source)
position = consumer.committed(place) or 0
while position < count:
    messages = consumer.poll(timeout_ms=200).get(place, [])
    if messages:
        try:
            for step in steps:
                step(messages)
            position = messages[-1].offset + 1
        except (CommitFailedError, RebalanceInProgressError) as refused:  # its session is over; poll() joins again
            print(refused)
            if place in consumer.assignment():
                consumer.seek(place, position)
consumer.close()
