"""A sample project: it books payments into a topic. test_payments.py tests it with kraftlab's fixtures."""

from collections.abc import Iterable

from confluent_kafka import KafkaError, KafkaException, Producer

TOPIC = "payments"


def book(bootstrap: str, payments: Iterable[tuple[str, int]], *, idempotent: bool = True) -> None:
    """Sends each account's amount, and waits until the broker has confirmed it."""
    errors: list[KafkaError | None] = []
    producer = Producer(
        {"bootstrap.servers": bootstrap, "enable.idempotence": idempotent, "delivery.timeout.ms": 30_000}
    )
    producer.list_topics(TOPIC, timeout=30)
    for account, cents in payments:
        producer.produce(TOPIC, key=account, value=str(cents), on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        if error := errors.pop():
            raise KafkaException(error)
