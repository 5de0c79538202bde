"""Dead letters of share groups (KIP-1191). A test that takes `broker` runs on kraftlab's broker and on Apache Kafka."""

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from support import nodes  # noqa: E402
from support.dead_letters import EXCEEDED, REJECTED, DeadLetterQueue, Letter  # noqa: E402
from support.share_groups import ACCEPT, GAP, QUICK, REJECT, RELEASE  # noqa: E402

ARCHIVING = 3


@pytest.fixture(scope="module", params=[nodes.Kraftlab, nodes.ApacheKafka], ids=["kraftlab", "kafka"])
def broker(request, kafka_libs, tmp_path_factory):
    with request.param(tmp_path_factory.mktemp("node"), QUICK) as started:
        yield started


@pytest.mark.parametrize("copies", [False, True])
def test_a_reject_and_the_last_delivery_give_a_letter(broker, copies):
    queue = DeadLetterQueue(broker, copies=copies, delivery_count_limit=2)
    queue.write(4, key=b"k")
    a = queue.worker("a")
    assert a.take() == [(0, 3, 1)]
    assert a.take((0, 3, ACCEPT, REJECT, GAP, RELEASE)) == [(3, 3, 2)]
    assert a.acknowledge((3, 3, RELEASE)) == 0
    copy = (b"k", b"order") if copies else (None, None)
    assert sorted(queue.letters()) == [
        Letter(0, *copy, queue.broker_headers(1, 1, REJECTED)),
        Letter(0, *copy, queue.broker_headers(3, 2, EXCEEDED)),
    ]


def test_a_copy_keeps_the_records_own_headers(broker):
    queue = DeadLetterQueue(broker)
    queue.write(1, headers=[("trace", b"1"), ("__dlq.errors.offset", b"77"), ("trace", None)])
    a = queue.worker("a")
    assert a.take() == [(0, 0, 1)]
    assert a.acknowledge((0, 0, REJECT)) == 0
    # Apache Kafka keeps them from 4.4.1 on (KAFKA-21197).
    own = [] if isinstance(broker, nodes.ApacheKafka) else [("trace", b"1"), ("trace", None)]
    assert queue.letters() == [Letter(0, None, b"order", own + queue.broker_headers(0, 1, REJECTED))]


def test_a_large_compressed_batch_gets_all_its_letters(broker):
    queue = DeadLetterQueue(broker)
    queue.write(1200, producer=queue.producer(**{"compression.type": "zstd"}), key=b"k" * 100)
    a = queue.worker("a")
    assert a.take(BatchSize=2000) == [(0, 1199, 1)]
    assert a.acknowledge((0, 1199, REJECT)) == 0
    assert queue.letters() == [
        Letter(0, b"k" * 100, b"order", queue.broker_headers(offset, 1, REJECTED)) for offset in range(1200)
    ]


def test_a_record_is_archived_although_its_letter_is_refused(broker):
    queue = DeadLetterQueue(broker, accepts=False)
    queue.write(1)
    a = queue.worker("a")
    assert a.take() == [(0, 0, 1)]
    assert a.acknowledge((0, 0, REJECT)) == 0
    assert queue.letters() == []


def test_whoever_loads_archiving_records_writes_their_letters(broker):
    queue = DeadLetterQueue(broker)
    queue.write(3)
    a = queue.worker("a")
    state_epoch = queue.ask(
        "ReadShareGroupStateSummary", 0, Topics=[{"TopicId": queue.id, "Partitions": [{"Partition": 0}]}]
    )["Results"][0]["Partitions"][0]["StateEpoch"]
    batches = [
        {"FirstOffset": offset, "LastOffset": offset, "DeliveryState": ARCHIVING, "DeliveryCount": count}
        for offset, count in ((0, 1), (1, 5))
    ]
    written = queue.ask(
        "WriteShareGroupState",
        0,
        Topics=[
            {
                "TopicId": queue.id,
                "Partitions": [{"Partition": 0, "StateEpoch": state_epoch, "StartOffset": 0, "StateBatches": batches}],
            }
        ],
    )
    assert written["Results"][0]["Partitions"][0]["ErrorCode"] == 0
    assert a.take() == [(2, 2, 1)]
    assert a.acknowledge((2, 2, ACCEPT)) == 0
    assert sorted(letter.headers for letter in queue.letters()) == [
        queue.broker_headers(0, 1, REJECTED),
        queue.broker_headers(1, 5, EXCEEDED),
    ]
