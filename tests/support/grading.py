"""The labs and their solutions, the program `kraftlab`, and its verdicts."""

import contextlib
import functools
import importlib.util
import json
import os
import re
import shutil
import subprocess

import pytest

from support import nodes, postgres
from support.fixed_ports import fixed_ports
from support.folders import BUILD, ROOT
from support.learner import environment_of
from support.solutions import labs_in

LABS = labs_in(ROOT)
RUN_SECONDS = 350  # a little more than the longest time limit of a lab


@functools.cache
def timed_rules():
    """On a busy machine, a run that breaks one of these is INCONCLUSIVE instead of FAIL."""
    return subprocess.check_output([BUILD / "model-probe", "timed-rules"], text=True).split()


def has_timed_rule(lab):
    return any(rule.startswith(f"{lab}.") for rule in timed_rules())


def languages_of(folder):
    return sorted(file.stem for file in folder.glob("*.po"))


def skip_without(needs):
    if needs.startswith("python:"):
        if importlib.util.find_spec(needs.removeprefix("python:")) is None:
            pytest.skip(f"{needs} is not installed")
    elif needs == "postgresql":
        if postgres.programs() is None:
            pytest.skip("PostgreSQL is not installed")
    elif needs in ("java", "kafka-jars"):  # lab-java takes its jars from there, so no test needs a network
        if nodes.libs() is None or not shutil.which("javac"):
            pytest.skip("Apache Kafka's jars or javac are not installed")
    elif needs and not shutil.which(needs):
        pytest.skip(f"{needs} is not installed")


@functools.cache
def why_no_sandbox():
    """Why this machine cannot run a program in a sandbox; "" if it can. A container often cannot."""
    if not shutil.which("bwrap"):
        return "bubblewrap is not installed"
    probe = subprocess.run(
        [
            "bwrap",
            *([] if os.geteuid() == 0 else ["--unshare-user"]),
            "--unshare-pid",
            "--unshare-net",
            "--unshare-uts",
            "--unshare-ipc",
            "--ro-bind",
            "/",
            "/",
            "--proc",
            "/proc",
            "--dev",
            "/dev",
            "--tmpfs",
            "/tmp",
            "true",
        ],
        text=True,
        capture_output=True,
        timeout=60,
    )
    return "" if probe.returncode == 0 else f"this machine does not allow a sandbox: {probe.stderr.strip()}"


def skip_without_sandbox():
    if why_no_sandbox():
        pytest.skip(why_no_sandbox())


def kraftlab(state, *arguments, timeout=180):
    listens = arguments[:2] == ("grade", "03")
    with fixed_ports() if listens else contextlib.nullcontext():
        return subprocess.run(
            [BUILD / "kraftlab", *arguments], env=environment_of(state), text=True, capture_output=True, timeout=timeout
        )


def grade(state, lab, folder, seed=None, cache=None, timeout=180):
    if cache is not None and not (state / "compiled").exists():
        (state / "compiled").symlink_to(cache)
    extra = ["--seed", str(seed)] if seed is not None else []
    done = kraftlab(state, "grade", lab, "--json", "--solution", str(folder), *extra, timeout=timeout)
    assert done.stdout, done.stderr
    return done.returncode, json.loads(done.stdout)


def verdicts_in(text):
    """The JSON documents that `grade --json --runs N` prints one behind the other."""
    decoder, at = json.JSONDecoder(), 0
    while at < len(text.rstrip()):
        verdict, at = decoder.raw_decode(text, at)
        at += 1  # its newline
        yield verdict


def check_verdict(verdict, solution):
    saw = next((f"{f['rule']}: {f['saw']}" for f in verdict["findings"] if f["outcome"] == "FAIL"), "")
    detail = (
        f"{verdict['outcome']} {saw or verdict['trouble']} (seed {verdict['seed']})\n{json.dumps(verdict, indent=1)}"
    )
    for finding in verdict["findings"]:
        named = {int(frame) for frame in re.findall(r"\b[Ff]rames? (\d+)", finding["saw"])} - {0}
        assert named <= set(finding["frames"]), f"a frame is named, but not as a Frame: {detail}"
    if solution["expect"] == "pass":
        assert verdict["outcome"] == "PASS", detail
        return
    assert verdict["outcome"] == "FAIL", detail
    failed = next(f for f in verdict["findings"] if f["outcome"] == "FAIL")
    assert failed["rule"] == solution.get("rule", failed["rule"]), detail
    assert failed["saw"] and failed["expected"], detail
    assert solution.get("says", "") in f"{failed['saw']}\n{failed['advice']}", detail
