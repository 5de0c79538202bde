"""A service with three bugs that its test does not show. `pytest --every-fault` does; mended_billing.py has none.

For each order, it writes an invoice with a number of its own, and a mail.
"""

import itertools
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
numbers = itertools.count(1)  # bug: after a restart, it counts from 1 again

for topic in ("invoices", "mails"):
    producer.list_topics(topic)  # otherwise the first write can wait a second for this lookup
consumer.subscribe(["orders"])
while True:
    if (order := consumer.poll(1)) is None:
        continue
    stop_on_error(order.error(), order)
    producer.produce("invoices", key=str(next(numbers)), value=order.value())  # bug: nobody looks at its report
    producer.flush()
    producer.produce("mails", order.value(), on_delivery=stop_on_error)
    producer.flush(1)  # bug: it may return before the report has come
    consumer.commit(message=order, asynchronous=False)
