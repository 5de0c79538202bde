"""Ports that cannot be chosen: the compose files publish 9092 to 9094, a run of lab 03 listens on them
on an address of its own, and one test holds 9093 on all addresses. So only one of these at a time,
whichever process its test runs in."""

import contextlib
import fcntl
import pathlib
import signal
import tempfile


@contextlib.contextmanager
def machine_lock(name, mode):
    with open(pathlib.Path(tempfile.gettempdir()) / f"kraftlab-{name}.lock", "w") as file:
        # The test that has the lock may take minutes, which do not count towards this test's timeout.
        timeout = signal.setitimer(signal.ITIMER_REAL, 0)
        fcntl.flock(file, mode)
        if any(timeout):
            signal.setitimer(signal.ITIMER_REAL, *timeout)
        yield


def fixed_ports():
    return machine_lock("fixed-ports", fcntl.LOCK_EX)


def networks(changes):
    """Chromium drops its requests whenever Docker adds a network to the machine, or removes one."""
    return machine_lock("networks", fcntl.LOCK_EX if changes else fcntl.LOCK_SH)
