"""aiokafka, which uses older versions of the requests."""

import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewTopic

BOOTSTRAP, DATA, DAY = (os.environ[name] for name in ("BOOTSTRAP", "LAB_DATA", "DAY"))
DAY_MS = 24 * 60 * 60 * 1000
SETTINGS = {
    "visits": {"retention.ms": str(7 * DAY_MS), "segment.ms": str(DAY_MS)},
    "addresses": {"cleanup.policy": "compact", "segment.ms": str(DAY_MS)},
}


def lines_of(topic: str, day: str) -> list[bytes]:
    with open(f"{DATA}/{topic}-{day}.txt", "rb") as file:
        return file.read().splitlines()


async def create_topics() -> None:
    admin = AIOKafkaAdminClient(bootstrap_servers=BOOTSTRAP)
    await admin.start()
    await admin.create_topics([NewTopic(name, 1, 1, topic_configs=config) for name, config in SETTINGS.items()])
    await admin.close()


async def send_day(producer: AIOKafkaProducer) -> None:
    for line in lines_of("addresses", DAY):
        event, name, *address = line.split(b" ", 2)
        await producer.send_and_wait("addresses", None if event == b"left" else b"".join(address), key=name)
    for line in lines_of("visits", DAY):
        await producer.send_and_wait("visits", line)


async def send_forecast(producer: AIOKafkaProducer) -> None:
    start = len(lines_of("visits", "1"))
    end = sum(len(lines_of("addresses", day)) for day in ("1", "4", "7"))
    await producer.send_and_wait("forecast", str(start).encode(), key=b"visits")
    await producer.send_and_wait("forecast", str(end).encode(), key=b"addresses")


async def send_book(producer: AIOKafkaProducer) -> None:
    partition = TopicPartition("addresses", 0)
    book = {}
    async with AIOKafkaConsumer("addresses", bootstrap_servers=BOOTSTRAP, auto_offset_reset="earliest") as consumer:
        end = (await consumer.end_offsets([partition]))[partition]
        while await consumer.position(partition) < end:
            record = await consumer.getone()
            book[record.key] = record.value
    for name, address in book.items():
        if address is not None:
            await producer.send_and_wait("book", address, key=name)


async def main() -> None:
    if DAY == "1":
        await create_topics()
    async with AIOKafkaProducer(bootstrap_servers=BOOTSTRAP) as producer:
        if DAY == "9":
            await send_book(producer)
        else:
            await send_day(producer)
        if DAY == "7":
            await send_forecast(producer)


asyncio.run(main())
