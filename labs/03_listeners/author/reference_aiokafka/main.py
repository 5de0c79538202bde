"""Another client: aiokafka, which uses old protocol versions."""

import asyncio
import os
from pathlib import Path

from aiokafka import AIOKafkaProducer

PLACE = os.environ["PLACE"]


async def main() -> None:
    bootstrap = {"inside": "broker:19092", "outside": "127.0.0.1:29092"}[PLACE]
    async with AIOKafkaProducer(bootstrap_servers=bootstrap, client_id=os.environ["CLIENT_ID"]) as producer:
        for order in Path(os.environ["LAB_DATA"], f"{PLACE}.txt").read_bytes().splitlines():
            await producer.send_and_wait("orders", order)


asyncio.run(main())
