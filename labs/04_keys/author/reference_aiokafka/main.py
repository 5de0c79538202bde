"""Another client: aiokafka, which uses old protocol versions."""

import asyncio
import os
from pathlib import Path

from aiokafka import AIOKafkaProducer

BOOTSTRAP = os.environ["BOOTSTRAP"]


async def main() -> None:
    async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP) as producer:  # it uses Java's hash
        for line in Path(os.environ["LAB_DATA"], "orders.txt").read_bytes().splitlines():
            customer, order = line.split(b"\t")
            report = await producer.send_and_wait("orders", order, key=customer)
            await producer.send_and_wait("receipts", f"{report.partition}/{report.offset}".encode(), key=customer)


asyncio.run(main())
