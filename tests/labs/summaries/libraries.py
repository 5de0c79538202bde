"""Each library writes to one partition, or reads its committed records from offset 0, and then closes."""

import asyncio
import contextlib

import aiokafka
import confluent_kafka
import kafka

from labs.two_clients import Clients
from support.java_tools import JavaTools

LIBRARIES = ["librdkafka", "kafka-python", "aiokafka", "java"]


def write(library: str, bootstrap: str, name: str, topic: str, count: int) -> None:
    """The records go to partition 0, which for Java must be the only one."""

    async def with_aiokafka() -> None:
        async with aiokafka.AIOKafkaProducer(bootstrap_servers=bootstrap, client_id=name) as producer:
            await asyncio.gather(*[await producer.send(topic, b"x", partition=0) for _ in range(count)])

    if library == "aiokafka":
        asyncio.run(with_aiokafka())
    elif library == "java":
        options = ["--bootstrap-server", bootstrap, "--topic", topic, "--command-property", f"client.id={name}"]
        options += ["--request-timeout-ms", "60000"]
        JavaTools.shared().check("kafka-console-producer", *options, stdin="x\n" * count, timeout=120)
    else:
        clients = Clients(library, bootstrap)
        with clients.producer(client_id=name) as producer:
            clients.look_up(producer, topic)
            clients.send(producer, [None] * count, topic=topic, partition=0)


def read(library: str, bootstrap: str, name: str, topic: str, count: int) -> None:
    settings = {"client_id": name, "isolation_level": "read_committed", "enable_auto_commit": False}

    async def with_aiokafka() -> None:
        async with aiokafka.AIOKafkaConsumer(bootstrap_servers=bootstrap, fetch_max_wait_ms=20, **settings) as consumer:
            consumer.assign([aiokafka.TopicPartition(topic, 0)])
            consumer.seek(aiokafka.TopicPartition(topic, 0), 0)
            for _ in range(count):
                await asyncio.wait_for(consumer.getone(), 90)

    clients = Clients(library, bootstrap)
    if library == "aiokafka":
        asyncio.run(with_aiokafka())
    elif library == "java":
        options = ["--bootstrap-server", bootstrap, "--topic", topic, "--partition", "0", "--offset", "0"]
        options += ["--max-messages", str(count), "--isolation-level", "read_committed"]
        JavaTools.shared().check(
            "kafka-console-consumer", *options, "--command-property", f"client.id={name}", timeout=120
        )
    elif library == "librdkafka":
        with contextlib.closing(clients.make("Consumer", group_id=name, fetch_wait_max_ms=20, **settings)) as consumer:
            consumer.assign([confluent_kafka.TopicPartition(topic, 0, 0)])
            clients.read(consumer, count)
            consumer.committed(consumer.assignment(), 90)  # otherwise, it may close before it has named its group
    else:
        with contextlib.closing(clients.make("Consumer", fetch_max_wait_ms=20, **settings)) as consumer:
            consumer.assign([kafka.TopicPartition(topic, 0)])
            consumer.seek(kafka.TopicPartition(topic, 0), 0)
            clients.read(consumer, count)
