"""A client whose group ID belongs to a group of another type is told so, for each pair of types."""

import itertools

import pytest

from labs.diagnoses.scene import one_broker
from support import stream_threads
from support.heartbeats import RawMember, coordinator_of
from support.schemas import ask
from support.wire import Wire

TOPIC = "orders"
# Version 0 of a subscription to TOPIC.
SUBSCRIPTION = b"\0\0\0\0\0\1\0\6orders\xff\xff\xff\xff"
TYPES = {
    "classic": "consumer group",
    "consumer": "consumer group",
    "share": "share group",
    "streams": "streams group",
    "connect": "group of the protocol type `connect`",
}
PAIRS = [(first, second) for first, second in itertools.permutations(TYPES, 2) if TYPES[first] != TYPES[second]]


def join(node, kind, group):
    """Returns the error code."""
    wire = Wire(node)
    if kind == "consumer":
        return RawMember(wire, group, kind).join(TOPIC).error
    if kind == "streams":
        return stream_threads.RawThread(wire, group, kind).join(stream_threads.word_count(group, TOPIC)).error
    if kind == "share":
        fields = {"MemberId": kind, "MemberEpoch": 0, "SubscribedTopicNames": [TOPIC]}
        return ask(wire, "ShareGroupHeartbeat", 1, GroupId=group, **fields)["ErrorCode"]
    fields = {
        "GroupInstanceId": kind,  # A static member needs no second request.
        "SessionTimeoutMs": 600_000,
        "RebalanceTimeoutMs": 600_000,
        "ProtocolType": "connect" if kind == "connect" else "consumer",
        "Protocols": [{"Name": "range", "Metadata": SUBSCRIPTION}],
    }
    return ask(wire, "JoinGroup", 7, GroupId=group, **fields)["ErrorCode"]


@pytest.fixture(scope="module")
def scene(tmp_path_factory):
    with one_broker("librdkafka", tmp_path_factory.mktemp("broker")) as made:
        made.create()
        coordinator_of(made.node, "any").close()
        yield made


@pytest.mark.parametrize("first, second", PAIRS)
def test_the_refused_client_learns_the_type_of_the_group(scene, first, second):
    group = f"{first}-then-{second}"
    assert join(scene.node, first, group) == 0
    assert join(scene.node, second, group) != 0
    text = scene.appears("join-rejected", group=group, level="problem")
    assert f"belongs to a {TYPES[first]}, which client" in text
    assert f"needs a {TYPES[second]}" in text and "assignor" not in text


def test_a_commit_to_a_share_group_gets_the_same_cause(scene):
    assert join(scene.node, "share", "queue") == 0
    topics = [{"Name": TOPIC, "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 0}]}]
    ask(Wire(scene.node), "OffsetCommit", 9, GroupId="queue", GenerationIdOrMemberEpoch=-1, Topics=topics)
    assert "belongs to a share group" in scene.appears("commit-rejected", group="queue", error="GROUP_ID_NOT_FOUND")


def test_a_group_that_does_not_exist_is_not_said_to_have_another_type(scene):
    ask(Wire(scene.node), "ShareGroupHeartbeat", 1, GroupId="gone", MemberId="old", MemberEpoch=5)
    assert "no longer exists" in scene.appears("join-rejected", group="gone")
