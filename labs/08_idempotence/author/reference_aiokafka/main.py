"""aiokafka, with older versions of the requests."""

import asyncio
import os

from aiokafka import AIOKafkaProducer


async def main() -> None:
    with open(os.environ["LAB_DATA"] + "/payments.txt", "rb") as file:
        payments = file.read().splitlines()
    producer = AIOKafkaProducer(bootstrap_servers=os.environ["BOOTSTRAP"], enable_idempotence=True, max_batch_size=500)
    async with producer:
        reports = [await producer.send("payments", payment) for payment in payments]
        await asyncio.gather(*reports)


asyncio.run(main())
