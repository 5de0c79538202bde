"""kraftlab's command-line tools, called like those of java_tools.py, or left running."""

import contextlib
import json
import subprocess

from support import nodes
from support.cluster_metadata import await_topic
from support.java_tools import Ended


def run(tool, *arguments, stdin="", timeout=120):
    ended = nodes.tool(f"{tool}.sh", *arguments, stdin=stdin, timeout=timeout)
    return Ended(ended.returncode, ended.stdout, ended.stderr)


def check(tool, *arguments, **options):
    ended = run(tool, *arguments, **options)
    assert ended.code == 0, ended.out + ended.err
    return ended.out


def properties(*settings, option="--command-property"):
    return [word for setting in settings for word in (option, setting)]


def create_topic(bootstrap, topic, *options):
    check("kafka-topics", "--bootstrap-server", bootstrap, "--create", "--topic", topic, *options)
    await_topic(bootstrap, topic)


@contextlib.contextmanager
def running(command, **streams):
    """A process that is killed at the end of the block. A word as `command[0]` that begins with kafka- is a tool."""
    program = nodes.dist() / f"bin/{command[0]}.sh" if command[0].startswith("kafka-") else command[0]
    with subprocess.Popen([program, *map(str, command[1:])], text=True, **streams) as process:
        try:
            yield process
        finally:
            process.kill()


def events_in(file):
    """The whole lines that a verifiable tool has written."""
    return [json.loads(line) for line in file.read_text().split("\n")[:-1]]
