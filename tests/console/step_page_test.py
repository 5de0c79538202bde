"""One step on the screen of a laptop, the first page, and the navigation."""

import re

import pytest
from experiment_page import button
from playwright.sync_api import expect

from support.consoles import Console
from support.course_console import PAGE, CourseConsole, copy_of_course
from support.folders import ROOT

CREATION = 'admin.create_topics([NewTopic("cities", 1, 1)])["cities"].result()'
LINES_IN_VIEW = """() => {
  const { top, bottom } = document.querySelector('.code-area').getBoundingClientRect();
  return [...document.querySelectorAll('.CodeMirror-code .CodeMirror-line')].map((line) => line.getBoundingClientRect())
    .filter((line) => line.top >= top && line.bottom <= Math.min(bottom, innerHeight)).length;
}"""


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


def region(page, name):
    return page.get_by_role("region", name=name, exact=True)


def begin(course, page, lab="01"):
    course.order("start", lab, **{"in": "python"})
    page.goto(f"{course.address}/lab/{lab}?token={course.token}")
    expect(page.locator(".CodeMirror")).to_be_visible()


def press(page, target):
    """With the keyboard alone."""
    expect(target).to_be_visible()
    for _ in range(60):
        if target.evaluate("(element) => element === document.activeElement"):
            return page.keyboard.press("Enter")
        page.keyboard.press("Tab")
    pytest.fail(f"Tab does not reach {target}")


def expect_on_screen(page, title):
    step = region(page, "Step")
    for part in (step.get_by_role("heading", name=title), step.get_by_role("list", name="Checks")):
        expect(part).to_be_in_viewport(ratio=1)
    expect(region(page, "Verdict")).to_be_in_viewport(ratio=1)
    assert page.evaluate(LINES_IN_VIEW) >= 20
    assert page.evaluate("document.documentElement.scrollHeight <= innerHeight")


def test_the_step_its_checks_and_20_lines_are_in_view_after_a_finished_step_and_after_a_crash(course, page):
    begin(course, page)
    program = course.folder / "main.py"
    press(page, button(page, "Go to step 1"))
    expect(region(page, "Step").locator("pre .cm-string").first).to_have_text('"weather"')
    program.write_text(re.sub("# TODO: admin.*", CREATION, program.read_text()))
    press(page, button(page, "Grade"))
    expect(region(page, "Picture of the run")).to_be_visible()
    expect_on_screen(page, "Create the topic")
    expect(button(page, "Go on to step 2")).to_be_in_viewport(ratio=1)

    page.reload()
    expect(region(page, "Verdict")).to_contain_text("Your run")
    expect(page.get_by_role("main")).not_to_contain_text("missing", use_inner_text=True)
    press(page, button(page, "Go on to step 2"))
    expect(region(page, "Verdict")).to_contain_text("missing")
    press(page, button(page, "Step 4 .*"))
    expect(page.get_by_role("heading", name="Copy the other cities")).to_be_visible()
    press(page, button(page, "Back to step 2"))
    press(page, button(page, "More about this lab"))
    press(page, page.get_by_text("For your own editor"))
    expect(page.locator(".folder")).to_be_visible()
    page.keyboard.press("Escape")

    program.write_text(re.sub("# TODO: one message.*", "names.value()", program.read_text()))
    expect(page.locator(".CodeMirror")).to_contain_text("names.value()")
    press(page, button(page, "Grade"))
    expect(region(page, "Verdict")).to_contain_text(re.compile(r"The program crashed\s*main.py, line \d+"))
    expect(page.locator(".error-at-line")).to_be_in_viewport()
    expect(region(page, "Verdict")).to_contain_text("AttributeError")
    expect_on_screen(page, "Write the cities")


def test_a_long_line_and_its_error_fit_into_the_editor_which_says_how_to_leave_it(course, page):
    begin(course, page)
    (course.folder / "main.py").write_text(f"raise ValueError('{'word ' * 40}')\n")
    expect(page.locator(".CodeMirror")).to_contain_text("ValueError")
    button(page, "Run").click()
    expect(page.locator(".error-at-line")).to_be_in_viewport(ratio=1)
    page.locator(".CodeMirror").click()
    page.keyboard.press("End")
    assert page.locator(".CodeMirror").evaluate("(area) => area.CodeMirror.getScrollInfo().left") == 0
    expect(page.get_by_text("Esc leaves the editor")).to_be_visible()
    page.keyboard.press("Escape")
    expect(page.get_by_text("Esc leaves the editor")).to_be_hidden()


def test_a_finished_step_shows_the_end_of_its_run_and_starting_over_removes_the_result(course, page):
    begin(course, page, "13")
    button(page, "Go to step 1").click()
    step = region(page, "Step")
    expect(button(page, "Make your prediction")).to_be_visible()
    expect(step.locator(".question:visible")).to_have_count(1)
    step.get_by_role("radio", name="No", exact=True).check()
    page.locator("button.grade").click()
    expect(step).to_contain_text("Step 1 is done")
    expect(region(page, "Picture of the run")).to_contain_text(re.compile("At the end of the run.*morning payment"))
    button(page, "Step 2 .*").click()
    expect(region(page, "Verdict")).to_contain_text("Step 2 is about this problem")
    expect(button(page, "Back to step 1")).to_have_count(0)

    button(page, "More about this lab").click()
    page.get_by_text("Start over, or change the language").click()
    button(page, "Move my files aside and start over").click()
    expect(step).to_contain_text("Step 1 of 4")
    expect(page.locator(".under-editor")).to_have_count(0)
    page.reload()
    expect(page.locator(".CodeMirror")).to_be_visible()
    expect(page.locator(".under-editor")).to_have_count(0)


def test_an_example_for_the_shell_is_shown_beside_any_language(course, page):
    begin(course, page, "14")
    button(page, "Step 2 .*").click()
    expect(region(page, "Step").locator("pre")).to_contain_text("kafka-configs.sh")


def test_each_click_shows_at_once_although_the_server_is_slow(course, page):
    (course.state / "progress.tsv").write_text("steps\t01\tdone todo todo todo\n")  # as release 0.7 wrote it
    begin(course, page)
    expect(page.get_by_role("heading", name="Write the cities")).to_be_visible()
    page.route(re.compile("/api/labs/01/(answer|hint|grade)"), lambda route: None)
    for target, state in ((page.locator(".choice").first, "pressed"), (button(page, "Show hint.*"), "disabled")):
        target.click()
        expect(target).to_have_attribute(f"aria-{state}", "true")
    button(page, "Grade").click()
    expect(region(page, "Verdict")).to_contain_text("Grading …")


def test_a_stage_is_shown_in_its_step_with_whole_tables_of_bytes(course, page):
    begin(course, page, "18")
    is_clipped = "(all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent)"
    for step in range(1, 16):
        button(page, f"Step {step} .*").click()
        expect(region(page, "Step")).to_contain_text(re.compile(f"Step {step} of 15.*Goal"))
        assert page.locator(".step pre.drawing").evaluate_all(is_clipped) == []
    button(page, "Step 3 · Metadata").click()
    expect(page.locator(".step pre.drawing").last).to_contain_text("isr_nodes")


def test_how_the_grader_tests_is_folded_with_all_its_parts(course, page):
    page.goto(f"{course.address}/lab/23")
    button(page, "Whole text").click()
    inner = page.get_by_text("Two other methods that pass")
    expect(page.get_by_role("heading", name="What to read next")).to_be_visible()
    expect(page.get_by_role("article")).not_to_contain_text("details>")
    expect(inner).to_be_hidden()
    page.get_by_text("How the grader tests your program").click()
    expect(inner).to_be_visible()


@pytest.mark.parametrize("has_steps", [True, False])
def test_a_teachers_lab_needs_no_titles_examples_or_steps(has_steps, tmp_path, page):
    lab = copy_of_course(tmp_path / "root") / "labs/01_first_message"
    (lab / "README.md").write_text("# Mine\n\nSome text.\n" + has_steps * "\n## Steps\n\n1. Make `it` so.\n2. Go on.\n")
    if not has_steps:
        (lab / "author/steps.toml").unlink()
        (lab / "questions.toml").unlink()
        (lab / "questions_retired.toml").unlink()
    with CourseConsole(tmp_path / "state", KRAFTLAB_ROOT=str(tmp_path / "root")) as course:
        begin(course, page)
        expect(page.get_by_role("article")).to_contain_text("Some text.")
        button(page, "Go to step 1" if has_steps else "Hints").click()
        step = region(page, "Step")
        expect(step.get_by_role("heading")).to_have_text(["Step 1 of 4", "Checks"] if has_steps else [])
        expect(step.locator(".article")).to_have_text(["Make it so."] if has_steps else [])
        expect(step.get_by_role("button", name="Show hint")).to_be_visible()


def test_the_first_page_sends_its_suggestion_and_leads_on(console):
    console.store_hello(first_offset=7)
    console.open("/start")
    page = console.page
    button(page, "Send").click()
    expect(page.get_by_role("list", name="Records").get_by_role("listitem")).to_have_text(["offset 7Hello, Kafka"])
    expect(page.locator(".strong")).to_have_text("Read the topic")
    expect(page.get_by_role("navigation").get_by_role("link")).to_have_text(
        ["Course", "Notes", "Wire", "Topics", "Groups", "Cluster"]
    )
    page.get_by_role("link", name="See the whole course").click()
    page.get_by_role("link", name="All experiments").click()
    expect(page.get_by_role("link", name="Consumer groups")).to_have_attribute("href", "/experiment")
    press(page, button(page, "Experiments ▾"))
    expect(page.get_by_role("navigation").get_by_role("link", name="ACLs")).to_be_visible()


def test_without_the_labs_no_page_names_their_command(new_page, node):
    """As in Compose."""
    with Console("--bootstrap", node.bootstrap, *PAGE) as console:
        page = new_page()
        for address, words in (
            ("/start", "Send a first message"),
            ("/course", "All experiments"),
            ("/", "Nothing is recorded"),
            ("/cluster", "Cluster"),
            ("/experiments", "It needs compose/three-controllers/docker-compose.yml"),
            ("/cluster?experiment", "docker compose -f compose/two-brokers/docker-compose.yml up -d"),
            ("/quorum", "docker compose -f compose/three-controllers/docker-compose.yml up -d"),
            ("/schemas", "no schema registry"),
        ):
            page.goto(console.address + address)
            expect(page.get_by_role("navigation").get_by_role("link", name="Labs")).to_have_count(0)
            expect(page.get_by_role("main")).to_contain_text(words)
            expect(page.locator("body")).not_to_contain_text(re.compile(r"\./lab|Notes"))


@pytest.mark.long
def test_a_step_is_ticked_while_its_grade_goes_on_and_after_a_stop(course, page):
    """The second stage of lab 28 never ends for this program, which hangs at its first slow write."""
    course.order("start", "28", **{"in": "python"})
    program = course.state / "work/28-router/main.py"
    reference = (ROOT / "labs/28_router/author/reference_python/main.py").read_text()
    program.write_text(reference.replace("producer.flush()", "producer.flush(5) and __import__('signal').pause()"))
    page.goto(f"{course.address}/lab/28?token={course.token}")
    button(page, "Grade").click()
    expect(region(page, "Verdict")).to_contain_text("Step 1 is done. The run continues", timeout=120_000)
    expect(region(page, "Step")).to_contain_text("Step 1 is done")
    button(page, "Stop").click()
    expect(region(page, "Verdict")).to_contain_text("Stopped", timeout=60_000)
    expect(region(page, "Step")).to_contain_text("Step 1 is done")
