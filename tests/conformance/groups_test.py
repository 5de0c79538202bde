"""Consumer groups as people meet them: Apache Kafka's kafka-consumer-groups and stock clients, the
same script on our node and on Apache Kafka. groups_wire_test.py compares the single answers."""

import collections
import threading
import time

import confluent_kafka
import kafka
import pytest
from confluent_kafka.admin import AdminClient

from support import nodes
from support.clusters import wait_until
from support.heartbeats import coordinator_of
from support.members import Member, Tool, create, fill, kafka_python_member, shared

COUNT = 40


# ---- kafka-consumer-groups


def administer(java_tools, node):
    create(node, "orders", 3)
    create(node, "other", 1)
    fill(node, "orders", 3, 10)
    fill(node, "other", 1, 5)
    tool = Tool(java_tools, node)
    tool("--list")
    members = [Member(node, "readers", "orders", name, **{"group.instance.id": name})
               for name in ("one", "two")]
    wait_until(lambda: shared(members, 3) and sum(len(m.got) for m in members) == 30, "30 records")
    coordinator_of(node, "offsets-only").close()  # its partition may load later than that of the readers
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    admin.alter_consumer_group_offsets([confluent_kafka.ConsumerGroupTopicPartitions(
        "offsets-only", [confluent_kafka.TopicPartition("other", 0, 3)])])["offsets-only"].result(30)
    tool("--list", "--state")
    tool("--list", "--state", "Stable")
    tool("--list", "--type")
    tool("--describe", "--group", "readers")
    tool("--describe", "--group", "readers", "--members", "--verbose")
    tool("--describe", "--group", "readers", "--state")
    tool("--describe", "--group", "nobody")
    tool("--reset-offsets", "--group", "readers", "--topic", "orders", "--to-earliest", "--execute")
    tool("--delete", "--group", "readers")
    tool("--delete-offsets", "--group", "readers", "--topic", "orders")
    for member in members:
        member.close()
    leave_static(node, "readers", ["one", "two"])
    tool("--describe", "--group", "readers")
    tool("--describe", "--all-groups", "--state")
    tool("--reset-offsets", "--group", "readers", "--topic", "orders:1", "--to-offset", "4", "--dry-run")
    tool("--reset-offsets", "--group", "readers", "--all-topics", "--shift-by", "-3", "--execute")
    tool("--reset-offsets", "--group", "fresh", "--topic", "orders", "--to-latest", "--execute")
    tool("--describe", "--group", "readers", "--offsets")
    tool("--delete-offsets", "--group", "readers", "--topic", "orders:0")
    tool("--delete-offsets", "--group", "readers", "--topic", "nothing")
    tool("--describe", "--group", "readers")
    tool("--delete", "--group", "readers", "--group", "fresh", "--group", "nobody")
    tool("--list")
    return tool.said


def leave_static(node, group, instances):
    """What Admin.removeMembersFromConsumerGroup sends."""
    admin = kafka.KafkaAdminClient(bootstrap_servers=node.bootstrap)
    admin.remove_group_members(group, [kafka.admin.MemberToRemove(group_instance_id=i)
                                       for i in instances])
    admin.close()


def test_the_tool_prints_the_same(shared_either, java_tools, stored):
    said = administer(java_tools, shared_either)
    stored.check([(command, "\n".join([f"status {code}", *lines])) for command, code, lines in said], administer)


# ---- clients


def test_members_come_and_go(either, limit):
    create(either, "t", 4)
    fill(either, "t", 4, COUNT // 4)
    first = Member(either, "g", "t", "first")
    wait_until(lambda: shared([first], 4) and len(first.got) == COUNT, "all records at one member")
    second = Member(either, "g", "t", "second", **{"session.timeout.ms": 300_000})
    wait_until(lambda: shared([first, second], 4), "two members share")
    fill(either, "t", 4, 5)
    wait_until(lambda: len(first.got) + len(second.got) == COUNT + 20, "the new records")
    second.close()  # says so: nobody waits for its session to end
    began = time.monotonic()
    wait_until(lambda: shared([first], 4), "one member has all again")
    assert time.monotonic() - began < limit(5.5), "a member that leaves is not waited for"
    assert len(set(first.got + second.got)) == COUNT, "nothing twice but what was produced twice"
    first.close()


def test_a_member_that_vanishes_is_replaced_after_its_session(either):
    create(either, "t", 2)
    silent = kafka_python_member(either.bootstrap, "t", group_id="g", session_timeout_ms=6000,
                                 heartbeat_interval_ms=500, max_poll_interval_ms=7000)
    wait_until(lambda: silent.poll(100) is not None and len(silent.assignment()) == 2, "it is alone")
    other = Member(either, "g", "t", "other")
    # It polls no more: after max.poll.interval it stops heartbeating, or leaves.
    wait_until(lambda: shared([other], 2), "the other takes over")
    other.close()


def test_kafka_python_members_share(either):
    create(either, "t", 4)
    fill(either, "t", 4, 5)
    done, committed = threading.Event(), threading.Barrier(2)
    got, held = [collections.Counter(), collections.Counter()], [0, 0]

    # Each in a thread of its own, so that a member that joins waits for no other. And each poll may
    # last longer than a rebalance: a member of kafka-python 3.0 whose poll ends in the middle of one
    # can stay without the assignment that it has received.
    def consume(i):
        consumer = kafka_python_member(either.bootstrap, "t", group_id="g", heartbeat_interval_ms=300,
                                       enable_auto_commit=False)
        while not done.is_set() or any(consumer.position(p) != 5 for p in consumer.assignment()):
            for records in consumer.poll(3000).values():
                got[i].update(r.value for r in records)
            held[i] = len(consumer.assignment())
        consumer.commit()
        committed.wait(60)  # a member that leaves starts a rebalance, in which the other cannot commit
        consumer.close()

    members = [threading.Thread(target=consume, args=(i,), daemon=True) for i in range(2)]
    for member in members:
        member.start()
    wait_until(lambda: held == [2, 2] and len(got[0] + got[1]) == 20,
               "two members with two partitions each, and 20 records")
    done.set()
    for member in members:
        member.join(30)
    checker = kafka.KafkaConsumer(bootstrap_servers=either.bootstrap, group_id="g")
    assert [checker.committed(kafka.TopicPartition("t", p)) for p in range(4)] == [5] * 4
    checker.close()


def test_a_static_member_restarts_unnoticed(either):
    create(either, "t", 2)
    options = {"session.timeout.ms": 30000}
    stays = Member(either, "g", "t", "stays", **options, **{"group.instance.id": "stays"})
    leaves = Member(either, "g", "t", "leaves", **options, **{"group.instance.id": "leaves"})
    wait_until(lambda: shared([stays, leaves], 2), "both have a partition")
    rebalances = len(stays.assignments)
    leaves.close()  # a static member leaves without a word
    again = Member(either, "g", "t", "leaves", **options, **{"group.instance.id": "leaves"})
    wait_until(lambda: again.assigned == leaves.assigned, "its partition waits for it")
    assert len(stays.assignments) == rebalances, "nobody else noticed"
    twin = Member(either, "g", "t", "twin", **options, **{"group.instance.id": "stays"})
    wait_until(lambda: stays.fatal is not None, "the former life is fenced")
    assert "fenced" in stays.fatal.lower()
    wait_until(lambda: shared([twin, again], 2), "the twin has its place")
    for member in (twin, again, stays):
        member.close()


def test_positions_survive_restarts_of_broker_and_consumer(either):
    create(either, "t", 2)
    fill(either, "t", 2, 10)
    reader = Member(either, "g", "t", "reader")
    wait_until(lambda: len(reader.got) == 20, "20 records")
    reader.close()
    either.restart()
    fill(either, "t", 2, 3)
    again = Member(either, "g", "t", "reader")
    wait_until(lambda: len(again.got) == 6, "the 6 new records")
    assert sorted(again.got) == sorted(f"{p}-{i}" for p in range(2) for i in range(3))
    either.kill()  # the member lives on, and finds its group again
    either.start()
    fill(either, "t", 2, 1)
    wait_until(lambda: len(again.got) == 8, "2 more after kill -9 of the broker")
    again.close()


def test_offsets_go_with_their_topic(either):
    create(either, "t", 1)
    fill(either, "t", 1, 5)
    reader = Member(either, "g", "t", "reader")
    wait_until(lambda: len(reader.got) == 5, "5 records")
    reader.close()
    admin = AdminClient({"bootstrap.servers": either.bootstrap})
    admin.delete_topics(["t"])["t"].result(30)

    def gone():
        listed = admin.list_consumer_group_offsets(
            [confluent_kafka.ConsumerGroupTopicPartitions("g")])["g"].result(30)
        return not listed.topic_partitions

    wait_until(gone, "no offsets of a topic that is gone")


def described(java_tools, node, *groups):
    tool = Tool(java_tools, node)
    for group in groups:
        tool("--describe", "--group", group, "--offsets")
    return [(command, said) for command, _, said in tool.said]


@pytest.mark.long
def test_groups_move_with_their_data_directory(java_tools, tmp_path):
    """Apache Kafka's log of groups is ours, and ours is Apache Kafka's; consumer groups of the new
    protocol (KIP-848) keep their offsets on the way."""
    ports = nodes.free_ports(2)
    folder = tmp_path / "node"
    with nodes.ApacheKafka(folder, ports=ports) as node:
        create(node, "t", 1)
        fill(node, "t", 1, 10)
        read(node, "old", 4)
        read(node, "new", 6, **{"group.protocol": "consumer"})
        theirs = described(java_tools, node, "old", "new")
    with nodes.Kraftlab(folder, ports=ports) as node:
        assert described(java_tools, node, "old", "new") == theirs
        assert read(node, "old", 3) == ["0-4", "0-5", "0-6"]
        assert read(node, "ours", 2) == ["0-0", "0-1"]
        mine = described(java_tools, node, "old", "new", "ours")
    with nodes.ApacheKafka(folder, ports=ports) as node:
        assert described(java_tools, node, "old", "new", "ours") == mine
        assert read(node, "ours", 2) == ["0-2", "0-3"]


def read(node, group, count, **options):
    """The next `count` values of topic t for the group, committed one by one."""
    consumer = confluent_kafka.Consumer({
        "bootstrap.servers": node.bootstrap, "group.id": group, "auto.offset.reset": "earliest",
        "enable.auto.commit": False, **options})
    consumer.subscribe(["t"])
    got = []
    while len(got) < count:
        message = consumer.poll(60)
        assert message is not None and not message.error()
        got.append(message.value().decode())
        consumer.commit(message, asynchronous=False)
    consumer.close()
    return got
