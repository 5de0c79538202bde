"""Every cheap client that once stopped a broker for all others, one after the other against one broker, and
none of them goes away. An honest client sends records with acks=all all the time."""

import signal
import struct

import pytest

import hostile_lists as lists
import hostile_load as load
import hostile_memory as memory
from support.clusters import wait_until
from support.nodes import Kraftlab, is_quick_build

LONGEST_WAIT_MS = 100  # of the broker's CPU time
QUICK_BUILD_FACTOR = 10  # its unoptimized code is about so much slower
GROWTH_MB = 256


def frames_that_stop(port):
    """Beside them an honest request of 20 MB gets through."""
    held = memory.frames_that_stop(port)
    megabyte = load.batch(load.record(bytes(1_000_000)))
    body = load.ask(port, load.produce_request("packed", [megabyte] * 20))
    errors = [struct.unpack_from(">h", body, 4 + 2 + len("packed") + 4 + 22 * at + 4)[0] for at in range(20)]
    assert errors == [0] * 20
    return held


def groups_are_full(port):
    held, errors = memory.commits_of_new_groups(port, "honest")
    assert errors == {0, 15}  # COORDINATOR_NOT_AVAILABLE, in the end
    assert memory.join_group(port, "honest-group") == 79  # MEMBER_ID_REQUIRED: come in
    return held


# What takes a broker's time...
WORK = {
    "a parked Fetch that names one partition 3,000 times": lambda port: load.fetch_naming_one_partition_often(
        port, "honest", connections=100),
    "a Produce that unpacks to gigabytes": lambda port: load.produce_that_unpacks(port, "packed"),
    "Produce requests that unpack to much, from clients that leave": lambda port: load.leave_bombs(port, "packed"),
    "500 new connections": load.connect_at_once,
    "a DescribeConfigs that names the broker 5,000 times": load.describe_one_broker_often,
    "3,000 connections with 120 parked fetches each": lambda port: load.many_parked(port, "honest").close(),
    "a Metadata with 30,000 unknown names": load.metadata_of_unknown_topics,
    "a DeleteTopics of 100,000 unknown topics": lists.delete_unknown_topics,
    "an ElectLeaders of 100,000 partitions": lists.elect_unknown_partitions,
    "an AlterPartitionReassignments of 100,000 partitions": lists.move_unknown_partitions,
    "an IncrementalAlterConfigs of 100,000 topics": lists.configure_unknown_topics,
}
# ... and what takes its memory.
MEMORY = {
    "Metadata answers that nobody reads": lambda port: memory.answers_never_read(port, "wide"),
    "Fetch answers that nobody reads": lambda port: memory.fetches_never_read(port, "honest"),
    "30 frames of 100 MB that stop at 99": frames_that_stop,
    "fetch sessions of 100,000 unknown partitions": memory.sessions_of_unknown_partitions,
    "groups until there is no room": groups_are_full,
    "client ids of 30 KB": memory.joins_with_large_names,
}


def heeds_sigterm_within(node, cpu_seconds):
    """It begins to shut down; how long that takes is up to the disk."""
    limit = load.scheduler_seconds(node.process.pid)[0] + cpu_seconds
    node.process.send_signal(signal.SIGTERM)

    def is_heeded():
        worked = load.scheduler_seconds(node.process.pid)[0]
        heeded = "due to signal SIGTERM" in node.log_text()
        assert heeded or worked < limit
        return heeded
    wait_until(is_heeded, "SIGTERM is heeded")


# Whoever shares the attackers' address is as well off as others.
@pytest.mark.timeout(900)  # it takes one minute on a quiet machine
@pytest.mark.parametrize("attackers, records, rows, limit", [
    ("127.0.0.1", False, WORK | MEMORY, "generous"),
    pytest.param("127.0.0.1", False, WORK | MEMORY, "strict", marks=pytest.mark.serial),
    pytest.param("127.0.0.1", True, WORK, "strict", marks=pytest.mark.serial),
    pytest.param("127.0.0.2", False, MEMORY | {"fetch sessions of 100,000 unknown partitions":
                                   lambda port: memory.sessions_of_unknown_partitions(port, sessions=5)},
                 "strict", marks=pytest.mark.serial),
], ids=["generous", "from the same address", "with a recording", "from another address"], indirect=["limit"])
def test_no_client_stops_the_others(tmp_path, attackers, records, rows, limit):
    held, seen = [], []
    factor = QUICK_BUILD_FACTOR if is_quick_build() else 1
    with Kraftlab(tmp_path / "node", {"kraftlab.live.path": tmp_path / "live"} if records else {}) as node:
        for topic, partitions in {"honest": 1, "packed": 20, "wide": 5000}.items():
            load.create_topic(node.port, topic, partitions)
        memory.have_groups(node.port)
        resident = memory.Memory(node.process.pid)
        honest = load.HonestClient(node, "honest", timeout=limit(load.WALL_CLOCK_WAIT_SECONDS_MAX))
        with honest, memory.attackers_at(attackers):
            for name, attack in rows.items():
                held.append(attack(node.port))
                seen.append((name, honest.longest_wait_ms(requests=100), resident.growth()))
        heeds_sigterm_within(node, cpu_seconds=limit(factor))
    table = "".join(f"\n{wait:8.0f} ms {growth:6.0f} MB  {name}" for name, wait, growth in seen)
    print(table)
    wait_ms_max = 1000 * limit(factor * LONGEST_WAIT_MS / 1000, generous=5)
    assert all(wait < wait_ms_max and growth <= GROWTH_MB for _, wait, growth in seen), table


@pytest.mark.serial
def test_a_request_behind_thousands_of_closed_connections_is_served_soon(tmp_path):
    """The pause puts all of them before the honest request, which the table's row does only by chance."""
    if is_quick_build():
        pytest.skip("needs the optimized broker")
    with Kraftlab(tmp_path / "node", {"kraftlab.live.path": tmp_path / "live"}) as node:
        load.create_topic(node.port, "honest")
        with load.HonestClient(node, "honest") as honest, load.many_parked(node.port, "honest") as connections:
            honest.longest_wait_ms(requests=100)
            with load.paused(node):
                connections.close()
            wait = honest.longest_wait_ms(requests=100)
    assert wait < LONGEST_WAIT_MS / 2  # in the table, the connections' own requests need the other half
