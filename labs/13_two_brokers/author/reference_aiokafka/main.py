"""aiokafka, whose requests have no topic ids: it creates the topic, and sends one payment at a time."""

import asyncio
import os
import pathlib

from aiokafka import AIOKafkaProducer
from aiokafka.admin import AIOKafkaAdminClient, NewTopic

BROKERS, STEP = os.environ["BOOTSTRAP"].split(","), os.environ["STEP"]


async def main(payments: list[bytes]) -> None:
    if STEP == "morning":
        admin = AIOKafkaAdminClient(bootstrap_servers=BROKERS)
        await admin.start()
        await admin.create_topics([NewTopic("payments", 1, 2, topic_configs={"min.insync.replicas": "2"})])
        await admin.close()
    async with AIOKafkaProducer(
        bootstrap_servers=BROKERS, client_id=os.environ["CLIENT_ID"], enable_idempotence=True
    ) as producer:
        for payment in payments:
            await producer.send_and_wait("payments", payment)


asyncio.run(main(pathlib.Path(os.environ["LAB_DATA"], f"{STEP}.txt").read_bytes().splitlines()))
