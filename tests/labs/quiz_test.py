"""A lab's questions and steps in the terminal and in the console's API, and a teacher's mistakes in them."""

import json
import shlex
import subprocess

import pytest

from support.course_console import REFERENCE, CourseConsole, copy_of_course
from support.folders import BUILD
from support.grading import LABS, kraftlab
from support.lab_script import Lab
from support.learner import environment_of

QUESTIONS = """
[[questions]]
id = "before"
step = 1
kind = "predict"
text = "How many partitions?"
text_ru = "Сколько партиций?"
rows = "Create cities"
choices = [{ text = "One", why = "You asked for one.", correct = true }, { text = "Two", why = "Nobody adds one." }]

[[questions]]
id = "after"
step = 1
kind = "explain"
text = "Why is it empty?"
choices = [{ text = "Expired", why = "Not so soon." }, { text = "No writes", why = "None came.", correct = true }]
"""
LOOK = QUESTIONS.split("\n\n")[0].replace('"predict"', '"look"')
FIRST_STEP = (
    'kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic cities --partitions 1 --replication-factor 1'
)


@pytest.fixture
def course(tmp_path):
    root = copy_of_course(tmp_path / "root")
    with CourseConsole(tmp_path / "state", KRAFTLAB_ROOT=str(root)) as made:
        made.lab = root / "labs/01_first_message"
        (made.lab / "questions.toml").write_text(QUESTIONS, encoding="utf-8-sig", newline="\r\n")
        yield made


def said(course, *words, typed=""):
    variables = environment_of(course.state) | {"KRAFTLAB_ROOT": str(course.lab.parents[1]), "COLUMNS": "1000"}
    done = subprocess.run([BUILD / "kraftlab", *words], env=variables, input=typed, text=True, capture_output=True)
    return done.stdout + done.stderr


def test_a_prediction_is_explained_after_its_step_and_is_not_asked_again(course):
    assert "./lab quiz 01: predict step 1" in said(course, "start", "01")
    assert "Сколько партиций?" in said(course, "quiz", "--lang", "ru")
    asked = said(course, "quiz", typed="3\nmany\n2\n")
    assert "prediction is noted" in asked and "Nobody" not in asked and "empty?" not in asked, asked
    [shown] = course.json("GET", "/api/labs/01")["questions"]
    assert (shown["chosen"], shown["choices"]) == (1, [{"text": "One"}, {"text": "Two"}])
    course.order("answer", question="after", choice=0, status=404)
    course.order("answer", question="before", choice=2, status=404)

    course.write(FIRST_STEP)
    graded = said(course, "grade")
    for words in ("Step 1 is done", "prediction was not correct", "Nobody adds one.", "✓ 1. ", "TODO  01"):
        assert words in graded and "FAIL" not in graded, graded
    [command] = [line for line in graded.splitlines() if line.startswith("  ./lab replay")]
    rows = said(course, *shlex.split(command)[1:])
    assert "Create cities" in rows and "Produce" not in rows, rows
    assert "No row of this run" in said(course, "replay", "01", "--rows", "Abort")
    assert "FAIL  01" in said(course, "grade"), "the second run made no progress"

    wrong = said(course, "quiz", typed="1\n")
    assert "partitions?" not in wrong and "not correct" in wrong and "To repeat" in wrong, wrong
    again = said(course, "quiz", typed="2\n")
    assert "partitions?" not in again and "That is correct" in again, again
    assert said(course, "quiz").startswith("Questions answered: 2 of 2.\nContinue with step 2")


def test_a_skipped_prediction_never_appears_after_its_run(course):
    def offered():
        return [question["id"] for question in course.json("GET", "/api/labs/01")["questions"]]

    course.write(FIRST_STEP)
    assert offered() == ["before"]
    said(course, "grade")
    assert offered() == ["after"] and "partitions?" not in said(course, "quiz")
    course.order("answer", question="before", choice=0, status=404)
    assert "Questions answered: 1 of 1." in said(course, "quiz", typed="2\n")
    course.write(FIRST_STEP.replace("--partitions 1", "--partitions 2"))
    assert "Step 1 no longer works" in said(course, "grade") and "before" not in offered()


def test_a_look_is_asked_after_its_run_and_a_wrong_answer_finishes_the_step(course):
    (course.lab / "questions.toml").write_text(LOOK)
    course.write(FIRST_STEP)
    assert "partitions?" not in said(course, "quiz")
    graded = said(course, "grade")
    for words in ("Step 1: look at your run", "? 1. ", "→ 2. ", "To finish step 1, answer its question"):
        assert words in graded and "is done" not in graded, graded
    asked = said(course, "quiz", typed="2\n")
    assert asked.index("./lab replay 01-") < asked.index("partitions?") < asked.index("Nobody adds one."), asked
    graded = said(course, "grade")
    assert "✓ 1. " in graded and "To finish" not in graded, graded

    (course.lab / "questions.toml").write_text("")
    [stored] = course.json("GET", "/api/labs/01")["questions"]
    assert (stored["kind"], stored["chosen"]) == ("look", 1)


def test_a_skipped_look_holds_up_neither_a_later_step_nor_the_pass(course):
    (course.lab / "questions.toml").write_text(LOOK)
    course.write(REFERENCE.replace("--from-beginning", ""))
    graded = said(course, "grade")
    assert "Step 2 is done" in graded and "✓ 1. " in graded and "(Step 1 has an unanswered" in graded, graded
    course.write(REFERENCE)
    graded = said(course, "grade")
    assert "PASS  01" in graded and "To finish" not in graded, graded


def test_no_step_is_announced_beside_a_crash(course):
    course.write(f"{FIRST_STEP}\nexit 3")
    graded = said(course, "grade")
    assert "✓ 1. " in graded and "FAIL  01" in graded and "Step 1 is done" not in graded, graded


def test_an_answer_survives_ids_and_new_words_and_stays_with_a_retired_question(course):
    def chosen_with(questions):
        (course.lab / "questions.toml").write_text(questions)
        return {one["id"]: one["chosen"] for one in course.json("GET", "/api/labs/01")["questions"]}

    course.order("answer", question="before", choice=1)
    for choice in ('text = "Two"', 'id = "two", text = "Two"', 'id = "two", text = "A pair", was = "Two"'):
        assert chosen_with(QUESTIONS.replace('text = "Two"', choice)) == {"before": 1}
    course.order("answer", question="before", choice=1)
    reworded = QUESTIONS.replace('text = "Two"', 'id = "two", text = "Several"')
    assert chosen_with(reworded) == {"before": 1}

    (course.lab / "questions_retired.toml").write_text(reworded)
    assert "questions_retired.toml, line 3: questions[0].id belongs to an earlier" in said(course, "quiz", "01")
    replaced = reworded.replace('"before"', '"new"').replace('"after"', '"later"')
    assert chosen_with(replaced) == {"new": None, "before": 1}
    assert "Questions answered: 1 of 3." in said(course, "quiz", "01")
    (course.state / "progress.tsv").unlink()
    assert chosen_with(replaced) == {"new": None}


def test_an_answer_keeps_a_question_that_the_lab_has_dropped(course):
    def shown():
        return {one["id"]: one for one in course.json("GET", "/api/labs/01")["questions"]}

    course.order("answer", question="before", choice=1)
    answered = shown()["before"]
    (course.lab / "questions.toml").write_text(QUESTIONS.replace('"before"', '"new"').replace("Two", "Six"))
    assert shown()["before"] == answered and shown()["new"]["chosen"] is None
    course.order("answer", question="before", choice=0)
    assert shown()["before"]["chosen"] == 0

    progress = course.state / "progress.tsv"
    progress.write_text(progress.read_text().replace('"step":', '"step"'))
    assert shown().keys() == {"new"}


def test_a_finished_step_keeps_its_tick_and_its_open_question_is_named(course):
    legend = "(Step 1 has an unanswered question.)"
    course.write("")
    assert legend not in said(course, "grade"), "a prediction is open, but its step is not done"
    course.write(FIRST_STEP)
    graded = said(course, "grade")
    assert "✓ 1. " in graded and f"\n{legend}\n\n" in graded, graded
    assert "(В шаге 1 есть вопрос" in said(course, "grade", "--lang", "ru")
    said(course, "quiz", typed="2\n")
    graded = said(course, "grade")
    assert "✓ 1. " in graded and legend not in graded, graded


@pytest.mark.parametrize("is_lesson", [True, False])
def test_only_the_fix_that_is_the_lesson_waits_for_a_hint(course, is_lesson):
    course.write(FIRST_STEP.replace("--partitions 1", "--partitions 2"))
    advice = json.loads(said(course, "grade", "--json"))["findings"][0]["advice"]
    lesson = json.dumps(advice if is_lesson else "another cause")
    (course.lab / "author/steps.toml").write_text(f'[[steps]]\nstep = 1\nverdict = "01.1"\nlesson = {lesson}')
    assert (advice in said(course, "grade")) != is_lesson
    assert (advice in said(course, "replay", "01")) != is_lesson
    assert (f"The fix: {advice}" in said(course, "hint")) == is_lesson


def test_broken_questions_do_not_change_a_verdict(course):
    (course.lab / "questions.toml").write_text("[[questions")
    course.write("")
    (course.folder / "run").write_text(REFERENCE)
    graded = said(course, "grade")
    assert "PASS  01" in graded and "questions.toml, line 1" in graded, graded
    assert "questions.toml, line 1" in course.json("GET", "/api/labs/01")["steps_error"]


def test_a_text_from_windows_keeps_its_heading_and_steps(course):
    (course.lab / "README.md").write_text("# Title\n\n## Steps  \n\n1. Begin. \n", "utf-8-sig", newline="\r\n")
    shown = course.json("GET", "/api/labs/01")
    assert shown["steps"][:1] == ["Begin."] and shown["text"]["html"].startswith("<h1>Title</h1>")


def test_the_steps_are_read_as_markdown(course):
    steps = (
        "1. **One**\nline `a**b`\n1. [Two](x.md)\n   1. inner\n\n1. Run\n   ```\n   ls\n   ```\n\nThen:\n\n4) Four\n"
    )
    (course.lab / "README.md").write_text(f"```\n## Steps\n1. No\n```\nSteps\n---\n{steps}\nLater:\n\n1. No\n")
    assert course.json("GET", "/api/labs/01")["steps"] == ["One line `a**b`", "Two inner", "Run `ls`", "Four"]


def test_a_step_has_a_title_and_the_current_step_shows_its_example(course):
    steps = (
        "1. **Begin.** Do this.\n   ```python\n   if a:\n       b()\n   ```\n"
        "2. **Go on.** Do that.\n   ```python\n   later()\n   ```\n3. **Bold** words, **no title.**\n"
    )
    (course.lab / "README.md").write_text(f"## Steps\n\n{steps}")
    course.write("")
    shown = course.json("GET", "/api/labs/01")
    assert shown["steps"][:2] == ["Begin. Do this.", "Go on. Do that."]
    assert [(step["title"], step["example"], step["example_language"]) for step in shown["checklist"][:3]] == [
        ("Begin.", "if a:\n    b()\n", "python"),
        ("Go on.", "later()\n", "python"),
        ("", "", ""),
    ]
    graded = said(course, "grade")
    assert "→ 1. Begin. Do this.\n\n       if a:\n           b()\n" in graded, graded
    assert "  2. Go on.\n" in graded and "later()" not in graded, graded


def test_steps_of_release_0_6_get_checks_and_a_run_can_undo_one(course):
    rows = 'steps = [{ step = 1, verdict = "01.2" }, { step = 3, verdict = "01.5" }, { step = 4, verdict = "PASS" }]'
    (course.lab / "author/steps.toml").write_text(rows)
    course.write(FIRST_STEP)
    assert "Step 1 is done" in said(course, "grade")
    course.write(FIRST_STEP.replace("--partitions 1", "--partitions 2"))
    graded = said(course, "grade")
    assert "Step 1 no longer works" in graded and "✕ your program creates the topic: frame" in graded, graded
    first, _, third, _ = course.json("GET", "/api/labs/01?lang=ru")["checklist"]
    assert first["state"] == "broken" and first["checks"][0]["detail"].startswith("кадр")
    assert [check["id"] for check in third["checks"]] == ["01.2", "01.3", "01.4"]


@pytest.mark.parametrize("key, is_whole", [("review_steps = [1]", True), ("review_steps = [2]", False), ("", True)])
def test_a_done_step_is_shortened_only_if_the_lab_says_so(course, key, is_whole):
    (course.lab / "author/steps.toml").write_text(f'{key}\n[[steps]]\nstep = 1\nverdict = "01.2"')
    (course.lab / "README.md").write_text(f"## Steps\n\n1. {'Why? ' * 300}The end.\n2. Go on.\n")
    course.write(FIRST_STEP)
    graded = said(course, "grade")
    assert "Step 1 is done" in graded and ("The end." in graded) == is_whole, graded


def test_a_mistake_in_the_steps_is_named(course):
    for line, message in [('checks = "01.1"', "line 3: checks must be a list"), ('checks = ["1"]', "no check '1'")]:
        (course.lab / "author/steps.toml").write_text(f"[[steps]]\nstep = 1\n{line}")
        assert message in said(course, "quiz", "01")


def test_a_diagram_is_embedded_linked_or_told(course, tmp_path):
    for file, size in ((course.lab / "a.svg", 1), (course.lab / "large.svg", 50_000), (tmp_path / "outside.svg", 1)):
        file.write_text("<svg/>" * size)
    others = "![B](large.svg) ![C](../../../outside.svg) ![D](missing.svg) `![E](a.svg)`"
    (course.lab / "README.md").write_text(f"![A](a.svg) {others}")
    (course.lab / "hints/1.md").write_text("![A log\ngrows.](../a.svg)")
    html = course.json("GET", "/api/labs/01")["text"]["html"]
    assert html == '<p><img src="data:image/svg+xml;base64,PHN2Zy8+" alt="A"> B C D <code>![E](a.svg)</code></p>\n'
    assert said(course, "hint", "01").endswith("\n\nA log\ngrows.\n")
    course.order("start")
    link = (course.folder / "README.md").read_text().removeprefix("![A](<").split(">")[0]
    assert (course.folder / link).samefile(course.lab / "a.svg")


@pytest.mark.parametrize("address", ["reads & writes.svg", "<reads & writes.svg>"])
def test_a_diagram_with_a_space_and_an_ampersand_in_its_name_is_shown(course, address):
    (course.lab / "reads & writes.svg").write_text("<svg/>")
    (course.lab / "README.md").write_text(f"![A]({address})")
    html = course.json("GET", "/api/labs/01")["text"]["html"]
    assert html == '<p><img src="data:image/svg+xml;base64,PHN2Zy8+" alt="A"></p>\n'
    course.order("start")
    link = (course.folder / "README.md").read_text().removeprefix("![A](<").split(">")[0]
    assert (course.folder / link).samefile(course.lab / "reads & writes.svg")


def test_a_teachers_mistake_is_named_with_its_file_and_key(tmp_path):
    lab = Lab(tmp_path)
    assert lab("author", "new", "capitals").returncode == 0
    assert json.loads(lab("quiz", "50", "--json").stdout)["count"] == 1
    folder = lab.state / "my-labs/50_capitals"
    for old, new, message in [
        ("step = 1", "step = 9", "line 4: questions[0].step must be the number of a step, from 1 to 3"),
        ('"predict"', '"guess"', "line 5: questions[0].kind must be one of"),
        ('"Сколько партиций?"', "1", "line 7: questions[0].text_ru must be a text"),
        ("rows", "row", "line 8: questions[0].row is not one of"),
        ("true", "false", "line 9: questions[0].choices must have one choice with correct = true"),
        (', why = "Nobody adds one."', "", "line 9: questions[0].choices[1].why must be a text"),
        ('"Two"', '"Two", id = "a b"', "line 9: questions[0].choices[1].id must be up to 64 letters"),
        ('"Two"', '"Two", id = "One"', "line 9: questions[0].choices[1].id repeats an earlier choice"),
        ('"Two"', '"Two", was = "One"', "line 9: questions[0].choices[1].was repeats an earlier choice"),
        ('"after"', '"before"', "line 12: questions[1].id belongs to an earlier question"),
    ]:
        (folder / "questions.toml").write_text(QUESTIONS.replace(old, new))
        done = lab("author", "check", "50")
        assert done.returncode == 1 and f"questions.toml, {message}" in done.stderr, done
    (folder / "lab.toml").write_text((folder / "lab.toml").read_text().replace("ordering", "order"))
    with CourseConsole(lab.state, KRAFTLAB_LABS=str(folder.parent)) as console:
        assert "lab.toml: task.order" in console.json("GET", "/api/labs/50", status=500)["error"]


def test_the_questions_of_every_lab_load(tmp_path):
    for folder, lab in LABS:
        done = kraftlab(tmp_path, "quiz", lab["id"], "--json")
        assert done.returncode == 0, done.stderr
        assert (json.loads(done.stdout)["count"] > 0) == (folder / "questions.toml").exists()
