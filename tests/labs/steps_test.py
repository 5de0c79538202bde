"""Follows the steps of each lab's text on its starter in Python, or its only one (author/steps.toml).
Each step must lead to the verdict that the next one assumes."""

import re
import shutil
import tomllib

import pytest

from support.grading import LABS, grade, skip_without

# The steps of lab 18 and of the challenges are stages: mutants and wrong solutions fail in each.
WITH_STEPS = [(folder, lab) for folder, lab in LABS if not (folder / "stages").exists() and "task" not in lab]
IN_CI = ("01", "02", "04", "13")


def steps_of(folder):
    return tomllib.loads((folder / "author/steps.toml").read_text())["steps"]


def copy_of_starter(folder, place):
    starter = folder / "app/python"
    return shutil.copytree(starter if starter.exists() else folder / "app/sh", place / "solution")


def take(step, folder, work):
    if "as_reference" in step:
        shutil.copy(folder / "author/reference_python" / step["as_reference"], work)
    for old, new in step.get("edits", ()):
        [file] = [file for file in work.iterdir() if file.is_file() and old in file.read_text()]
        assert file.read_text().count(old) == 1, old
        file.write_text(file.read_text().replace(old, new))


def each_step():
    for folder, lab in WITH_STEPS:
        steps = steps_of(folder)
        for last, step in enumerate(steps):
            marks = [] if lab["id"] in IN_CI else [pytest.mark.long]
            yield pytest.param(folder, lab, steps[: last + 1], id=f"{lab['id']}-{step['step']}", marks=marks)


@pytest.mark.timeout(300)
@pytest.mark.parametrize("folder, lab, steps", list(each_step()))
def test_a_step_leads_to_the_verdict_that_the_next_one_assumes(folder, lab, steps, tmp_path):
    skip_without(lab.get("needs", ""))
    work = copy_of_starter(folder, tmp_path)
    for step in steps:
        take(step, folder, work)
    _, verdict = grade(tmp_path, lab["id"], work)
    failed = [finding for finding in verdict["findings"] if finding["outcome"] == "FAIL"]
    assert (failed[0]["rule"] if failed else verdict["outcome"]) == steps[-1]["verdict"], failed[:1] or verdict
    assert not verdict["ended_early"], verdict["first_error"]


@pytest.mark.parametrize("folder", dict(WITH_STEPS), ids=lambda folder: folder.name)
def test_the_steps_are_those_of_the_text_and_lead_to_a_pass(folder, tmp_path):
    steps = steps_of(folder)
    work = copy_of_starter(folder, tmp_path)
    for step in steps:
        take(step, folder, work)
    assert "PASS" in [step["verdict"] for step in steps]
    english = re.search(r"(?s)## Steps\n.*?\n## ", (folder / "README.md").read_text())[0]
    assert {step["step"] for step in steps} <= {int(number) for number in re.findall(r"(?m)^(\d)\. ", english)}
    assert len({len(re.findall(r"(?m)^\d\. ", text.read_text())) for text in folder.glob("README*.md")}) == 1
