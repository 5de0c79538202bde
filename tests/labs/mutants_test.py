"""Each lab against the general mistakes and general correct designs: mutants/table.toml has the result of each cell."""

import collections
import itertools
import re
import tomllib
from pathlib import Path

import mutants
import pytest

from support.folders import ROOT
from support.grading import LABS, grade, has_timed_rule, skip_without

ROWS = mutants.client.CATALOGUE | mutants.client.DESIGNS
COLUMNS = {lab["id"]: (folder, lab) for folder, lab in LABS}
Cell = collections.namedtuple("Cell", "lab name result entry")
TABLE = [
    Cell(lab, name, result, entry)
    for result, entries in tomllib.loads((Path(__file__).parent / "mutants/table.toml").read_text()).items()
    for entry in entries
    for lab, name in itertools.product(entry["labs"], ROWS if entry["mutants"] == ["*"] else entry["mutants"])
]
IN_CI = {("02", "commit_first"), ("18", "the offset 0 counts as none"), ("27", "gives_up_after_ten_tries")}
IMPATIENT = {"short_waits", "sleep_for_a_wait"}  # on a busy machine, they give up after an ordinary write
BROKERS = [Cell("18", name, "fails", {}) for name in mutants.broker.SWITCHES]
RUN_SECONDS = 900  # a program that backs off waits between dozens of rejections


def cases(cells, *results):
    for cell in cells:
        if cell.result in results:
            marks = [pytest.mark.timeout(60 + RUN_SECONDS)]
            marks += [] if (cell.lab, cell.name) in IN_CI else [pytest.mark.long]
            is_timed = has_timed_rule(cell.lab) if cell.result == "fails" else cell.name in IMPATIENT
            marks += [pytest.mark.serial] if is_timed else []
            yield pytest.param(cell, *COLUMNS[cell.lab], id=f"{cell.lab}-{cell.name}", marks=marks)


def program_of(cell, folder, place):
    if "solution" in cell.entry:
        return folder / "author" / cell.entry["solution"]
    return mutants.make_client_mutant(folder, cell.name, place)


def failed_rule(tmp_path, lab, program):
    skip_without(lab.get("needs", ""))
    _, verdict = grade(tmp_path, lab["id"], program, timeout=RUN_SECONDS)
    assert verdict["outcome"] == "FAIL", verdict
    output = (tmp_path / "runs" / verdict["run"] / "program.log").read_text(errors="replace")
    assert not re.search("(Name|Attribute|Syntax|Import)Error|Failed to create", output), f"a broken mutant: {output}"
    return next(finding["rule"] for finding in verdict["findings"] if finding["outcome"] == "FAIL")


@pytest.mark.parametrize(("cell", "folder", "lab"), list(cases(TABLE, "fails")))
def test_a_client_with_a_general_mistake_fails(cell, folder, lab, tmp_path):
    assert failed_rule(tmp_path, lab, program_of(cell, folder, tmp_path / "program"))


@pytest.mark.parametrize(("cell", "folder", "lab"), list(cases(TABLE, "passes", "equivalent")))
def test_a_correct_design_or_an_equivalent_mutant_passes(cell, folder, lab, tmp_path):
    skip_without(lab.get("needs", ""))
    _, verdict = grade(tmp_path, cell.lab, program_of(cell, folder, tmp_path / "program"), timeout=RUN_SECONDS)
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.parametrize(("cell", "folder", "lab"), list(cases(BROKERS, "fails")))
def test_a_broker_fails_the_stage_whose_text_it_breaks(cell, folder, lab, tmp_path):
    program = mutants.make_broker_mutant(folder, cell.name, tmp_path / "program")
    assert failed_rule(tmp_path, lab, program) == f"18.{mutants.broker.SWITCHES[cell.name][0]}"


@pytest.mark.parametrize("lab", COLUMNS)
def test_the_table_has_a_column_for_the_lab_with_each_row_once(lab):
    assert sorted(cell.name for cell in TABLE if cell.lab == lab) == sorted(ROWS)


def test_each_cell_can_be_graded_or_has_its_reason():
    for cell in TABLE:
        folder, _ = COLUMNS[cell.lab]
        assert cell.result in ("fails", "passes", "equivalent", "undetected", "inapplicable"), cell
        assert cell.result in ("fails", "passes") or cell.entry["why"], cell
        if cell.result != "inapplicable":
            assert cell.name in mutants.client_mutants(folder, ROWS), cell
            assert (cell.result == "passes") == (cell.name in mutants.client.DESIGNS), cell
            assert (folder / "author" / cell.entry.get("solution", "")).exists(), cell
    assert {cell[:2] for cell in TABLE + BROKERS if cell.result == "fails"} >= IN_CI


@pytest.mark.parametrize("lab", COLUMNS)
def test_a_lab_that_fails_ten_tries_states_the_contract_and_leaves_the_details_to_its_page(lab):
    [cell] = [cell for cell in TABLE if cell[:2] == (lab, "gives_up_after_ten_tries")]
    assert "rejected_tries = 12;" in (ROOT / "labs/grader/model/durations.h").read_text()
    for file, count in (("README.md", "up to twelve times in a row"), ("README.ru.md", "до двенадцати раз подряд")):
        text = " ".join((COLUMNS[lab][0] / file).read_text().split())
        assert (count in text and "notes/rejected_writes." in text) == (cell.result == "fails"), file


def test_each_switch_of_the_broker_still_applies(tmp_path):
    for number, cell in enumerate(BROKERS):
        program = mutants.make_broker_mutant(COLUMNS["18"][0], cell.name, tmp_path / str(number))
        compile((program / "main.py").read_text(), cell.name, "exec")
