"""Copies topic `in` to topic `out` in transactions, with the group's offsets in them. Ends at the end
of `in`; started again, it goes on where the last committed transaction ended.

    python transactional_copy.py BOOTSTRAP RECORDS_PER_TRANSACTION
"""

import sys

from confluent_kafka import OFFSET_STORED, Consumer, KafkaError, Producer, TopicPartition

# librdkafka 2.10 and later start over from the bootstrap servers when no broker is left. If there is only one, they
# then never find their transaction's coordinator again.
COMMON = {"bootstrap.servers": sys.argv[1], "metadata.recovery.strategy": "none"}

producer = Producer({"transactional.id": "copier", **COMMON})
producer.init_transactions()  # ends what a former life left open
consumer = Consumer({"group.id": "copiers", "enable.auto.commit": False, "isolation.level": "read_committed",
                     "auto.offset.reset": "earliest", "enable.partition.eof": True, **COMMON})
consumer.assign([TopicPartition("in", 0, OFFSET_STORED)])
at_end = False
while not at_end:
    messages = consumer.consume(int(sys.argv[2]), 0.5)
    at_end = any(m.error() and m.error().code() == KafkaError._PARTITION_EOF for m in messages)
    records = [message for message in messages if not message.error()]
    if not records:
        continue
    producer.begin_transaction()
    for record in records:
        producer.produce("out", record.value(), partition=0)
    after = [TopicPartition("in", 0, records[-1].offset() + 1)]
    producer.send_offsets_to_transaction(after, consumer.consumer_group_metadata())
    producer.commit_transaction()
    print("committed", records[-1].offset(), flush=True)
consumer.close()
