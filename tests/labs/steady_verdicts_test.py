"""A verdict depends on what a program does: not on its source text, on when it errs, or on luck."""

import json
import shutil

from support.folders import ROOT
from support.grading import grade, kraftlab

REFERENCE = ROOT / "labs/02_first_program/author/reference_python"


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
