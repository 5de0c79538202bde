"""Streams groups (KIP-1071), single requests: Apache Kafka and kraftlab's broker give the same answers, with the
same epochs and messages. And kafka-streams-groups.sh prints what Apache Kafka's tool prints."""

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from kafka.protocol.consumer import OffsetCommitRequest  # noqa: E402

from support import nodes, own_tools  # noqa: E402
from support.cluster_metadata import metadata  # noqa: E402
from support.clusters import wait_until  # noqa: E402
from support.heartbeats import RawMember, coordinator_of  # noqa: E402
from support.members import create, fill  # noqa: E402
from support.stream_threads import RawThread, described, internal, settle, subtopology, topology, word_count  # noqa: E402
from support.stream_threads import upload_empty_description  # noqa: E402

PROPERTIES = {"offsets.topic.num.partitions": "1", "group.streams.initial.rebalance.delay.ms": "0",
              "group.streams.assignment.interval.ms": "0", "group.streams.num.standby.replicas": "1",
              "group.streams.max.size": "3"}
UNSUPPORTED_VERSION, GROUP_ID_NOT_FOUND = 35, 69
SILENT = (None, None, None)


def with_topics(node):
    """The topics' names say how many partitions they have."""
    for partitions, topic in enumerate(("one", "two", "three"), 1):
        create(node, topic, partitions)
    fill(node, "two", 2, 10)
    return node


@pytest.fixture(scope="module")
def node(either_kind, tmp_path_factory):
    with either_kind(tmp_path_factory.mktemp("streams"), PROPERTIES) as running:
        yield with_topics(running)


def started(wire, group, graph, **options):
    """A thread with all tasks. Another group has the internal topics created, so that epochs do not depend on time."""
    scout = RawThread(wire, "scout-" + group, "scout")
    scout.join(graph)
    wait_until(lambda: scout.beat().error == 0 and scout.tasks[0], "the internal topics exist")
    scout.beat(epoch=-1)
    thread = RawThread(wire, group, "a", **options)
    return thread, thread.join(graph)


def commit(thread, *partitions, epoch=None, version=9):
    Topic = OffsetCommitRequest.OffsetCommitRequestTopic
    topics = [Topic(name=topic, partitions=[Topic.OffsetCommitRequestPartition(
        partition_index=index, committed_offset=4, committed_leader_epoch=-1, committed_metadata="")])
        for topic, index in partitions]
    request = OffsetCommitRequest(group_id=thread.group, member_id=thread.id, topics=topics,
                                  generation_id_or_member_epoch=epoch or thread.epoch)
    return [partition.error_code for topic in thread.wire.ask(request, version).topics for partition in topic.partitions]


# ---- the scenes: each yields what the broker answered


def invalid_requests(node, wire):
    thread, graph = RawThread(wire, "invalid", "a"), word_count("invalid", "two")
    some = {"0": [0]}
    for fault in ({"group": ""}, {"member": " "}, {"instance": " "}, {"rack": ""}, {"rebalance_ms": -1}, {"epoch": 1},
                  {"tasks": SILENT}, {"tasks": ({}, some, {})}, {"tasks": ({}, {}, some)}):
        yield thread.join(graph, **fault)
    yield thread.join(None)
    for epoch in (5, -1, -2, -3):
        yield thread.beat(epoch=epoch)
    yield thread.beat(epoch=1, tasks=({}, None, {}))
    yield described(wire, "", "invalid")


def topologies_that_cannot_run(node, wire):
    writer = subtopology("w", ["two"], writes=["r", "s"])
    for number, parts in enumerate((
            [subtopology("0", ["__consumer_offsets"])],
            [subtopology("0", ["a b"])],
            [subtopology("0", patterns=["t.*"])],
            [subtopology("0", ["two"], changelogs=[internal("c", 2)])],
            [subtopology("0")],
            [subtopology("0", reads=[internal("r")])],
            [subtopology("0", reads=[internal("r")], writes=["r"])],
            [subtopology("0", list("edcba"))],
            [subtopology("0", ["two", "three"], joined=[([0, 1], [])])],
            [subtopology("0", ["two"], changelogs=[internal("three")])],
            [writer, subtopology("0", ["three"], reads=[internal("r", 4)], joined=[([0], [0])])],
            [writer, subtopology("0", reads=[internal("r", 4), internal("s", 5)], joined=[([], [0, 1])])])):
        thread = RawThread(wire, f"stuck-{number}", "a")
        yield thread.join(topology(*parts))
        yield described(wire, thread.group)
        yield thread.beat(epoch=-1)


def internal_topics(node, wire):
    graph = topology(
        subtopology("0", reads=[internal("i-late")], changelogs=[internal("i-log", configs={"retention.ms": "5"})]),
        subtopology("1", ["one", "two"], writes=["i-joined", "i-fixed"]),
        subtopology("2", ["three"], reads=[internal("i-joined")], joined=[([0], [0])], writes=["i-late"]),
        subtopology("11", reads=[internal("i-fixed", 4)], writes=["i-late"]))
    first = RawThread(wire, "first", "a")
    yield first.join(graph)
    first.beat(epoch=-1)
    thread, joined = started(wire, "internal", graph, rack="east", tags={"zone": "1"}, endpoint="east")
    # Apache Kafka describes the derived partitions only after it has stored a second decision.
    yield from (joined, thread.beat(rack="west"), described(wire, "internal"), thread.beat(epoch=-1))
    yield {name: len(topic.partitions) for name, topic in metadata(node.bootstrap).topics.items() if name[:2] == "i-"}
    yield nodes.tool("kafka-configs.sh", "--bootstrap-server", node.bootstrap, "--describe", "--topic", "i-log").stdout
    refused = RawThread(wire, "refused", "a")
    refused.join(topology(subtopology("0", ["one"], changelogs=[internal("wide", replicas=3)])))
    failed = wait_until(lambda: [why for _, why in refused.beat().statuses if "failed" in why], "the topic is refused")
    yield failed[0].partition("(")[0]  # the controllers give the reason in their own words
    refused.beat(epoch=-1)


def tasks_move(node, wire):
    graph = word_count("move", "two", epoch=1)
    (a, joined), b = started(wire, "move", graph, endpoint="east"), RawThread(wire, "move", "b", endpoint="west")
    yield from (joined, b.join(graph), a.beat(), b.beat(), a.beat(tasks=SILENT), a.beat(), b.beat(), a.beat(), b.beat())
    yield from (a.beat(epoch=9), a.beat(epoch=1), a.beat(member="c"))
    yield from (a.beat(tasks=({"7": [0]}, {}, {})), a.beat(tasks=({"0": [2]}, {}, {})))
    yield from (commit(a, ("two", 0), epoch=2), commit(a, ("two", 0), ("two", 1), epoch=2), commit(b, ("two", 1)),
                commit(a, ("one", 0), epoch=2), commit(a, ("two", 0), epoch=9), commit(a, ("two", 0), version=8))
    yield b.join(word_count("move", "two", epoch=2))
    yield from (b.join(graph), b.join(word_count("move", "one")), b.beat(), b.beat(epoch=-1, shutdown=True))
    yield from (a.beat(), a.beat(), a.beat(), a.beat(epoch=-1), described(wire, "move"))
    yield from (a.join(graph), a.beat(epoch=-1))


def a_delayed_group_fills_up(node, wire):
    for group in ("full", "probe"):
        nodes.tool("kafka-configs.sh", "--bootstrap-server", node.bootstrap, "--alter", "--group", group, "--add-config",
                   "streams.initial.rebalance.delay.ms=60000,streams.heartbeat.interval.ms=7000").check_returncode()
    graph, probe = topology(subtopology("0", ["one"])), RawThread(wire, "probe", "a")
    wait_until(lambda: probe.join(graph).intervals[0] == 7000, "the coordinator has the configurations")
    threads = [RawThread(wire, "full", name) for name in "abcd"]
    yield from (thread.join(graph) for thread in threads)
    yield from (thread.beat(epoch=-1) for thread in (*threads, probe))


def a_static_member_returns(node, wire):
    graph = topology(subtopology("0", ["two"]))
    a, b = (RawThread(wire, "static", name, instance="one", process="p") for name in "ab")
    yield from (a.join(graph), b.join(graph), a.beat(epoch=-2, instance="one"), described(wire, "static"))
    yield from (b.join(graph, endpoint="east"), a.beat(epoch=2, instance="one"), a.beat(epoch=2, instance="two"))
    yield from (b.beat(epoch=-1, instance="one"), described(wire, "static"))


def no_description_is_stored(node, wire):
    thread = RawThread(wire, "drawn", "a")
    thread.join(topology(subtopology("0", ["one"])))
    yield upload_empty_description(wire, "drawn", "a")
    thread.beat(epoch=-1)
    yield described(wire, "drawn", "nobody", version=1)


def groups_of_other_kinds(node, wire):
    graph = topology(subtopology("0", ["one"]))
    thread = RawThread(wire, "of-streams", "a")
    yield from (thread.join(graph), RawMember(wire, "of-streams", "b").join("one"), thread.beat(epoch=-1))
    yield RawMember(wire, "of-consumers", "a").join()
    yield from (RawThread(wire, "of-consumers", "b").join(graph), described(wire, "of-consumers"))


def the_feature_is_turned_off_and_on(node, wire):
    thread = RawThread(wire, "nobody", "a")
    for change, level, error in (("downgrade", 0, UNSUPPORTED_VERSION), ("upgrade", 1, GROUP_ID_NOT_FOUND)):
        yield nodes.tool("kafka-features.sh", "--bootstrap-server", node.bootstrap, change,
                         "--feature", f"streams.version={level}").stdout
        wait_until(lambda: thread.beat(epoch=1).error == error, f"the broker has level {level}")
        yield from (thread.beat(epoch=1), described(wire, "nobody"))


@pytest.mark.parametrize("scene", [invalid_requests, topologies_that_cannot_run, internal_topics, tasks_move,
                                   a_delayed_group_fills_up, a_static_member_returns, no_description_is_stored,
                                   groups_of_other_kinds, the_feature_is_turned_off_and_on])
def test_the_same_answers(scene, node, stored):
    stored.check(enumerate(scene(node, coordinator_of(node, "any"))), scene, PROPERTIES, name=scene.__name__)


# ---- the tool

RESET = "--reset-offsets --group app "
WITH_MEMBERS = [
    "--list", "--list --state", "--list --state stable", "--describe --group nobody", "--delete --group app",
    *(f"--describe --group app {view} {more}" for view in ("", "--members", "--state") for more in ("", "--verbose")),
    RESET + "--all-input-topics --to-earliest --execute", "--delete-offsets --group app --input-topic two"]
WITHOUT_MEMBERS = [
    "--describe --group app --topology", "--describe --group app --topology --state", "--list --describe --all-groups",
    RESET + "--all-input-topics --to-latest", "--list --execute", "--delete --group app --input-topic two",
    RESET + "--all-input-topics --to-latest --dry-run", RESET + "--input-topic two:0 --shift-by 2 --execute",
    RESET + "--input-topic two --to-current --dry-run --export", RESET + "--input-topic one --to-offset 0 --dry-run",
    RESET + "--input-topic two --to-earliest --execute --delete-internal-topic unknown",
    "--delete-offsets --group app --all-input-topics", "--delete --group app --group nobody --delete-all-internal-topics",
    "--list"]


def administration(node, run):
    def printed(line):
        code, out, err = run("kafka-streams-groups", "--bootstrap-server", node.bootstrap, *line.split())
        rows = sorted(row.rstrip() for row in out.replace(node.bootstrap, "BROKER").splitlines())
        return line, "\n".join([f"status {code}", *(rows or err.splitlines()[:1])])

    wire, graph = coordinator_of(node, "app"), word_count("app", "two")
    threads = [started(wire, "app", graph)[0], RawThread(wire, "app", "b")]
    assert commit(threads[0], ("two", 0), ("two", 1), ("app-words-repartition", 0)) == [0, 0, 0]
    threads[1].join(graph)
    settle(threads, active=4, standby=2)
    yield from map(printed, WITH_MEMBERS)
    yield "the members leave", [thread.beat(epoch=-1) for thread in threads]
    yield from map(printed, WITHOUT_MEMBERS)
    wait_until(lambda: not any(name.startswith("app-") for name in metadata(node.bootstrap).topics), "topics are gone")


def test_the_tool_prints_the_same(pairing, stored, tmp_path):
    with pairing.kind(tmp_path, PROPERTIES) as node:
        stored.check(administration(with_topics(node), pairing.run), administration, WITH_MEMBERS, WITHOUT_MEMBERS)


def test_the_tool_shows_the_lag_of_a_group_without_members(tmp_path):
    """Apache Kafka's tool does so from 4.4.1 on (KAFKA-21591)."""
    def rows(*view):
        code, out, err = own_tools.run("kafka-streams-groups", "--bootstrap-server", node.bootstrap,
                                       "--describe", "--group", "app", *view)
        assert (code, err) == (0, "\nStreams group 'app' has no active members.\n")
        return [row.split() for row in out.splitlines()[1:]]

    with nodes.Kraftlab(tmp_path, PROPERTIES) as node:
        thread = started(coordinator_of(with_topics(node), "app"), "app", word_count("app", "two"))[0]
        assert commit(thread, ("two", 1)) == [0]
        thread.beat(epoch=-1)
        assert rows() == [["app", "two", "1", "6"]]
        assert rows("--members") == []
        assert rows("--state") == [["app", node.bootstrap, "(1)", "sticky", "Empty", "0"]]
