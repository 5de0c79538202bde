"""Lab 30. A worker: reads orders, charges each at a slow bank, and writes the receipts to paid."""

import os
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
    # TODO 1: only the oldest unpaid order gets a call, so every other customer waits for it.
    if unpaid and unpaid[0].call is None:
        unpaid[0].call = bank.begin(unpaid[0].message.value())


def finish_calls() -> None:
    receipts = bank.answers()
    for order in orders:
        if order.call in receipts:
            producer.produce("paid", receipts[order.call], order.message.key())
            producer.flush()
            order.is_paid = True


def commit_orders() -> None:
    # TODO 2: this commits each paid order, whatever has become of the orders before it.
    for order in [order for order in orders if order.is_paid]:
        commit(order)
        orders.remove(order)


producer.list_topics("paid")  # otherwise the first write can wait a second for this lookup
consumer.subscribe(["orders"])
# TODO 3: SIGTERM ends the program at once, in the middle of its calls.
while True:
    take_orders()
    begin_calls()
    finish_calls()
    commit_orders()
