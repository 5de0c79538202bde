"""The first mistakes with a share group. group_types_test.py has a group ID of another type."""

import contextlib
from collections.abc import Iterator
from typing import Any

from labs.diagnoses.scenario import Scenarios, Steps, problem
from labs.diagnoses.scene import Scene
from labs.two_clients import GROUP, TOPIC
from support.clusters import wait_until
from support.share_groups import QUICK

scenarios = Scenarios()


@contextlib.contextmanager
def share_consumer(s: Scene, topic: str = TOPIC) -> Iterator[Any]:
    with contextlib.closing(s.make("ShareConsumer", group_id=GROUP)) as consumer:
        consumer.subscribe([topic])
        yield consumer


def poll_until(s: Scene, consumer: Any, code: str) -> None:
    wait_until(lambda: consumer.poll(0.5) or s.current(code=code), code)


@scenarios.add(
    "librdkafka", stopped=[problem("unknown-topic", f"Did you mean `{TOPIC}`?", topic="order", group=GROUP)], fixed=[]
)
def share_consumer_of_a_misspelled_topic(s: Scene) -> Steps:
    s.restart(QUICK)
    s.create()
    with share_consumer(s, "order") as consumer:
        poll_until(s, consumer, "unknown-topic")
    yield "stopped"
    with share_consumer(s) as consumer:
        wait_until(lambda: s.write() or consumer.poll(1), "a record arrives")
    yield "fixed"


@scenarios.add(
    "librdkafka",
    stopped=[problem("started-at-end", "skipped 5 records", "share.auto.offset.reset", topic=TOPIC, group=GROUP)],
    reset=[],
    read=[],
)
def share_group_that_starts_at_the_end(s: Scene) -> Steps:
    s.restart(QUICK)
    s.write(5)
    with share_consumer(s) as consumer:
        poll_until(s, consumer, "started-at-end")
    yield "stopped"
    [found] = s.current(code="started-at-end")
    s.tool(found["command"].replace(f"--bootstrap-server {s.bootstrap}", ""))
    yield "reset"
    s.tool(f"kafka-console-share-consumer.sh --topic {TOPIC} --group {GROUP} --max-messages 5")
    yield "read"
