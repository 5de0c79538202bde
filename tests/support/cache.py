"""The tests' cache, which is outside the checkout. An entry's name is a checksum of what produced it."""

import functools
import hashlib
import os
import subprocess
from pathlib import Path

from support.folders import DIST, ROOT

# What every test depends on. The two lists pin the versions of Apache Kafka and of the clients.
COMMON_INPUTS = ("tests/conftest.py", "tests/support", "tests/conformance/pom.xml", "tests/clients/requirements.txt")
TOOLS = "java -version; go version; g++ --version; python3 --version; kcat -V; pkg-config --modversion rdkafka libpq"
# Such as KRAFTLAB_KILL_ROUNDS, before any test sets one. Paths differ between checkouts, and their content counts.
VARIABLES = sorted(
    (name, value)
    for name, value in os.environ.items()
    if (name == "CI" or name.startswith(("KRAFTLAB_", "LAB_"))) and not value.startswith("/")
)


def entry(kind, *inputs):
    """The path of an entry, which may not exist yet. None without a cache: only tests/run names one."""
    if not os.environ.get("KRAFTLAB_CACHE"):
        return None
    folder = Path(os.environ["KRAFTLAB_CACHE"], "results", kind)
    folder.mkdir(parents=True, exist_ok=True)
    return folder / hashlib.sha256(repr([tool_versions(), *inputs]).encode()).hexdigest()[:32]


def result_entry(kind, *inputs):
    """For what stands in for running a test. The long run takes no such entry.

    Ask again after the test, and store its result only if the entry is the same: a file may have changed meanwhile.
    """
    return None if os.environ.get("KRAFTLAB_LONG") else entry(kind, COMMON_CHECKSUM, VARIABLES, *inputs)


def broker_entry(kind, *inputs, unused=()):
    """For a result that also depends on the built broker and tools. A cached pass would hide a sanitizer's report."""
    if "ASAN_OPTIONS" in os.environ:
        return None
    built = checksum(DIST / "bin", DIST / "config", DIST / "libs", without=("kraftlab-console", *unused))
    return result_entry(kind, built, *inputs)


def count_as_cached(item, kind):
    item.user_properties.append(("cached", kind))


@functools.cache
def tool_versions():
    return subprocess.run(TOOLS, shell=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False).stdout


@functools.cache
def content_checksum(path, _changed_ns):
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def checksum(*paths, without=()):
    """Of these files and folders as they are now, but not of those that match a pattern of `without`."""

    def describe(path):
        if path.is_dir():
            skipped = ("__pycache__", ".*_cache", *without)
            return {one.name: describe(one) for one in sorted(path.iterdir()) if not any(map(one.match, skipped))}
        return path.exists() and (os.access(path, os.X_OK), content_checksum(path, path.stat().st_ctime_ns))

    return hashlib.sha256(repr([describe(ROOT / path) for path in paths]).encode()).hexdigest()


COMMON_CHECKSUM = checksum(*COMMON_INPUTS)  # now, while Python imports them
