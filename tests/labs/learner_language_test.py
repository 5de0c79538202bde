"""The learner's programming language is stored with the progress, and `start` and `reset` use it."""

import filecmp
import shutil

import pytest

from support.folders import ROOT
from support.grading import kraftlab


def run(state, *words):
    done = kraftlab(state, *words)
    assert done.returncode == 0, done.stderr
    return done.stdout


def starter_in(state, lab):
    """The starter whose `run` the lab's folder has."""
    [work] = (state / "work").glob(f"{lab}-*")
    starters = ROOT.glob(f"labs/{lab}_*/app/*")
    programs = ("run", "Main.java")
    [found] = [one.name for one in starters if not filecmp.cmpfiles(one, work, programs, shallow=False)[1]]
    return found


def begun_by_an_earlier_release(state, lab, starter):
    [folder] = ROOT.glob(f"labs/{lab}_*")
    work = state / "work" / folder.name.replace("_", "-")
    shutil.copytree(folder / "app" / starter, work, copy_function=shutil.copy)


def test_a_new_learner_gets_the_shell_and_then_python(tmp_path):
    run(tmp_path, "start", "01")
    assert "no starter" not in run(tmp_path, "start", "02")
    assert (starter_in(tmp_path, "01"), starter_in(tmp_path, "02")) == ("sh", "python")


@pytest.mark.parametrize("choice", [("start", "02"), ("reset", "05", "--yes")])
def test_the_next_labs_keep_the_language_that_was_named_last(tmp_path, choice):
    run(tmp_path, "start", "05", "--in", "python")
    run(tmp_path, *choice, "--in", "cpp")
    for lab in ("01", "04"):
        run(tmp_path, "start", lab)
        assert starter_in(tmp_path, lab) == "cpp"


def test_a_lab_without_the_language_says_so_and_changes_no_choice(tmp_path):
    run(tmp_path, "start", "02", "--in", "cpp")
    assert "This lab has no starter in cpp, so yours is in python." in run(tmp_path, "start", "19")
    assert kraftlab(tmp_path, "start", "22", "--in", "notebook").returncode == 1
    run(tmp_path, "start", "15", "--in", "sh")
    run(tmp_path, "start", "04")
    assert starter_in(tmp_path, "04") == "cpp"


def test_lab_15_begins_in_the_shell_unless_the_learner_names_a_language(tmp_path):
    run(tmp_path, "start", "02", "--in", "python")
    run(tmp_path, "start", "15")
    run(tmp_path, "start", "04")
    assert (starter_in(tmp_path, "15"), starter_in(tmp_path, "04")) == ("sh", "python")
    run(tmp_path / "other", "start", "15", "--in", "python")
    assert starter_in(tmp_path / "other", "15") == "python"


def test_a_variant_stands_for_its_language(tmp_path):
    run(tmp_path, "start", "04", "--in", "cpp")
    run(tmp_path, "start", "02", "--in", "notebook")
    run(tmp_path, "start", "05")
    assert starter_in(tmp_path, "05") == "python"


def test_a_reset_gives_the_starter_with_which_the_lab_was_begun(tmp_path):
    run(tmp_path, "start", "02", "--in", "cpp")
    run(tmp_path, "start", "04", "--in", "python")
    (tmp_path / "work/02-first-program/run").unlink()
    run(tmp_path, "reset", "02", "--yes")
    run(tmp_path, "start", "05")
    assert (starter_in(tmp_path, "02"), starter_in(tmp_path, "05")) == ("cpp", "python")


@pytest.mark.parametrize(("lab", "starter"), [("01", "sh"), ("01", "python"), ("02", "notebook"), ("18", "cpp")])
def test_a_reset_recognizes_the_starter_of_an_earlier_release(tmp_path, lab, starter):
    begun_by_an_earlier_release(tmp_path, lab, starter)
    run(tmp_path, "reset", lab, "--yes")
    assert starter_in(tmp_path, lab) == starter


def test_the_programs_of_an_earlier_release_show_the_language(tmp_path):
    old = "# kraftlab progress 1\npassed\t02\t2026-01-01T00:00:00Z\trun\nhint\t02\t1\n"
    (tmp_path / "progress.tsv").write_text(old)
    begun_by_an_earlier_release(tmp_path, "02", "cpp")
    run(tmp_path, "start", "19")
    run(tmp_path, "reset", "02", "--yes")
    run(tmp_path, "start", "04")
    assert starter_in(tmp_path, "04") == "cpp"
    assert (tmp_path / "progress.tsv").read_text().startswith(old)
