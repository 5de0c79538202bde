"""What the fixture kafka_broker costs a test: runs the sample project's 100 tests, one at a time.

usage: PYTHON tests/bench/fixture.py

PYTHON needs pytest and confluent-kafka. If it has kraftlab's wheel, that is measured; else this checkout.
"""

import os
import resource
import statistics
import sys
import tempfile
from collections import defaultdict
from pathlib import Path

import pytest

PYTHON_FOLDER = Path(__file__).resolve().parents[2] / "labs/python"
TARGET_MS = 100


class FixtureTimes:
    def __init__(self):
        self.ms = defaultdict(float)

    def pytest_runtest_logreport(self, report):
        if report.when != "call":
            self.ms[report.nodeid] += report.duration * 1000


def folders_of_brokers():
    return {path for parent in ("/dev/shm", tempfile.gettempdir()) for path in Path(parent).glob("kraftlab-??????")}


def main():
    sys.path.append(str(PYTHON_FOLDER))
    sys.dont_write_bytecode = True
    os.environ["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    times = FixtureTimes()
    before = folders_of_brokers()
    options = ["-q", "-p", "kraftlab.pytest_plugin", "-p", "no:cacheprovider", str(PYTHON_FOLDER / "example")]
    if pytest.main(options, plugins=[times]) != 0:
        return 1
    left = len(folders_of_brokers() - before)
    ms = sorted(times.ms.values())
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    print(f"setup and teardown of {len(ms)} tests: mean {statistics.mean(ms):.0f} ms (target: under {TARGET_MS}),")
    print(f"  median {statistics.median(ms):.0f} ms, slowest {ms[-1]:.0f} ms")
    print(f"CPU time of all processes but pytest: {(used.ru_utime + used.ru_stime) * 1000 / len(ms):.0f} ms a test")
    print(f"folders left: {left}")
    return 0 if statistics.mean(ms) < TARGET_MS and left == 0 else 1


if __name__ == "__main__":
    sys.exit(main())
