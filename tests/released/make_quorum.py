"""Makes tests/released/COMMIT/quorum.tar.xz with the programs of that commit:

    cd tests && KRAFTLAB_ROOT=CHECKOUT ../.lab/venv/bin/python -m released.make_quorum released/COMMIT

live/            the recording of three voters: two elections, a refused pre-vote, and a truncation
shown.json       the response of the release's console to GET /api/quorum
leaders.json     the leader and the epoch after each election, from DescribeQuorum
N/quorum-state   the last epoch, leader and vote that node N stored
"""

import json
import sys
import tarfile
import tempfile
from pathlib import Path

from kafka.protocol.admin import CreateTopicsRequest

from released.make_files import without_owner
from support import nodes
from support.clusters import Cluster, combined, wait_until
from support.consoles import Console
from support.wire import Wire


def shown_quorum(folder):
    with Console("--live", folder / "live") as console:
        return console.json("GET", "/api/quorum")


def await_step(folder, words):
    wait_until(lambda: any(words in step["text"] for step in shown_quorum(folder)["steps"]), words, interval=0.1)


def creation_of(name):
    topic = CreateTopicsRequest.CreatableTopic(name=name, num_partitions=1, replication_factor=1)
    return CreateTopicsRequest(topics=[topic], timeout_ms=60_000, validate_only=False)


def lose_the_leader(cluster, folder):
    """One follower lacks the topic orders, and only the leader has the topic refunds."""
    first = cluster.quorum()
    leader = cluster[first.leader]
    behind, current = (node for node in cluster.brokers if node is not leader)
    behind.kill()
    wire = Wire(leader, leader.controller_port)
    [created] = wire.ask(creation_of("orders"), 7).topics
    assert created.error_code == 0, created
    current.kill()
    wire.send(creation_of("refunds"), 7)
    await_step(folder, 'appends "create refunds"')
    leader.kill()
    cluster.each([behind, current], nodes.Node.start)
    second = cluster.quorum()
    leader.start()
    await_step(folder, 'removes "create refunds"')
    return [[quorum.leader, quorum.epoch] for quorum in (first, second)]


def main(target):
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        parts = dict.fromkeys((1, 2, 3), combined(nodes.Kraftlab))
        with Cluster(folder, parts, properties={"kraftlab.live.path": str(folder / "live")}) as cluster:
            leaders = lose_the_leader(cluster, folder)
        shown = shown_quorum(folder)
        assert any(step["kind"] == "refuse" for step in shown["steps"]), "the winner asked first; run this again"
        (folder / "shown.json").write_text(json.dumps(shown))
        (folder / "leaders.json").write_text(json.dumps(leaders))
        with tarfile.open(target / "quorum.tar.xz", "w:xz") as archive:
            for part in ("live", "shown.json", "leaders.json"):
                archive.add(folder / part, part, filter=without_owner)
            for node_id, node in cluster.nodes.items():
                state = node.data / "__cluster_metadata-0/quorum-state"
                archive.add(state, f"{node_id}/quorum-state", filter=without_owner)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
