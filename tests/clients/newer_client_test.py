"""The Java client of Apache Kafka 4.4 negotiates the versions that kraftlab's broker has."""

from support import nodes
from support.diagnoses import Diagnoses
from support.newer_kafka import use_newer_client


def test_the_java_client_of_kafka_4_4_works_without_a_problem(tmp_path):
    with nodes.Kraftlab(tmp_path, {"kraftlab.live.path": tmp_path / "live"}) as node:
        use_newer_client(node.bootstrap)
    assert Diagnoses(tmp_path / "live").current(level="problem") == []
