"""librdkafka and kafka-python behind one interface. Settings have kafka-python's names."""

import contextlib
import time
from collections.abc import Iterator
from typing import Any

import confluent_kafka
import kafka
from confluent_kafka.admin import AdminClient, NewTopic

LIBRARIES = ["librdkafka", "kafka-python"]
TOPIC = "orders"
GROUP = "billing"
CLIENT_ERRORS = (confluent_kafka.KafkaException, kafka.errors.KafkaError)


class Clients:
    def __init__(self, library: str, bootstrap: str) -> None:
        self.is_c, self.bootstrap = library != "kafka-python", bootstrap

    def make(self, kind: str, **settings: Any) -> Any:
        settings = {"bootstrap_servers": self.bootstrap} | settings
        if not self.is_c:
            return getattr(kafka, f"Kafka{kind}")(**settings)
        named = {name.replace("_plain", "").replace("_", "."): value for name, value in settings.items()}
        return (AdminClient if kind == "AdminClient" else getattr(confluent_kafka, kind))(named | {"log_level": 0})

    def create(
        self, partitions: int = 1, replicas: int = 1, config: dict[str, str] | None = None, topic: str = TOPIC
    ) -> None:
        admin = self.make("AdminClient")
        if self.is_c:
            admin.create_topics([NewTopic(topic, partitions, replicas, config=config or {})])[topic].result()
            return
        with contextlib.closing(admin):
            admin.create_topics([kafka.admin.NewTopic(topic, partitions, replicas, topic_configs=config)])

    @contextlib.contextmanager
    def producer(self, **settings: Any) -> Iterator[Any]:
        idempotence = "transactional_id" in settings
        with contextlib.closing(self.make("Producer", **{"enable_idempotence": idempotence} | settings)) as producer:
            yield producer

    def look_up(self, producer: Any, topic: str = TOPIC) -> None:
        if self.is_c:
            producer.list_topics(topic, 60)
        else:
            producer.partitions_for(topic)

    def send(
        self, producer: Any, keys: list[bytes | None], value: bytes = b"x", topic: str = TOPIC, **more: Any
    ) -> None:
        for key in keys:
            (producer.produce if self.is_c else producer.send)(topic, key=key, value=value, **more)
        producer.flush(60)

    def write(self, count: int = 1, key: bytes | None = None, size: int = 1, topic: str = TOPIC, **more: Any) -> None:
        with self.producer(**more) as producer:
            self.look_up(producer, topic)  # or librdkafka waits for a second
            self.send(producer, [key] * count, b"x" * size, topic)

    @contextlib.contextmanager
    def consumer(self, *topics: str, **settings: Any) -> Iterator[Any]:
        topics = topics or (TOPIC,)
        usual = {"group_id": GROUP, "auto_offset_reset": "earliest", "enable_auto_commit": False}
        with contextlib.closing(self.make("Consumer", **usual | settings)) as consumer:
            consumer.subscribe(list(topics))
            # Without metadata, kafka-python joins twice, and hangs if a poll times out during the second join.
            if not self.is_c and not consumer.partitions_for_topic(topics[0]):
                consumer.end_offsets([kafka.TopicPartition(topics[0], 0)])  # waits until the broker has created it
            yield consumer

    def poll(self, consumer: Any) -> int:
        """How many records came: 0 or 1."""
        if not self.is_c:
            return len(consumer.poll(200, max_records=1))
        message = consumer.poll(0.2)
        return int(message is not None and not message.error())

    def read(self, consumer: Any, count: int) -> None:
        deadline = time.monotonic() + 90
        while count > 0:
            assert time.monotonic() < deadline
            count -= self.poll(consumer)

    def commit(self, consumer: Any, offset: int) -> None:
        if self.is_c:
            consumer.commit(offsets=[confluent_kafka.TopicPartition(TOPIC, 0, offset)], asynchronous=False)
        else:
            consumer.commit({kafka.TopicPartition(TOPIC, 0): kafka.OffsetAndMetadata(offset, "", -1)})
