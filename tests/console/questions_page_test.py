"""A lab's page: its questions, steps, dividers and diagrams."""

import os
import re
import tomllib

import pytest
from playwright.sync_api import expect

from support.course_console import CourseConsole, copy_of_course
from support.folders import ROOT

GROUPS = ROOT / "labs/10_groups"


@pytest.fixture
def page(new_page):
    trouble = []
    made = new_page(locale="en-US", viewport={"width": 1366, "height": 800})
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
            page.set_viewport_size({"width": width, "height": 800})
            page.emulate_media(color_scheme=scheme)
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


@pytest.mark.timeout(600)
@pytest.mark.timing  # step 2 must fail rule 10.4, which is INCONCLUSIVE on a busy machine
def test_lab_10_is_taken_with_its_questions(course, page):
    questions = tomllib.loads((GROUPS / "questions.toml").read_text())["questions"]
    steps = tomllib.loads((GROUPS / "author/steps.toml").read_text())["steps"]
    assert questions[0]["kind"] == "predict" and "rows" in questions[0] and "lesson" in steps[1]
    program = begin(course, page, "10") / "main.py"
    verdict = page.get_by_role("region", name="Verdict")
    legend = page.get_by_text("? = the step is done, but has an unanswered question")
    expect(box_of(page, questions[-1])).to_have_count(0)
    expect(legend).to_have_count(0)
    picture(page, "begun")
    for step in steps:
        predictions = [one for one in questions if (one["step"], one["kind"]) == (step["step"], "predict")]
        for question in predictions:
            answer(page, question, correctly=False)
            expect(box_of(page, question)).to_contain_text("Your prediction is noted")
            expect(box_of(page, question).locator(".explanation")).to_have_count(0)
        for old, new in step.get("edits", ()):
            program.write_text(program.read_text().replace(old, new))
        page.locator(".grade").click()
        headline = "Passed" if step["verdict"] == "PASS" else f"Step {step['step']} is done"
        expect(verdict.get_by_role("heading")).to_contain_text(headline, timeout=180_000)
        expect(page.get_by_role("main")).not_to_contain_text("Failed")
        picture(page, f"step-{step['step']}")
        if "lesson" in step:
            expect(page.get_by_role("button", name="Show hint")).to_be_in_viewport(ratio=0.9)
            assert step["lesson"] not in verdict.inner_text()
            verdict.get_by_text("Show the fix").click()
            expect(verdict).to_contain_text(step["lesson"], use_inner_text=True)
        for question in predictions:
            expect(box_of(page, question)).to_contain_text("Your prediction was not correct")
            expect(box_of(page, question).locator(".explanation")).to_have_count(2)
        if questions[0] in predictions:
            follow_evidence(page, questions[0])

    last = box_of(page, questions[-1])
    expect(page.locator(".checklist > li > p > i").last).to_have_text("?")
    expect(legend).to_be_visible()
    answer(page, questions[-1], correctly=False)
    last.get_by_role("button", name="Answer again").click()
    answer(page, questions[-1], correctly=True)
    expect(last).to_contain_text("That is correct")
    answer(page, questions[-2], correctly=True)
    expect(legend).to_have_count(0)
    page.reload()
    expect(last).to_contain_text("That is correct")


def test_the_code_has_most_of_the_height_and_the_dividers_move(course, page):
    begin(course, page, "10", "cpp")
    page.get_by_role("button", name="Show hint").click()
    expect(page.locator(".hint")).to_be_visible()
    assert page.locator(".code-area").bounding_box()["height"] > 400
    heights = page.locator(".CodeMirror-line").evaluate_all("(all) => all.map((line) => line.offsetHeight)")
    assert max(heights) < 1.5 * min(heights), "a line is wrapped"
    for side, target, limit in [("width", (800, 400), 550), ("height", (1000, 400), 300)]:
        is_small = f"() => document.querySelector('.editor').getBoundingClientRect().{side} < {limit}"
        assert not page.evaluate(is_small)
        page.get_by_role("separator", name=side).hover()
        page.mouse.down()
        page.mouse.move(*target)
        page.mouse.up()
        page.reload()
        expect(page.locator(".CodeMirror")).to_be_visible()
        assert page.evaluate(is_small)


@pytest.mark.parametrize(
    "lab, choice, line", [("13", "No", "=no"), ("14", "had fetched", "=fetched"), ("15", "Yes", "=yes")]
)
def test_the_answers_file_is_shown_as_questions_before_the_first_run(course, page, lab, choice, line):
    file = begin(course, page, lab) / "answers.txt"
    before = file.read_text()
    form = page.locator(".question", has_text="saved in answers.txt")
    expect(form.get_by_role("group")).to_have_count(before.count("=\n"))
    with page.expect_response(lambda response: response.request.method == "POST"):
        form.get_by_role("radio", name=choice).first.click()
    picture(page, f"answers-{lab}")
    assert line in file.read_text() and file.read_text().replace(f"{line}\n", "=\n") == before


def test_the_answers_of_an_earlier_step_are_folded_once_they_are_given(course, page):
    (course.state / "progress.tsv").write_text("passed\t13\t2026-01-01T00:00:00Z\trun\n")
    begin(course, page, "13")
    choice = page.get_by_role("radio", name="No")
    with page.expect_response(lambda response: response.request.method == "POST"):
        choice.click()
    page.reload()
    summary = page.get_by_text("saved in answers.txt")
    expect(summary).to_be_visible()
    expect(choice).to_be_hidden()
    summary.click()
    expect(choice).to_be_checked()


def test_a_part_that_reveals_the_solution_is_folded(course, page):
    begin(course, page, "13")
    solution = page.get_by_text("--config min.insync.replicas=2")
    expect(page.get_by_role("heading", name="What is graded")).to_be_visible()
    expect(solution).to_be_hidden()
    page.get_by_text("Show the exercise").click()
    expect(solution).to_be_visible()
    picture(page, "spoiler")
    page.get_by_role("button", name="Show hint").click()
    expect(page.locator(".hint")).to_be_visible()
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
