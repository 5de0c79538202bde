"""Lab 19. A worker of the checkout: it charges each order, and writes the total to done."""
import os
import sys

from confluent_kafka import AcknowledgeType, Producer, ShareConsumer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, ResourceType


class BankIsBusy(Exception):
    """The next delivery of the order can succeed."""


class NoPrice(Exception):
    """No delivery of the order can succeed."""


def charge(order):
    """The line for done. Leave this function as it is: it simulates the bank."""
    name, quantity, _, price, _, payment = order.value().decode().split()
    if not price.isdigit():
        raise NoPrice(name)
    if payment == "card" and order.delivery_count() == 1:
        raise BankIsBusy(name)
    return f"{name} {int(quantity) * int(price)} EUR"


def configure_group(group, settings):
    """Returns when the cluster has stored the group's settings."""
    entries = [ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
               for name, value in settings.items()]
    resource = ConfigResource(ResourceType.GROUP, group, incremental_configs=entries)
    admin = AdminClient({"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]})
    admin.incremental_alter_configs([resource])[resource].result(30)


def write(topic, value):
    """Returns when the broker has confirmed the record."""
    errors = []
    producer.produce(topic, value, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if not errors or errors[0] is not None:
        sys.exit(f"cannot write to {topic}: {errors}")


def acknowledge(order, outcome):
    consumer.acknowledge(order, outcome)
    for error in consumer.commit_sync().values():
        if error:  # usually the lock has expired, and another worker has the order
            print(f"offset {order.offset()} is not acknowledged: {error}", file=sys.stderr)


def handle(order):
    acknowledge(order, AcknowledgeType.ACCEPT)
    try:
        write("done", charge(order))
    except (BankIsBusy, NoPrice) as error:
        print(f"skipped: {error!r}", file=sys.stderr)


kafka = {"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": os.environ["CLIENT_ID"]}
producer = Producer({**kafka, "linger.ms": 0})
consumer = ShareConsumer({
    **kafka,
    "group.id": os.environ["GROUP"],
    "share.acknowledgement.mode": "explicit",
})
producer.list_topics("done")  # otherwise the first write can wait a second for this lookup
consumer.subscribe(["orders"])
while True:  # the grader stops the program
    for message in consumer.poll(1):
        if message.error():
            print(message.error(), file=sys.stderr)
        else:
            handle(message)
