"""A pytest plugin that caches Apache Kafka's side of a test that runs on both brokers.

That side shows that the test expects what Apache Kafka does, so a change to kraftlab cannot break it. Its pass is
cached if neither the test nor its fixtures started any program but those of FOREIGN_PROGRAMS.
"""

import sys
from pathlib import Path

import pytest

from support import cache, nodes

FOREIGN_PROGRAMS = {"java", "javac", "keytool", "openssl", "kcat"}
KIND = "Apache Kafka's side"
ENTRY = pytest.StashKey()
other_programs = []  # that the current test has started
fixtures_with_other_programs = set()


def note_program(event, arguments):
    if event in ("subprocess.Popen", "os.system") and Path(str(arguments[0])).name not in FOREIGN_PROGRAMS:
        other_programs.append(arguments[0])


sys.addaudithook(note_program)


def entry_of(item):
    parameters = item.callspec.params.values() if hasattr(item, "callspec") else ()
    if not any(value is nodes.ApacheKafka or value == "kafka" for value in parameters):
        return None
    suite = item.path.relative_to(item.config.rootpath).parts[0]
    return cache.result_entry("kafka", item.nodeid, cache.checksum(f"tests/{suite}", "tests/conformance/java"))


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    entry = item.stash[ENTRY] = entry_of(item)
    if entry and entry.exists():
        cache.count_as_cached(item, KIND)
        pytest.skip("it passed with the same inputs")
    other_programs.clear()


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(fixturedef):
    before = len(other_programs)
    fixtures_with_other_programs.discard(fixturedef.argname)  # that was for another parameter
    value = yield
    if len(other_programs) > before:
        fixtures_with_other_programs.add(fixturedef.argname)
    return value


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if not report.passed or other_programs or fixtures_with_other_programs.intersection(item.fixturenames):
        item.stash[ENTRY] = None
    if report.when == "teardown" and item.stash.get(ENTRY, None) and item.stash[ENTRY] == entry_of(item):
        item.stash[ENTRY].touch()
    return report
