"""A lab's page: its goal, steps, questions, result, dividers and diagrams."""

import json
import os
import re
import tomllib

import pytest
from experiment_page import button
from playwright.sync_api import expect

from support import stored_runs
from support.course_console import CourseConsole, copy_of_course
from support.folders import ROOT

GROUPS = ROOT / "labs/10_groups"


@pytest.fixture
def page(new_page):
    trouble = []
    made = new_page(locale="en-US", viewport={"width": 1366, "height": 768})
    made.on("pageerror", lambda error: trouble.append(str(error)))
    yield made
    assert trouble == []


@pytest.fixture
def course(tmp_path):
    with CourseConsole(tmp_path) as started:
        yield started


def begin(course, page, lab, language="python"):
    course.order("start", lab, **{"in": language})
    page.goto(f"{course.address}/lab/{lab}?token={course.token}")
    expect(page.locator(".CodeMirror")).to_be_visible()
    return next(course.state.glob(f"work/{lab}-*"))


def picture(page, name):
    if folder := os.environ.get("KRAFTLAB_PICTURES"):
        for width, scheme in [(900, "dark"), (1366, "light")]:
            page.set_viewport_size({"width": width, "height": 768})
            page.emulate_media(color_scheme=scheme)
            page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
            page.screenshot(path=f"{folder}/{name}-{width}.png")


def box_of(page, question):
    return page.locator(f".question:has(#question-{question['id']})")


def answer(page, question, correctly):
    index = [choice.get("correct", False) for choice in question["choices"]].index(correctly)
    box_of(page, question).locator(".choice[aria-disabled=false]").nth(index).click()


def follow_evidence(page, question):
    box_of(page, question).get_by_role("link", name="See it in your run").click()
    expect(page.get_by_text("Only the rows that contain")).to_be_visible()
    others = page.locator(".beat .row").filter(has_not_text=re.compile(question["rows"].replace(",", "|")))
    expect(others).to_have_count(0)
    picture(page, f"rows-{question['step']}")
    page.get_by_role("button", name="Show all rows").click()
    expect(others.first).to_be_attached()
    page.go_back()


def region(page, name):
    return page.get_by_role("region", name=name, exact=True)


def marked_line(page, kind):
    return page.locator(f".CodeMirror-code > div:has(.{kind}-line)")


def test_the_goal_comes_first_and_the_editor_opens_at_the_todo(course, page):
    begin(course, page, "01", "cpp")
    goal = region(page, "Goal")
    expect(goal).to_contain_text(re.compile("A topic is a named place.*Goal. Create the topic cities", re.S))
    assert goal.bounding_box()["y"] < page.get_by_role("article").bounding_box()["y"]
    expect(page.get_by_role("article")).not_to_contain_text(re.compile("Goal\\.|Write the cities|What is graded"))
    expect(marked_line(page, "todo")).to_contain_text("TODO 1")
    expect(marked_line(page, "todo")).to_be_in_viewport()
    expect(button(page, "Go to step 1")).to_be_in_viewport()
    page.locator("select.language").select_option("bn")
    expect(page.locator(".goal strong").last).to_have_text("লক্ষ্য।")


def test_the_picture_comes_with_the_result_and_makes_room_for_typing(course, page):
    stored_runs.restore(course.state, "13", "step_3")
    begin(course, page, "13")
    shown = region(page, "Picture of the run")
    leader = shown.get_by_role("group", name="is dead")
    expect(leader).to_be_in_viewport(ratio=0.99)
    expect(shown.get_by_text("records of the leader")).to_be_in_viewport(ratio=0.99)
    expect(region(page, "Verdict")).to_be_in_viewport(ratio=0.9)
    picture(page, "two-logs")
    button(page, "Replay").click()
    shown.get_by_role("slider").press("Home")
    expect(leader).to_have_count(0)
    region(page, "Verdict").get_by_text("Details").click()
    region(page, "Verdict").get_by_role("link", name="frame").first.click()
    expect(shown.locator(".subject").first).to_contain_text("afternoon")

    assert page.locator(".under-editor").bounding_box()["height"] > 320
    page.locator(".CodeMirror").click()
    with page.expect_response(lambda response: response.request.method == "POST"):
        page.keyboard.type("#")
    assert page.locator(".code-area").bounding_box()["height"] > 350


def test_run_and_grade_mark_the_error_and_the_steps_follow_their_checks(course, page):
    program = begin(course, page, "01") / "main.py"
    verdict, current = region(page, "Verdict"), region(page, "Step")
    starter = program.read_text()

    def submit(action, line):
        text = re.sub("# TODO: admin.*", line, starter)
        page.locator(".CodeMirror").evaluate("(area) => area.CodeMirror.focus()")
        page.keyboard.press("Control+a")
        page.keyboard.insert_text(text)
        button(page, action).click()

    for action, line in (("Run", "one mistake"), ("Grade", "another mistake")):
        submit(action, line)
        expect(marked_line(page, "wrong")).to_contain_text(line)
        expect(verdict.get_by_role("heading")).to_contain_text("the program does not compile", ignore_case=True)
        expect(current.get_by_role("img", name="Not reached").first).to_be_visible()
        expect(current.get_by_role("button", name="Show hint")).to_be_visible()

    creation = 'admin.create_topics([NewTopic("cities", 1, 1)])["cities"].result()'
    submit("Run", creation)
    expect(region(page, "Picture of the run")).to_contain_text("more-cities")
    expect(marked_line(page, "wrong")).to_have_count(0)
    picture(page, "trial")
    button(page, "Grade").click()
    expect(current).to_contain_text("Step 1 is done")
    expect(current.get_by_role("img", name="Met", exact=True).first).to_be_visible()
    button(page, "Go on to step 2").click()
    expect(marked_line(page, "todo")).to_contain_text("TODO: one message for each name")
    picture(page, "first-step")

    submit("Grade", creation.replace("1, 1", "3, 1"))
    expect(current).to_contain_text("Step 1 no longer works")
    expect(current.get_by_role("img", name="Not met").first).to_be_in_viewport()
    picture(page, "broken-step")


def test_a_grade_that_waits_shows_its_checks_and_the_likely_cause(course, page):
    checks = [{"text": "the orders are stored", "met": True}, {"text": "the group commits", "met": False}]
    state = {
        "lab": "02",
        "running": True,
        "elapsed_ms": 9000,
        "output": {"head": "", "omitted": 0},
        "progress": {"checks": checks, "awaited": "a commit", "cause": "<b>shop</b> started at the end"},
    }
    page.route_web_socket("**/api/grading*", lambda socket: socket.send(json.dumps(state)))
    begin(course, page, "02")
    verdict = region(page, "Verdict")
    expect(verdict.get_by_role("listitem")).to_have_text(["✓the orders are stored", "○the group commits"])
    expect(verdict).to_contain_text("Likely cause: <b>shop</b> started at the end")


def grade_runbook(course, page, answer):
    """Grades the reference of lab 15, with that answer about the isolated leader."""
    folder, reference = begin(course, page, "15", "sh"), ROOT / "labs/15_quorum/author/reference_tools"
    (folder / "run").write_text((reference / "run").read_text())
    answers = (folder / "answers.txt").read_text()
    for line in (reference / "answers.txt").read_text().replace("decides=no", f"decides={answer}").split():
        answers = answers.replace(f"{line.split('=')[0]}=\n", f"{line}\n")
    (folder / "answers.txt").write_text(answers)
    page.reload()
    button(page, "Grade").first.click()


@pytest.mark.long
@pytest.mark.serial  # the run must not be INCONCLUSIVE
def test_an_unreadable_prediction_opens_its_question(course, page):
    grade_runbook(course, page, "maybe")
    expect(region(page, "Verdict")).to_contain_text("program works", timeout=180_000)
    # The run has finished three steps, and the second one asks about it.
    look = tomllib.loads((ROOT / "labs/15_quorum/questions.toml").read_text())["questions"][0]
    answer(page, look, correctly=True)
    button(page, "Go on to step 3").click()
    button(page, "Go on to step 4").click()
    expect(page.get_by_role("group").filter(has_text="This answer was wrong")).to_be_in_viewport()


@pytest.mark.serial  # the run must not be INCONCLUSIVE
def test_a_wrong_prediction_is_explained_and_fails_no_lab(course, page):
    grade_runbook(course, page, '"yes"')
    expect(region(page, "Done")).to_contain_text("You have passed lab 15", timeout=180_000)
    expect(region(page, "Done").locator(".correction")).to_contain_text(["can an isolated leader decide anything? No"])
    picture(page, "wrong-prediction")


@pytest.mark.timeout(600)
@pytest.mark.serial  # step 2 must fail rule 10.4, which is INCONCLUSIVE on a busy machine
def test_lab_10_is_taken_with_its_questions(course, page):
    questions = tomllib.loads((GROUPS / "questions.toml").read_text())["questions"]
    steps = tomllib.loads((GROUPS / "author/steps.toml").read_text())["steps"]
    assert questions[0]["kind"] == "predict" and "rows" in questions[0] and "lesson" in steps[1]
    program = begin(course, page, "10") / "main.py"
    verdict = page.get_by_role("region", name="Verdict")
    expect(box_of(page, questions[-1])).to_have_count(0)
    picture(page, "begun")
    button(page, "Go to step 1").click()
    for step in steps:
        predictions = [one for one in questions if (one["step"], one["kind"]) == (step["step"], "predict")]
        for question in predictions:
            answer(page, question, correctly=False)
            expect(box_of(page, question)).to_contain_text("Your prediction is noted")
            expect(box_of(page, question).locator(".explanation")).to_have_count(0)
        for old, new in step.get("edits", ()):
            program.write_text(program.read_text().replace(old, new))
        page.locator(".grade").click()
        headline = "You have passed" if step["verdict"] == "PASS" else f"Step {step['step']} is done"
        expect(region(page, "Done")).to_contain_text(headline, timeout=180_000)
        expect(verdict).to_contain_text(re.compile("Your run|Passed"))
        expect(page.get_by_role("main")).not_to_contain_text("Failed")
        picture(page, f"step-{step['step']}")
        for question in predictions:
            expect(box_of(page, question)).to_contain_text("Your prediction was not correct")
            expect(box_of(page, question).locator(".explanation")).to_have_count(2)
        if questions[0] in predictions:
            follow_evidence(page, questions[0])
        if step["verdict"] != "PASS":
            button(page, f"Go on to step {step['step'] + 1}").click()
        if "lesson" in step:
            expect(page.get_by_role("button", name="Show hint")).to_be_in_viewport(ratio=0.9)
            fix = verdict.locator(".fix").text_content().removeprefix("Show the fix")
            assert fix not in verdict.inner_text()
            expect(marked_line(page, "todo")).to_have_count(0)
            picture(page, f"lesson-{step['step']}")
            verdict.get_by_text("Show the fix").click()
            expect(verdict).to_contain_text(fix, use_inner_text=True)

    last = box_of(page, questions[-1])
    expect(last).to_be_hidden()
    answer(page, questions[-2], correctly=True)
    answer(page, questions[-1], correctly=False)
    last.get_by_role("button", name="Answer again").click()
    answer(page, questions[-1], correctly=True)
    expect(last).to_contain_text("That is correct")
    page.reload()
    expect(last).to_contain_text("That is correct")


def test_the_code_has_most_of_the_height_and_the_dividers_move(course, page):
    stored_runs.restore(course.state, "10", "step_1")
    begin(course, page, "10", "cpp")
    page.get_by_role("button", name="Show hint").click()
    expect(page.locator(".hint")).to_be_visible()
    page.locator(".CodeMirror").click()
    with page.expect_response(lambda response: response.request.method == "POST"):
        page.keyboard.type(" ")
    expect(page.get_by_text("Saved", exact=True)).to_be_visible()
    assert page.locator(".code-area").bounding_box()["height"] > 390
    heights = page.locator(".CodeMirror-line").evaluate_all("(all) => all.map((line) => line.offsetHeight)")
    assert max(heights) < 1.5 * min(heights), "a line is wrapped"
    for side, target, limit in [("width", (800, 400), 550), ("height", (1000, 320), 250)]:
        is_small = f"() => document.querySelector('.editor').getBoundingClientRect().{side} < {limit}"
        assert not page.evaluate(is_small)
        page.get_by_role("separator", name=side).hover()
        page.mouse.down()
        page.mouse.move(*target)
        page.mouse.up()
        page.reload()
        # The result and the editor load separately, and each can move the next divider.
        expect(region(page, "Verdict")).to_be_visible()
        expect(page.locator(".CodeMirror-line").first).to_be_visible()
        page.evaluate("() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
        assert page.evaluate(is_small)


@pytest.mark.parametrize(
    "lab, choice, line", [("13", "No", "=no"), ("14", "had fetched", "=fetched"), ("15", "Yes", "=yes")]
)
def test_the_answers_file_is_shown_as_questions_before_the_first_run(course, page, lab, choice, line):
    file = begin(course, page, lab) / "answers.txt"
    before = file.read_text()
    button(page, "Go to step 1").click()
    form = page.locator(".question", has_text="saved in answers.txt")
    expect(form.get_by_role("group")).to_have_count(before.count("=\n"))
    with page.expect_response(lambda response: response.request.method == "POST"):
        form.get_by_role("radio", name=choice).first.click()
    picture(page, f"answers-{lab}")
    assert line in file.read_text() and file.read_text().replace(f"{line}\n", "=\n") == before


def test_the_answers_stay_in_their_step(course, page):
    (course.state / "progress.tsv").write_text("passed\t13\t2026-01-01T00:00:00Z\trun\n")
    begin(course, page, "13")
    choice = page.get_by_role("radio", name="No")
    button(page, "Step 1 .*").click()
    with page.expect_response(lambda response: response.request.method == "POST"):
        choice.click()
    page.reload()
    expect(region(page, "Done")).to_be_visible()
    expect(choice).to_be_hidden()
    button(page, "Step 1 .*").click()
    expect(choice).to_be_checked()


def test_a_part_that_reveals_the_solution_is_folded(course, page):
    begin(course, page, "13")
    button(page, "Whole text").click()
    solution = page.get_by_text("--config min.insync.replicas=2")
    expect(page.get_by_role("heading", name="What is graded")).to_be_visible()
    expect(solution).to_be_hidden()
    page.get_by_text("Show the exercise").click()
    expect(solution).to_be_visible()
    picture(page, "spoiler")
    with page.expect_response("**/api/labs/13?*"):
        page.evaluate("dispatchEvent(new Event('focus'))")
    page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
    expect(solution).to_be_visible()


def test_a_diagram_follows_the_theme(tmp_path, page):
    root = copy_of_course(tmp_path / "root")
    (root / "notes/square.md").write_text("# Square\n\n![A square](square.svg)")
    (root / "notes/square.svg").write_text(
        '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="40"><rect width="40" height="40"/>'
        "<style>@media (prefers-color-scheme: dark) { rect { fill: red } }</style></svg>"
    )
    with CourseConsole(tmp_path / "state", KRAFTLAB_ROOT=str(root)) as course:
        page.goto(f"{course.address}/notes/square.md")
        image = page.get_by_role("img", name="A square")
        expect(image).to_have_js_property("naturalWidth", 40)
        box = image.bounding_box()
        middle = {"x": box["x"] + 10, "y": box["y"] + 10, "width": 10, "height": 10}
        light = page.screenshot(clip=middle)
        page.keyboard.press("d")
        assert page.screenshot(clip=middle) != light
