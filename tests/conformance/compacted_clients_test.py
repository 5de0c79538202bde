"""Clients that stop at an empty batch read compacted logs to their end, also those of an earlier release."""

import pathlib
import tarfile

import pytest

from support import compacted_topics, nodes
from twin import clients

RELEASED = pathlib.Path(__file__).parents[1] / "released/fa9b8ab/compacted_logs.tar.xz"
LAST_PRICE = 4999
LAST_BALANCE = 4 * compacted_topics.ROUNDS + 2  # a round has two records and two markers


@pytest.fixture(scope="module", params=["compacted here", "compacted by fa9b8ab"])
def compacted(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("compacted")
    is_new = request.param == "compacted here"
    if not is_new:
        with tarfile.open(RELEASED) as archive:
            archive.extractall(folder)
    with nodes.Kraftlab(folder, compacted_topics.BROKER) as node:
        if is_new:
            compacted_topics.fill_prices(node)
            compacted_topics.fill_accounts(node)
        yield node


def offsets_read_by(name, node, read):
    reader = clients.Clients({name: clients.prepare(name)})
    [(records, end)] = reader.read(name, node, [read])
    assert end == "complete"
    return [record[0] for record in records]


@pytest.mark.parametrize("name", ["kafkajs", pytest.param("kafka-go", marks=pytest.mark.long)])
def test_no_segment_is_left_with_only_an_empty_batch(compacted, name):
    offsets = offsets_read_by(name, compacted, clients.Read("prices", 0, False, 0, LAST_PRICE))
    active = max(int(file.stem) for file in (compacted.data / "prices-0").glob("*.log"))
    assert offsets == list(range(active - compacted_topics.KEYS, LAST_PRICE + 1))


@pytest.mark.parametrize("name", ["kafka-python", "aiokafka"])
def test_no_segment_ends_in_an_empty_marker(compacted, name):
    offsets = offsets_read_by(name, compacted, clients.Read("accounts", 0, True, 0, LAST_BALANCE))
    statements = range(0, LAST_BALANCE, 4)
    assert offsets == sorted([*statements, LAST_BALANCE - 4, LAST_BALANCE])
