"""The stock clients. Each is a program in readers/ that does many reads at once, a new consumer for each.

Its input is one JSON object: bootstrap, patience_ms, concurrency, and reads, each with an id and the fields of Read.
It prints a line of JSON for each read: id, records and end. A record is [offset, timestamp, CRC-32 of the key,
CRC-32 of the value, number of headers]. The end is "complete", "hangs", or "raises" and the error.
"""

import fcntl
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
from typing import NamedTuple

from support import nodes

READERS = pathlib.Path(__file__).with_name("readers")
PYTHON_CLIENTS = ("librdkafka", "kafka-python", "aiokafka")
GO_CLIENTS = ("kafka-go", "franz-go", "sarama")
NAMES = ("java", *PYTHON_CLIENTS, "kafkajs", *GO_CLIENTS)
PATIENCE_MS = 20_000
CONCURRENCY = 8


class MissingClientError(Exception):
    """A client cannot be built here; the message says what to install."""


class Read(NamedTuple):
    topic: str
    partition: int
    committed: bool
    start: int
    last: int  # the offset of the record that completes the read


def state_folder():
    return pathlib.Path(os.environ.get("KRAFTLAB_STATE") or READERS.parents[2] / ".lab") / "twin"


def build(program, needs, command, **options):
    if shutil.which(program) is None:
        raise MissingClientError(f"{program} is not installed: install {needs}")
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    if done.returncode != 0:
        output = (done.stdout + done.stderr)[-1000:]
        raise MissingClientError(f"{program} failed. It needs {needs}, and the network once:\n{output}")


def prepare_go(folder, package="."):
    """With Go's usual caches and flags, so that the linter and the labs share what is compiled."""
    mode = folder / "config/go/telemetry/mode"
    mode.parent.mkdir(parents=True, exist_ok=True)
    mode.write_text("off")
    config = pathlib.Path(os.environ.get("XDG_CONFIG_HOME") or pathlib.Path.home() / ".config")
    variables = {"GOENV": config / "go/env", **os.environ}  # the user's settings, such as a proxy, still hold
    variables["XDG_CONFIG_HOME"] = folder / "config"  # where Go finds that its telemetry is off
    command = ["go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", folder / "go-readers", package]
    build("go", "Go 1.27 or later (https://go.dev/dl)", command, cwd=READERS / "go", env=variables)
    return [folder / "go-readers"]


def prepare_kafkajs(folder):
    source, target = READERS / "kafkajs", folder / "kafkajs"
    script = 'source "$0" && install_node_packages "$1" "$2"'
    command = ["bash", "-c", script, READERS.parents[1] / "support/install.sh", source, target]
    build("npm", "Node.js 26 or later and npm (https://nodejs.org)", command)
    return ["node", shutil.copy(source / "read.js", target)]


def prepare(name):
    """The command that runs a client. It is built in the state folder."""
    if name in PYTHON_CLIENTS:
        return [sys.executable, READERS / "read.py", name]
    folder = state_folder()
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if name in GO_CLIENTS:
            return [*prepare_go(folder), name]
        if name == "kafkajs":
            return prepare_kafkajs(folder)
        nodes.compile_java("twin/readers/java/Read.java", folder / "java")
        return nodes.java("Read", classes=folder / "java")


class Clients:
    def __init__(self, commands):
        self.commands, self.names = commands, tuple(commands)

    def only(self, *names):
        return Clients({name: command for name, command in self.commands.items() if name in names})

    def read(self, name, node, reads, patience_ms=PATIENCE_MS):
        """The records and the end of each Read."""
        plan = {"bootstrap": node.bootstrap, "patience_ms": patience_ms, "concurrency": CONCURRENCY}
        plan["reads"] = [{"id": number, **read._asdict()} for number, read in enumerate(reads)]
        timeout_s = 300 + len(reads) / CONCURRENCY * patience_ms / 1000 * 2
        done = nodes.run(self.commands[name], stdin=json.dumps(plan), timeout=timeout_s)
        results = {result["id"]: result for result in map(json.loads, done.stdout.splitlines())}
        outcomes = {
            number: (one["records"], re.sub(r"127\.0\.0\.1:\d+", "ADDRESS", one["end"]))
            for number, one in results.items()
        }
        missing = [number for number in range(len(reads)) if number not in results]
        if missing and not done.stderr.startswith("panic:"):
            raise RuntimeError(f"{name} ended with status {done.returncode} on {node.name}:\n{done.stderr[-3000:]}")
        if missing and len(reads) == 1:
            return [([], "raises " + done.stderr.splitlines()[0])]
        # A panic in a Go client's own goroutine ends all reads. Halving finds the one that caused it.
        for half in (missing[: len(missing) // 2], missing[len(missing) // 2 :]):
            if half:
                again = self.read(name, node, [reads[number] for number in half], patience_ms)
                outcomes |= zip(half, again, strict=True)
        return [outcomes[number] for number in range(len(reads))]
