"""aiokafka, with older versions of the requests: each order's future is its delivery report."""

import asyncio
import os

from aiokafka import AIOKafkaProducer


async def main() -> None:
    with open(os.environ["LAB_DATA"] + "/orders.txt", "rb") as file:
        orders = file.read().splitlines()
    async with AIOKafkaProducer(bootstrap_servers=os.environ["BOOTSTRAP"], acks="all", max_batch_size=400) as producer:
        futures = [await producer.send("orders", order) for order in orders]
        reports = await asyncio.gather(*futures, return_exceptions=True)
        for order, report in zip(orders, reports, strict=True):
            if not isinstance(report, Exception):
                await producer.send_and_wait("ledger", order)


asyncio.run(main())
