"""Who joins a group, who gets its partitions, and who drops out."""

import signal
import time

import pytest

from labs.diagnoses import kafkajs
from labs.diagnoses.scenario import Scenarios, Steps, info, problem, setting
from labs.diagnoses.scene import Scene
from labs.two_clients import CLIENT_ERRORS, GROUP, TOPIC
from support.clusters import wait_until

scenarios = Scenarios()


@scenarios.add(idle=[info("idle-member", "2 members, but `orders` has only 1 partition", group=GROUP)], alone=[])
def more_members_than_partitions(s: Scene) -> Steps:
    s.create()
    with s.member():
        with s.polling():
            yield "idle"
        yield "alone"


@scenarios.add("librdkafka", idle=[info("idle-member", "partition.assignment.strategy=roundrobin")], fixed=[])
def range_assignor(s: Scene) -> Steps:
    topics = (TOPIC, "refunds")
    for topic in topics:
        s.create(topic=topic)
    with s.member(*topics), s.polling(*topics):
        yield "idle"
    remedy = {"partition_assignment_strategy": "roundrobin"}
    with s.member(*topics, **remedy), s.member(*topics, **remedy):
        yield "fixed"


@scenarios.add(together=[info("different-subscriptions", "`refunds`", group=GROUP)], apart=[])
def two_subscriptions(s: Scene) -> Steps:
    s.create()
    s.create(topic="refunds")
    with s.member():
        with s.member("refunds"):
            yield "together"
        with s.member("refunds", group_id="refunding"):
            yield "apart"


@scenarios.add("kafkajs", together=[problem("different-subscriptions", "groupId", group=GROUP)])
def subscription_without_owner(s: Scene) -> Steps:
    s.create()
    s.create(topic="refunds")
    with kafkajs.consumer(s), kafkajs.consumer(s, topic="refunds"):
        yield "together"


@scenarios.add("librdkafka", added=[problem("unassigned-partition", topic=TOPIC, group=GROUP)])
def partition_that_the_group_has_not_noticed(s: Scene) -> Steps:
    s.create()
    with s.member(enable_auto_commit=True):
        s.tool(f"kafka-topics.sh --alter --topic {TOPIC} --partitions 2")
        s.write_keys(10)
        yield "added"


@scenarios.add("librdkafka", shared=[info("shared-group", "group.id", group=GROUP)])
def two_applications_in_one_group(s: Scene) -> Steps:
    s.create(partitions=2)
    with s.member(client_id="mailer", enable_auto_commit=True), s.member(client_id="ledger", enable_auto_commit=True):
        s.write_keys(10)
        yield "shared"


@scenarios.add(left=[problem("slow-poll", "within 3000 ms", setting("max.poll.interval.ms"), group=GROUP)], fixed=[])
def slow_poll(s: Scene) -> Steps:
    s.write(3)
    with s.consumer(max_poll_interval_ms=3000, session_timeout_ms=3000, heartbeat_interval_ms=300) as consumer:
        s.read(consumer, 1)
        with s.clock():
            yield "left"
    s.consume(3, 3)
    yield "fixed"


@scenarios.add("kafkajs", expired=[problem("session-expired", "heartbeat()", "sessionTimeout", group=GROUP)], fixed=[])
def handler_that_outlasts_its_session(s: Scene) -> Steps:
    s.write()
    with kafkajs.consumer(s, workSeconds=5, sessionTimeout=3000) as handled:
        assert [next(handled) for _ in range(3)] == [0, 0, 0]
        yield "expired"
    with kafkajs.consumer(s, workSeconds=5, sessionTimeout=3000, sendsHeartbeats=True) as handled:
        s.write()
        assert [next(handled) for _ in range(2)] == [0, 1]
        yield "fixed"


@scenarios.add(
    waiting=[problem("waiting-for-member", "times out, in about", group=GROUP)],
    back=[info("waiting-for-member", "session timeout of 20000 ms")],
)
def killed_member(s: Scene) -> Steps:
    s.write()
    member = "with c.consumer(session_timeout_ms=20000) as m: c.read(m, 1); c.commit(m, 1); print(); c.read(m, 1)"
    with s.process(member) as first:
        assert first.stdout and first.stdout.readline()
    s.write()
    with s.polling(enable_auto_commit=True) as assigned, s.clock():
        yield "waiting"
        assert assigned.wait(60)
        yield "back"


@scenarios.add("kafka-python", waiting=[problem("slow-rebalance", group=GROUP)])
def busy_member_in_a_rebalance(s: Scene) -> Steps:
    s.write()
    with s.consumer() as busy:
        s.read(busy, 1)
        s.commit(busy, 1)
        with s.process("with c.consumer() as m: c.read(m, 1)"), s.clock():
            yield "waiting"


BLOCKED = problem("slow-rebalance", "for client `busy`", group=GROUP)


@scenarios.add("librdkafka", stopped=[BLOCKED], fixed=[])
def waiting_member_that_is_stopped(s: Scene) -> Steps:
    s.write()
    with s.consumer(client_id="busy") as busy:
        s.read(busy, 1)
        s.commit(busy, 1)
        with s.process("with c.consumer(client_id='late') as m: m.poll(14); print(); m.poll(60)") as late:
            assert late.stdout and late.stdout.readline()
        yield "stopped"
    s.write()
    s.consume(1, 2)
    yield "fixed"


@scenarios.add("librdkafka", restless=[info("frequent-rebalances", group=GROUP)])
def members_that_come_and_go(s: Scene) -> Steps:
    s.create(partitions=2)
    with s.member():
        for _ in range(7):
            with s.member():
                pass
        yield "restless"


@scenarios.add(
    "librdkafka",
    assignor=[problem("join-rejected", "cooperative-sticky", error="INCONSISTENT_GROUP_PROTOCOL", group=GROUP)],
    fixed=[],
    session=[problem("join-rejected", "session.timeout.ms", error="INVALID_SESSION_TIMEOUT")],
)
def rejected_joins(s: Scene) -> Steps:
    s.create(partitions=2)
    with s.member():
        with s.polling(partition_assignment_strategy="cooperative-sticky"):
            yield "assignor"
        with s.member():
            yield "fixed"
    with s.polling(session_timeout_ms=500, heartbeat_interval_ms=100):
        yield "session"


@scenarios.add(fenced=[problem("member-fenced", setting("group.instance.id"), error="FENCED_INSTANCE_ID")])
def shared_instance_id(s: Scene) -> Steps:
    s.write()
    member = "with c.consumer(group_instance_id='first') as m: c.read(m, 1); c.commit(m, 1); print(); c.read(m, 9)"
    with s.process(member) as first:
        assert first.stdout and first.stdout.readline()
        with s.member(group_instance_id="first"):
            s.write()
            yield "fenced"


@scenarios.add("librdkafka", rejected=[problem("commit-rejected", error="UNKNOWN_MEMBER_ID", group=GROUP)], deleted=[])
def commit_from_outside_the_group(s: Scene) -> Steps:
    s.create()
    with s.member(), s.reader(client_id="audit") as outsider:
        with pytest.raises(CLIENT_ERRORS):
            s.commit(outsider, 0)
        yield "rejected"
    s.tool(f"kafka-consumer-groups.sh --delete --group {GROUP}")
    yield "deleted"


@scenarios.add("librdkafka", waiting=[problem("persistent-error", error="COORDINATOR_NOT_AVAILABLE")], fixed=[])
def offsets_topic_with_too_many_replicas(s: Scene) -> Steps:
    s.restart({"offsets.topic.replication.factor": "3"})
    s.write()
    with s.polling():
        yield "waiting"
    s.restart({"offsets.topic.replication.factor": "1"})
    s.consume(1, 1)
    yield "fixed"


@scenarios.add("librdkafka", removed=[])
def member_that_stays_silent(s: Scene) -> Steps:
    s.write()
    member = "c.consumer(session_timeout_ms=3000, heartbeat_interval_ms=300)"
    with s.process(f"with {member} as m: c.read(m, 1); c.commit(m, 1); print(); c.read(m, 1)") as silent:
        assert silent.stdout and silent.stdout.readline()
        silent.send_signal(signal.SIGSTOP)
        wait_until(lambda: "removed" in s.summaries(), "its session has expired", interval=1)
        s.write()
        with s.clock():
            time.sleep(11)  # after which an owner of the partition would get `not-fetching`
            yield "removed"


@scenarios.add("librdkafka", replaced=[])
def second_subscription(s: Scene) -> Steps:
    s.write()
    s.write(topic="refunds")
    with s.consumer(enable_auto_commit=True) as consumer:
        s.read(consumer, 1)
        consumer.subscribe(["refunds"])
        s.read(consumer, 1)
    yield "replaced"
