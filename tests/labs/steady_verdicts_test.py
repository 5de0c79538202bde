"""A verdict depends on what a program does: not on its source text, on when it errs, or on luck."""

import json
import re
import shutil
import subprocess

import pytest

from support.folders import ROOT
from support.grading import LABS, check_verdict, grade, kraftlab
from support.solutions import folder_of

REFERENCE = ROOT / "labs/02_first_program/author/reference_python"
# Only a timer, a timeout or a number of attempts tells these solutions from correct ones.
WITH_A_TIMER = {
    "10": ["wrong_long_session", "wrong_unchecked_flush"],
    "11": ["wrong_gives_up_after_ten_attempts"],
    "17": [
        "wrong_auto_commit_stays_on",
        "wrong_short_commit_interval",
        "wrong_short_flush",
        "wrong_stuck_after_a_rejection",
    ],
    "20": ["wrong_auto_commit_stays_on", "wrong_unchecked_flush"],
    "22": ["wrong_auto_commit_stays_on", "wrong_catches_every_exception", "wrong_unchecked_flush"],
    "26": ["wrong_reads_aborted_payments", "wrong_restores_three_topics_until_an_empty_poll"],
    "29": ["wrong_waits_for_an_empty_poll"],
}


def program(folder, script):
    """The reference is in a subfolder, and the script starts it as `solve`."""
    shutil.copytree(REFERENCE, folder / "shop")
    (folder / "run").write_text(f"#!/bin/sh\nsolve() {{ lab-python shop/main.py; }}\n{script}\n")
    (folder / "run").chmod(0o755)
    return folder


def test_a_program_may_wait_at_the_end_and_rewind_in_a_module(tmp_path):
    folder = program(tmp_path / "program", "solve")
    main = folder / "shop/main.py"
    wait = (
        "consumer.assign([TopicPartition('payments', 0, -1)]); consumer.poll(9); consumer.poll(4); consumer.unassign()"
    )
    before, after = main.read_text().split("consumer.subscribe")
    main.write_text(f"from confluent_kafka import TopicPartition\n{before}{wait}\nconsumer.subscribe{after}")
    assert grade(tmp_path, "02", folder)[1]["outcome"] == "PASS"


def test_a_mistake_after_a_pause_still_fails(tmp_path):
    late = "solve; sleep 4; echo again | kafka-console-producer.sh --bootstrap-server $BOOTSTRAP --topic orders"
    assert grade(tmp_path, "02", program(tmp_path / "program", late))[1]["outcome"] == "FAIL"


def test_files_that_have_failed_must_confirm_their_pass(tmp_path):
    unlucky = tmp_path / "unlucky"
    unlucky.touch()
    program(
        tmp_path / "work/02-first-program",
        f"case ${{LAB_DATA##*/runs/}} in *-7/* | *-7-*) [ -e {unlucky} ] && exit;; esac; solve",
    )

    def graded(seed):
        done = kraftlab(tmp_path, "grade", "02", "--json", "--seed", str(seed))
        is_recorded = "passed\t02" in (tmp_path / "progress.tsv").read_text()
        return json.loads(done.stdout)["outcome"], done.stderr.count("have failed before"), is_recorded

    assert graded(7) == ("FAIL", 0, False)
    assert graded(20) == ("FAIL", 1, False)
    unlucky.unlink()
    assert graded(20) == ("PASS", 3, True)


@pytest.mark.long
@pytest.mark.timeout(420)
@pytest.mark.parametrize("number, name", [(number, name) for number, names in WITH_A_TIMER.items() for name in names])
@pytest.mark.parametrize("pause_s", [0, 3])
@pytest.mark.parametrize("seed", [1, 2, 3], indirect=True)
def test_a_verdict_does_not_depend_on_the_phase_of_a_timer(number, name, pause_s, seed, tmp_path):
    """The pause comes after the clients exist, because their timers start then."""
    [(folder, lab)] = [(folder, lab) for folder, lab in LABS if lab["id"] == number]
    [solution] = [one for one in lab["solutions"] if one["path"].removesuffix(".patch") == f"author/{name}"]
    source = folder / solution["path"]
    copy = shutil.copytree(folder_of(source), tmp_path / "program")
    if source.is_file():
        subprocess.run(["patch", "--silent", "-p1", "-i", source], cwd=copy, check=True)
    pause = f"\\g<1>__import__('time').sleep({pause_s})\n\\g<0>"
    loop = r"(?m)^( *)(consumer\.(subscribe|assign|partitions_for_topic)\()"
    text, count = re.subn(loop, pause, (copy / "main.py").read_text(), count=1)
    assert count == 1
    (copy / "main.py").write_text(text)
    check_verdict(grade(tmp_path, number, copy, seed=seed, timeout=400)[1], solution)
