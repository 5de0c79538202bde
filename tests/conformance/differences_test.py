"""Known differences (notes/manual/compatibility.md) that no other test shows. A test that takes `broker`
shows what each of the two does."""

import shutil
import struct
import uuid
import zlib

import pytest

from support import clusters, nodes
from support.clusters import wait_until
from support.producers import TRANSACTION_KEY, RawProducer, batch, error_codes
from support.share_groups import ACCEPT, QUICK, Queue

COORDINATOR_NOT_AVAILABLE, INVALID_TXN_STATE, PRODUCER_FENCED = 15, 48, 90


@pytest.fixture(scope="module", params=[nodes.Kraftlab, nodes.ApacheKafka], ids=["kraftlab", "kafka"])
def broker(request, kafka_libs, tmp_path_factory):
    with request.param(tmp_path_factory.mktemp("node"), QUICK) as started:
        yield started


def new_topic(client):
    topic = uuid.uuid4().hex
    client.create(topic)
    return topic


def values_in(client, topic):
    return [record.value for found in client.batches(topic) for record in found]


def set_quotas(client, users, name, limit):
    entries = [
        {"Entity": [{"EntityType": "user", "EntityName": one}], "Ops": [{"Key": name, "Value": limit}]} for one in users
    ]
    return client.ask("AlterClientQuotas", 1, Entries=entries)["Entries"]


def test_a_produce_that_names_a_partition_twice(broker):
    client = RawProducer(broker)
    topic = new_topic(client)
    twice = [{"Records": batch([b"first"])}, {"Records": batch([b"second"])}]
    client.ask("Produce", 12, Acks=-1, TimeoutMs=60_000, TopicData=[{"Name": topic, "PartitionData": twice}])
    assert values_in(client, topic) == ([b"first", b"second"] if broker.name == "kraftlab" else [b"second"])


def test_a_second_batch_that_reaches_an_empty_partition_first(broker):
    client = RawProducer(broker)
    topic = new_topic(client)
    _, producer = client.init(None)
    errors = [client.produce(topic, batch([b"%d" % number], producer, number))["ErrorCode"] for number in (1, 0, 1)]
    expected = ([45, 0, 0], [b"0", b"1"]) if broker.name == "kraftlab" else ([0, 45, 0], [b"1"])
    assert (errors, values_in(client, topic)) == expected


def test_a_commit_after_the_transaction_was_aborted(broker):
    client = RawProducer(broker)
    topic = new_topic(client)
    client.find_coordinator(TRANSACTION_KEY, topic)
    _, producer = client.init(topic)
    assert client.add(topic, producer, topic, 5) == 0
    assert client.end(topic, producer, commit=False)[0] == 0
    wait_until(lambda: client.describe(topic)["TransactionState"] == "CompleteAbort", "the markers are written")
    error, _ = client.end(topic, producer, commit=True)
    assert error == (PRODUCER_FENCED if broker.name == "kraftlab" else INVALID_TXN_STATE)


def test_the_size_of_an_active_index(broker):
    client = RawProducer(broker)
    topic = new_topic(client)
    for _ in range(100):
        assert client.produce(topic, batch([bytes(5000)]))["ErrorCode"] == 0
    size = (broker.data / f"{topic}-0/{0:020}.index").stat().st_size
    assert 0 < size < 1000 if broker.name == "kraftlab" else size == 10 << 20


def test_each_of_many_quotas_is_answered_once(broker):
    names = [f"many-{number}" for number in range(1001)]
    answered = set_quotas(RawProducer(broker), names, "producer_byte_rate", 1e9)
    assert sorted(entry["Entity"][0]["EntityName"] for entry in answered) == sorted(names)


def test_a_member_of_a_share_group_above_its_quota_gets_its_records(node, kafka_libs):
    queue = Queue(node)
    queue.write(3)
    worker = queue.worker("a")
    assert error_codes(set_quotas(RawProducer(node), ["ANONYMOUS"], "consumer_byte_rate", 1.0)) == [0]
    answer = wait_until(lambda: (one := worker.fetch())["ThrottleTimeMs"] and one, "it has to wait")
    [partition] = answer["Responses"][0]["Partitions"]
    assert partition["AcquiredRecords"] and partition["Records"].count(b"order") == 3


@pytest.mark.parametrize("partitions, commits", [(2, 0), (2, 1), (3, 2), (4, 1), (4, 3)])
def test_the_partitions_of_a_share_session_take_turns(node, kafka_libs, partitions, commits):
    queue = Queue(node, partitions)
    for partition in range(partitions):
        queue.write(200, partition=partition)
    a = queue.worker("a")
    topics = [{"TopicId": queue.id, "Partitions": [{"PartitionIndex": index} for index in range(partitions)]}]

    def served():
        answer = a.fetch(Topics=topics, MaxRecords=1, ShareAcquireMode=1)
        for _ in range(commits):  # each raises the session's epoch
            assert a.ask("ShareAcknowledge", Topics=[])["ErrorCode"] == 0
        return [
            one["PartitionIndex"]
            for topic in answer["Responses"]
            for one in topic["Partitions"]
            if one["AcquiredRecords"]
        ]

    loaded = set()
    wait_until(lambda: loaded.update(served()) or len(loaded) == partitions, "each partition has delivered")
    assert sorted(index for _ in range(partitions) for index in served()) == list(range(partitions))


def test_a_share_fetch_with_impossible_limits_is_refused(node, kafka_libs):
    a = Queue(node).worker("a")
    for wrong in ({"MaxRecords": -1}, {"ShareAcquireMode": 2}, {"ShareAcquireMode": -1}):
        assert a.fetch(**wrong)["ErrorCode"] == 42, wrong  # INVALID_REQUEST
    assert a.poll(MaxRecords=0) == []


def test_an_acknowledgement_stays_while_the_share_coordinator_cannot_write(tmp_path, kafka_libs):
    def demand_replicas(count):
        entity = ["--entity-type", "topics", "--entity-name", "__share_group_state"]
        change = ["--alter", "--add-config", f"min.insync.replicas={count}"]
        nodes.tool("kafka-configs.sh", "--bootstrap-server", node.bootstrap, *entity, *change, check=True)

    parts = {1: clusters.combined(nodes.Kraftlab), 2: clusters.broker(nodes.Kraftlab)}
    with clusters.Cluster(tmp_path, parts, properties=QUICK) as cluster:
        node = cluster[1]
        cluster[2].stop()  # it still counts as a replica of the internal topics
        queue = Queue(node)
        queue.write(2)
        worker = queue.worker("a")
        assert worker.take() == [(0, 1, 1)]
        demand_replicas(2)
        assert worker.acknowledge((0, 1, ACCEPT)) == COORDINATOR_NOT_AVAILABLE
        demand_replicas(1)
        wait_until(lambda: queue.offsets()[0][1] == 0, "the acknowledgement is written")


def test_a_new_topic_takes_a_record_at_once(node, kafka_libs):
    client = RawProducer(node)
    for number in range(50):
        wanted = {"Name": f"new-{number}", "NumPartitions": 1, "ReplicationFactor": 1}
        assert error_codes(client.ask("CreateTopics", 7, Topics=[wanted], timeoutMs=60_000)) == [0]
        assert client.produce(wanted["Name"], batch([b"first"]))["ErrorCode"] == 0


def test_an_internal_topic_that_a_user_creates_counts_with_its_own_partitions(node, kafka_libs):
    client = RawProducer(node)
    client.create("__consumer_offsets", cleanup_policy="compact")  # one partition; the setting says 50
    topics = [{"Name": new_topic(client), "Partitions": [{"CommittedOffset": 1}]}]
    for group in "abcdef":
        answer = client.ask("OffsetCommit", 9, GroupId=group, GenerationIdOrMemberEpoch=-1, Topics=topics)
        assert error_codes(answer) == [0]


def test_the_requests_of_transaction_version_2_work_at_version_0(tmp_path, kafka_libs):
    with nodes.Kraftlab(tmp_path, format_options=["--feature", "transaction.version=0"]) as node:
        client = RawProducer(node)
        topic = new_topic(client)
        client.find_coordinator(1, "till")
        _, producer = client.init("till")
        assert client.produce(topic, batch([b"paid"], producer, transactional=True), "till")["ErrorCode"] == 0
        assert client.end("till", producer, commit=True, version=5)[0] == 0
        wait_until(lambda: client.describe("till")["TransactionState"] == "CompleteCommit", "it is committed")


def test_a_replica_moves_while_another_directory_is_offline(tmp_path, kafka_libs):
    folders = [tmp_path / name for name in ("data", "second", "third")]
    with nodes.Kraftlab(tmp_path, {"log.dirs": ",".join(map(str, folders))}) as node:
        client = RawProducer(node)
        topic = new_topic(client)
        lost = next(folder for folder in folders[1:] if not (folder / f"{topic}-0").exists())
        wanted = next(folder for folder in folders if folder != lost and not (folder / f"{topic}-0").exists())
        shutil.rmtree(lost)
        wait_until(lambda: any(error_codes(client.ask("DescribeLogDirs", 4, Topics=[]))), "it is offline")
        move = [{"Path": str(wanted), "Topics": [{"Name": topic, "Partitions": [0]}]}]
        assert error_codes(client.ask("AlterReplicaLogDirs", 2, Dirs=move)) == [0]
        wait_until((wanted / f"{topic}-0").exists, "the replica has moved")


def test_a_message_of_format_1_on_disk_is_not_served(node, kafka_libs):
    topic = new_topic(RawProducer(node))
    node.kill()
    value = b"of format 1" * 10
    message = struct.pack(">bbqii", 1, 0, 0, -1, len(value)) + value
    entry = struct.pack(">qiI", 0, len(message) + 4, zlib.crc32(message)) + message
    (node.data / f"{topic}-0/{0:020}.log").write_bytes(entry)
    node.start()
    client = RawProducer(node)
    client.start_offset(topic)
    assert values_in(client, topic) == []
