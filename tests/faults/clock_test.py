"""Nodes whose wall clock is set forward and back by hours. Only dates change: the records of a LogAppendTime
topic carry the new one. Producers and consumers go on, leaders stay, and a member that joins does not wait.
Apache Kafka 4.3.0 passes this test too, after heartbeats of brokers that time out at each jump."""

import pathlib
import time

import pytest
from confluent_kafka import Consumer

from support.cluster_metadata import metadata
from support.clusters import Cluster, broker, combined, wait_until
from support.nodes import Kraftlab
from support.traffic import QUIET, Traffic, create_topic

FAKETIME = next(pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)


class WithItsOwnDate(Kraftlab):
    """The process sees another wall clock; the steady one is the machine's."""

    def set_clock(self, hours):
        written = self.folder / "clock.new"
        written.write_text(f"{3600 * hours:+d}")
        written.replace(self.folder / "clock")

    def start_command(self):
        self.set_clock(0)
        return ["env", f"LD_PRELOAD={FAKETIME}", "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_NO_CACHE=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",  # else waits with a time limit end too early
                f"FAKETIME_TIMESTAMP_FILE={self.folder / 'clock'}", *super().start_command()]

    def kill(self):
        pid = self.process.pid
        super().kill()
        for name in ("faketime_shm", "sem.faketime_sem"):  # libfaketime removes them only at an exit
            pathlib.Path(f"/dev/shm/{name}_{pid}").unlink(missing_ok=True)


class Member:
    """A consumer of the group; it keeps what it read last and how often it lost its partitions."""

    def __init__(self, bootstrap, topic, session_s):
        self.consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "readers",
                                  "session.timeout.ms": 1000 * session_s,
                                  "heartbeat.interval.ms": 100, "auto.offset.reset": "earliest", **QUIET})
        self.last, self.revoked = None, 0
        self.consumer.subscribe([topic], on_revoke=self.on_revoke)

    def on_revoke(self, *_):
        self.revoked += 1

    def read_to(self, number):
        for message in self.consumer.consume(500, 0.1):
            assert message.error() is None, message.error()
            self.last = message
        return self.last is not None and int(self.last.value()) >= number


def who_leads(cluster):
    topics = metadata(cluster.bootstrap).topics.values()
    return {(t.topic, p.id): (p.leader, sorted(p.isrs)) for t in topics for p in t.partitions.values()}


@pytest.mark.skipif(FAKETIME is None, reason="faketime is not installed")
def test_a_wall_clock_that_jumps_changes_only_dates(tmp_path, limit):
    nodes = {1: combined(WithItsOwnDate), 2: broker(WithItsOwnDate)}
    with Cluster(tmp_path, nodes, properties={"broker.heartbeat.interval.ms": "200",
                                              "offsets.topic.num.partitions": "1"}) as cluster:
        create_topic(cluster.bootstrap, "orders", replicas=2, message_timestamp_type="LogAppendTime")
        with Traffic(cluster.bootstrap, "orders") as traffic:
            member = Member(cluster.bootstrap, "orders", limit(6))
            wait_until(lambda: member.read_to(1), "the consumer reads")
            epoch, leaders = cluster.quorum().epoch, who_leads(cluster)
            for hours in (1, -1, -3):
                for node in cluster.brokers:
                    node.set_clock(hours)
                traffic.more(200)
                wait_until(lambda: member.read_to(traffic.acknowledged[-1][0]), "the consumer goes on")
                ahead_s = member.last.timestamp()[1] / 1000 - time.time()
                assert abs(ahead_s - 3600 * hours) < 60, f"{hours} h: the timestamp is {ahead_s:.0f} s ahead"
            assert member.revoked == 0
            assert (cluster.quorum().epoch, who_leads(cluster)) == (epoch, leaders)
            another = Member(cluster.bootstrap, "orders", limit(6))
            wait_until(lambda: (member.read_to(0), another.consumer.poll(0.05), member.revoked)[-1],
                       "a second member joins", limit(10))
            member.consumer.close()
            another.consumer.close()
        assert traffic.longest_gap < limit(2)
        traffic.check()
