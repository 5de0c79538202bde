"""What clients see of the log cleaner's work."""

import itertools
import threading
import time

import confluent_kafka
import pytest

from support import nodes
from support.clusters import wait_until
from support.compacted_topics import BROKER, LARGE, NOT_YET, TOPIC, allow_cleaning, wait_until_compacted
from support.traffic import QUIET, create_topic


def producer_for(node):
    return confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, **QUIET})


def offset_at(node, topic, when):
    options = ("--bootstrap-server", node.bootstrap, "--topic", topic, "--time", when)
    return nodes.tool("kafka-get-offsets.sh", *options, check=True).stdout.strip().rpartition(":")[2]


@pytest.mark.parametrize("kind", [nodes.Kraftlab, nodes.ApacheKafka])
def test_the_largest_timestamp_is_that_of_a_record_that_stays(kind, kafka_libs, tmp_path):
    now_ms = int(time.time() * 1000)
    records = [("stays", b"", 9), ("a", LARGE, 1), ("a", LARGE, 8), ("last", LARGE, 5)]
    with kind(tmp_path, BROKER) as node:
        create_topic(node.bootstrap, "t", **TOPIC, **NOT_YET)
        producer = producer_for(node)
        for key, value, age_s in records:
            producer.produce("t", value, key, timestamp=now_ms - age_s * 1000)
            assert producer.flush(60) == 0
        assert offset_at(node, "t", "max-timestamp") == "1"
        allow_cleaning(node, "t")
        wait_until_compacted(node, "t")
        assert offset_at(node, "t", "max-timestamp") == "3"


def test_a_busy_topic_with_retention_lets_others_be_cleaned(tmp_path):
    """The busy topic is always the dirtiest, and retention removes its segments while they are cleaned."""
    done = threading.Event()

    def write_without_end(producer):
        for number in itertools.takewhile(lambda _: not done.is_set(), itertools.count()):
            producer.produce("busy", LARGE, str(number))
            producer.flush(60)
            done.wait(0.01)

    retention = {"log.retention.check.interval.ms": "20", "log.initial.task.delay.ms": "0"}
    with nodes.Kraftlab(tmp_path, BROKER | retention) as node:
        producer = producer_for(node)

        def write_quietly(count):
            for number in range(count):
                producer.produce("quiet", LARGE, f"{count}-{number}")
                assert producer.flush(60) == 0

        create_topic(node.bootstrap, "quiet", **TOPIC)
        write_quietly(10)
        wait_until_compacted(node, "quiet")
        busy = TOPIC | NOT_YET | {"cleanup_policy": "compact,delete", "retention_bytes": 50_000_000}
        create_topic(node.bootstrap, "busy", **busy)
        writer = threading.Thread(target=write_without_end, args=(producer_for(node),))
        writer.start()
        try:
            wait_until(lambda: offset_at(node, "busy", "earliest") != "0", "retention has begun", timeout=120)
            allow_cleaning(node, "busy")
            write_quietly(2)
            wait_until_compacted(node, "quiet")
        finally:
            done.set()
            writer.join()
