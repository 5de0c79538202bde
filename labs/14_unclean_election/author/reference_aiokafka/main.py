"""aiokafka knows no leader epochs: its reader learns of the loss from OFFSET_OUT_OF_RANGE."""

import asyncio
import os
import pathlib

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient
from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType
from aiokafka.errors import OffsetOutOfRangeError

STEP = os.environ["STEP"]
COMMON = {
    "bootstrap_servers": os.environ["BOOTSTRAP"].split(","),
    "client_id": os.environ["CLIENT_ID"],
    "metadata_max_age_ms": 500,
}
CLICKS = TopicPartition("clicks", 0)


async def allow_unclean_leaders_of_clicks() -> None:
    admin = AIOKafkaAdminClient(**COMMON)
    await admin.start()
    settings = {"unclean.leader.election.enable": "true"}
    await admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, "clicks", settings)])
    await admin.close()


async def read(producer: AIOKafkaProducer) -> None:
    async with AIOKafkaConsumer(**COMMON, auto_offset_reset="none") as consumer:
        consumer.assign([CLICKS])
        consumer.seek(CLICKS, 0)
        copied: set[bytes] = set()
        while True:
            try:
                click = await consumer.getone()
            except OffsetOutOfRangeError:
                consumer.seek(CLICKS, 0)
                continue
            if click.value not in copied:
                copied.add(click.value)
                await producer.send_and_wait("seen", click.value)


def lines_for(topic: str) -> list[bytes]:
    file = pathlib.Path(os.environ["LAB_DATA"], f"{topic}-{STEP}.txt")
    return file.read_bytes().splitlines() if file.exists() else []


async def main() -> None:
    if STEP == "morning":
        await allow_unclean_leaders_of_clicks()
    async with AIOKafkaProducer(**COMMON, enable_idempotence=True) as producer:
        if STEP == "read":
            await read(producer)
        for topic in ("ledger", "clicks"):
            for line in lines_for(topic):
                await producer.send_and_wait(topic, line)


asyncio.run(main())
