"""aiokafka rebalances in the background, so a lock makes it wait for the current parcel."""

import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, ConsumerRebalanceListener
from aiokafka.errors import CommitFailedError

packing = asyncio.Lock()


class FinishFirst(ConsumerRebalanceListener):  # type: ignore[misc]
    async def on_partitions_revoked(self, revoked: object) -> None:
        async with packing:
            print("revoked:", revoked)

    async def on_partitions_assigned(self, assigned: object) -> None:
        print("assigned:", assigned)


async def main() -> None:
    common = {"bootstrap_servers": os.environ["BOOTSTRAP"], "client_id": os.environ["CLIENT_ID"]}
    consumer = AIOKafkaConsumer(
        **common,
        group_id="packers",
        session_timeout_ms=3000,
        heartbeat_interval_ms=250,
        rebalance_timeout_ms=20000,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
    )
    consumer.subscribe(["parcels"], listener=FinishFirst())
    async with AIOKafkaProducer(**common) as producer, consumer:
        async for parcel in consumer:
            async with packing:
                await asyncio.sleep(int(parcel.value.split()[-2]) / 1000)
                await producer.send_and_wait("packed", parcel.value)
                try:
                    await consumer.commit()
                except CommitFailedError as refused:  # the parcel will come again
                    print(refused)


asyncio.run(main())
