"""Lab 17. The billing service, as it is in production: for each record of usage it writes the customer's total to
bills."""
import os
import re

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


kafka = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": "billing"}
group = {**kafka, "group.id": os.environ["GROUP"], "auto.offset.reset": "earliest", "enable.auto.commit": False}
producer = Producer({**kafka, "linger.ms": 0, "on_delivery": stop_on_error})
consumer, history = Consumer(group), Consumer({**group, "fetch.wait.max.ms": 30})


def megabytes_in(message):
    """"used 7 MB" gives 7. Returns None if there is no number."""
    number = re.match(rb"used (\d+)", message.value() or b"")
    return int(number[1]) if number else None


def total_until(until):
    """The total of the message's customer, this message included."""
    history.assign([TopicPartition(until.topic(), until.partition(), 0)])
    total = 0
    while True:
        message = history.poll(1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        is_last = message.offset() == until.offset()
        if message.key() == until.key():
            megabytes = megabytes_in(message)
            if megabytes is None and is_last:
                return None
            total += megabytes or 0
        if is_last:
            return total


def write(topic, key, value):
    producer.produce(topic, value, key)
    producer.flush()


consumer.subscribe(["usage"])
while True:  # the grader stops the program
    message = consumer.poll(1)
    if message is None:
        continue
    if message.error():
        raise KafkaException(message.error())
    customer = (message.key() or b"").decode()
    total = total_until(message)
    while total is None:
        total = total_until(message)
    write("bills", customer, f"{customer}: {total} MB")
    consumer.commit(message=message, asynchronous=False)
