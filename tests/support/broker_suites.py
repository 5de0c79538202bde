"""A pytest plugin that caches the passes of the broker's suites, which no change to the labs can break.

The unit is a whole file, because its tests share nodes. A file with a failed or skipped test is not cached.
"""

import collections
import os

import pytest

from support import cache
from support.folders import ROOT

SUITES = ("clients/", "conformance/", "faults/", "twin/")
INPUTS = ("CMakeLists.txt", "CMakePresets.json", "lab", "protocol", "broker", "labs", "tests", "notes/manual")
UNUSED = ("labs/[0-9]*", "labs/grader", "labs/console", "labs/testing", "tests/labs", "tests/console", "tests/unit")
VARIABLES = ("KRAFTLAB_SEED", "CXX")
ENTRY = pytest.StashKey()
not_passed = collections.defaultdict(set)  # by entry: the tests that it still waits for
spoiled = set()  # entries


def pytest_collection_finish(session):
    if session.config.getoption("keyword"):
        return  # a test that is asked for by name runs
    files = collections.defaultdict(list)
    for item in session.items:
        if item.nodeid.startswith(SUITES) and not any(map(item.get_closest_marker, ("long", "timing"))):
            files[item.path].append(item)
    for items in files.values():
        inputs = cache.checksum(*(name for name in INPUTS if (ROOT / name).exists()), without=(*UNUSED, ".*_cache"))
        names = [item.nodeid for item in items]
        entry = cache.result_entry("suites", inputs, names, *map(os.environ.get, VARIABLES))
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
        if not not_passed[entry]:
            entry.touch()
    return report
