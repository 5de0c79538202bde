"""kafka-python. It cannot change a password, so shop makes a new producer when an order gets no answer."""

import os
import sys
from contextlib import suppress
from pathlib import Path

from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError

ROLE = os.environ["ROLE"]
DATA = Path(os.environ["LAB_DATA"])


def settings() -> dict[str, str]:
    return {
        "bootstrap_servers": os.environ["BOOTSTRAP"],
        "client_id": os.environ["CLIENT_ID"],
        "security_protocol": "SASL_SSL",
        "ssl_cafile": str(DATA / "ca.crt"),
        "sasl_mechanism": "SCRAM-SHA-512",
        "sasl_plain_username": ROLE,
        "sasl_plain_password": (DATA / f"{ROLE}.password").read_text(),
    }


producer = KafkaProducer(**settings())
if ROLE == "shop":
    for order in sys.stdin:
        while True:
            try:
                producer.send("orders", order.rstrip("\n").encode()).get(timeout=3)
                break
            except KafkaError:
                with suppress(KafkaError):  # it still has the order
                    producer.close(timeout=0)
                producer = KafkaProducer(**settings())
else:
    consumer = KafkaConsumer(
        "orders", group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False, **settings()
    )
    for record in consumer:
        producer.send("invoices", b"invoice for " + record.value).get()
        consumer.commit()
