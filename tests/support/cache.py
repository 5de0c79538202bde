"""The tests' cache, which is outside the checkout. An entry's name is a checksum of what produced it."""

import functools
import hashlib
import os
import subprocess
from pathlib import Path

from support.folders import ROOT

# What every test depends on. The two lists pin the versions of Apache Kafka and of the clients.
COMMON_INPUTS = ("tests/conftest.py", "tests/support", "tests/conformance/pom.xml", "tests/clients/requirements.txt")
TOOLS = "java -version; go version; g++ --version; python3 --version; kcat -V; pkg-config --modversion rdkafka libpq"


def entry(kind, *inputs):
    """The path of an entry, which may not exist yet. None without a cache: only tests/run names one."""
    if not os.environ.get("KRAFTLAB_CACHE"):
        return None
    folder = Path(os.environ["KRAFTLAB_CACHE"], "results", kind)
    folder.mkdir(parents=True, exist_ok=True)
    return folder / hashlib.sha256(repr([tool_versions(), *inputs]).encode()).hexdigest()[:32]


def result_entry(kind, *inputs):
    """For what stands in for running a test. The long run takes no such entry."""
    return None if os.environ.get("KRAFTLAB_LONG") else entry(kind, checksum(*COMMON_INPUTS), *inputs)


def count_as_cached(item, kind):
    item.user_properties.append(("cached", kind))


@functools.cache
def tool_versions():
    return subprocess.run(TOOLS, shell=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False).stdout


@functools.cache
def checksum(*paths, without=()):
    """Of these files and folders of the checkout, but not of files and folders that match a pattern of `without`."""
    total = hashlib.sha256()

    def add(path):
        if any(path.match(pattern) for pattern in ("__pycache__", *without)):
            return
        if path.is_dir():
            for child in sorted(path.iterdir()):
                add(child)
        else:
            total.update(f"{path.relative_to(ROOT)} {os.access(path, os.X_OK)} {path.stat().st_size}\n".encode())
            total.update(path.read_bytes())

    for path in paths:
        add(ROOT / path)
    return total.hexdigest()
