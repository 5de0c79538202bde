"""Without transactions: each total names the last sale that it has, so a repeated sale is recognized."""

import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

BOOTSTRAP = os.environ["BOOTSTRAP"]
WINDOW_MS, GRACE_MS = int(os.environ["WINDOW_MS"]), int(os.environ["GRACE_MS"])


async def restore() -> tuple[dict[bytes, int], int, int]:
    """The sums, the offset of the last sale in them, and the stream time."""
    sums, last, stream_time, totals = {}, -1, 0, TopicPartition("totals", 0)
    async with AIOKafkaConsumer(bootstrap_servers=BOOTSTRAP, auto_offset_reset="earliest") as reader:
        reader.assign([totals])
        end = (await reader.end_offsets([totals]))[totals]
        while await reader.position(totals) < end:
            total = await reader.getone()
            sums[total.key] = int(total.value)
            last, stream_time = (int(value) for _, value in total.headers)
    return sums, last, stream_time


async def main() -> None:
    sums, last, stream_time = await restore()
    async with (
        AIOKafkaProducer(bootstrap_servers=BOOTSTRAP, enable_idempotence=True) as producer,
        AIOKafkaConsumer(
            "sales",
            bootstrap_servers=BOOTSTRAP,
            group_id="totals",
            auto_offset_reset="earliest",
            enable_auto_commit=False,
        ) as consumer,
    ):
        async for sale in consumer:
            start = sale.timestamp - sale.timestamp % WINDOW_MS
            stream_time = max(stream_time, sale.timestamp)
            if sale.offset > last and stream_time < start + WINDOW_MS + GRACE_MS:
                key = b"%s %d" % (sale.key, start)
                sums[key] = sums.get(key, 0) + int(sale.value)
                headers = [("sale", b"%d" % sale.offset), ("stream-time", b"%d" % stream_time)]
                await producer.send_and_wait("totals", b"%d" % sums[key], key, headers=headers)
            await consumer.commit({TopicPartition("sales", 0): sale.offset + 1})


asyncio.run(main())
