"""A few seeds of the twin test, with all eight clients. tests/twin/run plays any number."""

import os

import pytest

from twin import clients
from twin.search import Search

# They share one pair of brokers, with transaction.version=2. parts_test.py says what they must reach.
SEEDS = (5, 11, 20, 29, 41, 236)


@pytest.fixture(scope="module")
def readers(kafka_libs):
    try:
        return clients.Clients({name: clients.prepare(name) for name in clients.NAMES})
    except clients.MissingClientError as error:
        if os.environ.get("CI"):
            raise
        return pytest.skip(str(error))


@pytest.mark.timeout(1800)
@pytest.mark.long
def test_no_client_can_tell_the_brokers_apart(readers, tmp_path):
    search = Search(readers, shrink_seconds=120, shrinks_max=1)
    search.run(SEEDS, tmp_path)
    assert not search.failures, search.summary(len(SEEDS))
