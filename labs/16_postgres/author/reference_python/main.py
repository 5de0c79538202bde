"""The same with psql, and a sink without a consumer group: its position is in the database, beside the invoices."""

import os
import pathlib
import subprocess
import time

from kafka import KafkaConsumer, KafkaProducer, TopicPartition

ADDRESS = {"bootstrap_servers": os.environ["BOOTSTRAP"], "client_id": os.environ["ROLE"]}
EVENTS = TopicPartition("events", 0)


def run(*statements, **values):
    """All statements in one transaction; returns the rows. It raises an error if the database refuses it."""
    variables = [f"--set={name}={value}" for name, value in values.items()]  # psql quotes each :'name'
    done = subprocess.run(["psql", "-XqtA", "-v", "ON_ERROR_STOP=1", "--single-transaction", "-f", "-", *variables],
                          input=";\n".join(statements) + ";", stdout=subprocess.PIPE, text=True, check=True)
    return [line.split("|") for line in done.stdout.split("\n") if line]


def shop():
    for order in pathlib.Path(os.environ["LAB_DATA"], "orders.txt").read_text().splitlines():
        name, amount = order.split()
        try:
            run("insert into orders values (:'name', :'amount')", "insert into outbox (event) values (:'order')",
                name=name, amount=amount, order=order)
        except subprocess.CalledProcessError as error:
            if error.returncode != 3:  # 3: the order is refused, and psql has printed why
                raise


def relay():
    producer = KafkaProducer(**ADDRESS, acks="all")
    while True:  # the grader stops the program
        for number, event in run("select id, event from outbox where not sent order by id"):
            producer.send("events", event.encode()).get(30)
            run("update outbox set sent = true where id = :'number'", number=number)
        time.sleep(0.1)


def sink():
    run("create table if not exists position (next bigint not null)")
    if not run("select next from position"):
        run("insert into position values (0)")
    consumer = KafkaConsumer(**ADDRESS, enable_auto_commit=False)
    consumer.assign([EVENTS])
    consumer.seek(EVENTS, int(run("select next from position")[0][0]))
    for record in consumer:
        name, amount = record.value.decode().split()
        run("""insert into invoices select :'name', :'amount'
                where not exists (select from invoices where order_id = :'name')""",
            "update position set next = :'next'", name=name, amount=amount, next=record.offset + 1)


{"shop": shop, "relay": relay, "sink": sink}[os.environ["ROLE"]]()
