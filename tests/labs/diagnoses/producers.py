"""Writes that are rejected, repeated, uneven or slow."""

import time
from functools import partial

import pytest

from labs.diagnoses.scenario import Scenarios, Steps, info, problem, setting
from labs.diagnoses.scene import Scene, faulty_broker
from labs.two_clients import CLIENT_ERRORS, TOPIC
from support.clusters import wait_until

scenarios = Scenarios()


@scenarios.add(exited=[info("closed-without-produce", "without sending", topic=TOPIC)], fixed=[])
def exit_without_a_flush(s: Scene) -> Steps:
    s.create()
    with s.process("p = c.make('Producer'); c.look_up(p); import os; os._exit(0)"):
        yield "exited"
    s.write()
    yield "fixed"


@scenarios.add(
    replicas=[problem("replication-factor", "had 1 broker", topic=TOPIC)],
    records=[
        problem("key-required", topic=TOPIC),
        problem("record-too-large", "`max.message.bytes` of 1000", topic=TOPIC),
    ],
    fixed=[],
)
def rejections(s: Scene) -> Steps:
    with pytest.raises(CLIENT_ERRORS):
        s.create(replicas=3)
    yield "replicas"
    s.create(config={"cleanup.policy": "compact", "max.message.bytes": "1000"})
    s.write()
    s.write(key=b"k", size=100_000)
    yield "records"
    s.write(key=b"k")
    yield "fixed"


@scenarios.add(mixed=[problem("key-required", "5 records", topic=TOPIC)])
def accepted_write_after_rejected_ones(s: Scene) -> Steps:
    s.create(config={"cleanup.policy": "compact"})
    with s.producer() as producer:
        for key in [None] * 5 + [b"acme"]:
            s.send(producer, [key])
    yield "mixed"


@scenarios.add("librdkafka", rejected=[problem("write-rejected", "0, 1 or all")], fixed=[])
def two_acknowledgments(s: Scene) -> Steps:
    s.write(acks=2)
    yield "rejected"
    s.write()
    yield "fixed"


@scenarios.add(fenced=[problem("producer-fenced", "`till`", setting("transactional.id"))])
def shared_transactional_id(s: Scene) -> Steps:
    s.create()
    with pytest.raises(CLIENT_ERRORS), s.transaction(1) as first, s.transaction(1) as second:
        second.commit_transaction()
        first.commit_transaction()
    yield "fenced"


@scenarios.add(
    too_long=[problem("request-rejected", error="INVALID_TRANSACTION_TIMEOUT")],
    too_short=[problem("transaction-timeout", setting("transaction.timeout.ms"))],
    fixed=[],
)
def transaction_timeouts(s: Scene) -> Steps:
    s.create()
    with (
        pytest.raises(CLIENT_ERRORS),
        s.producer(transactional_id="till", transaction_timeout_ms=3_600_000) as producer,
    ):
        producer.init_transactions()
    yield "too_long"
    with pytest.raises(CLIENT_ERRORS), s.transaction(1, transaction_timeout_ms=3000) as producer:
        wait_until(lambda: "CompleteAbort" in s.tool("kafka-transactions.sh list"), "the abort", interval=1)
        producer.commit_transaction()
    yield "too_short"
    with s.transaction(1) as producer:
        producer.commit_transaction()
    yield "fixed"


@scenarios.add(
    setup=partial(faulty_broker, "lose Produce at request 1; lose Produce at request 3"),
    repeated=[problem("retry-duplicate", setting("enable.idempotence"), topic=TOPIC)],
    fixed=[],
)
def lost_response(s: Scene) -> Steps:
    s.write(retries=5)
    yield "repeated"
    s.write(retries=5, enable_idempotence=True)
    yield "fixed"


@scenarios.add(wasteful=[info("client-per-record")], uneven=[info("hot-key", "`acme` is in 120 of the 120")], fixed=[])
def uneven_and_wasteful_producers(s: Scene) -> Steps:
    s.create(partitions=3)
    for _ in range(10):
        s.write()
    yield "wasteful"
    s.write(120, key=b"acme", linger_ms=1000)
    yield "uneven"
    s.write_keys(300, linger_ms=1000)
    yield "fixed"


@scenarios.add("librdkafka", split=[problem("split-key", "partitioner=murmur2_random", topic=TOPIC)], fixed=[])
def two_partitioners(s: Scene) -> Steps:
    s.create(partitions=3)
    other = Scene("kafka-python", s.bootstrap, s.live)
    other.write_keys(10)
    s.write_keys(10)
    yield "split"
    s.write_keys(10, partitioner="murmur2_random")
    other.write_keys(10)
    yield "fixed"


@scenarios.add(uneven=[info("unused-partitions", topic=TOPIC)])
def fixed_partition(s: Scene) -> Steps:
    s.create(partitions=3)
    with s.producer(linger_ms=1000) as producer:
        for batch in range(12):
            s.send(producer, [b"%d-%d" % (batch, number) for number in range(10)], partition=1)
    yield "uneven"


@scenarios.add("librdkafka", tiny=[info("tiny-batches", "120 records to `orders` in 120 batches")], fixed=[])
def flush_after_each_record(s: Scene) -> Steps:
    with s.producer(linger_ms=0) as producer:
        for _ in range(120):
            s.send(producer, [None])
    yield "tiny"
    s.write(120, linger_ms=1000)
    yield "fixed"


@scenarios.add("kafka-python", slow=[], fixed=[])
def long_linger(s: Scene) -> Steps:
    """On the wire, this looks like a producer that sets its timestamps itself."""
    s.create()
    for step, linger_ms in (("slow", 1000), ("fixed", 5)):
        with s.producer(linger_ms=linger_ms) as producer:
            for _ in range(6):
                producer.send(TOPIC, b"x").get(60)
        yield step


@scenarios.add("librdkafka", throttled=[info("throttled", "quota")])
def exceeded_quota(s: Scene) -> Steps:
    s.tool("kafka-configs.sh --alter --entity-type clients --entity-default --add-config producer_byte_rate=1000")
    s.write(size=13_000)
    yield "throttled"


@scenarios.add("librdkafka", seconds=[info("old-timestamps", "milliseconds", topic=TOPIC)], fixed=[])
def timestamps_in_seconds(s: Scene) -> Steps:
    with s.producer() as producer:
        s.send(producer, [None], timestamp=int(time.time()))
    yield "seconds"
    s.write()
    yield "fixed"


@scenarios.add(
    "librdkafka",
    setup=partial(faulty_broker, "error NOT_ENOUGH_REPLICAS Produce at request 1 after 500 ms"),
    overtaken=[info("retry-reordered", "enable.idempotence=true", topic=TOPIC)],
)
def overtaken_retry(s: Scene) -> Steps:
    s.create()
    with s.producer(batch_num_messages=1) as producer:
        producer.produce(TOPIC, b"first")
        time.sleep(0.05)
        s.send(producer, [None], b"second")
    yield "overtaken"


@scenarios.add("librdkafka", same=[], different=[info("topic-exists", topic=TOPIC)])
def topic_created_again(s: Scene) -> Steps:
    s.write()
    for step, partitions in (("same", 1), ("different", 3)):
        with pytest.raises(CLIENT_ERRORS):
            s.create(partitions)
        yield step


@scenarios.add("librdkafka", uneven=[info("hot-key", "`acme` is in 2 of the 2 examined")])
def one_key_in_a_large_batch(s: Scene) -> Steps:
    s.create(partitions=15)
    s.write(700, key=b"acme", size=200, linger_ms=1000)
    yield "uneven"


@scenarios.add("librdkafka", uneven=[info("unused-partitions", "60 batches", topic=TOPIC)])
def fixed_partition_without_keys(s: Scene) -> Steps:
    s.create(partitions=3)
    with s.producer() as producer:
        for _ in range(60):
            s.send(producer, [None], partition=0)
            time.sleep(0.1)
    yield "uneven"


@scenarios.add("librdkafka", exited=[info("closed-without-produce", "3 partitions, numbered from 0")])
def producer_to_a_missing_partition(s: Scene) -> Steps:
    s.create(partitions=3)
    with s.process("c.send(c.make('Producer'), [None], partition=3)") as process:
        assert process.wait(60) == 0
    yield "exited"


@scenarios.add("kafka-python", rejected=[problem("key-required", "`acks=0`", topic=TOPIC)])
def lookup_after_a_rejected_record(s: Scene) -> Steps:
    s.create(config={"cleanup.policy": "compact"})
    code = "p = c.make('Producer', acks=0, enable_idempotence=False); c.send(p, [None]); time.sleep(2); p.close()"
    with s.process(code) as process:
        assert process.wait(60) == 0
    yield "rejected"
