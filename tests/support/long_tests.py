"""A pytest plugin for the marks `long` and `serial`. They alone decide what CI leaves to the long run."""

import os

import pytest

from support.subjects import concerns

GENEROUS_S = 60


def pytest_addoption(parser):
    parser.addoption("--lab", help="of the tests that name a lab, only those of this one; `all`: of every lab")
    parser.addoption("--for", help="only the long tests that concern this folder of the checkout")


def is_long(item):
    return any(item.get_closest_marker(name) for name in ("long", "serial"))


def pytest_collection_modifyitems(config, items):
    lab, folder = config.getoption("--lab"), config.getoption("--for")
    if lab not in (None, "all"):
        items[:] = [item for item in items if item.callspec.params["lab"] == lab]
    if folder:
        items[:] = [item for item in items if is_long(item) and concerns(item.nodeid, folder)]
    if not (lab or folder or os.environ.get("KRAFTLAB_LONG") or os.environ.get("KRAFTLAB_RECORD_KAFKA")):
        for item in filter(is_long, items):
            item.add_marker(pytest.mark.skip(reason="too slow for CI: ./lab test --long runs it"))


@pytest.fixture(params=["generous", pytest.param("strict", marks=pytest.mark.serial)])
def limit(request):
    """Makes two tests of one. limit(2) is 2 seconds in the serial test, and a generous deadline in the other."""

    def seconds_max(strict, generous=GENEROUS_S):
        return strict if request.param == "strict" else max(strict, generous)

    return seconds_max
