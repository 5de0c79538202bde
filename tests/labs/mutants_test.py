"""Each lab's reference with one general mistake must fail, unless mutants/survivors.toml says why it need not."""

import itertools
import re
import tomllib
from pathlib import Path

import mutants
import pytest

from support.grading import LABS, grade, has_timed_rule, skip_without

LISTED = tomllib.loads((Path(__file__).parent / "mutants/survivors.toml").read_text())
EQUIVALENT, UNDETECTED = (
    {pair for one in LISTED[kind] for pair in itertools.product(one["labs"], one["mutants"])}
    for kind in ("equivalent", "undetected")
)
SURVIVORS = EQUIVALENT | UNDETECTED
IN_CI = {("02", "commit_first"), ("18", "the offset 0 counts as none")}
CLIENTS = [(folder, lab, name) for folder, lab in LABS for name in mutants.client_mutants(folder)]
BROKERS = [(folder, lab, name) for folder, lab in LABS if lab["id"] == "18" for name in mutants.broker.SWITCHES]


def cases(everything):
    for folder, lab, name in everything:
        if (lab["id"], name) not in SURVIVORS:
            marks = [] if (lab["id"], name) in IN_CI else [pytest.mark.long]
            marks += [pytest.mark.serial] if has_timed_rule(lab["id"]) else []
            yield pytest.param(folder, lab, name, id=f"{lab['id']}-{name}", marks=marks)


def failed_rule(tmp_path, lab, program):
    skip_without(lab.get("needs", ""))
    _, verdict = grade(tmp_path, lab["id"], program)
    assert verdict["outcome"] == "FAIL", verdict
    output = (tmp_path / "runs" / verdict["run"] / "program.log").read_text(errors="replace")
    assert not re.search("(Name|Attribute|Syntax|Import)Error|Failed to create", output), f"a broken mutant: {output}"
    return next(finding["rule"] for finding in verdict["findings"] if finding["outcome"] == "FAIL")


@pytest.mark.parametrize(("folder", "lab", "name"), list(cases(CLIENTS)))
def test_a_client_with_a_general_mistake_fails(folder, lab, name, tmp_path):
    assert failed_rule(tmp_path, lab, mutants.make_client_mutant(folder, name, tmp_path / "program"))


@pytest.mark.long
@pytest.mark.parametrize(("number", "name"), sorted(EQUIVALENT))
def test_an_equivalent_mutant_passes(number, name, tmp_path):
    [(folder, lab)] = [(folder, lab) for folder, lab in LABS if lab["id"] == number]
    skip_without(lab.get("needs", ""))
    _, verdict = grade(tmp_path, number, mutants.make_client_mutant(folder, name, tmp_path / "program"))
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.parametrize(("folder", "lab", "name"), list(cases(BROKERS)))
def test_a_broker_fails_the_stage_whose_text_it_breaks(folder, lab, name, tmp_path):
    stage = mutants.broker.SWITCHES[name][0]
    assert failed_rule(tmp_path, lab, mutants.make_broker_mutant(folder, name, tmp_path / "program")) == f"18.{stage}"


def test_the_lists_name_only_mutants_that_exist(tmp_path):
    existing = {(lab["id"], name) for _, lab, name in CLIENTS + BROKERS}
    assert SURVIVORS | IN_CI <= existing and not SURVIVORS & IN_CI
    for number, (folder, _, name) in enumerate(BROKERS):
        compile(
            (mutants.make_broker_mutant(folder, name, tmp_path / str(number)) / "main.py").read_text(), name, "exec"
        )
