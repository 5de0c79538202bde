"""Lab 14. With STEP=read it copies every click from `clicks` to `seen`, until the grader stops it. With any other
STEP it sends the bookings and the clicks of that part of the day."""
import os
import pathlib

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


STEP = os.environ["STEP"]
COMMON = {"bootstrap.servers": os.environ["BOOTSTRAP"],  # both brokers
          "client.id": os.environ["CLIENT_ID"],
          "topic.metadata.refresh.interval.ms": 500}


def read_clicks(producer):
    """Reads without committing: the program itself remembers where it is."""
    consumer = Consumer({**COMMON, "group.id": "readers", "enable.auto.commit": False,
                         "auto.offset.reset": "earliest"})
    consumer.assign([TopicPartition("clicks", 0, 0)])
    next_offset = 0
    while True:
        message = consumer.poll(0.1)
        producer.poll(0)
        if message is not None and message.error():
            print(message.error())
        elif message is not None and message.offset() >= next_offset:
            next_offset = message.offset() + 1
            producer.produce("seen", message.value())
            while len(producer) >= 10_000:  # the queue is limited
                producer.poll(0.1)


def send_lines(producer, topic):
    lines = pathlib.Path(os.environ["LAB_DATA"], f"{topic}-{STEP}.txt")
    for line in lines.read_text(encoding="utf-8").splitlines() if lines.exists() else []:
        producer.produce(topic, line)
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)


sender = Producer({**COMMON, "acks": "all", "enable.idempotence": True, "on_delivery": stop_on_error})
if STEP == "read":
    read_clicks(sender)
send_lines(sender, "ledger")
send_lines(sender, "clicks")
sender.flush()
