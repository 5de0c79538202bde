"""Fixtures for the tests that need a running node: see support/nodes.py."""

import os

import pytest

from support import nodes
from support.java_tools import JavaTools

os.environ["KRAFTLAB_LOG_FILE"] = ""  # all nodes share one tree, and each test keeps its nodes' output


def pytest_addoption(parser):
    parser.addoption("--lab", help="of the tests that name a lab, only those of this one; `all`: of every lab")


def pytest_collection_modifyitems(config, items):
    lab = config.getoption("--lab")
    if lab not in (None, "all"):
        items[:] = [item for item in items if item.callspec.params["lab"] == lab]
    for item in items:
        if item.get_closest_marker("timeout") is None:
            item.add_marker(pytest.mark.timeout(300))
        if item.get_closest_marker("long") and not (lab or os.environ.get("KRAFTLAB_LONG")):
            item.add_marker(pytest.mark.skip(reason="too slow for CI: ./lab test --long runs it"))


@pytest.fixture
def node(tmp_path):
    """A fresh node of ours."""
    with nodes.Kraftlab(tmp_path / "kraftlab") as started:
        yield started


@pytest.fixture(scope="module")
def shared_node(tmp_path_factory):
    """A node of ours for all tests of a file: they keep to topics of their own."""
    with nodes.Kraftlab(tmp_path_factory.mktemp("kraftlab")) as started:
        yield started


@pytest.fixture(scope="session")
def compiled(tmp_path_factory, worker_id):
    """One cache of compiled solutions for all tests, whichever worker runs them."""
    own = tmp_path_factory.getbasetemp()
    folder = (own if worker_id == "master" else own.parent) / "compiled"
    folder.mkdir(exist_ok=True)
    return folder


@pytest.fixture(scope="session")
def kafka_libs():
    """The folder of Apache Kafka's jars; the test is skipped, aloud, where it is not to be had."""
    if nodes.libs() is None:
        pytest.skip("Apache Kafka's jars are not here (KRAFTLAB_KAFKA_LIBS)")
    return nodes.libs()


@pytest.fixture(scope="session")
def java_tools(kafka_libs):
    """Apache Kafka's own command-line tools."""
    return JavaTools.shared()


@pytest.fixture(scope="module")
def apache_kafka(kafka_libs, tmp_path_factory):
    """A fresh Apache Kafka for all tests of a file."""
    with nodes.ApacheKafka(tmp_path_factory.mktemp("kafka")) as started:
        yield started


@pytest.fixture(params=["kraftlab", "kafka"])
def either(request, tmp_path):
    """The same test on our node and on Apache Kafka."""
    if request.param == "kafka":
        if nodes.libs() is None:
            pytest.skip("Apache Kafka's jars are not here (KRAFTLAB_KAFKA_LIBS)")
        # After kill -9 it waits until the session of its own old registration is over.
        made = nodes.ApacheKafka(tmp_path / "kafka", {"broker.session.timeout.ms": "4000",
                                                      "broker.heartbeat.interval.ms": "500"})
    else:
        made = nodes.Kraftlab(tmp_path / "kraftlab")
    with made as started:
        yield started
