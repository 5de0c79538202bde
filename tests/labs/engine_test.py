"""The labs on Apache Kafka itself, through our recording proxy: a reference of each passes, and a
wrong solution fails on the same rule as on our broker. All share one Kafka, which is emptied before
each run; but for lab 03, whose Kafka is what the learner's compose file says."""

import json
import lzma
import subprocess
from pathlib import Path

import pytest

from support import grading, nodes
from support.folders import BUILD
from support.solutions import name_of

NEEDS_OUR_CLOCK = "06"
ONE_NODE = [(folder, lab) for folder, lab in grading.LABS
            if lab["id"] <= "12" and lab["id"] != NEEDS_OUR_CLOCK]

pytestmark = [pytest.mark.skipif(nodes.libs() is None, reason="needs Apache Kafka"),
              pytest.mark.timeout(60 + grading.RUN_SECONDS)]


@pytest.fixture(scope="module")
def scratch(tmp_path_factory):
    with nodes.ApacheKafka(tmp_path_factory.mktemp("kafka"),
                           {"group.initial.rebalance.delay.ms": 0,
                            "group.min.session.timeout.ms": 500}) as kafka:  # as lab 10 has it
        yield kafka.bootstrap


def first(folder, lab, expect):
    """The first of the author's solutions of that kind that can run here."""
    for solution in lab["solutions"]:
        if solution["path"].startswith("author/") and solution["expect"] == expect:
            try:
                grading.skip_without(solution.get("needs", ""))
            except pytest.skip.Exception:
                continue
            return solution
    pytest.skip(f"no such solution of {folder.name} can run here")


def cases():
    for folder, lab in ONE_NODE:
        marks = [pytest.mark.serial] if grading.has_timed_rule(lab["id"]) else []
        yield pytest.param(folder, lab, "pass", id=f"{folder.name}-pass")
        yield pytest.param(folder, lab, "fail", id=f"{folder.name}-fail", marks=marks)


@pytest.mark.parametrize("folder, lab, expect", list(cases()))
@pytest.mark.long
def test_a_lab_judges_alike_on_apache_kafka(folder, lab, expect, scratch, tmp_path, compiled,
                                            monkeypatch):
    solution = first(folder, lab, expect)
    monkeypatch.setenv("KRAFTLAB_KAFKA_SCRATCH", scratch)
    (tmp_path / "compiled").symlink_to(compiled)
    done = grading.kraftlab(tmp_path, "grade", lab["id"], "--json", "--engine", "kafka",
                            "--solution", str(folder / solution["path"]), timeout=grading.RUN_SECONDS)
    [verdict] = grading.verdicts_in(done.stdout)
    grading.check_verdict(verdict, solution)


@pytest.mark.long
@pytest.mark.parametrize("lab, folder, solution", [
    pytest.param(lab["id"], folder, solution, id=f"{lab['id']}-{name_of(solution['path'])}")
    for folder, lab in grading.LABS if lab["id"] in ("19", "23", "24", "31") for solution in lab["solutions"]])
def test_each_solution_is_judged_alike_on_a_new_apache_kafka(lab, folder, solution, tmp_path, compiled):
    """These labs need properties of the broker, or one without earlier groups."""
    grading.skip_without(solution["needs"])
    (tmp_path / "compiled").symlink_to(compiled)
    done = grading.kraftlab(tmp_path, "grade", lab, "--json", "--engine", "kafka",
                            "--solution", str(folder / solution["path"]), timeout=grading.RUN_SECONDS)
    [verdict] = grading.verdicts_in(done.stdout)
    grading.check_verdict(verdict, solution)


def test_a_worker_that_asked_for_five_orders_may_get_six(tmp_path):
    """A run of unusual_five_tries, in which Apache Kafka delivered five orders of a dead worker after a released one."""
    stored = Path(__file__).with_name("six_orders_from_apache_kafka.xz")
    (tmp_path / "evidence").write_bytes(lzma.decompress(stored.read_bytes()))
    verdict = json.loads(subprocess.check_output([BUILD / "model-probe", "judge", tmp_path / "evidence"]))
    [finding] = [one for one in verdict["findings"] if one["rule"] == "19.2"]
    assert finding["outcome"] == "PASS" and "returned 6, more than the worker asked for" in str(finding), finding


@pytest.mark.long
@pytest.mark.parametrize("folder, lab", [each for each in grading.LABS if each[1]["id"] in ("16", "17")], ids=["16", "17"])
def test_database_and_quota_work_on_apache_kafka(folder, lab, tmp_path, compiled):
    grading.skip_without(lab.get("needs", ""))
    solution = first(folder, lab, "pass")
    (tmp_path / "compiled").symlink_to(compiled)
    done = grading.kraftlab(tmp_path, "grade", lab["id"], "--json", "--engine", "kafka",
                            "--solution", str(folder / solution["path"]), timeout=grading.RUN_SECONDS)
    [verdict] = grading.verdicts_in(done.stdout)
    grading.check_verdict(verdict, solution)


@pytest.mark.long
def test_the_death_of_apache_kafka_is_not_the_programs_failure(tmp_path):
    program = tmp_path / "program/run"
    program.parent.mkdir()
    program.write_text('#!/bin/sh\nkafka=$(pgrep -f "$(dirname "$LAB_DATA")/server.properties")\nkill -KILL $kafka\n'
                       'until grep -qx "Threads:.1" /proc/$kafka/status; do sleep 0.1; done\n')
    program.chmod(0o755)
    done = grading.kraftlab(tmp_path, "grade", "01", "--json", "--engine", "kafka", "--solution", str(program.parent))
    [verdict] = grading.verdicts_in(done.stdout)
    assert verdict["outcome"] == "INCONCLUSIVE", verdict
    assert "ended by signal 9" in verdict["trouble"] and verdict["trouble"].endswith("broker.log")


@pytest.mark.long
def test_verify_runs_again_where_the_run_was_made(scratch, tmp_path, compiled, monkeypatch):
    grading.skip_without_sandbox()
    folder, lab = ONE_NODE[0]
    solution = str(folder / first(folder, lab, "pass")["path"])
    monkeypatch.setenv("KRAFTLAB_KAFKA_SCRATCH", scratch)
    (tmp_path / "compiled").symlink_to(compiled)
    done = grading.kraftlab(tmp_path, "grade", lab["id"], "--json", "--engine", "kafka",
                            "--solution", solution)
    [verdict] = grading.verdicts_in(done.stdout)
    again = grading.kraftlab(tmp_path, "verify", verdict["run"], "--secret-seed", "4711",
                             "--solution", solution)
    assert again.returncode == 0, again.stdout
    assert len(list((tmp_path / "runs").glob("*/proxy.log"))) == 2


def test_without_apache_kafka_it_says_how_to_get_it(tmp_path, monkeypatch):
    monkeypatch.delenv("KRAFTLAB_KAFKA_SCRATCH", raising=False)
    monkeypatch.setenv("KRAFTLAB_KAFKA_LIBS", str(tmp_path / "nowhere"))
    (tmp_path / "run").write_text("#!/bin/sh\n")
    done = grading.kraftlab(tmp_path, "grade", "01", "--engine", "kafka", "--solution",
                            str(tmp_path))
    assert done.returncode == 1 and "./lab test --all fetches them" in done.stderr


@pytest.mark.parametrize("lab", [NEEDS_OUR_CLOCK, "13", "14", "15", "18", "20", "25", "26", "27"])
def test_a_lab_that_cannot_run_there_is_refused_before_the_run(lab, tmp_path):
    done = grading.kraftlab(tmp_path, "grade", lab, "--engine", "kafka")
    assert done.returncode == 1 and f"lab {lab} " in done.stderr and "--engine kafka" in done.stderr
