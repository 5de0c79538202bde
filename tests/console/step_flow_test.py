"""Where a step's blue button leads, when a step is announced as done, and what stays in view in a small window."""

import re
import tomllib

import pytest
from experiment_page import button
from lab_page import BLUE_BUTTON, GRADED, answer_open_questions, click_blue_button, region, replace_in_editor
from playwright.sync_api import expect

from support.course_console import CourseConsole, copy_of_course
from support.folders import ROOT
from support.solutions import make_step, steps_of

FIRST = ROOT / "labs/01_first_message"
LOOK = """
[[questions]]
id = "empty"
step = 1
kind = "look"
text = "How many records does cities have?"
choices = [{ text = "Twelve", why = "They are elsewhere." }, { text = "None", why = "None came.", correct = true }]
"""
CURSOR_IS_IN_VIEW = """() => {
  const editor = document.querySelector('.CodeMirror');
  const [line, area] = [editor.CodeMirror.cursorCoords(null, 'window'), editor.getBoundingClientRect()];
  return line.top >= area.top && line.bottom <= Math.min(area.bottom, innerHeight);
}"""
SELECT = """({ CodeMirror: editor }, text) => {
  const at = editor.getValue().indexOf(text);
  editor.focus();
  editor.setSelection(editor.posFromIndex(at), editor.posFromIndex(at + text.length));
}"""
IS_CUT = "(all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent)"


@pytest.fixture
def page(new_page):
    trouble = []
    made = new_page(locale="en-US")
    made.on("pageerror", lambda error: trouble.append(str(error)))
    yield made
    assert trouble == []


@pytest.fixture
def course(tmp_path):
    with CourseConsole(tmp_path / "state") as started:
        yield started


def start(course, page, lab):
    page.goto(f"{course.address}/lab/{lab}?token={course.token}")
    page.locator(BLUE_BUTTON).click()
    expect(page.locator(".CodeMirror")).to_be_visible()


def do_step(page, folder, number):
    for old, new in steps_of(folder)[number - 1]["edits"]:
        replace_in_editor(page, "main.py", old, new)


def test_the_blue_button_leads_to_the_editor_and_to_a_prediction_before_it_grades(course, page):
    start(course, page, "01")
    step, main = region(page, "Step"), page.get_by_role("main")
    expect(step).to_contain_text("its replication factor says")
    click_blue_button(page, "Go to the editor")
    expect(page.locator(".CodeMirror-focused")).to_be_visible()
    button(page, "Grade").click()
    expect(region(page, "Verdict")).to_contain_text("Step 1 is about this problem", **GRADED)
    expect(main.locator(".failed, .not-met")).to_have_count(0)

    replace_in_editor(page, "main.py", "def create_topic():", "def create_topic():  # mine")
    click_blue_button(page, "Grade")
    expect(region(page, "Verdict")).to_contain_text("Failed", **GRADED)
    expect(step.locator(".not-met")).to_be_visible()
    do_step(page, FIRST, 1)
    click_blue_button(page, "Grade")
    click_blue_button(page, "Go on to step 2")
    click_blue_button(page, "Make your prediction")
    expect(step.locator(".choice").first).to_be_focused()
    answer_open_questions(page)
    expect(page.locator(BLUE_BUTTON)).to_have_text(["Go to the editor"])
    do_step(page, FIRST, 2)
    click_blue_button(page, "Grade")
    expect(region(page, "Done")).to_contain_text("✕ Your prediction was not correct", **GRADED)
    expect(button(page, "Answer again")).to_have_count(0)


def test_a_step_with_a_look_is_done_when_its_question_is_answered(tmp_path, page):
    (copy_of_course(tmp_path / "root") / "labs/01_first_message/questions.toml").write_text(LOOK)
    with CourseConsole(tmp_path / "state", KRAFTLAB_ROOT=str(tmp_path / "root")) as course:
        start(course, page, "01")
        step = region(page, "Step")
        expect(step).not_to_contain_text("How many records")
        do_step(page, FIRST, 1)
        for _ in range(2):  # a second grade does not skip the question
            with page.expect_response(re.compile(r"/api/runs/01-[^/]*\?"), **GRADED):
                button(page, "Grade").click()
            expect(region(page, "Picture of the run")).to_be_visible()
            expect(region(page, "Look at your run")).to_contain_text("How many records")
            expect(page.locator(f"{BLUE_BUTTON}, .step-row .done, .failed")).to_have_count(0)
        page.reload()
        button(step, ".*Twelve").click()
        expect(region(page, "Done")).to_contain_text(re.compile("Step 1 is done.*They are elsewhere"))
        expect(page.locator(".step-row .done")).to_have_count(1)
        click_blue_button(page, "Go on to step 2")
        expect(step).to_contain_text("Write the cities")


def test_no_step_is_announced_beside_a_crash(course, page, tmp_path):
    """A run had ticked step 2 while step 1 was broken. The repair of step 1 crashes in step 2."""
    start(course, page, "01")
    (course.state / "progress.tsv").write_text("steps\t01\tbroken done todo todo\n")
    page.evaluate("localStorage.setItem('step-01', '2')")
    program = (make_step(FIRST, 2, tmp_path / "step") / "main.py").read_text()
    (course.folder / "main.py").write_text(program.replace("producer.produce(", "producer.no_such_call("))
    page.reload()
    expect(region(page, "Step")).to_contain_text("Step 1 no longer works")
    click_blue_button(page, "Grade")
    expect(region(page, "Verdict")).to_contain_text("The program crashed", **GRADED)
    expect(region(page, "Step")).to_contain_text("Step 2 of 4")
    expect(page.get_by_role("main")).not_to_contain_text("is done")
    expect(page.locator(".step-row .done")).to_have_count(1)


def test_the_editor_marks_the_line_that_the_advice_names(course, page):
    start(course, page, "02")
    replace_in_editor(page, "main.py", "pass  # TODO: ", "")
    click_blue_button(page, "Grade")
    expect(region(page, "Verdict")).to_contain_text("records still queued", **GRADED)
    expect(page.locator(".CodeMirror-code > div:has(.todo-line)")).to_contain_text('producer.produce("orders"')


def test_a_grade_waits_for_the_prediction_of_answers_txt_which_is_asked_in_russian(course, page):
    start(course, page, "13")
    page.locator("select.language").select_option("ru")
    button(page, "Проверить").click()
    expect(page.get_by_role("group", name="Ваш прогноз").get_by_role("radio", name="Да")).to_be_focused()
    assert course.runs() == []
    page.get_by_role("radio", name="Нет").check()
    expect(page.locator(BLUE_BUTTON)).to_have_text(["Сделать прогноз"])


@pytest.mark.parametrize(
    "lab, width, height", [("01", 800, 700), pytest.param("04", 1280, 800, marks=pytest.mark.long)]
)
def test_the_typed_line_and_the_next_todo_stay_in_view(course, new_page, lab, width, height):
    page = new_page(locale="ru-RU", viewport={"width": width, "height": height})
    [folder] = ROOT.glob(f"labs/{lab}_*")
    comments = tomllib.loads((folder / "comments.ru.toml").read_text())
    start(course, page, lab)
    steps = steps_of(folder)
    for number, step in enumerate(steps, 1):
        if number > 1 and "lesson" in steps[number - 2]:  # the mark would give the lesson away
            expect(page.locator(".todo-line")).to_have_count(0)
        else:
            expect(page.locator(".todo-line")).to_be_in_viewport(ratio=0.99)
        assert page.locator(".lab-bar h1 span, .step pre").evaluate_all(IS_CUT) == []
        for old, new in step["edits"]:
            for english, russian in comments.items():
                old = old.replace(english, russian)
            page.locator(".CodeMirror").evaluate(SELECT, old)
            page.keyboard.insert_text(new)
        hint, code = page.locator(".way-out").bounding_box(), page.locator(".code-area").bounding_box()
        assert hint["y"] >= code["y"] + code["height"] - 1
        page.keyboard.press("Control+Enter")
        expect(page.locator(".finished")).to_be_visible(**GRADED)
        expect(page.locator(".run-picture")).to_be_visible(**GRADED)
        page.wait_for_function(CURSOR_IS_IN_VIEW)
        blue, body = page.locator(BLUE_BUTTON), page.locator(".finished-body").bounding_box()
        expect(blue).to_be_in_viewport(ratio=0.99)
        assert blue.bounding_box()["y"] >= body["y"] + body["height"], "the button covers no choice"
        if number < len(steps):
            blue.click()
