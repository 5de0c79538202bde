"""Another client: aiokafka, which uses old protocol versions."""

import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

bootstrap, worker, source, sink = (os.environ[name] for name in ("BOOTSTRAP", "WORKER", "SOURCE", "SINK"))


async def main() -> None:
    producer = AIOKafkaProducer(bootstrap_servers=bootstrap, transactional_id=worker)
    await producer.start()
    consumer = AIOKafkaConsumer(
        source,
        bootstrap_servers=bootstrap,
        group_id=worker,
        group_instance_id=worker,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        isolation_level="read_committed",
    )
    await consumer.start()
    async for record in consumer:  # the grader stops the program; an error ends it, too
        async with producer.transaction():
            await producer.send(sink, f"{worker}: ".encode() + record.value)
            following = {TopicPartition(source, record.partition): record.offset + 1}
            await producer.send_offsets_to_transaction(following, worker)


asyncio.run(main())
