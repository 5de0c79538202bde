"""aiokafka. Each order has a producer of its own, which reads the password again."""

import asyncio
import os
import ssl
import sys
from pathlib import Path

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

ROLE = os.environ["ROLE"]
DATA = Path(os.environ["LAB_DATA"])
TLS = ssl.create_default_context(cafile=DATA / "ca.crt")


def settings() -> dict[str, object]:
    return {
        "bootstrap_servers": os.environ["BOOTSTRAP"],
        "client_id": os.environ["CLIENT_ID"],
        "security_protocol": "SASL_SSL",
        "ssl_context": TLS,
        "sasl_mechanism": "SCRAM-SHA-256",
        "sasl_plain_username": ROLE,
        "sasl_plain_password": (DATA / f"{ROLE}.password").read_text(),
    }


async def shop() -> None:
    for order in sys.stdin:
        async with AIOKafkaProducer(**settings()) as producer:
            await producer.send_and_wait("orders", order.rstrip("\n").encode())


async def billing() -> None:
    group = {"group_id": "billing", "auto_offset_reset": "earliest", "enable_auto_commit": False}
    async with (
        AIOKafkaConsumer("orders", **group, **settings()) as consumer,
        AIOKafkaProducer(**settings()) as producer,
    ):
        async for record in consumer:
            await producer.send_and_wait("invoices", b"invoice for " + record.value)
            await consumer.commit()


asyncio.run(shop() if ROLE == "shop" else billing())
