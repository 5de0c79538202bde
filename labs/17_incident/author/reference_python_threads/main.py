"""Three members, one for each partition. A member that gets a partition first reads what the group has handled of it."""

import os
import re
import signal
import threading

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        print(error, flush=True)
        os._exit(1)  # an exception would end only this thread


KAFKA = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
GROUP = {**KAFKA, "group.id": os.environ["GROUP"], "auto.offset.reset": "earliest", "enable.auto.commit": False}
producer = Producer({**KAFKA, "on_delivery": stop_on_error})
counts = {}  # of all members: partition -> customer -> (records, megabytes)


def add(message):
    """The customer's new total; None: the record has no number."""
    records, total = counts[message.partition()].get(message.key(), (0, 0))
    number = re.fullmatch(r"used (\d+) MB", message.value().decode())
    total += int(number[1]) if number else 0
    counts[message.partition()][message.key()] = records + 1, total
    return total if number else None


def rebuild(consumer, partitions):
    for committed in consumer.committed(partitions, 30):
        counts[committed.partition] = {}
        history, position = Consumer(GROUP), 0
        history.assign([TopicPartition(committed.topic, committed.partition, 0)])
        while position < committed.offset:
            if message := history.poll(1):
                add(message)
                position = message.offset() + 1
        history.close()


def report():
    everybody = [(records, customer) for each in list(counts.values()) for customer, (records, _) in list(each.items())]
    producer.produce("report", max(everybody)[1])


def work():
    consumer = Consumer(GROUP)
    consumer.subscribe(["usage"], on_assign=rebuild)
    while not stop.is_set():
        batch = consumer.consume(50, 0.5)
        for message in batch:
            if message.error():
                raise KafkaException(message.error())
        for message in batch:
            total = add(message)
            customer = message.key().decode()
            if total is None:
                producer.produce("rejected", message.value(), message.key())
            else:
                producer.produce("bills", f"{customer}: {total} MB", customer)
        if batch:
            report()
            producer.flush()
            consumer.commit(asynchronous=False)
    consumer.close()


stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
members = [threading.Thread(target=work) for _ in range(3)]
for member in members:
    member.start()
for member in members:
    member.join()
