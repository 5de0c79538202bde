"""Correct programs, which must not be told to change anything."""

import time
from typing import Any

from confluent_kafka import OFFSET_END, TopicPartition

from labs.diagnoses import kafkajs
from labs.diagnoses.scenario import Scenarios, Steps
from labs.diagnoses.scene import Scene
from labs.two_clients import GROUP, TOPIC
from support import nodes, word_count
from support.clusters import wait_until

scenarios = Scenarios()
FROM_THE_START = "share.auto.offset.reset=earliest"


def lags(s: Scene) -> set[str]:
    rows = s.tool(f"kafka-consumer-groups.sh --describe --group {GROUP}").splitlines()
    return {row.split()[5] for row in rows if row.startswith(GROUP)}


@scenarios.add(first_run=[], second_run=[], third_run=[])
def quick_start(s: Scene) -> Steps:
    for step in ("first_run", "second_run", "third_run"):
        s.write_keys(10)
        s.consume(10, enable_auto_commit=True)
        yield step


@scenarios.add("kafkajs", first_run=[], second_run=[])
def quick_start_in_javascript(s: Scene) -> Steps:
    for offset, step in enumerate(("first_run", "second_run")):
        s.write()
        with kafkajs.consumer(s) as handled:
            assert next(handled) == offset
        yield step


@scenarios.add("tools", read_three_times=[])
def quick_start_in_the_shell(s: Scene) -> Steps:
    s.tool(f"kafka-topics.sh --create --topic {TOPIC} --partitions 3")
    s.tool(f"kafka-topics.sh --describe --topic {TOPIC}")
    nodes.tool(
        "kafka-console-producer.sh", "--bootstrap-server", s.bootstrap, "--topic", TOPIC, stdin="x\n" * 200, check=True
    )
    for _ in range(3):
        s.tool(f"kafka-console-consumer.sh --topic {TOPIC} --from-beginning --max-messages 200")
    yield "read_three_times"


@scenarios.add("librdkafka", restarted=[])
def quick_restarts(s: Scene) -> Steps:
    for protocol in ["classic"] * 7 + ["consumer"] * 2:
        s.write(2)
        s.consume(2, enable_auto_commit=True, group_protocol=protocol)
    yield "restarted"


@scenarios.add(scaled_out=[], scaled_in=[])
def second_instance(s: Scene) -> Steps:
    s.create(partitions=4)
    with s.member(client_id="billing-1", enable_auto_commit=True):
        with s.member(client_id="billing-2", enable_auto_commit=True):
            s.write_keys(20)
            yield "scaled_out"
        s.write_keys(20)
        wait_until(lambda: lags(s) == {"0"}, "the group has caught up", interval=2)
    yield "scaled_in"


@scenarios.add(restarted=[])
def restart_of_the_broker(s: Scene) -> Steps:
    s.create()
    with s.producer(enable_idempotence=True) as producer, s.consumer(enable_auto_commit=True) as consumer:
        s.send(producer, [None] * 3)
        s.read(consumer, 3)
        s.restart({})
        s.send(producer, [None] * 3)
        s.read(consumer, 3)
    yield "restarted"


@scenarios.add("librdkafka", restored=[])
def processor_that_restores_its_state(s: Scene) -> Steps:
    """The reader of the changelog has the processor's group id, and never commits."""
    s.create(topic="totals", config={"cleanup.policy": "compact"})
    for run in range(1, 4):
        s.write(key=b"acme", topic="totals")
        s.write()
        with s.reader("totals") as changelog:
            s.read(changelog, run)
        s.consume(1, run)
    yield "restored"


@scenarios.add("java", started=[], restored=[], restored_again=[])
def kafka_streams(s: Scene) -> Steps:
    for topic in ("lines", "counts"):
        s.create(partitions=word_count.PARTITIONS, topic=topic)
    application, counts = word_count.Application(s.folder, s.bootstrap), word_count.Counts(s.bootstrap)
    for step in ("started", "restored", "restored_again"):
        word_count.write_lines(s.bootstrap, [word_count.WORDS] * 2)
        with application:
            counts.read(counts.total + 2 * len(word_count.WORDS))
            yield step
    counts.consumer.close()


@scenarios.add("kafka-python", waiting=[])
def quiet_partition_in_a_fetch_session(s: Scene) -> Steps:
    """The consumer's requests do not name a partition whose offset stays the same."""
    s.create()
    with s.member():
        time.sleep(7)
        yield "waiting"


@scenarios.add("librdkafka", answered=[])
def request_and_reply(s: Scene) -> Steps:
    for topic in (TOPIC, "replies"):
        s.create(topic=topic)
    with s.producer(linger_ms=0) as producer, s.consumer(TOPIC, "replies", enable_auto_commit=True) as consumer:
        for topic in (TOPIC, "replies") * 120:
            s.send(producer, [None], topic=topic)
            s.read(consumer, 1)
    yield "answered"


@scenarios.add("librdkafka", before_the_first=[], before_the_second=[])
def rare_commits(s: Scene) -> Steps:
    s.create()
    with s.consumer() as consumer:
        for offset, step in enumerate(("before_the_first", "before_the_second"), 1):
            s.write()
            s.read(consumer, 1)
            time.sleep(15)
            yield step
            s.commit(consumer, offset)


@scenarios.add("librdkafka", windows=[], last_year=[])
def old_event_times(s: Scene) -> Steps:
    s.create()
    with s.producer(linger_ms=0) as producer:
        for _ in range(5):
            window_start_ms = int(time.time() * 1000)
            time.sleep(1.2)
            s.send(producer, [None], timestamp=window_start_ms)
        yield "windows"
        s.send(producer, [None], timestamp=window_start_ms - 365 * 86_400_000)
        yield "last_year"


@scenarios.add("tools", acknowledged=[])
def share_consumer(s: Scene) -> Steps:
    s.restart({"share.coordinator.state.topic.num.partitions": "1"})
    s.tool(f"kafka-configs.sh --alter --entity-type groups --entity-name {GROUP} --add-config {FROM_THE_START}")
    s.write(10)
    s.tool(f"kafka-console-share-consumer.sh --topic {TOPIC} --group {GROUP} --max-messages 10")
    yield "acknowledged"


@scenarios.add(read=[])
def consumer_of_new_records(s: Scene) -> Steps:
    s.write(10)
    with s.consumer(auto_offset_reset="latest", enable_auto_commit=True) as consumer:
        wait_until(lambda: s.poll(consumer) or s.current(code="started-at-end"), "it has started", interval=0.5)
        s.write()
        s.read(consumer, 1)
    yield "read"


@scenarios.add("librdkafka", moved=[])
def program_that_moves_to_the_end(s: Scene) -> Steps:
    """librdkafka does not ask for the committed offset, which the group has."""

    def to_the_end(consumer: Any, _partitions: list[Any]) -> None:
        consumer.assign([TopicPartition(TOPIC, 0, OFFSET_END)])

    s.write(15)
    s.consume(10, 10)
    with s.consumer(client_id="tail") as consumer:
        consumer.subscribe([TOPIC], on_assign=to_the_end)
        wait_until(lambda: s.poll(consumer) or "from offset 15" in s.summaries(), "it has fetched", interval=0.5)
    yield "moved"


@scenarios.add("librdkafka", read=[])
def reader_that_starts_over(s: Scene) -> Steps:
    s.write(3)
    with s.reader() as consumer:
        for _ in range(6):
            s.read(consumer, 3)
            consumer.seek(TopicPartition(TOPIC, 0, 0))
    yield "read"
