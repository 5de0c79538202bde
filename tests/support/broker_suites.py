"""A pytest plugin that caches the passes of the broker's suites, which no change to the labs can break.

The unit is a whole file, because its tests share nodes. A file with a failed or skipped test is not cached.
Nor is a file that imports ROOT, with which it reads sources or documents.
"""

import collections
import hashlib

import pytest

from support import cache
from support.folders import BUILD

SUITES = ("clients/", "conformance/", "faults/", "twin/")
PROGRAMS = [BUILD / name for name in ("kafka-first-tools", "log-files", "protocol-schema-dump")]
UNUSED = ("tests/labs", "tests/console", "tests/compose", "tests/unit", "tests/sim", "*.md")
ENTRY = pytest.StashKey()
not_passed = collections.defaultdict(set)  # by entry: the tests that it still waits for
spoiled = set()  # entries


def entry_of_inputs():
    return cache.broker_entry(
        "suites", cache.checksum(*PROGRAMS, "tests", without=UNUSED), unused=["kraftlab-registry"]
    )


def pytest_collection_finish(session):
    if session.config.getoption("keyword"):
        return  # a test that is asked for by name runs
    files = collections.defaultdict(list)
    for item in session.items:
        if item.nodeid.startswith(SUITES) and not any(map(item.get_closest_marker, ("long", "timing"))):
            files[item.path].append(item)
    inputs = entry_of_inputs() if files else None
    for items in files.values():
        if inputs is None or hasattr(items[0].module, "ROOT"):
            continue
        names = [item.nodeid for item in items]
        entry = inputs.with_suffix(f".{hashlib.sha256(repr(names).encode()).hexdigest()[:16]}")
        not_passed[entry].update(names)
        for item in items:
            item.stash[ENTRY] = entry


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    entry = item.stash.get(ENTRY, None)
    if entry and entry.exists():
        item.stash[ENTRY] = None
        cache.count_as_cached(item, "tests of the unchanged broker")
        pytest.skip("its file passed with the same inputs")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    entry = item.stash.get(ENTRY, None)
    if report.failed or (report.skipped and "cached" not in dict(item.user_properties)):
        spoiled.add(entry)
    if entry and report.when == "teardown" and entry not in spoiled:
        not_passed[entry].remove(item.nodeid)
        if not not_passed[entry] and entry.with_suffix("") == entry_of_inputs():
            entry.touch()
    return report
