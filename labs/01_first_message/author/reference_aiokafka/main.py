"""Another client: aiokafka, which uses old protocol versions."""

import asyncio
import os
from pathlib import Path

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.admin import AIOKafkaAdminClient, NewTopic

BOOTSTRAP = os.environ["BOOTSTRAP"]


async def main() -> None:
    admin = AIOKafkaAdminClient(bootstrap_servers=BOOTSTRAP)
    await admin.start()
    await admin.create_topics([NewTopic("cities", num_partitions=1, replication_factor=1)])
    await admin.close()

    producer = AIOKafkaProducer(bootstrap_servers=BOOTSTRAP)
    consumer = AIOKafkaConsumer("more-cities", bootstrap_servers=BOOTSTRAP, auto_offset_reset="earliest")
    async with producer, consumer:
        for city in Path(os.environ["LAB_DATA"], "cities.txt").read_bytes().splitlines():
            await producer.send_and_wait("cities", city)
        for _ in range(12):
            record = await consumer.getone()
            await producer.send_and_wait("cities", record.value)


asyncio.run(main())
