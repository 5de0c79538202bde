"""The notes' warnings about lost or duplicated records that no printed experiment shows, on both brokers."""

import contextlib
import io
import json
import re

import fastavro
import pytest
from confluent_kafka import Consumer, Producer, TopicPartition

from support import nodes
from support.clusters import wait_until
from support.folders import ROOT
from support.producers import GROUP_KEY, RawProducer, batch, error_codes, now_ms

POLICY_VIOLATION = 44
SETTINGS = {
    "log.cleaner.backoff.ms": "100",
    "log.initial.task.delay.ms": "0",
    "log.retention.check.interval.ms": "100",
    "offsets.topic.num.partitions": "1",
}


@pytest.fixture(scope="module")
def broker(either_kind, tmp_path_factory):
    with either_kind(tmp_path_factory.mktemp("node"), SETTINGS) as node:
        client = RawProducer(node)
        client.find_coordinator(GROUP_KEY, "any")
        client.ask("DescribeGroups", 5, Groups=["any"])  # waits until the coordinator has loaded
        yield node


@pytest.fixture
def client(broker):
    return RawProducer(broker)


def consumer_of(broker, group, settings):
    return contextlib.closing(Consumer({"bootstrap.servers": broker.bootstrap, "group.id": group} | settings))


def write(client, topic, value, key=b"key", timestamp=None):
    assert client.produce(topic, batch([value], keys=[key], timestamp=timestamp))["ErrorCode"] == 0


def records(client, topic, offset=0):
    return [(record.key, record.value) for found in client.batches(topic, offset) for record in found]


def delete_records(client, topic, offset):
    topics = [{"Name": topic, "Partitions": [{"Offset": offset}]}]
    [error] = error_codes(client.ask("DeleteRecords", 2, Topics=topics, TimeoutMs=60_000))
    return error


def first_event(consumer):
    """A record's value, or an error's name."""
    event = consumer.poll(60)
    return event.error().name() if event.error() else event.value()


@pytest.mark.parametrize("reset, expected", [("earliest", b"early"), ("latest", "_PARTITION_EOF")])
def test_latest_skips_the_first_records_of_a_new_partition(broker, client, reset, expected):
    """notes/consumer.md"""
    topic = f"grown-{reset}"
    client.create(topic)
    with consumer_of(broker, topic, {"auto.offset.reset": reset, "enable.partition.eof": True}) as consumer:
        consumer.commit(offsets=[TopicPartition(topic, 0, 0)], asynchronous=False)
        grown = client.ask("CreatePartitions", 3, Topics=[{"Name": topic, "Count": 2}], TimeoutMs=60_000)
        assert error_codes(grown) == [0]
        data = [{"Name": topic, "PartitionData": [{"Index": 1, "Records": batch([b"early"])}]}]
        wait_until(
            lambda: error_codes(client.ask("Produce", 12, Acks=-1, TimeoutMs=60_000, TopicData=data)) == [0],
            "the new partition takes a record",
        )
        consumer.list_topics(topic, timeout=60)
        consumer.assign([TopicPartition(topic, 1)])
        assert first_event(consumer) == expected


@pytest.mark.parametrize(
    "reset, expected", [("earliest", b"kept"), ("latest", "_PARTITION_EOF"), ("error", "_AUTO_OFFSET_RESET")]
)
def test_a_consumer_gets_an_error_for_deleted_records_only_if_it_asks(broker, client, reset, expected):
    """notes/retention.md, notes/client_errors.md"""
    topic = f"overtaken-{reset}"
    client.create(topic)
    write(client, topic, b"deleted")
    write(client, topic, b"kept")
    assert delete_records(client, topic, 1) == 0
    with consumer_of(broker, topic, {"auto.offset.reset": reset, "enable.partition.eof": True}) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        assert first_event(consumer) == expected


def recipe_for_at_least_once(note):
    """The settings in the note's sentence that turns off the automatic store."""
    text = " ".join((ROOT / "notes" / note).read_text().split())
    [sentence] = [sentence for sentence in text.split(". ") if "`enable.auto.offset.store=false`" in sentence]
    return dict(re.findall(r"`([a-z.]+)=(\w+)`", sentence))


def first_event_after_unfinished_work(broker, client, topic, settings):
    """A new group waits on an empty topic, gets one record, and restarts before it has finished that record."""
    client.create(topic)
    settings = settings | {"enable.partition.eof": True}
    with consumer_of(broker, topic, settings) as consumer:
        consumer.assign([TopicPartition(topic, 0)])
        assert first_event(consumer) == "_PARTITION_EOF"
        write(client, topic, b"unfinished")
        assert first_event(consumer) == b"unfinished"
    with consumer_of(broker, topic, settings) as consumer:
        consumer.assign([TopicPartition(topic, 0)])
        return first_event(consumer)


@pytest.mark.parametrize("note", ["delivery.md", "delivery.ru.md"])
def test_the_recipe_for_at_least_once_repeats_a_groups_first_record(broker, client, note):
    recipe = recipe_for_at_least_once(note)
    assert first_event_after_unfinished_work(broker, client, f"recipe-{note}", recipe) == b"unfinished"


@pytest.mark.parametrize("left_out", ["auto.offset.reset", "enable.auto.offset.store"])
def test_the_recipe_for_at_least_once_loses_the_record_with_either_default(broker, client, left_out):
    recipe = recipe_for_at_least_once("delivery.md")
    del recipe[left_out]
    assert first_event_after_unfinished_work(broker, client, f"default-{left_out}", recipe) == "_PARTITION_EOF"


@pytest.mark.parametrize("stores_by_itself, committed", [(True, 2), (False, 1)])
def test_a_commit_without_arguments_covers_an_unfinished_record(broker, client, stores_by_itself, committed):
    """notes/client_tuning.md"""
    topic = f"unfinished-{committed}"
    client.create(topic)
    write(client, topic, b"finished")
    write(client, topic, b"unfinished")
    settings = {"enable.auto.commit": False, "enable.auto.offset.store": stores_by_itself}
    with consumer_of(broker, topic, settings) as consumer:
        consumer.assign([TopicPartition(topic, 0, 0)])
        finished = consumer.poll(60)
        if not stores_by_itself:
            consumer.store_offsets(finished)
        assert first_event(consumer) == b"unfinished"
        assert [partition.offset for partition in consumer.commit(asynchronous=False)] == [committed]


def test_the_size_limit_deletes_records_without_a_time_limit(client):
    """notes/retention.md"""
    client.create("forever", retention_ms=-1, retention_bytes=1, segment_ms=1000)
    write(client, "forever", b"old", timestamp=now_ms() - 60_000)
    write(client, "forever", b"new")
    wait_until(lambda: client.start_offset("forever") == 1, "the first segment is deleted")


@pytest.mark.parametrize("policy, error", [("compact", POLICY_VIOLATION), ("compact,delete", 0)])
def test_a_topic_that_is_only_compacted_cannot_be_emptied(client, policy, error):
    """notes/retention.md, notes/log_on_disk.md"""
    topic = policy.replace(",", "-")
    client.create(topic, cleanup_policy=policy)
    write(client, topic, b"value")
    assert delete_records(client, topic, -1) == error


def test_a_slow_reader_misses_a_tombstone(client):
    """notes/compaction.md"""
    client.create("prices", cleanup_policy="compact", delete_retention_ms=1, segment_ms=1, min_cleanable_dirty_ratio=0)
    write(client, "prices", b"2", key=b"pear")
    state = dict(records(client, "prices"))
    write(client, "prices", None, key=b"pear")

    def is_removed():
        write(client, "prices", b"3", key=b"plum")  # gives the cleaner a closed segment
        return b"pear" not in dict(records(client, "prices"))

    wait_until(is_removed, "the cleaner has removed the tombstone", interval=0.2)
    state.update(records(client, "prices", offset=1))
    assert state == {b"pear": b"2", b"plum": b"3"}


@pytest.mark.serial
def test_a_quota_makes_librdkafka_write_twice_unless_it_is_idempotent(broker, client, capfd):
    """notes/quotas.md. The idempotent producer's pause ends first, so its duplicate would come first, too."""
    for name in ("idempotent", "plain"):
        quota = ["--add-config", "producer_byte_rate=100", "--entity-type", "clients", "--entity-name", name]
        nodes.tool("kafka-configs.sh", "--bootstrap-server", broker.bootstrap, "--alter", *quota, check=True)
        client.create(name)
    for name in ("idempotent", "plain"):
        settings = {"client.id": name, "enable.idempotence": name == "idempotent", "socket.timeout.ms": 1000}
        producer = Producer({"bootstrap.servers": broker.bootstrap} | settings)
        for value in (bytes(1700), b"payment"):
            producer.produce(name, value)
            assert producer.flush(60) == 0
        assert "Timed out ProduceRequest in flight" in capfd.readouterr().err
    wait_until(lambda: records(client, "plain").count((None, b"payment")) == 2, "the duplicate", interval=0.2)
    assert records(client, "idempotent").count((None, b"payment")) == 1


def read_as(reader_field, writer_field):
    """An order for 21 that was written with one field, and is read with another."""
    reader, writer = ({"type": "record", "name": "Order", "fields": [field]} for field in (reader_field, writer_field))
    encoded = io.BytesIO()
    fastavro.schemaless_writer(encoded, writer, {writer_field["name"]: 21})
    return fastavro.schemaless_reader(io.BytesIO(encoded.getvalue()), writer, reader)


def test_an_alias_keeps_a_renamed_field_only_for_new_readers():
    """notes/schemas.md"""
    old = {"name": "amount", "type": "long"}
    aliased = json.loads(re.search(r'`(\{.*"aliases".*\})`', (ROOT / "notes/schemas.md").read_text())[1])
    assert read_as({"name": "total", "type": "long", "default": 0}, old) == {"total": 0}
    assert read_as(aliased, old) == {"total": 21}
    with pytest.raises(fastavro.read.SchemaResolutionError):
        read_as(old, aliased)
