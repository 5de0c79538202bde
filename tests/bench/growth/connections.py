"""Open connections, each of which asks now and then."""

import contextlib
import functools
import resource
import socket
import struct

from transactions import started

from growth.cost import Cost, metered
from growth.row import Bench, Row

REQUESTS_EACH = 10
API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 0, -1)  # size, key, version, correlation id, no client id


def ask(connection: socket.socket) -> None:
    connection.sendall(API_VERSIONS)
    with connection.makefile("rb") as answer:
        [size] = struct.unpack(">i", answer.read(4))
        if answer.read(size)[4:6] != b"\0\0":
            raise RuntimeError("ApiVersions was answered with an error")


def connections(bench: Bench, count: int, records: bool = False) -> Cost:
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    if files_max < count + 100:
        raise RuntimeError(f"this process may not open {count} connections: ulimit -n")
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    started(bench, "ours", **({"kraftlab_live_path": bench.new_folder("live")} if records else {}))
    address = ("127.0.0.1", bench.server.port)
    with metered(bench.server.pid) as cost, contextlib.ExitStack() as stack:
        opened = []
        for _ in range(count):
            opened.append(stack.enter_context(socket.create_connection(address, timeout=60)))
            ask(opened[-1])
        for connection in opened * (REQUESTS_EACH - 1):
            ask(connection)
    return cost


ROWS = [
    Row("connections", "connections", 1_000, connections),
    Row("connections-recorded", "connections", 1_000, functools.partial(connections, records=True)),
]
