"""A pytest plugin that distributes the tests over the workers, and measures their CPU time."""

import os

import pytest

# These take minutes, so they start first. The summary of tests/run names the slowest files.
FIRST = (
    "compose/",
    "twin/",
    "released/",
    "labs/notes_test.py",
    "conformance/boot_test.py",
    "faults/hostile_table_test.py",
)
# The browser has to wait for Docker (support/fixed_ports.py). The solutions are many short tests, which fill the gaps.
LAST = ("console/", "labs/solutions_test.py")
# All workers share these files, which grade many programs. On one worker, each would take an hour or more.
SPREAD = (
    "labs/engine_test.py",
    "labs/mutants_test.py",
    "labs/slow_programs_test.py",
    "labs/solutions_test.py",
    "labs/steady_verdicts_test.py",
)
CPU_AT_START = pytest.StashKey()


def rank(item):
    order = (*FIRST, None, *LAST)
    return next((at for at, start in enumerate(order) if start and item.nodeid.startswith(start)), len(FIRST))


def scope_of(name):
    """The tests of one scope run on one worker: they share fixtures, a Docker engine or ports."""
    if name.startswith("compose/") or (name.startswith("labs/solutions_test.py") and "[03-" in name):
        return "compose"
    return name if name.startswith(SPREAD) else name.partition("::")[0]


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    items.sort(key=rank)


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config, log):
    from xdist.scheduler import LoadScopeScheduling

    class Scheduling(LoadScopeScheduling):
        _split_scope = staticmethod(scope_of)

    return Scheduling(config, log) if config.getvalue("dist") == "loadscope" else None


def cpu_seconds():
    """Of this worker, and of its child processes that have exited."""
    return sum(os.times()[:4])


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    item.stash[CPU_AT_START] = cpu_seconds()
    return (yield)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item, call):
    if call.when == "teardown":
        item.user_properties.append(("cpu", round(cpu_seconds() - item.stash[CPU_AT_START], 2)))
