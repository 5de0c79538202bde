"""aiokafka, with older versions of the requests. It sends batches while the program awaits."""

import asyncio
import os

from aiokafka import AIOKafkaProducer


async def main() -> None:
    gap = int(os.environ["GAP_MS"]) / 1000
    with open(os.environ["LAB_DATA"] + "/readings.txt", "rb") as file:
        readings = file.read().splitlines()
    producer = AIOKafkaProducer(bootstrap_servers=os.environ["BOOTSTRAP"], linger_ms=250, compression_type="gzip")
    async with producer:
        reports = []
        for reading in readings:
            reports.append(await producer.send("readings", reading))
            await asyncio.sleep(gap)
    await asyncio.gather(*reports)  # raises if a reading is not stored


asyncio.run(main())
