"""A share group with a dead-letter topic (KIP-1191), for tests that act as its members."""

import uuid
from typing import NamedTuple

from confluent_kafka import OFFSET_BEGINNING, Consumer, TopicPartition

from support.clusters import wait_until
from support.share_groups import Queue
from support.traffic import create_topic

PREFIX = "__dlq.errors."
REJECTED, EXCEEDED = "Offset rejected by client.", "Offset delivery count exceeded the threshold."


class Letter(NamedTuple):
    partition: int
    key: bytes | None
    value: bytes | None
    headers: list


class DeadLetterQueue(Queue):
    def __init__(self, node, partitions=1, letter_partitions=1, copies=True, accepts=True, **configs):
        self.letter_topic, self.letter_partitions = "dlq." + uuid.uuid4().hex[:8], letter_partitions
        create_topic(
            node.bootstrap,
            self.letter_topic,
            letter_partitions,
            errors_deadletterqueue_group_enable=str(accepts).lower(),
        )
        super().__init__(
            node,
            partitions,
            **configs,
            errors_deadletterqueue_copy_record_enable=str(copies).lower(),
            errors_deadletterqueue_topic_name=self.letter_topic,
        )

    def broker_headers(self, offset, count, message, partition=0):
        """The headers that the broker adds to a letter, in their order."""
        values = {
            "topic": self.topic,
            "partition": partition,
            "offset": offset,
            "group": self.group,
            "delivery.count": count,
            "message": message,
        }
        return [(PREFIX + name, str(value).encode()) for name, value in values.items()]

    def letters(self):
        """Returns all letters, once the group has finished every record."""
        wait_until(lambda: all(lag == 0 for _, lag in self.offsets()), "the group has no lag", 60)
        consumer = Consumer(
            {"bootstrap.servers": self.node.bootstrap, "group.id": "unused", "enable.auto.commit": False}
        )
        try:
            places = [
                TopicPartition(self.letter_topic, index, OFFSET_BEGINNING) for index in range(self.letter_partitions)
            ]
            count = sum(consumer.get_watermark_offsets(place, 30)[1] for place in places)
            consumer.assign(places)
            messages = consumer.consume(count, 30) if count else []
        finally:
            consumer.close()
        assert len(messages) == count and not any(message.error() for message in messages)
        return [Letter(one.partition(), one.key(), one.value(), one.headers()) for one in messages]
