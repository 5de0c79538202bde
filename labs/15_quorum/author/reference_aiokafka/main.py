"""aiokafka creates the topic and sends the report. It has no call for the quorum, so Kafka's tool asks."""

import asyncio
import os
import re

from aiokafka import AIOKafkaProducer
from aiokafka.admin import AIOKafkaAdminClient, NewTopic
from aiokafka.errors import KafkaError

bootstrap, step, topic = (os.environ[name] for name in ("BOOTSTRAP", "STEP", "TOPIC"))


async def find_leader() -> str:
    command = ["kafka-metadata-quorum.sh", "--bootstrap-server", bootstrap, "describe", "--status"]
    tool = await asyncio.create_subprocess_exec("timeout", "5", *command, stdout=asyncio.subprocess.PIPE)
    status, _ = await tool.communicate()
    found = re.search(r"LeaderId:\s*(\d+)", status.decode())
    return found[1] if found else "none"


async def create_topic() -> None:
    admin = AIOKafkaAdminClient(bootstrap_servers=bootstrap)
    await admin.start()
    try:
        await asyncio.wait_for(admin.create_topics([NewTopic(topic, 1, 1)]), 5)
    except (KafkaError, TimeoutError) as problem:
        print(f"{topic} was not created: {problem!r}")
    await admin.close()


async def main() -> None:
    leader, _ = await asyncio.gather(find_leader(), create_topic())
    async with AIOKafkaProducer(bootstrap_servers=bootstrap) as producer:
        await producer.send_and_wait("events", f"{step} leader={leader}".encode())


asyncio.run(main())
