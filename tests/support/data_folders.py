"""A pytest plugin for the tests' data, which tests/run puts on a tmpfs (runner/data_folder.sh)."""

import shutil
import tempfile
from pathlib import Path

import pytest

FOLDERS_OF_PASSED_TESTS = pytest.StashKey()


@pytest.fixture
def disk_path():
    """In place of tmp_path, for a test of the disk."""
    with tempfile.TemporaryDirectory(prefix="disk-test-") as folder:
        yield Path(folder)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if report.when == "call" and report.passed and "tmp_path" in item.funcargs:
        item.config.stash.setdefault(FOLDERS_OF_PASSED_TESTS, []).append(item.funcargs["tmp_path"])
    return report


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item, nextitem):
    """Frees the memory once the fixtures of a file are gone. Each folder stays, so no other test gets its name."""
    result = yield
    if item.config.getoption("basetemp") and (nextitem is None or nextitem.path != item.path):
        folders = item.config.stash.get(FOLDERS_OF_PASSED_TESTS, [])
        while folders:
            folder = folders.pop()
            shutil.rmtree(folder, ignore_errors=True)  # tests/run removes what is write-protected
            folder.mkdir(exist_ok=True)
    return result
