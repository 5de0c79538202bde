"""Every solution and step of every lab, graded live: each must get the verdict that it declares.

The stored runs (runs/README.md) test the rules. A replay cannot show that a fault still fires, so CI grades one
reference of each lab, and a few other programs."""

import json
import lzma
import os
import subprocess

import pytest
from record_runs import make_program, programs_of

from support import stored_runs
from support.folders import BUILD
from support.grading import LABS, RUN_SECONDS, check_verdict, kraftlab, skip_without, timed_rules, verdicts_in
from support.solutions import cheapest, kind_of, name_of

RUNS = int(os.environ.get("KRAFTLAB_RUNS") or 1)
NEEDS = {lab["id"]: lab.get("needs", "") for _, lab in LABS}
STATUS = {"pass": 0, "fail": 1}
# CI grades these programs on these seeds, too.
FOUND_A_BUG = {"17-mistake_bill_for_rejected": [663817], "27-wrong_checks_the_last_future": [235833]}
# Besides a reference of each lab. A wrong program is only here if load cannot change the rule that it fails.
ALSO_IN_CI = {
    *(f"02-reference_{client}" for client in ("cpp", "aiokafka", "kafka_python", "go", "java")),
    "04-wrong_default_partitioner",
    "07-wrong_report_ignored",
    "08-wrong_plain_retry",
    "10-reference_spring",
    "12-wrong_uncommitted",
    "13-wrong_acks_1",
}


def reference_in_ci(folder, lab):
    return name_of(cheapest(folder, [one for one in lab["solutions"] if kind_of(one["path"]) == "reference"])["path"])


def cases():
    for folder, lab in LABS:
        for name, program in programs_of(folder, lab).items():
            values, case = (lab["id"], folder, name, program), f"{lab['id']}-{name}"
            serial = [pytest.mark.serial] if program.get("rule") in timed_rules() else []
            is_in_ci = case in ALSO_IN_CI or name == reference_in_ci(folder, lab)
            long = [] if is_in_ci and not program.get("long") else [pytest.mark.long]
            yield pytest.param(*values, None, id=case, marks=serial + long)
            for seed in FOUND_A_BUG.get(case, ()):
                yield pytest.param(*values, seed, id=f"{case}-{seed}", marks=serial)


def check_like_a_stored_run(state, name, verdict):
    """The verdict fits a terminal and is translated, and a pass fails with any other output."""
    lab = verdict["lab"]
    (state / lab).mkdir()
    evidence = (state / "runs" / verdict["run"] / "evidence").read_bytes()
    (state / lab / f"{name}.xz").write_bytes(lzma.compress(evidence, preset=0))
    tests = ["StoredVerdicts.AreAsDeclared", *(["OutputMutants.FailARule"] if verdict["outcome"] == "PASS" else [])]
    done = subprocess.run(
        [BUILD / "stored_runs", "--gtest_filter=" + ":".join(f"Labs/{test}/{lab}" for test in tests)],
        env=os.environ | {"KRAFTLAB_STORED_RUNS": str(state), "KRAFTLAB_REWRITE": "1"},
        text=True,
        capture_output=True,
    )
    assert f"[  PASSED  ] {len(tests)} test" in done.stdout, done.stdout + done.stderr


@pytest.mark.timeout(60 + RUN_SECONDS * RUNS)
@pytest.mark.parametrize("lab, folder, name, program, seed", list(cases()), indirect=["seed"])
def test_solution_is_judged_as_its_lab_says(lab, folder, name, program, tmp_path, compiled):
    skip_without(NEEDS[lab])
    skip_without(program.get("needs", ""))
    (tmp_path / "compiled").symlink_to(compiled)
    runs = RUNS if program["expect"] == "pass" else max(min(RUNS, 5), RUNS // 5)
    solution = folder / program["path"] if "path" in program else make_program(folder, program, tmp_path)
    options = ["--json", "--runs", str(runs), "--solution", solution]
    done = kraftlab(tmp_path, "grade", lab, *options, timeout=RUN_SECONDS * runs)
    verdicts = list(verdicts_in(done.stdout))
    assert len(verdicts) == runs, done.stderr
    for verdict in verdicts:
        check_verdict(verdict, program)
        again = kraftlab(tmp_path, "replay", verdict["run"], "--json")
        assert done.returncode == again.returncode == STATUS[program["expect"]]
        assert json.loads(again.stdout) == verdict
    check_like_a_stored_run(tmp_path, name, verdicts[-1])


@pytest.mark.parametrize("lab", [lab["id"] for _, lab in LABS if "task" in lab])
def test_the_generator_of_a_lab_still_makes_the_data_of_its_stored_runs(lab, tmp_path):
    assert stored_runs.restore(tmp_path, lab, "reference_python")["outcome"] == "PASS"
