"""With one of three brokers killed, stopped or paused, the tools do what Apache Kafka's do once the cluster is quiet.

Ours have it harder: they start at the moment of the failure, and the absent broker is their first bootstrap address.
"""

import concurrent.futures
import signal
import types
import uuid

import pytest

from support import own_tools
from support.clusters import Cluster, combined, wait_until
from support.nodes import Kraftlab
from support.tool_cases import CASES, NAMES, check_ends, read_cases, run_sequence

PARTS = read_cases(CASES.with_name("absent_broker_cases.txt"))
OURS, JAVA = NAMES
FAILURES = {
    "killed": lambda node: node.kill(),
    "stopped": lambda node: node.stop(),
    "paused": lambda node: node.process.send_signal(signal.SIGSTOP),
}
SETUP_TIMEOUT_S = 10  # what a tool loses by waiting for a paused broker
API_TIMEOUT_S = 60


def reached_by(cluster, *ids):
    """The cluster in the place of a node of run_sequence()."""
    addresses = {
        kind: ",".join(getattr(cluster[i], kind) for i in ids) for kind in ("bootstrap", "bootstrap_controller")
    }
    return types.SimpleNamespace(**vars(cluster[1]) | addresses, name=Kraftlab.name)


@pytest.fixture
def cluster(tmp_path):
    with Cluster(tmp_path, {i: combined(Kraftlab) for i in range(3)}) as started:
        for topic in ("__consumer_offsets", "__transaction_state", "__share_group_state"):
            own_tools.create_topic(started.bootstrap, topic, "--replica-assignment", "0:1:2")
        yield started


@pytest.mark.parametrize("failure", FAILURES)
def test_every_tool_does_without_a_broker(java_tools, cluster, failure, tmp_path_factory, limit):
    everyone, survivors = reached_by(cluster, 0, 1, 2), reached_by(cluster, 1, 2)

    def run(tools, brokers, name, cases):
        folder = tmp_path_factory.mktemp(uuid.uuid4().hex, numbered=False)  # threads would race for a number
        return run_sequence(tools, brokers, cases, name, folder / "files")

    def run_ours(cases, seconds_max):
        def limited(*arguments, **options):
            return own_tools.run(*arguments, **options, timeout=limit(seconds_max, generous=2 * API_TIMEOUT_S))

        return run(limited, everyone, OURS, cases)

    def is_fenced():
        return "id: 0" not in own_tools.check("kafka-broker-api-versions", "--bootstrap-server", survivors.bootstrap)

    for name in (OURS, JAVA):
        assert [end for end in run(own_tools.run, everyone, name, PARTS["preparation"]) if end.code != 0] == []
    FAILURES[failure](cluster[0])
    early = {case: SETUP_TIMEOUT_S for case in PARTS["without need of the broker"]}
    early |= {case: API_TIMEOUT_S for case in PARTS["in need of its successor"]}
    with concurrent.futures.ThreadPoolExecutor(len(early)) as pool:
        ours = [end for [end] in pool.map(lambda case: run_ours([case], early[case]), early)]
    wait_until(is_fenced, "broker 0 is no longer listed")
    ours += run_ours(PARTS["once it is fenced"], SETUP_TIMEOUT_S)
    cases = [*early, *PARTS["once it is fenced"]]
    check_ends(cases, run(java_tools.run, survivors, JAVA, cases), ours)
