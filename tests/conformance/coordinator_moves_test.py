"""The coordinator of a consumer group (KIP-848) dies, and another broker takes over: the members go on with
the partitions that they have, and nobody rebalances. On brokers of ours, and from ours to Apache Kafka's and
back: each reads what the other has stored, the hash of the topics' metadata and racks included.
The same holds for a streams group (KIP-1071)."""

import pytest

from support import nodes
from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, controller, wait_until
from support.heartbeats import coordinator_of
from support.members import Member, fill, shared
from support.nodes import ApacheKafka, Kraftlab
from support.stream_threads import RawThread, settle, word_count
from support.traffic import create_topic

OFFSETS = "__consumer_offsets"
PROPERTIES = {"offsets.topic.num.partitions": "1", "group.consumer.heartbeat.interval.ms": "500",
              "group.consumer.min.heartbeat.interval.ms": "500", "broker.session.timeout.ms": "6000",
              "group.streams.initial.rebalance.delay.ms": "0", "group.streams.assignment.interval.ms": "0",
              "group.streams.num.standby.replicas": "1", "group.streams.session.timeout.ms": "600000",
              "group.streams.max.session.timeout.ms": "600000"}


def coordinator(cluster):
    """The leader of the groups' partition, when all replicas of all topics are in sync: then a broker may die."""
    def settled():
        topics = metadata(cluster.bootstrap).topics
        in_sync = all(partition.leader >= 0 and len(partition.isrs) == len(partition.replicas)
                      for topic in topics.values() for partition in topic.partitions.values())
        return in_sync and topics[OFFSETS].partitions[0].leader
    return wait_until(settled, "all replicas are in sync")


def epochs(cluster, group):
    """The epochs of the group and of its assignment, and its state."""
    def described():
        ended = nodes.tool("kafka-consumer-groups.sh", "--bootstrap-server", cluster.bootstrap, "--describe",
                           "--group", group, "--state", "--verbose")
        rows = [line.split() for line in ended.stdout.splitlines() if line.startswith(group)]
        return rows and rows[0][-4:-1]
    return wait_until(described, f"{group} can be described")


def streams_go_on(node, threads):
    """The node has taken over: nothing changes. Then a thread joins, so that the next node reads this one's records."""
    wire = coordinator_of(node, "s")
    for thread in threads:
        thread.wire, epoch = wire, thread.epoch
        answer = thread.beat()
        assert (answer.error, answer.epoch, answer.statuses, answer.tasks) == (0, epoch, [], None)
    threads.append(RawThread(wire, "s", f"m{len(threads)}", endpoint="host"))
    assert threads[-1].join(word_count("s", "t", replicas=2)).error == 0
    settle(threads, active=8, standby=4 if len(threads) > 1 else 0)


@pytest.mark.parametrize("kinds", [(Kraftlab, Kraftlab), (Kraftlab, ApacheKafka)],
                         ids=["ours", "ours and Apache Kafka's"])
def test_nobody_rebalances_when_the_coordinator_moves(kinds, tmp_path):
    if ApacheKafka in kinds and nodes.libs() is None:
        pytest.skip("Apache Kafka's jars are not here (KRAFTLAB_KAFKA_LIBS)")
    parts = {1: controller(Kraftlab), **{i: broker(kind) for i, kind in enumerate(kinds, 2)}}
    cluster = Cluster(tmp_path, parts, properties=PROPERTIES)
    for node in cluster.brokers:
        node.properties["broker.rack"] = f"rack-{node.properties['node.id']}"
    with cluster:
        create_topic(cluster.bootstrap, "t", partitions=4, replicas=2)
        members = [Member(cluster, "g", "t", name, **{"group.protocol": "consumer"}) for name in ("a", "b")]
        wait_until(lambda: shared(members, 4), "both have partitions")
        before = wait_until(lambda: (found := epochs(cluster, "g"))[0] == "Stable" and found, "the group is stable")
        held = [member.assigned for member in members]
        rebalances = [len(member.assignments) for member in members]
        led, threads = [], []
        streams_go_on(cluster[coordinator(cluster)], threads)
        for count in (5, 10):
            led.append(coordinator(cluster))
            cluster[led[-1]].kill()
            fill(cluster, "t", 4, count)
            wait_until(lambda: len({value for m in members for value in m.got}) == 4 * count,
                       "they read and commit with the next coordinator")
            assert epochs(cluster, "g") == before
            streams_go_on(next(node for node in cluster.brokers if node is not cluster[led[-1]]), threads)
            cluster[led[-1]].start()
        led.append(coordinator(cluster))
        assert led == [led[0], led[1], led[0]] and led[0] != led[1], "both have coordinated the group"
        assert [member.assigned for member in members] == held
        assert [len(member.assignments) for member in members] == rebalances
        for member in members:
            member.close()


