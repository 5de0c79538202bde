"""Ports that cannot be chosen: the compose files publish 9092 to 9094, a run of lab 03 listens on them
on an address of its own, and one test holds 9093 on all addresses. So only one of these at a time,
whichever process its test runs in."""

import contextlib
import fcntl
import pathlib
import tempfile


@contextlib.contextmanager
def fixed_ports():
    with open(pathlib.Path(tempfile.gettempdir()) / "kraftlab-fixed-ports.lock", "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield
