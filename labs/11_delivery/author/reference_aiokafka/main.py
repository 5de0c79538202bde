"""aiokafka: the mode decides the order. With assign(), a restart waits for no rebalance."""

import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition


async def main() -> None:
    bootstrap, source, sink = (os.environ[name] for name in ("BOOTSTRAP", "SOURCE", "SINK"))
    place = TopicPartition(source, 0)
    consumer = AIOKafkaConsumer(
        bootstrap_servers=bootstrap,
        group_id="workers",
        auto_offset_reset="earliest",
        enable_auto_commit=False,
    )
    async with AIOKafkaProducer(bootstrap_servers=bootstrap) as producer, consumer:
        consumer.assign([place])
        while await consumer.position(place) < int(os.environ["COUNT"]):
            record = await consumer.getone()
            if os.environ["MODE"] == "at-least-once":
                await producer.send_and_wait(sink, record.value)
                await consumer.commit()
            else:
                await consumer.commit()
                await producer.send_and_wait(sink, record.value)


asyncio.run(main())
