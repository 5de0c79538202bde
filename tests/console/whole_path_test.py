"""From ./lab up along each path, with real grades. path_buttons_test.py is the quick form."""

import re
import shlex
import shutil
import subprocess
import sys

import pytest
from drill_steps import check_until_passed, solve_last_drill, start_drill
from experiment_page import SLOW, button, picture, walk_to_end
from lab_page import BLUE_BUTTON, GRADED, answer_open_questions, click_blue_button, take_to_pass
from playwright.sync_api import expect

from support import nodes
from support.course_paths import STEPS, TITLES
from support.folders import ROOT
from support.grading import kraftlab
from support.lab_script import Lab
from support.solutions import make_step, steps_of

pytestmark = pytest.mark.long
PATH = STEPS["first"]
CLICKS_MAX = 40
REPAIRS = {
    "oslo": 'kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --topic orders '
    "--add-config max.message.bytes=100000",
    "cairo": "./lab drill settings analytics group.id=analytics; ./lab drill restart analytics",
}


@pytest.fixture
def lab(tmp_path):
    return Lab(tmp_path)


@pytest.fixture
def page(lab, new_page):
    trouble = []
    made = new_page(locale="en-US")
    made.on("pageerror", lambda error: trouble.append(str(error)))
    [address] = re.findall(r"http://\S+", lab("up", "--port", str(nodes.free_block(6))).stdout)
    made.goto(address)
    yield made
    lab("down")
    assert trouble == []


def start_in_cpp(page):
    page.get_by_role("radio", name="C++").check()
    button(page, "Start the lab").click()
    expect(page.locator(".CodeMirror")).to_be_visible()


def type_file(page, name, text):
    button(page.get_by_role("region", name="Your files"), name).click()
    page.locator(".code-area > *").click()
    page.keyboard.press("Control+a")
    page.keyboard.insert_text(text)


@pytest.mark.timeout(2400)
def test_the_blue_buttons_lead_through_the_whole_path_in_python(page, tmp_path):
    blue = page.locator(BLUE_BUTTON)
    for at, step in enumerate(PATH, 1):
        expect(page.get_by_role("banner")).to_contain_text(f"{at} of {len(PATH)}")
        if step == "start-experiment":
            click_blue_button(page, "Send")
            click_blue_button(page, "Read the topic")
        elif step.endswith("-experiment"):
            walk_to_end(page)
        elif step.startswith("drill-"):
            solve_last_drill(page)
        else:
            expect(page.get_by_role("radio")).to_have_count(0 if at > PATH.index("01") + 1 else 5)
            click_blue_button(page, "Start the lab")
            take_to_pass(page, step)
        picture(page, f"path-{at}")
        expect(blue).to_have_text([re.compile("^Next: " if at < len(PATH) else "^See what you can do now")])
        blue.click()
    expect(page.get_by_role("heading", level=1)).to_have_text("You have finished “First steps”")
    assert f": {len(PATH)} of {len(PATH)} done." in kraftlab(tmp_path / "the state", "list").stdout


def pass_with_solution(page, lab, number, scratch):
    """Starts the lab, saves its solution as another editor would, and then clicks only blue buttons and choices."""
    click_blue_button(page, "Start the lab")
    expect(page.locator(".CodeMirror")).to_be_visible()
    [folder], [work] = ROOT.glob(f"labs/{number}_*"), lab.state.glob(f"work/{number}-*")
    steps = steps_of(folder)
    solution = make_step(folder, steps[-1]["step"], scratch / number) if steps else folder / "author/reference_python"
    shutil.copytree(solution, work, dirs_exist_ok=True)
    page.reload()
    blue = page.locator(BLUE_BUTTON)
    for _ in range(CLICKS_MAX):
        expect(blue.or_(page.locator(".question.unanswered:visible")).first).to_be_visible()
        answer_open_questions(page)
        if blue.get_attribute("href"):
            return
        is_grading = blue.inner_text() == "Grade"
        blue.click()
        if is_grading:
            expect(page.locator(".lab-bar h1")).to_contain_text("✓ Passed", **GRADED)
        page.evaluate("() => new Promise(requestAnimationFrame)")
    raise AssertionError(f"lab {number} is not passed after {CLICKS_MAX} clicks")


def search_the_sample(page, lab):
    """Types the page's commands, but uses the tests' own pytest in place of a new virtual environment."""
    expect(page.get_by_role("heading", name="Find two bugs that a test misses")).to_be_visible()
    copy, setup, search, sample = page.locator("main pre").all_inner_texts()
    assert copy == "./lab example"
    [folder] = shlex.split(re.search(r"^  cd (.+)", lab("example").stdout, re.MULTILINE)[1])
    for command, status in ((setup.splitlines()[-1], 0), (search, 1)):
        expect(page.get_by_role("status")).to_contain_text("This step is done when")
        words = [sys.executable, "-m", *command.split()]
        done = subprocess.run(words, cwd=folder, capture_output=True, **lab.options)
        assert done.returncode == status, done
    report = " ".join(done.stdout.split())
    for line in [*sample.splitlines(), "RISK There was no fault"]:
        assert " ".join(line.removesuffix("...").split()) in report, "the page quotes this"
    expect(page.get_by_role("status")).to_contain_text("This step is done:")


def solve_suggested_drill(page, lab):
    click_blue_button(page, re.compile("^Take the drill "))
    start_drill(page)
    script = f'eval "$(./lab env)"; {REPAIRS[page.url.rpartition("/")[2]]}'
    subprocess.run(["bash", "-ec", script], cwd=ROOT, check=True, **lab.options)
    check_until_passed(page)


@pytest.mark.timeout(3600)
@pytest.mark.parametrize("path", ["service", "cluster"])
def test_the_blue_buttons_lead_through_a_later_path(path, page, lab, tmp_path):
    page.get_by_role("link", name="Course", exact=True).click()
    page.get_by_role("link", name=TITLES[path]).click()
    click_blue_button(page, "Take this path →")
    steps = STEPS[path]
    for at, step in enumerate(steps, 1):
        expect(page.get_by_role("banner")).to_contain_text(f"{at} of {len(steps)}", **SLOW)
        if step.endswith("-experiment"):
            walk_to_end(page)
        elif step.endswith("-drill"):
            solve_suggested_drill(page, lab)
        elif step == "fault-search":
            search_the_sample(page, lab)
        else:
            pass_with_solution(page, lab, step, tmp_path)
        picture(page, f"{path}-{at}")
        click_blue_button(page, re.compile("^Next: " if at < len(steps) else "^See what you can do now"))
    expect(page.get_by_role("heading", level=1)).to_have_text(f"You have finished “{TITLES[path]}”", **SLOW)


def test_a_first_step_is_run_and_turns_green(page):
    page.goto(page.url.split("/start")[0] + "/lab/01")
    start_in_cpp(page)
    page.once("dialog", lambda dialog: dialog.accept("name.h"))
    button(page, "Add a file").click()
    type_file(page, "name.h", 'const char* const wanted = "cities";\n')
    page.once("dialog", lambda dialog: dialog.accept())  # leave the page
    page.reload()
    type_file(page, "main.cc", "int main() {\n  return undeclared;\n}\n")
    button(page, "Run").click()
    expect(page.get_by_role("region", name="Verdict")).to_contain_text("The program does not compile", **SLOW)
    expect(page.locator(".CodeMirror-code > div:has(.error-at-line)")).to_contain_text("return undeclared;")
    picture(page, "compiler")
    reference = (ROOT / "labs/01_first_message/author/reference_cpp/main.cc").read_text()
    type_file(
        page, "main.cc", '#include "name.h"\n' + reference.replace('"cities", 1, 1);', "wanted, 1, 1); return 0;")
    )
    button(page, "Run").click()
    expect(page.get_by_role("log")).to_contain_text("topic cities (records: 0", **SLOW)
    picture(page, "run")
    button(page, "Grade").click()
    expect(page.locator(".step-row > .done")).to_have_count(1, **SLOW)
    expect(page.get_by_role("region", name="Done")).to_contain_text("Step 1 is done")
    picture(page, "step")
    button(page, "Go on to step 2").click()
    expect(page.get_by_role("heading", name="Write the cities")).to_be_focused()

    button(page, "Add a file").focus()
    hint = page.get_by_role("button", name="Show hint")
    for _ in range(50):
        page.keyboard.press("Tab")
        if hint.evaluate("(element) => element === document.activeElement"):
            break
    expect(hint).to_be_focused()
