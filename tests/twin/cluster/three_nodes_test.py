"""Two seeds of the twin of a cluster. `tests/twin/run --cluster` plays any number."""

import shutil

import pytest

from support import cache
from twin.cluster.search import search

SEEDS = {
    "the only controller stops, and is also a broker": 3,
    "a standalone controller gets a second voter, and leaves": 13,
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
