"""Lab 16. Three programs in one: ROLE says which of them this is.
The shop writes each order to the database and to Kafka. What if it dies in between?"""
import os
import re
import subprocess

from confluent_kafka import Consumer, KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


kafka = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["ROLE"]}


def run(*statements):
    """Gives all statements to psql, in one transaction. Returns the rows, or None if the database refuses it."""
    done = subprocess.run(["psql", "-XqtA", "-v", "ON_ERROR_STOP=1", "--single-transaction", "-f", "-"],
                          input=";\n".join(statements) + ";", stdout=subprocess.PIPE, text=True)
    return None if done.returncode else [line.split("|") for line in done.stdout.splitlines()]


def fields_of(order):
    """The id and the amount. They become part of a statement, so nothing else may pass."""
    if not re.fullmatch(r"[\w-]+ \d+", order):
        raise SystemExit(f"not an order: {order!r}")
    return order.split()


def shop():
    producer = Producer({**kafka, "linger.ms": 0, "on_delivery": stop_on_error})
    with open(os.environ["LAB_DATA"] + "/orders.txt") as orders:
        for order in orders.read().splitlines():  # "kfmwqzr 17": an id and an amount
            name, amount = fields_of(order)
            if run(f"insert into orders values ('{name}', {amount})") is not None:
                producer.produce("events", order)
                producer.flush()


def relay():
    """TODO: publish what the shop wrote to the table outbox."""


def sink():
    consumer = Consumer({**kafka, "group.id": "sink", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["events"])
    while True:  # the grader stops the program
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        name, amount = fields_of((message.value() or b"").decode())
        if run(f"insert into invoices values ('{name}', {amount})") is None:
            raise SystemExit(1)  # without a commit of the offset
        consumer.commit(message=message, asynchronous=False)


{"shop": shop, "relay": relay, "sink": sink}[os.environ["ROLE"]]()
