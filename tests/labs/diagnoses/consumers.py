"""Where a consumer starts, what it gets, and what it commits."""

import shlex
import time
from typing import Any

import confluent_kafka

from labs.diagnoses import kafkajs
from labs.diagnoses.scenario import Scenarios, Steps, info, problem, setting
from labs.diagnoses.scene import Scene
from labs.two_clients import GROUP, TOPIC
from support import nodes
from support.clusters import wait_until

scenarios = Scenarios()


@scenarios.add(
    skipped=[problem("started-at-end", "skipped 10 records", setting("auto.offset.reset"), topic=TOPIC, group=GROUP)],
    read=[],
    resumed=[info("already-committed", "offset 10", group=GROUP)],
    reset=[],
)
def start_at_the_end(s: Scene) -> Steps:
    s.write(10)
    with s.polling(auto_offset_reset="latest"):
        yield "skipped"
    s.consume(10, 10)
    yield "read"
    with s.polling():
        yield "resumed"
    s.tool(f"kafka-consumer-groups.sh --group {GROUP} --topic {TOPIC} --reset-offsets --to-earliest --execute")
    yield "reset"


@scenarios.add("librdkafka", committed=[problem("started-at-end", "reset its offsets", group=GROUP)], reset=[])
def commit_after_a_start_at_the_end(s: Scene) -> Steps:
    s.write(10)
    with s.consumer(auto_offset_reset="latest") as consumer:
        wait_until(lambda: s.poll(consumer) or s.current(code="started-at-end"), "it has started", interval=0.5)
        s.commit(consumer, 10)
    yield "committed"
    nodes.tool(*shlex.split(s.current(code="started-at-end")[0]["command"]), check=True)
    s.consume(10, 10)
    yield "reset"


@scenarios.add(
    consumer=[problem("unknown-topic", "`orders`?", topic="ordres", group=GROUP)],
    consumer_fixed=[],
    producer=[info("unknown-topic", "`orders`?", topic="order")],
    producer_fixed=[],
)
def misspelled_topic(s: Scene) -> Steps:
    s.write()
    with s.polling("ordres"):
        yield "consumer"
    s.consume(1, 1)
    yield "consumer_fixed"
    s.write(topic="order")
    yield "producer"
    s.write()
    yield "producer_fixed"


@scenarios.add(waiting=[problem("open-transaction", "`till` began at offset 0", group=GROUP)], committed=[], read=[])
def open_transaction(s: Scene) -> Steps:
    s.create()
    with s.transaction(3) as producer:
        with s.polling(isolation_level="read_committed"):
            yield "waiting"
        producer.commit_transaction()
    yield "committed"
    s.consume(3, 3, isolation_level="read_committed")
    yield "read"


@scenarios.add(read=[info("aborted-records", setting("isolation.level"), topic=TOPIC)])
def aborted_transaction(s: Scene) -> Steps:
    s.create()
    with s.transaction(3) as producer:
        producer.abort_transaction()
    s.consume(3, 3, isolation_level="read_uncommitted")
    yield "read"


@scenarios.add(
    missing=[problem("no-commits", group=GROUP)],
    too_low=[
        problem("commit-off-by-one", {"librdkafka": "plus one", "kafka-python": "message.offset + 1"}, group=GROUP)
    ],
    fixed=[],
)
def missing_commits(s: Scene) -> Steps:
    s.write(3)
    s.consume(3)
    s.consume(3)
    yield "missing"
    s.consume(3, 0, 1, 2)
    yield "too_low"
    s.consume(1, 3)
    yield "fixed"


@scenarios.add(back=[info("commit-went-back", group=GROUP)], ahead=[problem("commit-ahead", "100", group=GROUP)])
def wrong_commits(s: Scene) -> Steps:
    s.write(10)
    s.consume(10, 10, 4)
    yield "back"
    s.consume(6, 100)
    yield "ahead"


@scenarios.add(stuck=[problem("stuck-consumer", "offset 2", group=GROUP, topic=TOPIC)], skipped=[])
def crash_at_one_record(s: Scene) -> Steps:
    s.write(5)
    s.consume(3, 2)
    for _ in range(3):
        s.consume(1)
    yield "stuck"
    s.consume(3, 5)
    yield "skipped"


@scenarios.add(skipped=[problem("offset-out-of-range", "skipped 5 offsets", group=GROUP)], restarted=[])
def deleted_records(s: Scene) -> Steps:
    s.write(10)
    s.consume(2, 2)
    s.delete_records_before(7)
    s.consume(3, 10)
    yield "skipped"
    s.write()
    s.consume(1, 11)
    yield "restarted"


@scenarios.add(delayed=[info("slow-fetch", setting("fetch.min.bytes"), topic=TOPIC)], fixed=[])
def large_fetch_minimum(s: Scene) -> Steps:
    s.create()
    wait = {"fetch_wait_max_ms" if s.is_c else "fetch_max_wait_ms": 3000}
    with s.consumer(fetch_min_bytes=100_000, **wait) as consumer:
        for offset in range(3):
            s.write()
            s.read(consumer, 1)
            s.commit(consumer, offset + 1)
    yield "delayed"
    s.write()
    s.consume(1, 4, fetch_min_bytes=1, **wait)
    yield "fixed"


@scenarios.add("librdkafka", reading=[info("unread-partitions", topic=TOPIC)])
def one_assigned_partition(s: Scene) -> Steps:
    s.create(partitions=3)
    s.write_keys(20)
    with s.reader() as consumer:
        s.read(consumer, 1)
        yield "reading"


@scenarios.add("librdkafka", closed=[info("closed-without-fetch", group=GROUP)], fixed=[])
def single_poll(s: Scene) -> Steps:
    s.restart({"group.initial.rebalance.delay.ms": "3000"})
    s.write()
    with s.consumer() as consumer:
        assert consumer.poll(2) is None
    yield "closed"
    s.consume(1, 1)
    yield "fixed"


@scenarios.add(read=[info("not-compacted", topic=TOPIC)])
def values_before_compaction(s: Scene) -> Steps:
    s.create(config={"cleanup.policy": "compact"})
    s.write(5, key=b"acme")
    s.consume(5, 5)
    yield "read"


@scenarios.add("librdkafka", read=[info("not-deleted", "retention.ms", topic=TOPIC)])
def record_before_the_retention_check(s: Scene) -> Steps:
    s.create(config={"retention.ms": "2000"})
    s.write()
    time.sleep(3)
    s.consume(1, 1)
    yield "read"


@scenarios.add("librdkafka", empty=[info("log-emptied", "offset 3", topic=TOPIC)])
def all_records_deleted(s: Scene) -> Steps:
    s.write(3)
    s.delete_records_before(3)
    with s.polling():
        yield "empty"


@scenarios.add("librdkafka", paused=[info("not-fetching", group=GROUP)], resumed=[])
def paused_partition(s: Scene) -> Steps:
    s.write()
    with s.consumer() as consumer:
        s.read(consumer, 1)
        s.commit(consumer, 1)
        consumer.pause(consumer.assignment())
        assert consumer.poll(2) is None  # the last Fetch returns
        s.write()
        yield "paused"
        consumer.resume(consumer.assignment())
        s.read(consumer, 1)
        s.commit(consumer, 2)
        yield "resumed"


@scenarios.add("librdkafka", again=[info("redelivered", "fetched 3 records", group=GROUP)])
def kill_before_the_commit(s: Scene) -> Steps:
    s.write(5)
    member = "c.consumer(session_timeout_ms=3000, heartbeat_interval_ms=300)"
    with s.process(f"with {member} as m: c.read(m, 5); c.commit(m, 2); print(); c.read(m, 1)") as first:
        assert first.stdout and first.stdout.readline()
    s.consume(3, 5)
    yield "again"


@scenarios.add("librdkafka", again=[info("commit-ignored", "repeats 5 offsets", group=GROUP)])
def seek_at_each_start(s: Scene) -> Steps:
    def rewind(consumer: Any, partitions: list[Any]) -> None:
        consumer.committed(partitions)
        consumer.assign([confluent_kafka.TopicPartition(TOPIC, 0, 0)])

    s.write(5)
    s.consume(5, 5)
    with s.consumer() as consumer:
        consumer.subscribe([TOPIC], on_assign=rewind)
        s.read(consumer, 5)
    yield "again"


@scenarios.add("librdkafka", again=[info("offsets-expired", "offsets.retention.minutes", group=GROUP)])
def expired_offsets(s: Scene) -> Steps:
    s.restart({"offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "1000"})
    s.write(3)
    s.consume(3, 3)
    wait_until(lambda: GROUP not in s.tool("kafka-consumer-groups.sh --list"), "the expiry", timeout=120, interval=5)
    s.consume(3, 3)
    yield "again"


@scenarios.add("librdkafka", both=[info("shared-partition", group=GROUP)])
def two_readers_with_one_group_id(s: Scene) -> Steps:
    s.write()
    with s.reader(client_id="billing-1") as first, s.reader(client_id="billing-2") as second:
        s.read(first, 1)
        s.read(second, 1)
        yield "both"


@scenarios.add("librdkafka", behind=[info("growing-lag", group=GROUP)], caught_up=[])
def consumer_that_falls_behind(s: Scene) -> Steps:
    s.create()
    with s.producer() as producer, s.consumer() as consumer:
        for second in range(1, 19):
            s.send(producer, [None] * 10)
            s.read(consumer, 1)
            time.sleep(1)
            s.commit(consumer, second)
        yield "behind"
        s.read(consumer, 162)
        s.commit(consumer, 180)
        yield "caught_up"


@scenarios.add("kafkajs", crashed=[])
def missing_codec(s: Scene) -> Steps:
    s.write(5, size=500, compression_type="snappy")
    with kafkajs.consumer(s):
        wait_until(lambda: "snappy" in s.summaries(), "it has fetched the batch", interval=0.5)
        yield "crashed"


@scenarios.add("kafkajs", busy=[])
def slow_handler(s: Scene) -> Steps:
    s.write()
    with kafkajs.consumer(s, workSeconds=25), s.clock():
        yield "busy"


@scenarios.add("kafka-python", exited=[info("closed-without-fetch", "3 partitions, numbered from 0")])
def consumer_of_a_missing_partition(s: Scene) -> Steps:
    s.create(partitions=3)
    code = "m = c.make('Consumer', consumer_timeout_ms=2000); m.assign([kafka.TopicPartition(TOPIC, 3)]); list(m)"
    with s.process(code) as process:
        assert process.wait(60) == 0
    yield "exited"


@scenarios.add("librdkafka", waiting=[info("no-commits", "over 30 s", group=GROUP)])
def member_that_never_commits(s: Scene) -> Steps:
    s.write()
    with s.member():
        time.sleep(30)
        yield "waiting"


@scenarios.add("librdkafka", stalled=[info("stuck-consumer", "offset 0 in partition 1 of", group=GROUP)], fixed=[])
def partition_that_stalls_while_another_advances(s: Scene) -> Steps:
    s.create(partitions=2)
    with s.producer() as producer, s.consumer() as consumer:
        for offset in range(1, 17):
            for partition in (0, 1):
                s.send(producer, [None], partition=partition)
            s.read(consumer, 2)
            s.commit(consumer, offset)
            time.sleep(2)
        yield "stalled"
        consumer.commit(asynchronous=False)
        yield "fixed"


@scenarios.add("librdkafka", read=[info("not-compacted", "`min.compaction.lag.ms=31536000000`", topic=TOPIC)])
def compaction_with_a_long_lag(s: Scene) -> Steps:
    s.create(config={"cleanup.policy": "compact", "segment.ms": "100", "min.compaction.lag.ms": "31536000000"})
    for _ in range(3):
        s.write(key=b"acme")
        time.sleep(0.2)
    s.consume(3, 3)
    yield "read"
