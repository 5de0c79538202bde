"""Clients that make a broker hold much and give it little: frames that never end, answers that nobody
reads, sessions, groups. Each attack returns its open connections; what they hold lives as long as they do.

    with attackers_at("127.0.0.2"):
        stay = frames_that_stop(node.port)
"""

import contextlib
import select
import socket
import struct
import time

import hostile_load as hostile
from hostile_load import array, text
from support.clusters import wait_until

OFFSET_COMMIT, FIND_COORDINATOR, JOIN_GROUP = 8, 10, 11
NOT_COORDINATOR = 16
FETCH_SESSIONS_SINCE = 7


# --- frames and answers

def push(port, connections, data, seconds=3):
    """Sends the same to each of so many connections, as far as the broker takes it without being read."""
    waiting = [hostile.connect(port) for _ in range(connections)]
    left = {connection: memoryview(data) for connection in waiting}
    for connection in waiting:
        connection.setblocking(False)
    until = time.monotonic() + seconds
    while left and time.monotonic() < until:
        for connection in select.select([], list(left), [], 0.2)[1]:
            try:
                left[connection] = left[connection][connection.send(left[connection][:1 << 20]):]
            except OSError:  # closed, to make room for another one
                left[connection] = b""
            if not left[connection]:
                del left[connection]
    return waiting


def frames_that_stop(port, connections=30, announced=100_000_000, sent=99_000_000):
    """A Produce of which the last megabyte never comes."""
    head = struct.pack(">ihhi", announced, hostile.PRODUCE, 9, 1)
    return push(port, connections, head + bytes(sent))


def answers_never_read(port, topic, connections=20, requests=128):
    """Each asks for the metadata of a topic with many partitions, again and again, and never reads."""
    return push(port, connections, hostile.metadata_request([topic], False) * requests)


def fetches_never_read(port, topic, connections=200, requests=100):
    """Each fetches what is there, again and again, and never reads: files, sent by the kernel."""
    partition = struct.pack(">iqi", 0, 0, 1 << 20)
    body = struct.pack(">iiiib", -1, 0, 1, 1 << 20, 0) + array([text(topic) + array([partition])])
    return push(port, connections, hostile.frame(hostile.FETCH, 4, body) * requests)


# --- what stays

def sessions_of_unknown_partitions(port, sessions=50, partitions=100_000):
    """Fetch v7: a full request that begins a session."""
    wanted = b"".join(struct.pack(">iqqi", index, 0, -1, 1) for index in range(partitions))
    topic = text("nowhere") + struct.pack(">i", partitions) + wanted
    body = struct.pack(">iiiibii", -1, 0, 1, 1, 0, 0, 0) + array([topic]) + array([])
    request = hostile.frame(hostile.FETCH, FETCH_SESSIONS_SINCE, body)
    staying, ids = [], []
    for _ in range(sessions):
        connection = hostile.connect(port)
        connection.sendall(request)
        ids.append(struct.unpack(">i", hostile.answer(connection)[6:10])[0])
        staying.append(connection)
    return staying, ids


def have_groups(port):
    """The first FindCoordinator makes the topic that groups live in."""
    wait_until(lambda: hostile.ask(port, hostile.frame(FIND_COORDINATOR, 0, text("g")))[:2] == b"\0\0",
               "a coordinator is found")
    wait_until(lambda: join_group(port, "first") != NOT_COORDINATOR, "it coordinates")


def commits_of_new_groups(port, topic, groups=100_000, connections=4, metadata="m" * 4000):
    """OffsetCommit v2 without a group membership: each makes a group that keeps an offset."""
    def commit(group):
        partition = struct.pack(">iq", 0, 1) + text(metadata)
        body = text(group) + struct.pack(">i", -1) + text("") + struct.pack(">q", -1)
        return hostile.frame(OFFSET_COMMIT, 2, body + array([text(topic) + array([partition])]))

    staying, errors = [hostile.connect(port) for _ in range(connections)], set()
    for first in range(0, groups, 50 * connections):
        for at, connection in enumerate(staying):
            connection.sendall(b"".join(commit(f"flood-{first + 50 * at + index}") for index in range(50)))
        for connection in staying:
            for _ in range(50):
                errors.add(struct.unpack(">h", hostile.answer(connection)[-2:])[0])
    return staying, errors


def join_group(port, group, client="honest"):
    """JoinGroup v4 without a member id: MEMBER_ID_REQUIRED (79) is the way in."""
    body = text(group) + struct.pack(">ii", 30_000, 30_000) + text("") + text("consumer")
    body += array([text("range") + struct.pack(">i", 0)])
    with hostile.connect(port) as connection:
        connection.sendall(hostile.frame(JOIN_GROUP, 4, body, client=client))
        return struct.unpack(">h", hostile.answer(connection)[4:6])[0]


def joins_with_large_names(port, connections=50, groups=100):
    """Client ids of 30 KB, which go into every member id."""
    body = struct.pack(">ii", 1_800_000, 30_000) + text("") + text("consumer")
    body += array([text("range") + struct.pack(">i", 0)])
    staying = []
    for at in range(connections):
        requests = [hostile.frame(JOIN_GROUP, 4, text(f"named-{at}-{index}") + body, client="c" * 30_000)
                    for index in range(groups)]
        staying.append(hostile.connect(port))
        staying[-1].sendall(b"".join(requests))
        for _ in requests:
            hostile.answer(staying[-1])
    return staying


# --- where from, and what it costs

@contextlib.contextmanager
def attackers_at(address):
    """Connections of hostile_load come from this address of the loopback."""
    connect = hostile.connect

    def connect_from(port):
        connection = socket.create_connection(("127.0.0.1", port), hostile.DEADLINE_SECONDS, source_address=(address, 0))
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return connection

    hostile.connect = connect_from
    try:
        yield
    finally:
        hostile.connect = connect


class Memory:
    """The resident memory of a process, and the most of it since the last look, in megabytes."""

    def __init__(self, pid):
        self.folder = f"/proc/{pid}"
        self.at_first = self.now()

    def field(self, name):
        with open(f"{self.folder}/status") as status:
            return next(int(line.split()[1]) / 1024 for line in status if line.startswith(name))

    def now(self):
        return self.field("VmRSS:")

    def growth(self):
        """The highest since the last call, above what there was at first."""
        most = self.field("VmHWM:")
        with open(f"{self.folder}/clear_refs", "w") as reset:
            reset.write("5")
        return most - self.at_first
