"""Leaders killed with kill -9 on three nodes, under an idempotent acks=all producer of librdkafka with its
default settings: how long nothing is acknowledged, and that nothing acknowledged is lost. Then leaders
stopped, which nobody should notice.

KRAFTLAB_FAILOVERS=100 asks for more of them than a test run has time for.
"""

import math
import os
import statistics

import pytest

from support.clusters import Cluster, combined
from support.failovers import NODES, create_topic_for, end_leaders
from support.nodes import Kraftlab

FAILOVERS = int(os.environ.get("KRAFTLAB_FAILOVERS", "4"))


def tell(what, gaps):
    """Prints what there is to know; returns the 99th percentile."""
    seconds = sorted(gap for gap, _ in gaps)
    at = {percent: seconds[math.ceil(len(seconds) * percent / 100) - 1] for percent in (50, 90, 99, 100)}
    print(f"{len(gaps)} leaders {what}:", ", ".join(f"p{percent} {gap:.3f} s" for percent, gap in at.items()))
    both = sorted(gap for gap, active in gaps if active)
    if both:
        print(f"of these {len(both)} active controllers: median {statistics.median(both):.3f}, longest {both[-1]:.3f} s")
    return at[99]


@pytest.fixture
def cluster(tmp_path):
    properties = {"auto.leader.rebalance.enable": "false"}
    with Cluster(tmp_path, {i: combined(Kraftlab) for i in NODES}, properties=properties) as started:
        create_topic_for(started)
        yield started


@pytest.mark.parametrize("way, rounds", [("kill", 4), ("stop", 2)])
def test_no_acknowledged_record_is_lost(cluster, way, rounds):
    """It has no time limit, so it also runs under the sanitizers. end_leaders compares the records."""
    assert len(end_leaders(cluster, way, rounds)) == rounds


@pytest.mark.timeout(60 + 15 * FAILOVERS)
@pytest.mark.serial
def test_leaders_killed(cluster):
    # Of a few the longest is no percentile: one may have waited for librdkafka's scan once a second.
    assert tell("killed", end_leaders(cluster, "kill", FAILOVERS)) < (1 if FAILOVERS >= 100 else 2)


@pytest.mark.timeout(60 + 15 * FAILOVERS)
@pytest.mark.serial
def test_leaders_stopped(cluster):
    assert tell("stopped", end_leaders(cluster, "stop", max(2, FAILOVERS // 3))) < 1
