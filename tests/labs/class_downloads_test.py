"""A class's work as Moodle and Canvas hand it to a teacher."""

import csv
import io
import shutil
import tarfile
import zipfile

import pytest

from support.folders import ROOT
from support.grading import kraftlab

LAB = "01-first-message"


@pytest.fixture(scope="module")
def work():
    """The exported files of a learner who passed, and of one who failed."""
    with tarfile.open(ROOT / "tests/released/8912d473/files.tar.xz") as archive:
        names = sorted(name for name in archive.getnames() if name.startswith("state/runs/01-"))
        runs = [archive.extractfile(name).read() for name in names if name.endswith("evidence")]
    runs.sort(key=lambda run: b'"outcome":"PASS"' not in run)
    return [{f"{LAB}.evidence": run, f"{LAB}/run": b"#!/bin/sh\nexit %d\n" % at} for at, run in enumerate(runs)]


def zipped(files):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return data.getvalue()


def below(prefix, files):
    return {prefix + name: content for name, content in files.items()}


def verify(state, files, *options, target=""):
    """The table's rows by learner, and the finished command."""
    shutil.rmtree(state / "class", ignore_errors=True)
    for name, content in files.items():
        (state / "class" / name).parent.mkdir(parents=True, exist_ok=True)
        (state / "class" / name).write_bytes(content)
    done = kraftlab(state, "verify", state / "class" / target, "--csv", state / "class.csv", *options)
    assert done.returncode == 0, done
    return {row["learner"]: row for row in csv.DictReader((state / "class.csv").read_text().splitlines())}, done


FORMS = {
    "moodle": lambda owner, files: below(f"{owner}_assignsubmission_file_/", files),
    "moodle-zips": lambda owner, files: {f"{owner}_assignsubmission_file/handed-in.zip": zipped(files)},
    "moodle-flat": lambda owner, files: {f"{owner}_assignsubmission_file_handed-in.zip": zipped(files)},
    "canvas": lambda owner, files: {f"{owner.replace('_', '_LATE_')}_9001_handed-in-1.zip": zipped(files)},
    "canvas-files": lambda owner, files: {
        f"{owner}_9001_{LAB}.evidence": files[f"{LAB}.evidence"],
        f"{owner}_9002_run-1": files[f"{LAB}/run"],
    },
}


@pytest.mark.parametrize("form", FORMS)
def test_each_learner_of_a_download_has_a_row(form, work, tmp_path):
    files = FORMS[form]("первый_101", work[0]) | FORMS[form]("second_102", work[1])
    packed = {"download.zip": zipped(files)}
    for given, target in ((files, ""), (below("download/", files), ""), (packed, ""), (packed, "download.zip")):
        rows, done = verify(tmp_path, given, "--lab", "01", target=target)
        assert {name: row["verdict"] for name, row in rows.items()} == {"первый": "PASS", "second": "FAIL"}, done
        assert "0 with a note" in done.stdout and "Ignored" not in done.stdout


def test_similar_names_stay_different_learners(work, tmp_path):
    namesakes = FORMS["moodle"]("one_101", work[0]) | FORMS["moodle"]("one_102", work[1])
    assert list(verify(tmp_path, namesakes)[0]) == ["one 101", "one 102"]
    numbered = {f"cs_101_2026_{at}.zip": zipped(files) for at, files in enumerate(work)}
    assert list(verify(tmp_path, numbered)[0]) == ["cs_101_2026_0", "cs_101_2026_1"]


def test_two_programs_in_one_entry_are_called_ambiguous(work, tmp_path):
    files = below("group/one/", work[0]) | below("group/two/", work[1])
    notes = verify(tmp_path, files)[0]["group"]["notes"]
    assert f"AMBIGUOUS: group/one/{LAB} and group/two/{LAB} are different programs" in notes
    assert "are different runs" in notes
    assert list(verify(tmp_path, {"all.zip": zipped(files)}, target="all.zip")[0]) == ["one", "two"]
    twice = below("one/work/", work[0]) | below("one/handed-in/", work[0])
    assert verify(tmp_path, twice)[0]["one"]["notes"] == ""


def test_no_separator_makes_a_formula_of_a_name(work, tmp_path):
    rows, _ = verify(tmp_path, below("a;=1+1;/", work[0]) | below("copy/", work[0]))
    assert "the same run as a;" in rows["copy"]["notes"] and "a;=1+1;" in rows
    lines = csv.reader((tmp_path / "class.csv").read_text().splitlines(), delimiter=";")
    assert not [cell for line in lines for cell in line if cell.startswith("=")]


def test_a_large_class_shows_its_progress(tmp_path):
    _, done = verify(tmp_path, {f"learner-{at}/{LAB}/run": b"#!/bin/sh\n" for at in range(60)})
    assert done.stderr == "judged 50 of 60 learners\n"
