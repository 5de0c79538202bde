"""Lab 30 beyond its solutions: a suspended or slow program, a trial, and Apache Kafka."""

import json
import shutil

import pytest

from support import nodes
from support.folders import ROOT
from support.grading import grade, kraftlab

REFERENCE = ROOT / "labs/30_slow_calls/author/reference_python"


@pytest.mark.long
def test_a_program_that_is_suspended_during_the_held_call_passes(tmp_path):
    """The suspension begins before the program has seen another customer, and outlasts the hold of a running one."""
    main = shutil.copytree(REFERENCE, tmp_path / "program") / "main.py"
    counted = "            open_calls += 1\n"
    suspend = """            if order.message.offset() == 0:
                os.system(f"kill -STOP {os.getpid()}; sleep 10; kill -CONT {os.getpid()}")\n"""
    assert counted in main.read_text()
    main.write_text(main.read_text().replace(counted, counted + suspend))
    assert grade(tmp_path, "30", main.parent)[1]["outcome"] == "PASS"


@pytest.mark.long
def test_a_program_that_pauses_for_longer_than_the_hold_does_not_fail(tmp_path):
    """Its clients keep sending requests, so until the bank answers, it looks like a program that waits."""
    main = shutil.copytree(REFERENCE, tmp_path / "program") / "main.py"
    last = "    commit_orders()\n"
    pause = "    if len(orders) == 2 and orders[0].message.offset() == 0:\n        stopping.wait(10)\n"
    assert last in main.read_text()
    main.write_text(main.read_text().replace(last, last + pause))
    _, verdict = grade(tmp_path, "30", main.parent)
    assert verdict["outcome"] == "INCONCLUSIVE" and "did not wait for that answer" in json.dumps(verdict), verdict


@pytest.mark.long
def test_a_trial_has_no_kill_and_gets_the_held_answers(tmp_path):
    done = kraftlab(tmp_path, "try", "30", "--solution", REFERENCE)
    assert "topic paid (records: 18, from your program: 18)" in done.stdout, done.stdout


@pytest.mark.long
@pytest.mark.skipif(nodes.libs() is None, reason="needs Apache Kafka")
def test_calls_are_held_on_apache_kafka(tmp_path):
    done = kraftlab(tmp_path, "grade", "30", "--engine", "kafka", "--solution", REFERENCE)
    assert done.returncode == 0, done.stdout
