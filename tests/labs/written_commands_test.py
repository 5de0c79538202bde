"""The commands of the README and of each "By hand" section work as written, after ./lab up. Only the ports differ."""

import contextlib
import os
import re
import shutil
import signal
import subprocess

import pytest

from support import nodes
from support.engines import ENGINES, lab_on
from support.folders import ROOT
from support.grading import skip_without
from support.written_commands import script_of

BY_HAND = {path.parent.name[:2]: path for path in ROOT.glob("labs/*/README.md") if "## By hand" in path.read_text()}
SHOP_HAS_BEGUN = "repeat '(?i)shop' 'kafka-transactions.sh --bootstrap-server $BOOTSTRAP list'\n"


@pytest.fixture
def lab(request, tmp_path):
    made = lab_on(getattr(request, "param", "kraftlab"), tmp_path)
    request.addfinalizer(lambda: made("down"))
    made.port = nodes.free_block(10)
    assert made("up", "--port", str(made.port)).returncode == 0
    yield made
    made("cluster", "reset", "--yes")


def follow(lab, script):
    script = re.sub(r"\b909[234]\b", lambda port: str(lab.port + int(port[0]) - 9092), script)
    script = script.replace("./lab ", '"$LAB" ').replace(":8083", f":{lab.port + 9}")
    lab.options["env"] |= {"LAB": str(ROOT / "lab"), "CI": "true", "REST_PORT": str(lab.port + 9)}
    with open(lab.state / "output", "w") as output:
        shell = subprocess.Popen(
            ["bash", "-c", script], cwd=lab.state, stdout=output, stderr=output, start_new_session=True, **lab.options
        )
    try:
        return shell.wait(), (lab.state / "output").read_text()
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)


def test_the_readme_takes_a_lab_and_connects_a_client(lab):
    skip_without("kcat")
    status, output = follow(lab, script_of(ROOT / "README.md", "Follow the course"))
    assert status == 1 and "topic more-cities (records: 12" in output and "→ 1. Create the topic" in output, output
    status, output = follow(lab, script_of(ROOT / "README.md", "Connect a client"))
    assert status == 0 and "hello" in output.splitlines(), output


def test_the_readme_searches_faults(lab):
    skip_without("kcat")
    (lab.state / "my-test.sh").write_text('#!/bin/sh\necho one | kcat -P -b "$BOOTSTRAP" -t orders\n')
    (lab.state / "my-test.sh").chmod(0o755)
    status, output = follow(lab, script_of(ROOT / "README.md", "Test your own service"))
    assert status == 1 and "BROKEN" in output, output


@pytest.mark.parametrize("number", sorted(BY_HAND))
def test_a_translation_has_the_same_commands(number):
    texts = [file.read_text() for file in BY_HAND[number].parent.glob("README*.md")]
    assert len({tuple(re.findall(r"(?ms)^```sh\n.*?^```", text)) for text in texts}) == 1


@pytest.mark.timeout(900)
@pytest.mark.parametrize("lab", ENGINES, indirect=True)
@pytest.mark.parametrize("number", sorted(BY_HAND))
def test_by_hand(lab, number):
    script, solutions = script_of(BY_HAND[number], "By hand"), BY_HAND[number].parent / "author"
    if number == "24":
        skip_without("java")
        shutil.copytree(solutions / "reference_sh", lab.state / "work/24-connect")
    elif number == "26":
        shutil.copytree(solutions / "reference_python", lab.state / "work/26-shop")
        script += SHOP_HAS_BEGUN
    status, output = follow(lab, script)
    assert status == 0, output
    if number == "15":  # its text leaves out the results that the learner predicts
        assert "single:0:1\n" in output and "not created\n" in output, output
    assert "A cluster is running" not in lab("down").stdout
