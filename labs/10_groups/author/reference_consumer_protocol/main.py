"""confluent-kafka with the consumer protocol (KIP-848): the broker assigns the partitions, and sets how long a
member may be silent. Commits after each parcel."""
import os
import re
import signal
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


def stop_on_error(error, _message):
    """Gets each record's delivery report. flush() alone does not say that a write failed."""
    if error:
        raise KafkaException(error)


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
common = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
producer = Producer({"linger.ms": 0, **common, "on_delivery": stop_on_error})
consumer = Consumer({"group.id": "packers", "group.protocol": "consumer", "max.poll.interval.ms": 20000,
                     "auto.offset.reset": "earliest", "enable.auto.commit": False, **common})
consumer.subscribe(["parcels"])
while not stopping.is_set():
    message = consumer.poll(0.1)
    if message is None:
        continue
    if message.error():
        print(message.error())
        continue
    time.sleep(int(re.search(rb"takes (\d+) ms", message.value())[1]) / 1000)
    producer.produce("packed", message.value())
    producer.flush()
    place = TopicPartition("parcels", message.partition(), message.offset() + 1)
    try:
        consumer.commit(offsets=[place], asynchronous=False)
    except KafkaException as refused:  # the partition has another reader by now
        print(refused)
consumer.close()
