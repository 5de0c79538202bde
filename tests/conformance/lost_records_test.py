"""Files that changed while the broker was down: the same on Apache Kafka and here.

Apache Kafka believes the files alone. Where the end of a log is lost, it gives the offsets of the lost records to
new ones, and a consumer that had read that far skips those or sees another record at an offset it knows. Here the log
goes on behind every offset that a record had, and says what is missing."""

import re
import shutil

import confluent_kafka
import pytest

from support.clusters import wait_until
from support.nodes import ApacheKafka, Kraftlab
from support.traffic import QUIET, create_topic

QUICK = {"log.flush.offset.checkpoint.interval.ms": "100", "log.initial.task.delay.ms": "100",
         "broker.session.timeout.ms": "4000", "broker.heartbeat.interval.ms": "500"}


def produce(node, topic, count, size=10):
    """One record in each batch. Returns their offsets."""
    producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, "acks": "all", "linger.ms": 0,
                                         "message.max.bytes": 1000000, **QUIET})
    offsets = []
    for _ in range(count):
        producer.produce(topic, bytes(size), on_delivery=lambda error, message: offsets.append(error or message.offset()))
        producer.flush(30)
    return offsets


def read_offsets(node, topic):
    """All offsets that a consumer gets on its way to the end."""
    consumer = confluent_kafka.Consumer({"bootstrap.servers": node.bootstrap, "group.id": "reader",
                                         "enable.partition.eof": True, **QUIET})
    consumer.assign([confluent_kafka.TopicPartition(topic, 0, 0)])
    offsets = []
    while (message := consumer.poll(30)) is not None and message.error() is None:
        offsets.append(message.offset())
    assert message is not None, f"the consumer hangs behind {offsets}"
    consumer.close()
    return offsets


def segments(node, topic):
    return sorted((node.data / f"{topic}-0").glob("*.log"))


def cut(path, size):
    with open(path, "r+b") as file:
        file.truncate(path.stat().st_size - size)


def delete_segment(path):
    for file in path.parent.glob(path.stem + ".*"):
        file.unlink()


@pytest.fixture(params=[Kraftlab, ApacheKafka], ids=lambda peer: peer.name)
def peer(request, tmp_path, kafka_libs):
    with request.param(tmp_path / "node", QUICK) as node:
        yield node


def test_a_file_that_is_shorter_than_what_was_synced(peer):
    create_topic(peer.bootstrap, "cut", flush_messages="1")  # Apache Kafka leaves it to the system otherwise
    produce(peer, "cut", 4, 9000)
    checkpoint = peer.data / "recovery-point-offset-checkpoint"
    wait_until(lambda: checkpoint.exists() and "cut 0 4" in checkpoint.read_text(), "the checkpoint says 4")
    peer.kill()
    cut(segments(peer, "cut")[0], 3000)
    peer.start()
    ours = isinstance(peer, Kraftlab)
    assert produce(peer, "cut", 1) == [4 if ours else 3], "a record was at offset 3 before"
    assert read_offsets(peer, "cut") == [0, 1, 2, 4 if ours else 3]
    assert bool(re.search("WARN cut-0: offsets 3 to 3 are missing", peer.log_text())) == ours


def test_other_files_under_the_marker_of_a_clean_stop(peer):
    ours = isinstance(peer, Kraftlab)
    for topic, count in {"short": 1, "long": 8, "emptied": 5, "gone": 5}.items():
        create_topic(peer.bootstrap, topic)
        produce(peer, topic, count)
    create_topic(peer.bootstrap, "gap", segment_bytes="1048576")
    produce(peer, "gap", 4, 900000)
    peer.stop()

    short, long = segments(peer, "short")[0], segments(peer, "long")[0]
    shutil.copy(short, peer.folder / "short")
    shutil.copy(long, short)
    shutil.copy(peer.folder / "short", long)
    segments(peer, "emptied")[0].unlink()
    shutil.rmtree(peer.data / "gone-0")
    assert len(segments(peer, "gap")) == 4
    delete_segment(segments(peer, "gap")[1])

    peer.start()
    next_offsets = {topic: produce(peer, topic, 1)[0] for topic in ("short", "long", "emptied", "gone", "gap")}
    assert next_offsets == {"short": 8, "long": 8 if ours else 1, "emptied": 5 if ours else 0,
                            "gone": 5 if ours else 0, "gap": 4}
    assert read_offsets(peer, "short") == list(range(9))
    assert read_offsets(peer, "long") == [0, 8 if ours else 1]
    assert read_offsets(peer, "gap") == [0, 2, 3, 4]
    assert bool(re.search("WARN gap-0: offsets 1 to 1 are missing", peer.log_text())) == ours
