"""The locks with which tests in different workers take turns."""

import fcntl
import signal
import tempfile
from concurrent.futures import ThreadPoolExecutor

from support.clusters import wait_until
from support.fixed_ports import machine_lock


def seconds_to_the_timeout():
    return signal.getitimer(signal.ITIMER_REAL)[0]


def test_a_tests_timeout_pauses_while_it_waits_for_a_lock(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))

    def wait_for_the_lock():
        with machine_lock("test", fcntl.LOCK_EX):
            return seconds_to_the_timeout()

    with ThreadPoolExecutor() as pool, machine_lock("test", fcntl.LOCK_EX):
        assert seconds_to_the_timeout() > 0
        waiting = pool.submit(wait_for_the_lock)
        wait_until(lambda: seconds_to_the_timeout() == 0, "the pause")
    assert waiting.result() > 0
