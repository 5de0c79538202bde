"""connect-standalone.sh, as Apache Kafka's quickstart uses it. Lab 24 and notes/connect.md run the other script."""

import os
import subprocess

import pytest

from support import nodes
from support.clusters import wait_until
from support.folders import DIST
from support.grading import skip_without

SCRIPT = DIST / "bin/connect-standalone.sh"


@pytest.mark.long
def test_the_quickstart_copies_a_file(tmp_path, compiled):
    skip_without("java")
    [port] = nodes.free_ports(1)
    copy = tmp_path / "test.sink.txt"
    (tmp_path / "test.txt").write_text("foo\nbar\n")
    with nodes.Kraftlab(tmp_path / "broker") as node:
        own = f"bootstrap.servers={node.bootstrap}\nlisteners=http://127.0.0.1:{port}\n"
        own += "offset.storage.file.filename=offsets\n"
        (tmp_path / "worker.properties").write_text((DIST / "config/connect-standalone.properties").read_text() + own)
        connectors = [DIST / f"config/connect-file-{end}.properties" for end in ("source", "sink")]
        environment = os.environ | {"LAB_CACHE": str(compiled)}
        with subprocess.Popen([SCRIPT, "worker.properties", *connectors], cwd=tmp_path, env=environment) as worker:
            try:
                wait_until(lambda: copy.exists() and copy.read_text() == "foo\nbar\n", "no copy", timeout=120)
            finally:
                worker.kill()


def test_without_arguments_it_says_what_it_takes():
    done = subprocess.run([SCRIPT], text=True, capture_output=True, check=False)
    assert done.returncode == 1 and "[-daemon] connect-standalone.properties" in done.stdout
