"""Another client: aiokafka, which uses old protocol versions."""

import asyncio
import os
from pathlib import Path

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

BOOTSTRAP = os.environ["BOOTSTRAP"]


async def main() -> None:
    producer = AIOKafkaProducer(bootstrap_servers=BOOTSTRAP)
    consumer = AIOKafkaConsumer(
        "payments", bootstrap_servers=BOOTSTRAP, group_id="shop", auto_offset_reset="earliest", enable_auto_commit=False
    )
    async with producer, consumer:
        for order in Path(os.environ["LAB_DATA"], "orders.txt").read_bytes().splitlines():
            await producer.send_and_wait("orders", order)
        async for record in consumer:
            await producer.send_and_wait("shipping", record.value)
            if record.offset + 1 == consumer.highwater(TopicPartition("payments", 0)):
                break
        await consumer.commit()


asyncio.run(main())
