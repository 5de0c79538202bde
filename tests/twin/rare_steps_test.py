"""Short histories for what few seeds draw, played on both brokers."""

import threading
import time

import pytest

from twin import tools
from twin.history import MEMBER_TIMEOUT_MS, History, Record, step
from twin.pair import SETTINGS, SHORT_TIMEOUTS_MS, START_S_MAX, Pair
from twin.player import Player
from twin.session import Session
from twin.stored import check

K0 = {"group": "k", "member": "k0"}
OLD, NEW, NEWER = ({"group": "m", "member": name} for name in ("old", "new", "newer"))


def create(topic, **settings):
    return step("create", topic=topic, partitions=1, settings=settings)


def produce(topic, *records, **options):
    return step("produce", topic=topic, partition=0, codec="none", records=list(records), **options)


def aborted(topic, *records):
    begin = step("init", producer="t", transactional_id="y", protocol="v1")
    return [begin, *(produce(topic, one, producer="t") for one in records), step("end", producer="t", commit=False)]


def rejoin():
    return [step("join", **OLD, topics=["a"]), step("sync", **OLD)]


HISTORIES = {
    "a member has a partition until it confirms the loss, and can get it back at once": [
        create("a"),
        create("b"),
        step("start_member", member="k0"),
        step("join", **K0, topics=["b"]),
        step("heartbeat", **K0, topics=["a"]),
        step("look"),
        step("heartbeat", **K0, topics=["b"]),
    ],
    "the cleaner knows no transaction that was aborted before the log's start": [
        create("a", **{"cleanup.policy": "compact,delete", "internal.segment.bytes": 700}),
        *aborted("a", Record("x", 0, "+40m"), Record("y", 0, "-1m")),
        *(produce("a", Record(key, size, "-1m")) for key, size in (("a", 0), ("b", 0), ("c", 500))),
        step("delete_records", topic="a", partition=0, percent=70),
        step("clean", topic="a", merge=True),
    ],
    "the cleaner keeps no empty batch below the high watermark": [
        create("a", **{"cleanup.policy": "compact", "internal.segment.bytes": 400}),
        produce("a", Record("x", 60, "-1m")),
        step("init", producer="t", transactional_id="y", protocol="v1"),
        produce("a", Record("y", 180, "-1m"), producer="t"),
        step("init", producer="t", transactional_id="y", protocol="v1"),
        step("clean", topic="a", merge=True),
    ],
    "after a restart, a retry gets the time that its batch had before the cleaner": [
        create("a", **{"cleanup.policy": "compact", "internal.segment.bytes": 700}),
        step("init", producer="i"),
        produce("a", Record("x", 0, "-1m", 433), Record("x", 0, "-1m"), producer="i"),
        produce("a", Record("y", 600, "-1m")),
        step("clean", topic="a", merge=True),
        step("restart", how="clean"),
        step("retry", producer="i", back=1),
    ],
    "a Fetch without room for records names aborted transactions": [
        create("a"),
        create("b"),
        produce("a", Record("x", 0, "-1m")),
        *aborted("b", Record("x", 0, "-1m")),
        step(
            "fetch",
            places=[("a", 0, 0), ("b", 0, 0)],
            committed=True,
            min_bytes=0,
            max_bytes=1000,
            partition_max_bytes=0,
            max_wait_ms=0,
        ),
    ],
    "a console consumer that leaves records commits no leader epoch": [
        create(tools.TOPIC),
        produce(tools.TOPIC, *[Record("x", 0, "-1m")] * tools.RECORDS),
        step("commit_offset", group="v", topic=tools.TOPIC, partition=0, offset=0),
        step(
            "tool",
            topic=tools.TOPIC,
            line=f"kafka-console-consumer {tools.READ} --bootstrap-server BROKER --group @v --from-beginning",
            files={},
        ),
    ],
    "a classic member of a mixed group waits for an assignment that is held back": [
        step("create", topic="a", partitions=3, settings={}),
        step("set_interval", group="m", ms=MEMBER_TIMEOUT_MS),
        step("start_member", member="old", protocols=("range",)),
        *rejoin(),
        step("commit_offset", **OLD, topic="a", partition=0, offset=1),
        step("look"),
        step("start_member", member="new"),
        step("join", **NEW, topics=["a"]),
        *rejoin(),
        step("start_member", member="newer"),
        step("join", **NEWER, topics=["a"]),
        step("heartbeat", **OLD),
        *rejoin(),
        step("look"),
        step("set_interval", group="m", ms=0),
        step("heartbeat", **NEWER),
        step("heartbeat", **OLD),
        *rejoin(),
        step("leave", **NEW),
        step("leave", **NEWER),
        *rejoin(),
    ],
}


@pytest.fixture(scope="module")
def node(either_kind, tmp_path_factory):
    made = either_kind(tmp_path_factory.mktemp("node"), SETTINGS)
    try:
        Pair.start(made)
        yield made
    finally:
        made.kill()


@pytest.mark.timeout(600)
@pytest.mark.parametrize("name", HISTORIES)
def test_both_brokers_show_the_same(name, node, stored):
    history = History(0, 2, tuple(HISTORIES[name]))
    session = Session(node, f"history{list(HISTORIES).index(name)}.", int(time.time() * 1000))
    player = Player(history, session, SHORT_TIMEOUTS_MS[-1], threading.Lock())
    player.play_to_restart()
    for how in history.restarts:
        node.stop(START_S_MAX) if how == "clean" else node.kill()
        Pair.start(node)
        player.play_to_restart()
    check(stored, name, history, SETTINGS, session.observations)
