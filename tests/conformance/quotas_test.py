"""Client quotas: the same requests against our broker and Apache Kafka have to wait for the same time.

The limits are so low that a client has to wait for minutes, and each client asks once: the answers do not depend
on how fast the machine is, but for what passes between a topic and the next one.
"""

import itertools
import socket

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from kafka.protocol.admin import AlterClientQuotasRequest, CreateTopicsRequest  # noqa: E402
from kafka.protocol.consumer import FetchRequest  # noqa: E402
from kafka.protocol.metadata import ApiVersionsRequest  # noqa: E402
from kafka.protocol.producer import ProduceRequest  # noqa: E402
from kafka.record import MemoryRecordsBuilder  # noqa: E402

from support import nodes, own_tools  # noqa: E402
from support.cluster_metadata import metadata  # noqa: E402
from support.clusters import Cluster, broker, combined, wait_until  # noqa: E402
from support.wire import Wire  # noqa: E402

THROTTLING_QUOTA_EXCEEDED = 89
canaries = itertools.count()


@pytest.fixture(scope="module", params=["kraftlab", "kafka"])
def node(request, tmp_path_factory):
    if request.param == "kafka":
        request.getfixturevalue("kafka_libs")
    kind = nodes.ApacheKafka if request.param == "kafka" else nodes.Kraftlab
    with kind(tmp_path_factory.mktemp(request.param)) as started:
        assert create(Wire(started), "t").topics[0].error_code == 0
        yield started


def create(wire, *names):
    topics = [CreateTopicsRequest.CreatableTopic(name=name, num_partitions=1, replication_factor=1, assignments=[],
                                                 configs=[]) for name in names]
    return wire.ask(CreateTopicsRequest(topics=topics, timeout_ms=30_000, validate_only=False), 6)


def alter_quota(node, name, limit, **entity):
    entry = AlterClientQuotasRequest.EntryData
    request = AlterClientQuotasRequest(validate_only=False, entries=[entry(
        entity=[entry.EntityData(entity_type=kind.replace("_", "-"), entity_name=who) for kind, who in entity.items()],
        ops=[entry.OpData(key=name, value=limit, remove=False)])])
    assert Wire(node).ask(request, 1).entries[0].error_code == 0


def throttle_of(node, client_id):
    """How long ApiVersions makes this client wait."""
    request = ApiVersionsRequest(client_software_name="test", client_software_version="1")
    return Wire(node, client_id=client_id).ask(request, 3).throttle_time_ms


def set_quota(node, name, limit, **entity):
    """set_quota(node, "producer_byte_rate", 100, user=None, client_id="a"): None is the default. Apache Kafka's
    broker applies a quota some time after the answer; a second one, of a client of its own, tells when."""
    alter_quota(node, name, limit, **entity)
    canary = f"canary-{next(canaries)}"
    alter_quota(node, "request_percentage", 1e-7, client_id=canary)
    wait_until(lambda: throttle_of(node, canary) > 0, "the quotas hold")


def produce_request(size, acks=1):
    records = MemoryRecordsBuilder(magic=2, compression_type=0, batch_size=10**9)
    records.append(timestamp=None, key=None, value=b"x" * size)
    records.close()
    topic = ProduceRequest.TopicProduceData(name="t", partition_data=[
        ProduceRequest.TopicProduceData.PartitionProduceData(index=0, records=records.buffer())])
    return ProduceRequest(transactional_id=None, acks=acks, timeout_ms=30_000, topic_data=[topic])


def produce(wire, size):
    return wire.ask(produce_request(size), 9)


def test_pipelined_writes_to_a_replicated_topic_are_held_back(either_kind, tmp_path):
    with Cluster(tmp_path, {1: combined(either_kind), 2: broker(either_kind)}) as cluster:
        wait_until(lambda: metadata(cluster.bootstrap).brokers == {1, 2}, "both brokers are unfenced")
        own_tools.create_topic(cluster.bootstrap, "t", "--replica-assignment", "1:2")
        set_quota(cluster[1], "producer_byte_rate", 1, client_id="eager")
        wire = Wire(cluster[1], client_id="eager")
        wire.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)  # the requests arrive together
        for _ in range(3):
            wire.send(produce_request(2_000, acks=-1), 9)
        wire.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 0)
        assert wire.receive().throttle_time_ms > 1_000_000
        [appended] = produce(Wire(cluster[1]), 1).responses[0].partition_responses
        assert appended.base_offset == 1


@pytest.mark.parametrize("user", [{}, {"user": None}, {"user": "ANONYMOUS"}], ids=["client", "any-user", "user"])
def test_a_producer_waits_until_its_bytes_are_within_the_limit(node, user):
    name = f"producer{len(user)}{user.get('user')}"
    set_quota(node, "producer_byte_rate", 100, **user, client_id=name)
    answer = produce(Wire(node, client_id=name), 20_000)
    assert answer.responses[0].partition_responses[0].error_code == 0
    assert answer.throttle_time_ms == pytest.approx(191_500, abs=500)  # 20,000 bytes and the rest of the request


def test_a_consumer_gets_nothing_until_the_records_are_within_the_limit(node):
    produce(Wire(node, client_id="before"), 20_000)
    set_quota(node, "consumer_byte_rate", 100, client_id="reader")
    partition = FetchRequest.FetchTopic.FetchPartition(
        partition=0, current_leader_epoch=-1, fetch_offset=0, last_fetched_epoch=-1, log_start_offset=-1,
        partition_max_bytes=1 << 20)
    answer = Wire(node, client_id="reader").ask(
        FetchRequest(replica_id=-1, max_wait_ms=1_000, min_bytes=1, max_bytes=1 << 20, isolation_level=0, session_id=0,
                     session_epoch=0, topics=[FetchRequest.FetchTopic(topic="t", partitions=[partition])],
                     forgotten_topics_data=[], rack_id=""), 12)
    assert (answer.error_code, answer.session_id, list(answer.responses)) == (0, 0, [])
    assert answer.throttle_time_ms == pytest.approx(191_500, abs=1_000)


def test_a_busy_client_waits_a_second_at_most(node):
    set_quota(node, "request_percentage", 1e-7, client_id="busy")
    assert throttle_of(node, "busy") == 1_000


def test_topics_above_the_quota_are_refused(node):
    set_quota(node, "controller_mutation_rate", 0.001, client_id="maker")
    wire = Wire(node, client_id="maker")
    answer = create(wire, "first", "second")
    assert sorted(topic.error_code for topic in answer.topics) == [0, THROTTLING_QUOTA_EXCEEDED]
    # One partition costs 1000 s; the burst of 11 s was there. On a busy machine some seconds have passed.
    assert answer.throttle_time_ms == pytest.approx(989_000, abs=60_000)
