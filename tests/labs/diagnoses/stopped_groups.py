"""People stop a program before they ask about it, so a diagnosis about members must outlive them."""

import contextlib
import time

from confluent_kafka import TopicPartition

from labs.diagnoses.scenario import Scenarios, Steps, info, problem
from labs.diagnoses.scene import Scene
from labs.two_clients import GROUP, TOPIC
from support.clusters import wait_until

scenarios = Scenarios()
IDLE = info("idle-member", "2 members, but `orders` has only 1 partition", group=GROUP)


@scenarios.add(stopped=[IDLE], alone=[])
def members_that_stop_one_after_the_other(s: Scene) -> Steps:
    s.create()
    with s.member(), contextlib.ExitStack() as second:
        second.enter_context(s.polling())
        s.appears("idle-member")
        second.close()
        time.sleep(3)  # A person changes terminals, and the group rebalances meanwhile.
    yield "stopped"
    with s.member():
        pass
    yield "alone"


@scenarios.add("librdkafka", stopped=[IDLE], grown=[])
def idle_member_of_the_consumer_protocol(s: Scene) -> Steps:
    s.create()
    with s.polling(group_protocol="consumer"), s.polling(group_protocol="consumer"):
        s.appears("idle-member")
    yield "stopped"
    s.tool(f"kafka-topics.sh --alter --topic {TOPIC} --partitions 2")
    s.write_keys(10)
    yield "grown"  # The stopped group has not overlooked the new partition.


@scenarios.add("librdkafka", stopped=[info("different-subscriptions", "`refunds`", group=GROUP)])
def two_subscriptions_that_have_stopped(s: Scene) -> Steps:
    s.create()
    s.create(topic="refunds")
    with s.member(), s.member("refunds"):
        s.appears("different-subscriptions")
    yield "stopped"


@scenarios.add("librdkafka", killed=[info("shared-group", "`ledger`", "`mailer`", group=GROUP)])
def two_applications_that_are_killed(s: Scene) -> Steps:
    s.create(partitions=2)
    member = "with c.consumer(client_id={!r}) as m: c.read(m, 1)"
    with s.process(member.format("mailer")), s.process(member.format("ledger")):
        s.appears("shared-group")
    yield "killed"


@scenarios.add("librdkafka", stopped=[problem("unassigned-partition", topic=TOPIC, group=GROUP)], restarted=[])
def new_partition_of_a_group_that_has_stopped(s: Scene) -> Steps:
    s.create()
    with s.member(enable_auto_commit=True):
        s.tool(f"kafka-topics.sh --alter --topic {TOPIC} --partitions 2")
        s.write_keys(10)
        s.appears("unassigned-partition", level="problem")
    yield "stopped"
    with s.member(enable_auto_commit=True):
        yield "restarted"


@scenarios.add("librdkafka", stopped=[info("not-fetching", "partition 0", group=GROUP)], fixed=[])
def paused_member_that_has_stopped(s: Scene) -> Steps:
    s.create()
    with s.consumer() as consumer:
        wait_until(lambda: s.poll(consumer) or consumer.assignment(), "it has the partition")
        consumer.pause([TopicPartition(TOPIC, 0)])
        assert consumer.poll(2) is None  # the last Fetch returns
        s.write()
        wait_until(lambda: s.poll(consumer) or s.current(code="not-fetching"), "the diagnosis", interval=0.5)
    yield "stopped"
    s.consume(1, 1)
    yield "fixed"
