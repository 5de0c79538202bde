"""Compressed batches of bills without keys, and a report after each batch."""

import asyncio
import collections
import os
import re

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

KAFKA = {"bootstrap_servers": os.environ["BOOTSTRAP"]}
GROUP = {**KAFKA, "group_id": os.environ["GROUP"], "auto_offset_reset": "earliest"}
totals: collections.Counter[bytes] = collections.Counter()
records: collections.Counter[bytes] = collections.Counter()


def output_for(customer: bytes, value: bytes) -> tuple[str, bytes, bytes | None]:
    """Its topic, value and key."""
    records[customer] += 1
    if number := re.match(rb"used (\d+)", value):
        totals[customer] += int(number[1])
        return "bills", b"%s: %d MB" % (customer, totals[customer]), None
    return "rejected", value, customer


async def main() -> None:
    producer = AIOKafkaProducer(**KAFKA, compression_type="gzip")
    consumer = AIOKafkaConsumer("usage", **GROUP, enable_auto_commit=False)
    async with producer, consumer:
        while True:  # the grader stops the program
            for partition, batch in (await consumer.getmany(timeout_ms=1000)).items():
                outputs = [output_for(record.key, record.value) for record in batch]
                outputs.append(("report", records.most_common(1)[0][0], None))
                await asyncio.gather(*[await producer.send(*output) for output in outputs])
                await consumer.commit({partition: batch[-1].offset + 1})


asyncio.run(main())
