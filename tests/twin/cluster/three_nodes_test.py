"""Two seeds of the twin of three nodes. `tests/twin/run --cluster` plays any number."""

import pytest

from twin.cluster.search import search

SEEDS = {
    "a topic and the first group while a node is stopped": 11,
    "a reassignment while a node is dead, then its new disk": 7,
}


@pytest.mark.timeout(900)
@pytest.mark.parametrize("seed", SEEDS.values(), ids=SEEDS)
def test_no_operator_can_tell_the_clusters_apart(seed, kafka_libs, tmp_path):
    assert search([seed], tmp_path) == [], "the output shows the differences"
