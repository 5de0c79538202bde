"""read.py CLIENT < PLAN: reads partitions with a Python client. ../clients.py describes the input and output."""

import asyncio
import json
import logging
import sys
import time
import zlib
from concurrent.futures import ThreadPoolExecutor

import aiokafka
import confluent_kafka
import kafka

FETCH_WAIT_MS = 100  # closing a consumer may wait for its last fetch


class Read:
    def __init__(self, plan, fields):
        self.bootstrap, self.topic, self.partition = plan["bootstrap"], fields["topic"], fields["partition"]
        self.isolation = "read_committed" if fields["committed"] else "read_uncommitted"
        self.start, self.last = fields["start"], fields["last"]
        self.deadline = time.monotonic() + plan["patience_ms"] / 1000
        self.records = []

    def is_complete(self):
        return bool(self.records) and self.records[-1][0] >= self.last

    def goes_on(self):
        return not self.is_complete() and time.monotonic() < self.deadline

    def add(self, offset, timestamp, key, value, headers):
        if not self.is_complete():
            self.records.append([offset, timestamp, zlib.crc32(key or b""), zlib.crc32(value or b""), len(headers)])

    def add_all(self, by_partition):
        for records in by_partition.values():
            for one in records:
                self.add(one.offset, one.timestamp, one.key, one.value, one.headers)

    def settings(self):
        """kafka-python and aiokafka name them alike."""
        return {
            "bootstrap_servers": self.bootstrap,
            "isolation_level": self.isolation,
            "enable_auto_commit": False,
            "auto_offset_reset": "none",
            "fetch_max_wait_ms": FETCH_WAIT_MS,
        }


def read_with_librdkafka(read):
    settings = {name.replace("_", "."): value for name, value in read.settings().items() if "fetch" not in name}
    settings |= {"group.id": "librdkafka", "auto.offset.reset": "error", "fetch.wait.max.ms": FETCH_WAIT_MS}
    consumer = confluent_kafka.Consumer(settings | {"check.crcs": True, "enable.metrics.push": False, "log_level": 0})
    try:
        consumer.assign([confluent_kafka.TopicPartition(read.topic, read.partition, read.start)])
        while read.goes_on():
            if (one := consumer.poll(0.5)) is None:
                continue
            if one.error():
                raise confluent_kafka.KafkaException(one.error())
            read.add(one.offset(), one.timestamp()[1], one.key(), one.value(), one.headers() or [])
    finally:
        consumer.close()


def read_with_kafka_python(read):
    consumer, partition = kafka.KafkaConsumer(**read.settings()), kafka.TopicPartition(read.topic, read.partition)
    try:
        consumer.assign([partition])
        consumer.seek(partition, read.start)
        while read.goes_on():
            read.add_all(consumer.poll(timeout_ms=500))
    finally:
        consumer.close()


async def read_with_aiokafka(read):
    consumer = aiokafka.AIOKafkaConsumer(**read.settings())
    partition = aiokafka.TopicPartition(read.topic, read.partition)
    try:
        await consumer.start()
        consumer.assign([partition])
        consumer.seek(partition, read.start)
        while read.goes_on():
            read.add_all(await consumer.getmany(timeout_ms=500))
    finally:
        await asyncio.wait([asyncio.create_task(consumer.stop())])  # it may end as cancelled


CLIENTS = {
    "librdkafka": read_with_librdkafka,
    "kafka-python": read_with_kafka_python,
    "aiokafka": lambda read: asyncio.run(read_with_aiokafka(read)),
}


def outcome(client, plan, fields):
    read = Read(plan, fields)
    try:
        client(read)
        end = "complete" if read.is_complete() else "hangs"
    except Exception as error:  # whatever a client raises is the observation
        end = f"raises {type(error).__name__}: {error}"
    return {"id": fields["id"], "records": read.records, "end": end}


def main():
    logging.disable()
    client, plan = CLIENTS[sys.argv[1]], json.load(sys.stdin)
    with ThreadPoolExecutor(plan["concurrency"]) as pool:
        for result in pool.map(lambda fields: outcome(client, plan, fields), plan["reads"]):
            print(json.dumps(result))


if __name__ == "__main__":
    main()
