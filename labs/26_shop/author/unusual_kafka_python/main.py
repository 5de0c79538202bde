"""No offsets and no topic of its own: the outputs are the state."""

import os
import traceback
from collections import Counter

from kafka import KafkaConsumer, KafkaProducer, TopicPartition

SERVERS = os.environ["BOOTSTRAP"].split(",")
stock: Counter[bytes] = Counter()
settled: set[bytes] = set()


def take(topic: str, key: bytes, value: bytes) -> None:
    if topic == "stock":
        stock[key] += int(value)
    else:
        settled.add(key)
        count, item = value.split()[:2]
        stock[item] -= int(count) if topic == "shipments" else 0


def main() -> None:
    producer = KafkaProducer(bootstrap_servers=SERVERS, transactional_id="shop")
    producer.init_transactions()
    consumer = KafkaConsumer(
        bootstrap_servers=SERVERS, isolation_level="read_committed", auto_offset_reset="earliest", fetch_max_wait_ms=100
    )
    history = [TopicPartition(topic, 0) for topic in ("stock", "shipments", "refunds")]
    consumer.assign(history)
    ends = consumer.end_offsets(history)
    while any(consumer.position(partition) < ends[partition] for partition in history):
        for records in consumer.poll(100).values():
            for record in records:
                take(record.topic, record.key, record.value)
    consumer.assign([TopicPartition(topic, 0) for topic in ("orders", "payments")])
    orders, paid = {}, set()
    for record in consumer:
        key = record.key
        if record.topic == "orders":
            orders[key] = record.value
        elif record.value == b"paid":
            paid.add(key)
        if key in orders and key in paid and key not in settled:
            count, item = orders[key].split()[:2]
            topic = "shipments" if int(count) <= stock[item] else "refunds"
            producer.begin_transaction()
            producer.send(topic, orders[key], key).get()
            producer.commit_transaction()
            take(topic, key, orders[key])


try:
    main()
finally:
    traceback.print_exc()
    os._exit(1)  # closing a producer whose transaction has failed can block
