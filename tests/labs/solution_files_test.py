"""What the files of the labs' solutions promise, without grading any."""

import re
import shutil
import subprocess

import pytest

from support.grading import LABS, kraftlab
from support.solutions import folder_of, is_graded_in_ci, solutions_in

each_lab = pytest.mark.parametrize("folder, lab", LABS, ids=[lab["id"] for _, lab in LABS])


@each_lab
def test_each_solution_has_its_verdict(folder, lab):
    paths = {solution["path"] for solution in lab["solutions"]}
    assert {f"author/{path.name}" for path in (folder / "author").iterdir()} - paths <= {
        "author/starters.toml",
        "author/steps.toml",
    }
    for solution in lab["solutions"]:
        assert solution["expect"] == ("fail" if "rule" in solution else "pass"), solution


@each_lab
def test_a_solution_fails_each_rule_and_ci_grades_each_unusual_solution(folder, lab, tmp_path):
    rules = set(re.findall(rf"\b{lab['id']}\.\d+\b", kraftlab(tmp_path, "explain", lab["id"]).stdout))
    assert {solution["rule"] for solution in lab["solutions"] if "rule" in solution} == rules
    in_ci = {solution["path"] for solution in lab["solutions"] if is_graded_in_ci(lab, solution)}
    assert {f"author/{path.name}" for path in folder.glob("author/unusual_*")} <= in_ci


@each_lab
def test_each_patch_applies_without_fuzz(folder, lab, tmp_path):
    for patch in folder.glob("author/*.patch"):
        copy = shutil.copytree(folder_of(patch), tmp_path / patch.stem)
        command = ["patch", "--strip=1", "--force", "--fuzz=0", "--input", patch]
        done = subprocess.run(command, cwd=copy, text=True, capture_output=True, check=False)
        assert done.returncode == 0, f"{patch.name}: {done.stdout}{done.stderr}"


def test_a_list_of_solutions_goes_before_their_names(tmp_path):
    for name in ("app", "author/wrong_but_fine", "author/slow", "mine/other"):
        (tmp_path / name).mkdir(parents=True)
        (tmp_path / name / "run").write_text("#!/bin/sh\n")
    listed = [
        {"path": "app", "expect": "fail", "rule": "22.1", "needs": ""},
        {"path": "author/wrong_but_fine", "expect": "pass", "needs": "python:kafka"},
        {"path": "author/slow", "expect": "fail", "rule": "22.2", "says": "too slow", "needs": ""},
        {"path": "mine/other", "expect": "pass", "needs": ""},
    ]
    assert solutions_in(tmp_path, listed) == listed
