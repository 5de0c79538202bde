"""Each lab's steps agree with its text, its hints and its questions. step_states_test.cc checks the ticks."""

import json
import re
import signal
import subprocess
import tomllib

import pytest

from support import stored_runs
from support.folders import BUILD
from support.grading import LABS, kraftlab
from support.learner import environment_of
from support.solutions import make_step, steps_of

# The steps of lab 18 and of the challenges are stages: mutants and wrong solutions fail in each.
WITH_STEPS = [(folder, lab) for folder, lab in LABS if not (folder / "stages").exists() and "task" not in lab]


def questions_of(folder):
    file = folder / "questions.toml"
    return tomllib.loads(file.read_text())["questions"] if file.exists() else []


def predictions_of(folder):
    return [question for question in questions_of(folder) if question["kind"] == "predict"]


def questions_about_runs(folder):
    return [question for question in questions_of(folder) if question["kind"] in ("predict", "look")]


def correct_choice(question):
    [choice] = [choice for choice in question["choices"] if choice.get("correct")]
    return choice


def check_prediction(question, verdict, state):
    """The correct choice's `check` is a pattern for the run's rows, followed by one line for each finding."""
    rows = kraftlab(state, "replay", verdict["run"]).stdout
    shown = rows + "".join(f"{one['rule']} {one['outcome']}: {one['saw']}\n" for one in verdict["findings"])
    assert re.search(correct_choice(question)["check"], shown), f"{question['id']}:\n{shown}"
    if "rows" in question:
        assert any(text in rows for text in question["rows"].split(",")), f"{question['id']}:\n{rows}"


def page_of(state, lab):
    return json.loads(kraftlab(state, "_page", json.dumps({"what": "lab", "lab": lab})).stdout)


@pytest.mark.parametrize("folder, lab", WITH_STEPS, ids=[lab["id"] for _, lab in WITH_STEPS])
def test_the_run_of_a_step_shows_what_its_question_predicts(folder, lab, tmp_path):
    for question in questions_about_runs(folder):
        check_prediction(question, stored_runs.restore(tmp_path, lab["id"], f"step_{question['step']}"), tmp_path)


@pytest.mark.parametrize("folder, lab", WITH_STEPS, ids=[lab["id"] for _, lab in WITH_STEPS])
def test_each_step_with_work_has_a_hint_and_its_todo_matches(folder, lab, tmp_path):
    starter = "".join(file.read_text() for file in make_step(folder, 0, tmp_path).iterdir() if file.is_file())
    for step in steps_of(folder):
        if work := set(step["checks"]) - {"started", "predicted"}:
            assert step.get("hints") or any(lab["rules"].get(check, {}).get("hints") for check in work), step
        assert re.search(step.get("todo", ""), starter, re.MULTILINE), step


@pytest.mark.parametrize(
    "lab, rows, done",
    [
        ("13", "failed\t13\t13.3\n", 3),
        ("01", "failed\t01\t01.4\n", 2),
        ("18", "failed\t18\t18.10\nstage\t18\t10\n", 9),
        ("13", "passed\t13\t2026-01-01T00:00:00Z\trun\n", 4),
    ],
)
def test_progress_of_release_0_6_keeps_its_steps(lab, rows, done, tmp_path):
    (tmp_path / "progress.tsv").write_text(rows)
    assert page_of(tmp_path, lab)["steps_done"] == done


@pytest.mark.parametrize(
    "lab, stored, has_passed, states",
    [
        ("03", "done todo", False, "done todo todo"),
        ("03", "done done", True, "done done done"),
        ("03", "done broken", True, "done broken todo"),
        ("15", "done done todo", False, "done done todo todo"),
        ("15", "done done done", True, "done done done done"),
        ("19", "done done done", True, "done done done done"),
    ],
)
def test_progress_of_release_0_10_fits_a_last_step_that_was_split(lab, stored, has_passed, states, tmp_path):
    passed = f"passed\t{lab}\t2026-01-01T00:00:00Z\trun\n" if has_passed else ""
    (tmp_path / "progress.tsv").write_text(f"{passed}steps\t{lab}\t{stored}\n")
    assert [step["state"] for step in page_of(tmp_path, lab)["checklist"]] == states.split()


def test_an_answer_of_release_0_10_moves_with_its_question(tmp_path):
    rows = "passed\t03\t2026-01-01T00:00:00Z\trun\nsteps\t03\tdone done\nanswer\t03\tother-laptop\tbind\n"
    (tmp_path / "progress.tsv").write_text(rows)
    [answered] = [one for one in page_of(tmp_path, "03")["questions"] if one["chosen"] is not None]
    assert (answered["id"], answered["step"], answered["chosen"]) == ("other-laptop", 3, 1)


def test_the_current_step_has_its_hints_and_its_line_whichever_rule_failed(tmp_path):
    kraftlab(tmp_path, "start", "13", "--in", "python")
    (tmp_path / "progress.tsv").write_text("steps\t13\tdone done done todo\nfailed\t13\t13.6\n")
    page = page_of(tmp_path, "13")
    assert (page["hint_step"], page["hint_count"], page["todo"]["file"]) == (4, 2, "cluster.properties")


def test_no_hint_is_about_a_check_that_is_met(tmp_path):
    (tmp_path / "progress.tsv").write_text("steps\t06\tdone done todo\nfailed\t06\t06.3\n")
    (tmp_path / "checks").mkdir()
    (tmp_path / "checks/06.json").write_text(json.dumps({"06.2": "met", "06.3": "not-met"}))
    assert re.match(r"(?s)Hint 1 of 1 .*null", kraftlab(tmp_path, "hint", "06").stdout)


def test_the_terminal_and_the_page_say_which_step_comes_first(tmp_path):
    note = "Finish step 2 first. The verdict below is about step 3."
    kraftlab(tmp_path, "start", "05", "--in", "python")
    assert note in kraftlab(tmp_path, "grade", "05").stdout
    assert page_of(tmp_path, "05")["earlier_step_first"] == note


@pytest.mark.parametrize(
    "change, has_note",
    [
        ({}, True),
        ({"06.1": "not-reached"}, False),
        ({"06.3": "not-reached"}, False),
        ({"failed": "06.1"}, False),
        ({"failed": "06.6", "06.6": "not-met"}, False),
        ({"ending": "crashed"}, False),
    ],
)
def test_a_step_comes_first_only_if_it_has_an_unmet_check_and_the_verdict_is_later(change, has_note, tmp_path):
    (tmp_path / "progress.tsv").write_text("steps\t06\tdone todo todo\n")
    (tmp_path / "checks").mkdir()
    checks = {"failed": "06.3", "ending": "exited", "06.1": "not-met", "06.3": "not-met"}
    (tmp_path / "checks/06.json").write_text(json.dumps(checks | change))
    assert bool(page_of(tmp_path, "06")["earlier_step_first"]) == has_note


def test_a_tick_comes_before_the_verdict_and_stays_if_the_run_is_stopped(tmp_path):
    """The second stage of lab 28 takes at least 6 s."""
    kraftlab(tmp_path, "start", "28", "--in", "python")
    [folder] = [folder for folder, lab in LABS if lab["id"] == "28"]
    [program] = tmp_path.glob("**/28-router/main.py")
    program.write_text((folder / "author/reference_python/main.py").read_text())
    command, pipes = [BUILD / "kraftlab", "grade", "28"], {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(command, env=environment_of(tmp_path), text=True, **pipes) as grade:
        assert any("✓ Step 1 is done" in line for line in grade.stdout)
        grade.send_signal(signal.SIGINT)
        assert "PASS" not in grade.stdout.read()
    page = page_of(tmp_path, "28")
    assert page["steps_done"] >= 1 and page["state"] != "passed"


def test_starting_over_clears_the_steps_but_not_the_pass(tmp_path):
    kraftlab(tmp_path, "start", "13", "--in", "python")
    (tmp_path / "progress.tsv").write_text("passed\t13\t2026-01-01T00:00:00Z\trun\n")
    kraftlab(tmp_path, "reset", "13", "--yes")
    page = page_of(tmp_path, "13")
    assert (page["state"], page["steps_done"]) == ("passed", 0)


@pytest.mark.parametrize("folder", dict(WITH_STEPS), ids=lambda folder: folder.name)
def test_the_steps_are_those_of_the_text_and_lead_to_a_pass(folder, tmp_path):
    steps = [step for step in steps_of(folder) if "verdict" in step]
    make_step(folder, steps[-1]["step"], tmp_path)
    assert "PASS" in [step["verdict"] for step in steps]
    english = re.search(r"(?s)## Steps\n.*?\n## ", (folder / "README.md").read_text())[0]
    assert {step["step"] for step in steps} <= {int(number) for number in re.findall(r"(?m)^(\d)\. ", english)}
    assert len({len(re.findall(r"(?m)^\d\. ", text.read_text())) for text in folder.glob("README*.md")}) == 1
    assert all("edits" in step or "as_reference" in step for step in steps[1:])
    assert steps[-1]["step"] == len(set(re.findall(r"(?m)^\d\. ", english)))
    replays = re.findall(r"(?m)^(\d)\. (?:.|\n )*lab replay", english)
    assert set(map(int, replays)) <= set(tomllib.loads((folder / "author/steps.toml").read_text())["review_steps"])


@pytest.mark.parametrize("folder", dict(LABS), ids=lambda folder: folder.name)
def test_no_text_sends_a_learner_to_the_raw_evidence(folder):
    texts = [*folder.glob("README*.md"), *folder.glob("hints/*.md")]
    assert not [file for file in texts if "./lab evidence" in file.read_text()]


@pytest.mark.parametrize("folder", [one for one, lab in WITH_STEPS if lab["id"] != "26"], ids=lambda one: one.name)
def test_a_lab_has_questions_and_a_run_for_each_prediction(folder):
    questions, graded = questions_of(folder), [step["step"] for step in steps_of(folder)]
    looks = [question for question in questions if question["kind"] == "look"]
    assert 2 <= len(questions) - len(looks) <= 4 and predictions_of(folder)
    assert len({look["step"] for look in looks}) == len(looks), "a step asks once about its run"
    assert (questions[-1]["kind"], questions[-1]["step"]) == ("explain", graded[-1])
    for question in questions_about_runs(folder):
        assert question["step"] in graded and correct_choice(question)["check"], question["id"]
