"""Lab 22. The shop writes orders with the schema of order.avsc. Billing reads all orders, and writes invoices."""

import os
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


SCHEMA = Path("order.avsc").read_text(encoding="utf-8-sig")
ORDERS = SerializationContext("orders", MessageField.VALUE)  # so the subject is orders-value
config = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
producer = Producer({**config, "on_delivery": stop_on_error})
registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]})


def shop() -> None:
    # TODO: registry.set_compatibility("orders-value", "WHICH LEVEL?")
    serialize = AvroSerializer(registry, SCHEMA)  # registers the schema before its first record
    for line in Path(os.environ["LAB_DATA"], "orders.txt").read_text().splitlines():
        order_id, customer, amount, currency = line.split()
        order = {"id": order_id, "customer": customer, "total": int(amount), "currency": currency}
        producer.produce("orders", serialize(order, ORDERS))
        while len(producer) >= 10_000:  # the queue is limited
            producer.poll(0.1)
    producer.flush()


def bill(value: bytes | None, deserialize: AvroDeserializer) -> None:
    # TODO: what if the value is not Avro?
    order = deserialize(value, ORDERS)
    if isinstance(order, dict):  # a tombstone is None
        producer.produce("invoices", f"{order['id']} {order['total']} {order['currency']}")


def billing() -> None:
    deserialize = AvroDeserializer(registry, SCHEMA)  # from the schema of each record's id into this one
    consumer = Consumer({**config, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    while True:
        messages = consumer.consume(100, 0.1)
        for message in messages:
            if message.error():
                raise KafkaException(message.error())
            bill(message.value(), deserialize)
        if messages:
            producer.flush()
            consumer.commit(asynchronous=False)


{"shop": shop, "billing": billing}[os.environ["WORKER"]]()
