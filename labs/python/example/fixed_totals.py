"""totals.py without its two bugs. It keeps a running total for each customer, and works on customers in parallel.

Each record in `totals` has the offset of its order, so an order that is delivered again is not added again.
The two topics have the same number of partitions. After an error, the service exits, and its supervisor restarts it.
"""

import json
import os
import signal
import time
from collections import defaultdict
from collections.abc import Iterable
from concurrent.futures import Future, ThreadPoolExecutor, as_completed
from contextlib import closing
from typing import Any, NamedTuple

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition

BROKER: dict[str, Any] = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": "totals"}
READING = BROKER | {"group.id": "totals", "auto.offset.reset": "earliest", "enable.auto.commit": False}


class Total(NamedTuple):
    offset: int = -1  # The offset of the last order that the total includes.
    cents: int = 0


producer = Producer(BROKER | {"enable.idempotence": True})
totals: dict[bytes | None, Total] = defaultdict(Total)
is_stopping = False


def stop(*_: object) -> None:
    global is_stopping
    is_stopping = True


def restore(partitions: Iterable[int]) -> None:
    """Reads the totals of these partitions to the end, and keeps the newest total of each customer."""
    unread = set(partitions)
    with closing(Consumer(READING | {"enable.partition.eof": True, "fetch.wait.max.ms": 50})) as reader:
        reader.assign([TopicPartition("totals", partition, OFFSET_BEGINNING) for partition in unread])
        while unread and not is_stopping:
            if (record := reader.poll(0.2)) is None:
                continue
            if (error := record.error()) is None:
                totals[record.key()] = max(totals[record.key()], Total(**json.loads(record.value() or b"{}")))
            elif error.code() == KafkaError._PARTITION_EOF:
                unread -= {record.partition()}
            else:
                raise KafkaException(error)


def check_credit(cents: int) -> None:
    """Stands for a call to another service, which is slow for a large order."""
    time.sleep(1 if cents >= 10_000 else 0)


def write(order: Message, total: Total) -> None:
    """Returns when the broker has confirmed the total."""
    report: Future[KafkaError | None] = Future()
    producer.produce(
        "totals",
        key=order.key(),
        value=json.dumps(total._asdict()),
        partition=order.partition() or 0,
        on_delivery=lambda error, _: report.set_result(error),
    )
    producer.flush()
    if error := report.result():
        raise KafkaException(error)


def add_up(orders: list[Message]) -> list[Message]:
    """Adds one customer's orders, one after the other, and returns them."""
    for order in orders:
        offset, cents, before = order.offset() or 0, int(order.value() or 0), totals[order.key()]
        if offset > before.offset:
            check_credit(cents)
            total = Total(offset, before.cents + cents)
            write(order, total)
            totals[order.key()] = total
    return orders


def commit(consumer: Consumer, orders: list[Message]) -> None:
    """Commits the highest offset of these orders in each partition."""
    ends: dict[int, int] = defaultdict(int)
    for order in orders:
        ends[order.partition() or 0] = max(ends[order.partition() or 0], (order.offset() or 0) + 1)
    offsets = [TopicPartition("orders", partition, end) for partition, end in ends.items()]
    for result in consumer.commit(offsets=offsets, asynchronous=False):
        if result.error:
            raise KafkaException(result.error)


def main() -> None:
    signal.signal(signal.SIGTERM, stop)
    producer.list_topics("totals", timeout=30)
    with closing(Consumer(READING)) as consumer, ThreadPoolExecutor(8) as pool:
        consumer.subscribe(["orders"], on_assign=lambda _, assigned: restore(one.partition for one in assigned))
        while True:
            orders = consumer.consume(100, 0.2)
            if is_stopping:  # The restore may be incomplete. The next owner gets these orders again.
                return
            by_customer: dict[bytes | None, list[Message]] = defaultdict(list)
            for order in orders:
                if error := order.error():
                    raise KafkaException(error)
                by_customer[order.key()].append(order)
            finished: list[Message] = []
            for task in as_completed([pool.submit(add_up, some) for some in by_customer.values()]):
                finished += task.result()
            if finished:
                commit(consumer, finished)


if __name__ == "__main__":
    main()
