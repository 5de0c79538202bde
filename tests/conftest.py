"""Fixtures for the tests that need a running node: see support/nodes.py."""

import os
import random
import signal
import zlib
from pathlib import Path

import pytest

from support import nodes
from support.java_tools import JavaTools

os.environ["KRAFTLAB_LOG_FILE"] = ""  # all nodes share one tree, and each test keeps its nodes' output

# A run in the background ignores these signals. Its children would inherit that, but they do not inherit a handler.
for number in (signal.SIGINT, signal.SIGHUP):
    if signal.getsignal(number) == signal.SIG_IGN:
        signal.signal(number, lambda *_: None)

pytest_plugins = ["support.data_folders", "support.kafka_side", "support.long_tests", "support.scheduling"]
ON_THE_OPTIMIZED_BROKER = ("clients/", "faults/")


def pytest_collection_modifyitems(items):
    for item in items:
        if item.get_closest_marker("timeout") is None:
            item.add_marker(pytest.mark.timeout(300))


def pytest_runtest_logreport(report):
    """A parallel run takes many minutes, so it names a failure at once."""
    if report.failed and hasattr(report, "node"):
        errors = [line[:200] for line in report.longreprtext.splitlines() if line.startswith("E ")]
        print(f"\n{report.nodeid} failed", *errors[:5], sep="\n", flush=True)


@pytest.fixture(scope="module", autouse=True)
def broker_and_seed_of_the_file(request):
    """For the fixtures that a file's tests share."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("KRAFTLAB_GRADE_SEED", str(seed_of(request.node)))
        if request.node.nodeid.startswith(ON_THE_OPTIMIZED_BROKER) and os.environ.get("KRAFTLAB_OPTIMIZED_DIST"):
            patch.setenv("KRAFTLAB_DIST", os.environ["KRAFTLAB_OPTIMIZED_DIST"])
        yield


def seed_of(test):
    if os.environ.get("KRAFTLAB_SEED"):
        return int(os.environ["KRAFTLAB_SEED"])
    if os.environ.get("KRAFTLAB_LONG"):
        return random.randrange(1_000_000)
    return zlib.crc32(test.name.encode()) % 1_000_000


@pytest.fixture(autouse=True)
def seed(request, monkeypatch):
    """It follows from the test's name; only the long run draws new seeds. Each grade of the test gets it.

    To keep a seed that found a bug: @pytest.mark.parametrize("seed", [None, 4711], indirect=True)."""
    chosen = getattr(request, "param", None) or seed_of(request.node)
    print(f"to repeat this test: KRAFTLAB_SEED={chosen}")
    monkeypatch.setenv("KRAFTLAB_GRADE_SEED", str(chosen))
    return chosen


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
    of_this_run = own if worker_id == "master" else own.parent
    folder = Path(os.environ.get("KRAFTLAB_CACHE") or of_this_run, "compiled")  # each entry is named by its inputs
    folder.mkdir(parents=True, exist_ok=True)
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
