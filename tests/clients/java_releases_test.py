"""The Java clients of Apache Kafka 4.3 and 4.4 negotiate the versions that kraftlab's broker has."""

import pytest

from support import nodes
from support.diagnoses import Diagnoses
from support.older_kafka import CURRENT, OLDER, use_java_client


@pytest.mark.parametrize("version", [OLDER, CURRENT])
@pytest.mark.usefixtures("kafka_libs")
def test_the_java_client_works_without_a_problem(tmp_path, version):
    with nodes.Kraftlab(tmp_path, {"kraftlab.live.path": tmp_path / "live"}) as node:
        use_java_client(node.bootstrap, version)
    assert Diagnoses(tmp_path / "live").current(level="problem") == []
