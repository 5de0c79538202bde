"""The bank's client. It can have many open calls. You do not have to change it."""

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition


class Bank:
    def __init__(self, config: dict[str, str]) -> None:
        self.producer = Producer({**config, "linger.ms": 0, "enable.idempotence": True})
        self.producer.list_topics("charges")  # otherwise the first call can wait a second for this lookup
        self.consumer = Consumer({**config, "group.id": "unused", "enable.auto.commit": False})
        self.consumer.assign([TopicPartition("answers", 0, 0)])

    def begin(self, order: bytes | None) -> int:
        """Begins a call, and returns its number. It does not wait for the answer."""
        reports = []
        self.producer.produce("charges", order, on_delivery=lambda *report: reports.append(report))
        self.producer.flush()
        [(error, charge)] = reports
        if error:
            raise KafkaException(error)
        return int(charge.offset())

    def answers(self) -> dict[int, bytes]:
        """Waits up to 50 ms. Returns the receipts that have arrived, by the numbers of their calls."""
        receipts = {}
        for answer in self.consumer.consume(100, 0.05):
            if answer.error():
                raise KafkaException(answer.error())
            receipts[int(answer.key() or b"")] = answer.value() or b""
        return receipts
