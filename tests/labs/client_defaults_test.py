"""Each column of notes/client_defaults.md has the values that its client reports."""

import ctypes
import os
import re
import subprocess

import confluent_kafka
import pytest

from support.folders import ROOT
from support.grading import skip_without

HEAD, _, *ROWS = (
    line.strip("| ").split(" | ")
    for line in (ROOT / "notes/client_defaults.md").read_text().splitlines()
    if line.startswith("|")
)
SETTINGS = [row[0].strip("`") for row in ROWS]
# Where murmur2 puts four keys among three partitions, as notes/keys.md shows.
KEYS, MURMUR2 = ("anna", "boris", "carla", "dmitri"), "1120"
SYNONYMS = {("acks", "-1"): "all", ("auto.offset.reset", "largest"): "latest", ("partitioner", MURMUR2): "murmur2"}


def check_column(client, version, reported):
    column = HEAD.index(f"{client} {'.'.join(version.split('.')[:2])}")
    written = {row[0].strip("`"): row[column].split("`")[1] for row in ROWS if row[column] != "—"}
    assert written == {name: SYNONYMS.get((name, value), value) for name, value in reported.items() if name in SETTINGS}


def properties(text):
    return dict(line.split("=", 1) for line in text.splitlines())


def test_librdkafka():
    library = ctypes.CDLL(confluent_kafka.cimpl.__file__)
    reported = {}
    for kind in ("rd_kafka_topic_conf", "rd_kafka_conf"):  # a global setting wins over a topic's "inherit"
        new = library[f"{kind}_new"]
        new.restype = ctypes.c_void_p
        defaults = ctypes.c_void_p(new())
        for name in SETTINGS:
            value, size = ctypes.create_string_buffer(100), ctypes.c_size_t(100)
            if library[f"{kind}_get"](defaults, name.encode(), value, ctypes.byref(size)) == 0:
                reported[name] = value.value.decode()
        library[f"{kind}_destroy"](defaults)
    check_column("librdkafka", confluent_kafka.libversion()[0], reported)


@pytest.mark.long
def test_java(java_tools):
    reported = properties(java_tools.check(java_tools.program("labs/client_defaults/ClientDefaults.java"), *KEYS))
    check_column("Java", reported["version"], reported)


@pytest.mark.long
def test_franz_go(compiled):
    skip_without("go")
    program = subprocess.check_output(
        [ROOT / "labs/runtime/bin/lab-go", "main.go"],
        cwd=ROOT / "tests/labs/client_defaults",
        env=dict(os.environ, LAB_CACHE=str(compiled)),
        text=True,
    )
    version = re.search(r"franz-go v(\S+)", (ROOT / "labs/runtime/go/go.mod").read_text())[1]
    check_column("franz-go", version, properties(subprocess.check_output([program.strip(), *KEYS], text=True)))
