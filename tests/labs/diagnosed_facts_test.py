"""Scripted clients know what a diagnosis may say: with several partitions, large messages, and a sampled recording."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from labs.summaries.raw_client import RawClient, outcome
from labs.summaries.script import Script, scripted
from labs.summaries.sentences import COUNT, is_count
from labs.summaries.truth import RECORD, Topic
from support.clusters import wait_until
from support.diagnoses import report_on
from support.producers import batch

SIZES = pytest.mark.parametrize("size", [1, 30_000], ids=["small", "above_the_recorded_size"])


@pytest.fixture
def script(tmp_path: Path) -> Iterator[Script]:
    with scripted(tmp_path, 0) as made:
        made.create("parcels", made.observer, partitions=3)
        yield made


def texts(script: Script, code: str = "") -> list[str]:
    """Of the current and the past diagnoses."""
    script.await_recording()
    report = report_on("--live", script.node.folder / "live", "--bootstrap", script.node.bootstrap)
    return [one["text"] for one in report["diagnoses"] + report["past"] if code in ("", one["code"])]


def consumers(script: Script) -> list[dict]:
    script.await_recording()
    return [one for one in report_on("--live", script.node.folder / "live")["clients"] if one["fetched"]]


def send(client: RawClient, topic: Topic, size: int, partitions: range = range(3), acks: int = -1) -> str:
    """One request, with a record for each partition."""
    parts = [{"Index": at, "Records": batch([b"x" * size], keys=[b"%d" % at])} for at in partitions]
    data = [{"Name": topic.name, "PartitionData": parts}]
    result = outcome(client.ask("Produce", 9, Acks=acks, TimeoutMs=60_000, TopicData=data))
    for at in partitions if result == "succeeded" else ():
        topic.logs[at].append(RECORD)
    return result


def filled(script: Script, requests: int, size: int) -> Topic:
    topic, client = script.truth.topics["parcels"], script.new_client("shop")
    for _ in range(requests):
        assert send(client, topic, size) == "succeeded"
    return topic


def fetch_once(script: Script, client: RawClient, topic: Topic, at: int, offset: int, bytes_max: int) -> None:
    client.ask("OffsetFetch", 7, GroupId=client.log.group, Topics=[{"Name": topic.name, "PartitionIndexes": [at]}])
    client.ask("Fetch", 12, **script.fetch_fields(topic, at, offset) | {"MaxBytes": bytes_max})


def start_at_end(script: Script, client: RawClient, topic: Topic, at: int) -> None:
    client.ask("OffsetFetch", 7, GroupId=client.log.group, Topics=[{"Name": topic.name, "PartitionIndexes": [at]}])
    parts = [{"PartitionIndex": at, "CurrentLeaderEpoch": -1, "Timestamp": -1}]
    client.ask("ListOffsets", 7, ReplicaId=-1, Topics=[{"Name": topic.name, "Partitions": parts}])
    client.ask("Fetch", 12, **script.fetch_fields(topic, at, len(topic.logs[at])))


@SIZES
def test_repeats_are_counted_in_all_partitions(script: Script, size: int) -> None:
    topic = filled(script, 7, size)
    for start in (0, 2):
        wait_until(lambda: not script.members_of("billing"), "the group is empty", interval=0.2)
        member = script.new_client("packer", "billing")
        member.join([topic.name], topic, count=3)
        for at in range(3):
            script.read_from(member, topic, at, start)
            script.commit_at(member, topic, at, 7 if start else 2)
        if not start:
            member.shorten_session()
            for at in range(3):
                member.ask("Fetch", 12, **script.fetch_fields(topic, at, 7))
            member.close(is_killed=True)
            wait_until(lambda: not any(one["connected"] for one in consumers(script)), "the broker has noticed")
    [text] = texts(script, "redelivered")
    assert " 15 records of `parcels` a second time" in text and "up to" not in text


def test_a_long_response_does_not_count_as_a_delivery_of_all_that_follows(script: Script) -> None:
    """The first response ends before offset 3, which the recording does not show."""
    topic = filled(script, 6, 10_000)
    for run in range(4):
        member = script.new_client("packer", "billing")
        member.join([topic.name], topic)
        if run == 0:
            fetch_once(script, member, topic, 0, 0, 35_000)
            script.commit_at(member, topic, 0, 3)
        fetch_once(script, member, topic, 0, 3, 35_000)
        member.leave()
        member.close()
    [text] = wait_until(lambda: texts(script, "stuck-consumer"), "the diagnosis", interval=0.5)
    assert "offset 3" in text and "at least 4 times" in text


def test_a_long_response_that_the_consumer_partly_discards_gives_a_lower_bound(script: Script) -> None:
    topic, reader = filled(script, 6, 10_000), script.new_client("reader", "billing")
    for offset in (0, 3, 6):
        fetch_once(script, reader, topic, 0, offset, 1 << 20)
    [summary] = consumers(script)
    [count] = re.findall(rf"fetched {COUNT} record", summary["text"])
    assert is_count(count, 9)


def test_partitions_that_only_large_requests_wrote_to_are_not_called_unused(script: Script) -> None:
    topic, client = filled(script, 60, 30_000), script.new_client("shop")
    for _ in range(110):
        send(client, topic, 1, range(1))
    assert texts(script, "unused-partitions") + texts(script, "hot-key") == []


@SIZES
@pytest.mark.parametrize("is_sampled", [False, True], ids=["whole", "sampled"])
def test_rejected_records_are_counted_or_bounded(script: Script, size: int, is_sampled: bool) -> None:
    client = script.new_client("shop")
    for _ in range(8):
        assert send(client, script.truth.topics["parcels"], size, acks=2) == "INVALID_REQUIRED_ACKS"
    if is_sampled:
        script.flood()
    [text] = texts(script, "write-rejected")
    counts = re.findall(rf"rejected {COUNT} record", text)
    assert all(is_count(count, 24) for count in counts) and (counts == ["24"] or size > 1 or is_sampled)


def test_a_missing_commit_is_stated_only_of_its_partition(script: Script) -> None:
    topic, member = filled(script, 4, 1), script.new_client("packer", "billing")
    member.join([topic.name], topic, count=3)
    script.commit_at(member, topic, 0, 4)
    script.read_from(member, topic, 0, 4)
    for at in (1, 2):
        start_at_end(script, member, topic, at)
    [text] = texts(script, "started-at-end")
    assert "skipped 8 records" in text and "It had no committed offset" not in text


def test_a_group_that_is_behind_in_one_partition_has_not_caught_up(script: Script) -> None:
    topic, member = filled(script, 4, 1), script.new_client("packer", "billing")
    member.join([topic.name], topic)
    for at, offset in enumerate((4, 1, 1)):
        script.commit_at(member, topic, at, offset)
    script.read_from(member, topic, 0, 4)
    assert texts(script, "already-committed") == []


def test_a_lookup_by_time_is_not_blamed_on_a_setting(script: Script) -> None:
    topic, member = filled(script, 4, 1), script.new_client("packer", "billing")
    parts = [{"PartitionIndex": 0, "CurrentLeaderEpoch": -1, "Timestamp": 1 << 50}]
    member.ask("ListOffsets", 7, ReplicaId=-1, Topics=[{"Name": topic.name, "Partitions": parts}])
    start_at_end(script, member, topic, 0)
    assert texts(script, "started-at-end") == []


def test_a_success_that_the_sample_has_forgotten_is_not_denied(script: Script) -> None:
    """A killed broker records no end of the failed write's connection, so the sample keeps that one for longer."""
    topic, failing = Topic("later", [[]]), RawClient(script.node, "shop")
    for _ in range(2):
        assert send(failing, topic, 1, range(1)) == "UNKNOWN_TOPIC_OR_PARTITION"
    script.untouched.append(failing)
    script.kill_broker()
    wait_until(lambda: "has not succeeded" in "".join(texts(script)), "the problem", interval=0.5)
    script.create(topic.name, script.observer)
    succeeding = RawClient(script.node, "shop")
    assert send(succeeding, topic, 1, range(1)) == "succeeded"
    succeeding.close()
    script.flood(connections=400)
    assert texts(script) == []


def test_partitions_that_the_sample_has_forgotten_are_not_called_unused(script: Script) -> None:
    topic, earlier, later = script.truth.topics["parcels"], script.new_client("shop"), script.new_client("shop")
    send(earlier, topic, 1)
    earlier.close()
    script.flood(connections=400)
    for _ in range(30):
        send(later, topic, 1, range(1))
    assert texts(script, "unused-partitions") == []
