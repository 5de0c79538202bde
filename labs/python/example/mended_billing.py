"""billing.py without its three bugs."""

import os

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def stop_on_error(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
producer = Producer({**settings, "enable.idempotence": True})
consumer = Consumer(
    {
        **settings,
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)

for topic in ("invoices", "mails"):
    producer.list_topics(topic)  # otherwise the first write can wait a second for this lookup
consumer.subscribe(["orders"])
while True:
    if (order := consumer.poll(1)) is None:
        continue
    stop_on_error(order.error(), order)
    producer.produce("invoices", key=str(order.offset()), value=order.value(), on_delivery=stop_on_error)
    producer.produce("mails", order.value(), on_delivery=stop_on_error)
    producer.flush()
    consumer.commit(message=order, asynchronous=False)
