"""aiokafka: one task for each order. A lock keeps each customer's orders in order, and a semaphore limits the calls."""

import asyncio
import os
import signal
from collections import defaultdict, deque

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, ConsumerRecord, TopicPartition

ORDERS_MAX = 500
config = {"bootstrap_servers": os.environ["BOOTSTRAP"], "client_id": os.environ["CLIENT_ID"]}
answers: dict[int, asyncio.Future[bytes]] = defaultdict(asyncio.Future)  # by the offset of the charge
customers: dict[bytes, asyncio.Lock] = defaultdict(asyncio.Lock)
calls = asyncio.Semaphore(int(os.environ["CALLS"]))


def reader(group: str | None) -> AIOKafkaConsumer:
    return AIOKafkaConsumer(**config, group_id=group, auto_offset_reset="earliest", enable_auto_commit=False)


async def listen() -> None:
    async with reader(None) as consumer:
        consumer.assign([TopicPartition("answers", 0)])
        async for answer in consumer:
            answers[int(answer.key)].set_result(answer.value)


async def pay(order: ConsumerRecord, producer: AIOKafkaProducer) -> ConsumerRecord:
    async with customers[order.key], calls:
        charge = await producer.send_and_wait("charges", order.value)
        await producer.send_and_wait("paid", await answers[charge.offset], order.key)
    return order


async def work(tasks: asyncio.TaskGroup, consumer: AIOKafkaConsumer, producer: AIOKafkaProducer) -> None:
    stopping = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stopping.set)
    payments: deque[asyncio.Task[ConsumerRecord]] = deque()
    consumer.subscribe(["orders"])
    while payments or not stopping.is_set():
        is_full = stopping.is_set() or len(payments) >= ORDERS_MAX
        (consumer.pause if is_full else consumer.resume)(*consumer.assignment())
        for orders in (await consumer.getmany(timeout_ms=50)).values():
            payments.extend(tasks.create_task(pay(order, producer)) for order in orders)
        while payments and payments[0].done():
            order = payments.popleft().result()
            await consumer.commit({TopicPartition(order.topic, order.partition): order.offset + 1})


async def main() -> None:
    async with (
        AIOKafkaProducer(**config) as producer,
        reader(os.environ["GROUP"]) as consumer,
        asyncio.TaskGroup() as tasks,  # an error in any task ends the program
    ):
        listener = tasks.create_task(listen())
        await work(tasks, consumer, producer)
        listener.cancel()


asyncio.run(main())
