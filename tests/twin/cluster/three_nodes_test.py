"""Two seeds of the twin of three nodes. `tests/twin/run --cluster` plays any number."""

import shutil

import pytest

from support import cache
from twin.cluster.search import search

SEEDS = {
    "a topic and the first group while a node is stopped": 11,
    "a reassignment while a node is dead, then its new disk": 7,
}


@pytest.mark.timeout(900)
@pytest.mark.parametrize("seed", SEEDS.values(), ids=SEEDS)
def test_no_operator_can_tell_the_clusters_apart(seed, kafka_libs, tmp_path, request):
    entry, kept = cache.result_entry("twin", cache.checksum("tests/twin"), seed), tmp_path / "reference"
    if entry and entry.exists():
        cache.count_as_cached(request.node, "comparisons with Apache Kafka's stored results")
        kept = entry
    assert search([seed], tmp_path, kept=kept) == [], "the output shows the differences"
    if entry and not entry.exists():
        shutil.move(kept, entry)
