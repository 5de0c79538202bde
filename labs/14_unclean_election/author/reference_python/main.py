"""confluent-kafka for all of it: the topic's policy, the producer, and the reader."""
import os
import pathlib

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import (AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource,
                                   ResourceType)


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


STEP = os.environ["STEP"]
COMMON = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"],
          "topic.metadata.refresh.interval.ms": 500}
LOST = (KafkaError._AUTO_OFFSET_RESET, KafkaError._LOG_TRUNCATION, KafkaError.OFFSET_OUT_OF_RANGE)


def allow_unclean_leaders_of_clicks():
    entry = ConfigEntry("unclean.leader.election.enable", "true",
                        incremental_operation=AlterConfigOpType.SET)
    topic = ConfigResource(ResourceType.TOPIC, "clicks", incremental_configs=[entry])
    admin = AdminClient(COMMON)
    admin.incremental_alter_configs([topic])[topic].result(30)


def read(producer):
    consumer = Consumer({**COMMON, "group.id": "readers", "enable.auto.commit": False,
                         "auto.offset.reset": "error"})
    consumer.assign([TopicPartition("clicks", 0, 0)])
    copied = set()
    while True:
        message = consumer.poll(0.1)
        producer.poll(0)
        if message is None:
            continue
        if not message.error():
            if message.value() not in copied:
                copied.add(message.value())
                producer.produce("seen", message.value())
                while len(producer) >= 10_000:  # the queue is limited
                    producer.poll(0.1)
        elif message.error().code() in LOST:
            print("clicks were lost: reading the log again")
            consumer.assign([TopicPartition("clicks", 0, 0)])
        else:
            print(message.error())


def send(producer):
    for topic in ("ledger", "clicks"):
        lines = pathlib.Path(os.environ["LAB_DATA"], f"{topic}-{STEP}.txt")
        for line in lines.read_text(encoding="utf-8").splitlines() if lines.exists() else []:
            producer.produce(topic, line)
            while len(producer) >= 10_000:  # the queue is limited
                producer.poll(0.1)
    producer.flush()


if STEP == "morning":
    allow_unclean_leaders_of_clicks()
producer = Producer({**COMMON, "enable.idempotence": True, "on_delivery": stop_on_error})
read(producer) if STEP == "read" else send(producer)
