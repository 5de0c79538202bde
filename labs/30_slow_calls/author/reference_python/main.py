"""Lab 30. A worker: reads orders, charges each at a slow bank, and writes the receipts to paid."""

import os
import signal
import threading
from dataclasses import dataclass

from bank import Bank
from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


@dataclass
class Order:
    message: Message
    call: int | None = None  # the number of the order's call, once it has begun
    is_paid: bool = False  # whether the receipt is stored in paid


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


calls_max, orders_max = int(os.environ["CALLS"]), 500
config = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
bank = Bank(config)
producer = Producer({**config, "linger.ms": 0, "on_delivery": stop_on_error})
consumer = Consumer(
    {
        **config,
        "group.id": os.environ["GROUP"],
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
orders: list[Order] = []  # read but not yet committed, oldest first


def commit(order: Order) -> None:
    """Commits the offset after the order. Returns when the broker has answered."""
    consumer.commit(message=order.message, asynchronous=False)


def take_orders() -> None:
    """Polls for new orders. A paused consumer gets none, but stays in its group."""
    if len(orders) >= orders_max:
        consumer.pause(consumer.assignment())
    else:
        consumer.resume(consumer.assignment())
    for message in consumer.consume(100, 0.05):
        if message.error():
            raise KafkaException(message.error())
        orders.append(Order(message))


def begin_calls() -> None:
    unpaid = [order for order in orders if not order.is_paid]
    open_calls = sum(order.call is not None for order in unpaid)
    customers = set()  # those with an earlier unpaid order
    for order in unpaid:
        is_next = order.message.key() not in customers
        if is_next and order.call is None and open_calls < calls_max:
            order.call = bank.begin(order.message.value())
            open_calls += 1
        customers.add(order.message.key())


def finish_calls() -> None:
    receipts = bank.answers()
    for order in orders:
        if order.call in receipts:
            producer.produce("paid", receipts[order.call], order.message.key())
            producer.flush()
            order.is_paid = True


def commit_orders() -> None:
    while orders and orders[0].is_paid:
        commit(orders.pop(0))


producer.list_topics("paid")  # otherwise the first write can wait a second for this lookup
consumer.subscribe(["orders"])
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
while orders or not stopping.is_set():
    if not stopping.is_set():
        take_orders()
    begin_calls()
    finish_calls()
    commit_orders()
consumer.close()
