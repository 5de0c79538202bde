"""Share groups (KIP-932), request by request. Each test runs on kraftlab's broker and on Apache Kafka."""

import time
import uuid

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from support import nodes  # noqa: E402
from support.clusters import wait_until  # noqa: E402
from support.heartbeats import RawMember, coordinator_of  # noqa: E402
from support.schemas import ask  # noqa: E402
from support.share_groups import ACCEPT, QUICK, REJECT, RELEASE, RENEW, Queue, Worker  # noqa: E402

UNKNOWN_PARTITION, UNKNOWN_MEMBER, INVALID_REQUEST, NON_EMPTY_GROUP, GROUP_NOT_FOUND = 3, 25, 42, 68, 69
FENCED_LEADER, UNKNOWN_TOPIC_ID, FENCED_MEMBER, INVALID_RECORD_STATE = 74, 100, 110, 121
NO_SESSION, INVALID_SESSION_EPOCH, FENCED_STATE = 122, 123, 124


@pytest.fixture(scope="module", params=[nodes.Kraftlab, nodes.ApacheKafka], ids=["kraftlab", "kafka"])
def broker(request, kafka_libs, tmp_path_factory):
    with request.param(tmp_path_factory.mktemp("node"), QUICK) as started:
        yield started


# ---- records


def test_members_get_different_records_of_one_partition(broker):
    queue = Queue(broker)
    queue.write(3, 3, 3, 3, 3)
    a, b = queue.worker("a"), queue.worker("b")
    assert a.take(MaxRecords=4) == [(0, 5, 1)], "whole batches"
    assert b.take(MaxRecords=6, BatchSize=2) == [(6, 8, 1), (9, 11, 1)]
    assert a.take(MaxRecords=2, ShareAcquireMode=1) == [(12, 13, 1)]
    assert b.take(version=1) == [(14, 14, 1)]
    assert a.poll() == []


def test_only_released_records_come_again(broker):
    queue = Queue(broker)
    queue.write(5)
    a = queue.worker("a")
    assert a.take() == [(0, 4, 1)]
    assert a.acknowledge((0, 4, ACCEPT, RELEASE, REJECT, RELEASE, RELEASE)) == 0
    assert queue.offsets() == [(0, 3)]
    assert a.take() == [(1, 1, 2), (3, 4, 2)]
    assert a.poll((1, 1, ACCEPT), (3, 4, ACCEPT)) == []
    assert queue.offsets() == [(1, 0)], "the stored start offset is one write behind"


def test_failing_records_come_in_smaller_portions_and_are_archived(broker):
    queue = Queue(broker)
    queue.write(4)
    a = queue.worker("a")
    deliveries = []
    while (3, 3, 5) not in deliveries:
        deliveries += (got := a.take())
        assert a.acknowledge(*[(first, last, RELEASE) for first, last, _ in got]) == 0
    assert deliveries == [(0, 3, 1), (0, 3, 2), (0, 3, 3), (0, 1, 4), (0, 0, 5), (1, 1, 5),
                          (2, 3, 4), (2, 2, 5), (3, 3, 5)]
    assert a.poll() == []
    assert queue.offsets()[0][1] == 0


def test_a_lock_expires_unless_it_is_renewed(broker):
    queue = Queue(broker, record_lock_duration_ms=4000)
    queue.write(2)
    a, b = queue.worker("a"), queue.worker("b")
    assert a.take() == [(0, 1, 1)]

    def renew_and_poll():
        assert a.acknowledge((1, 1, RENEW), IsRenewAck=True) == 0
        return b.poll()
    assert wait_until(renew_and_poll, "a lock expires", 30) == [(0, 0, 2)]
    assert a.acknowledge((0, 1, ACCEPT)) == INVALID_RECORD_STATE
    assert a.acknowledge((1, 1, ACCEPT)) == 0
    assert a.fetch()["AcquisitionLockTimeoutMs"] == 4000


def test_the_end_of_a_session_releases_its_records(broker):
    queue = Queue(broker, record_lock_duration_ms=60_000)
    queue.write(3)
    a, b, c = map(queue.worker, "abc")
    assert a.take() == [(0, 2, 1)]
    assert b.poll() == c.poll() == []
    assert a.acknowledge((0, 0, ACCEPT), ShareSessionEpoch=-1) == 0
    assert b.take() == [(1, 2, 2)]
    b.wire.close()
    assert c.take() == [(1, 2, 3)]


def test_one_unfinished_record_stops_the_partition_at_the_lock_limit(broker):
    queue = Queue(broker, partition_max_record_locks=100)
    queue.write(60, 60, 60)
    a = queue.worker("a")
    assert a.take() == [(0, 119, 1)]
    assert a.poll((1, 119, ACCEPT)) == []
    assert a.take((0, 0, ACCEPT)) == [(120, 179, 1)]


def test_a_fetch_respects_its_bytes(broker):
    queue = Queue(broker)
    queue.write(2, 2)
    a = queue.worker("a")
    assert a.take(MaxBytes=1) == [(0, 1, 1)], "one batch at least"
    began = time.monotonic()
    assert a.poll(MinBytes=10_000, MaxWaitMs=400) == [(2, 3, 1)]
    assert time.monotonic() - began > 0.35


@pytest.mark.parametrize("policy, first", [("earliest", 0), ("by_duration:PT1H", 2), ("latest", 4)])
def test_where_a_new_group_begins(broker, policy, first):
    queue = Queue(broker, auto_offset_reset=policy)
    queue.write(2, timestamp=int(time.time() - 7200) * 1000)
    queue.write(2)
    a = queue.worker("a")
    assert queue.offsets() == [(-1, -1)]
    got = a.poll(MaxWaitMs=4000)
    queue.write(1)
    assert (got or a.take())[0][0] == first


def test_deleted_records_are_skipped(broker):
    queue = Queue(broker)
    queue.write(2, 2, 2)
    a = queue.worker("a")
    assert a.take(MaxRecords=1) == [(0, 1, 1)]
    ask(queue.wire, "DeleteRecords", 2, TimeoutMs=10_000, Topics=[{"Name": queue.topic, "Partitions": [{"Offset": 4}]}])
    assert a.acknowledge((0, 1, RELEASE)) == 0
    assert a.take() == [(4, 5, 1)]


@pytest.mark.parametrize("min_bytes", [1, 100])
def test_a_deleted_record_that_a_member_holds_stops_nobody(broker, min_bytes):
    queue = Queue(broker, partition_max_record_locks=100, record_lock_duration_ms=60_000)
    queue.write(2, 200, 20)
    a, b = queue.worker("a"), queue.worker("b")
    assert a.take(MaxRecords=1) == [(0, 1, 1)]
    ask(queue.wire, "DeleteRecords", 2, TimeoutMs=10_000,
        Topics=[{"Name": queue.topic, "Partitions": [{"Offset": 202}]}])
    assert b.take(MinBytes=min_bytes) == [(202, 221, 1)]
    assert a.acknowledge((0, 1, ACCEPT)) == 0


def test_read_committed_waits_for_the_marker_and_skips_aborted_records(broker):
    queue = Queue(broker, isolation_level="read_committed")
    producer = queue.producer(**{"transactional.id": queue.topic})
    producer.init_transactions(30)
    a = queue.worker("a")
    for end, expected in ((producer.abort_transaction, (2, 2, 1)), (producer.commit_transaction, (3, 5, 1))):
        producer.begin_transaction()
        queue.write(2, producer=producer)
        assert a.poll() == []
        end(30)
        assert a.take() == [expected], "markers are acquired like records"


# ---- what is refused


def test_wrong_acknowledgements_change_nothing(broker):
    queue = Queue(broker, renew_acknowledge_enable="false")
    queue.write(3)
    a, b = queue.worker("a"), queue.worker("b")
    assert (a.take(), b.poll()) == ([(0, 2, 1)], [])
    assert b.acknowledge((0, 0, ACCEPT)) == INVALID_RECORD_STATE
    for wrong in ([(1, 0, ACCEPT)], [(0, 2, ACCEPT, ACCEPT)], [(0, 0)], [(0, 0, 9)], [(0, 0, RENEW)],
                  [(2, 2, ACCEPT), (0, 0, ACCEPT)], [(0, 0, ACCEPT), (1, 2**63 - 1, ACCEPT)]):
        assert a.acknowledge(*wrong) == INVALID_REQUEST, wrong
    assert a.acknowledge((0, 1, ACCEPT), (1, 2, ACCEPT)) == INVALID_RECORD_STATE
    assert a.acknowledge((0, 0, RENEW), IsRenewAck=True) == INVALID_RECORD_STATE
    assert a.acknowledge((0, 2, RELEASE), version=1) == 0
    assert b.take() == [(0, 2, 2)]


def test_sessions_count_their_requests(broker):
    queue = Queue(broker)
    a = queue.worker("a")
    assert [a.fetch(ShareSessionEpoch=epoch)["ErrorCode"] for epoch in (1, -1)] == [NO_SESSION] * 2
    assert a.acknowledge((0, 0, ACCEPT)) == INVALID_SESSION_EPOCH
    assert a.fetch((0, 0, ACCEPT))["ErrorCode"] == INVALID_REQUEST
    for wrong in ({"GroupId": None}, {"MemberId": ""}, {"MemberId": "m" * 37}, {"IsRenewAck": True}):
        assert a.fetch(**wrong)["ErrorCode"] == INVALID_REQUEST, wrong
    assert a.poll() == []
    assert a.fetch(ShareSessionEpoch=5)["ErrorCode"] == INVALID_SESSION_EPOCH
    queue.write(1)
    assert a.take(Topics=[]) == [(0, 0, 1)], "the session remembers the partition"
    queue.write(1)
    assert a.poll(Topics=[], ForgottenTopicsData=[{"TopicId": queue.id, "Partitions": [0]}]) == []
    if isinstance(broker, nodes.ApacheKafka):
        return  # it does not answer for each unknown partition
    for topic, error in ((uuid.uuid4(), UNKNOWN_TOPIC_ID), (queue.id, UNKNOWN_PARTITION)):
        answer = a.fetch(ShareSessionEpoch=0, Topics=[{"TopicId": topic, "Partitions": [{"PartitionIndex": 7}]}])
        assert answer["Responses"][0]["Partitions"][0]["ErrorCode"] == error


def test_a_session_outlives_its_topic(broker):
    queue = Queue(broker)
    queue.write(1)
    a = queue.worker("a")
    assert a.take() == [(0, 0, 1)]
    ask(queue.wire, "DeleteTopics", 5, TopicNames=[queue.topic], TimeoutMs=10_000)
    wait_until(lambda: queue.topic not in nodes.tool("kafka-topics.sh", "--bootstrap-server", broker.bootstrap,
                                                     "--list", check=True).stdout, "the topic is deleted")
    answer = a.fetch((0, 0, ACCEPT))["Responses"][0]["Partitions"][0]
    assert (answer["ErrorCode"], answer["AcknowledgeErrorCode"]) == (UNKNOWN_PARTITION, UNKNOWN_TOPIC_ID)


# ---- members


def described(queue):
    return ask(queue.wire, "ShareGroupDescribe", 1, GroupIds=[queue.group])["Groups"][0]


def test_members_join_and_leave(broker):
    queue = Queue(broker, partitions=2)
    a = Worker(queue, "a")
    assert a.beat(MemberEpoch=1)["ErrorCode"] == described(queue)["ErrorCode"] == GROUP_NOT_FOUND
    for wrong in ({"SubscribedTopicNames": []}, {"RackId": ""}, {"MemberEpoch": -2}, {"GroupId": ""}):
        assert a.beat(**wrong)["ErrorCode"] == INVALID_REQUEST, wrong
    assert (a.beat()["Assignment"], a.epoch) == ({"TopicPartitions": []}, 2)
    wait_until(lambda: a.beat(SubscribedTopicNames=None)["Assignment"], "its partitions have state")
    assert (a.beat(SubscribedTopicNames=None)["Assignment"], a.epoch) == (None, 3)
    assert a.beat(MemberEpoch=9)["ErrorCode"] == a.beat(MemberEpoch=1)["ErrorCode"] == FENCED_MEMBER
    assert a.beat(MemberId="nobody")["ErrorCode"] == UNKNOWN_MEMBER
    members = [a, *map(queue.worker, "bcd")]
    assert sorted(m.beat()["Assignment"]["TopicPartitions"][0]["Partitions"] for m in members) == [[0], [0], [1], [1]]
    assert [described(queue)[name] for name in ("GroupState", "GroupEpoch", "AssignorName")] == ["Stable", 6, "simple"]
    assert RawMember(queue.wire, queue.group, "consumer").join(queue.topic).error == GROUP_NOT_FOUND
    for member in members:
        member.leave()
    assert {"GroupId": queue.group, "ProtocolType": "share", "GroupState": "Empty", "GroupType": "share"} in ask(
        queue.wire, "ListGroups", 5, TypesFilter=["Share"])["Groups"]


# ---- administration


def move_to(queue, offset, partition=0):
    answer = queue.ask("AlterShareGroupOffsets", 0, Topics=[
        {"TopicName": queue.topic, "Partitions": [{"PartitionIndex": partition, "StartOffset": offset}]}])
    return answer["ErrorCode"] or answer["Responses"][0]["Partitions"][0]["ErrorCode"]


def delete_offsets(queue):
    answer = queue.ask("DeleteShareGroupOffsets", 0, Topics=[{"TopicName": queue.topic}])
    return answer["ErrorCode"] or answer["Responses"][0]["ErrorCode"]


def delete_group(queue):
    return ask(queue.wire, "DeleteGroups", 2, GroupsNames=[queue.group])["Results"][0]["ErrorCode"]


def test_an_administrator_moves_and_deletes_the_offsets_of_an_empty_group(broker):
    queue = Queue(broker)
    queue.write(5)
    assert delete_offsets(queue) == GROUP_NOT_FOUND
    for change, first in ((lambda q: move_to(q, 3), 3), (lambda q: move_to(q, 1), 1), (delete_offsets, 0),
                          (delete_group, 0)):
        assert change(queue) == 0
        assert queue.offsets() == ([(first, 5 - first)] if first else [])
        a = queue.worker("a")
        assert a.take() == [(first, 4, 1)]
        assert a.acknowledge((first, 4, ACCEPT)) == 0
        assert change(queue) == NON_EMPTY_GROUP
        a.leave()
    assert [delete_offsets(queue), delete_offsets(queue)] == [0, UNKNOWN_PARTITION]


def test_the_share_coordinator_fences_old_writers(broker):
    queue = Queue(broker, partitions=4)
    queue.worker("a")

    def each(api, **fields):
        partitions = [{"Partition": index, **fields} for index in range(4)]
        topic, = queue.ask(api + "ShareGroupState", 0, GroupId="other",
                           Topics=[{"TopicId": queue.id, "Partitions": partitions}])["Results"]
        assert sorted(one.pop("Partition") for one in topic["Partitions"]) == [0, 1, 2, 3]
        assert topic["Partitions"] == topic["Partitions"][:1] * 4
        return topic["Partitions"][0]

    def write(*batch, **fields):
        batch = dict(zip(("FirstOffset", "LastOffset", "DeliveryState", "DeliveryCount"), batch))
        return each("Write", StateBatches=[batch], **{"StateEpoch": 2, "LeaderEpoch": 5, **fields})["ErrorCode"]

    assert each("Read")["ErrorCode"] == write(0, 0, 2, 1) == INVALID_REQUEST
    assert [each("Initialize", StateEpoch=epoch)["ErrorCode"] for epoch in (2, 1)] == [0, FENCED_STATE]
    assert [each("Read", LeaderEpoch=epoch)["ErrorCode"] for epoch in (5, 4)] == [0, FENCED_LEADER]
    assert (write(0, 0, 2, 1, LeaderEpoch=4), write(0, 0, 2, 1, StateEpoch=1)) == (FENCED_LEADER, FENCED_STATE)
    assert write(0, 0, 2, 1, LeaderEpoch=-1) == write(0, 0, 2, 1, StateEpoch=-1) == INVALID_REQUEST
    assert each("Read", LeaderEpoch=-1)["ErrorCode"] == INVALID_REQUEST
    assert each("Initialize", StateEpoch=-1)["ErrorCode"] == INVALID_REQUEST
    assert write(3, 5, 2, 2) == write(0, 9, 0, 1, StartOffset=1) == 0
    assert [tuple(batch.values()) for batch in each("Read", LeaderEpoch=5)["StateBatches"]] == [
        (1, 2, 0, 1), (3, 5, 2, 2), (6, 9, 0, 1)]
    assert (each("Delete")["ErrorCode"], each("Read")["ErrorCode"]) == (0, INVALID_REQUEST)


def test_the_state_survives_pruning_and_a_kill(kafka_libs, tmp_path):
    pruned = {"share.coordinator.state.topic.prune.interval.ms": "100",
              "share.coordinator.state.topic.num.partitions": "1"}
    with nodes.Kraftlab(tmp_path / "node", {**QUICK, **pruned}) as node:
        queue = Queue(node)
        queue.write(30)
        a = queue.worker("a")
        assert a.take() == [(0, 29, 1)]
        for offset in range(29):
            assert a.acknowledge((offset, offset, RELEASE if offset == 7 else ACCEPT)) == 0
        wait_until(lambda: int(nodes.tool("kafka-get-offsets.sh", "--bootstrap-server", node.bootstrap, "--topic",
                                          "__share_group_state", "--time", "earliest").stdout.split(":")[-1]) > 30,
                   "the updates are deleted")
        node.kill()
        node.start()
        queue.wire = coordinator_of(node, queue.group)
        assert queue.worker("b").take() == [(7, 7, 2), (29, 29, 1)]
