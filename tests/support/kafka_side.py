"""A pytest plugin for tests that run on both brokers.

Apache Kafka's side shows that a test's assertions and stored results are true of Apache Kafka. No change to kraftlab's
broker can break that, so this side gets the mark `long`.
"""

import os
from typing import NamedTuple

import pytest

from support import nodes
from support.stored_results import StoredResults

IS_RECORDING = os.environ.get("KRAFTLAB_RECORD_KAFKA") == "1"


class Pairing(NamedTuple):
    """Whose tools ("java" or "ours") talk to which kind of broker."""

    tools: str
    kind: type

    def run(self, *arguments, **options):
        from support import java_tools, own_tools  # which imports the Python clients

        return (java_tools.JavaTools.shared() if self.tools == "java" else own_tools).run(*arguments, **options)


OUR_TOOLS_ON_KAFKA = Pairing("ours", nodes.ApacheKafka)
PAIRINGS = [
    Pairing("ours", nodes.Kraftlab),
    pytest.param(Pairing("java", nodes.Kraftlab), marks=pytest.mark.long),
    OUR_TOOLS_ON_KAFKA,
    Pairing("java", nodes.ApacheKafka),
]


def parameters(item):
    return list(item.callspec.params.values()) if hasattr(item, "callspec") else []


def is_kafkas_side(item):
    return any(
        value in (nodes.ApacheKafka, "kafka") or (isinstance(value, tuple) and nodes.ApacheKafka in value)
        for value in parameters(item)
    )


def can_record(item):
    return "stored" in item.fixturenames and is_kafkas_side(item) and OUR_TOOLS_ON_KAFKA not in parameters(item)


def pytest_itemcollected(item):
    if is_kafkas_side(item):
        item.add_marker(pytest.mark.long)


def pytest_collection_modifyitems(items):
    if IS_RECORDING:
        items[:] = filter(can_record, items)


@pytest.fixture
def stored(request):
    """Apache Kafka's results for this test. It needs a parameter for the broker, as the next fixtures have."""
    return StoredResults(request.node.path, request.function, records=IS_RECORDING and can_record(request.node))


@pytest.fixture(scope="module", params=[nodes.Kraftlab, nodes.ApacheKafka], ids=lambda kind: kind.name)
def either_kind(request, kafka_libs):
    """The class of each broker's nodes."""
    return request.param


@pytest.fixture(scope="module")
def shared_either(either_kind, tmp_path_factory):
    """A node of each broker for all tests of a file."""
    with either_kind(tmp_path_factory.mktemp(either_kind.name)) as node:
        yield node


@pytest.fixture(scope="module", params=PAIRINGS, ids=lambda pairing: f"{pairing.tools}-{pairing.kind.name}")
def pairing(request, kafka_libs):
    return request.param
