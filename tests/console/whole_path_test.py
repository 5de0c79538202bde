"""From ./lab up along the path, without a terminal."""

import re
import tomllib

import pytest
from drill_steps import solve_last_drill
from experiment_page import SLOW, button, picture, walk_to_end
from lab_page import BLUE_BUTTON, click_blue_button, take_to_pass
from playwright.sync_api import expect

from support import nodes
from support.folders import ROOT
from support.grading import kraftlab
from support.lab_script import Lab

pytestmark = pytest.mark.long
PATH = [step for part in tomllib.loads((ROOT / "labs/chapters.toml").read_text())["path"] for step in part["steps"]]


@pytest.fixture
def page(tmp_path, new_page):
    lab, trouble = Lab(tmp_path), []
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
    expect(page.get_by_role("heading", level=1)).to_have_text("You have finished the path")
    assert f"The path: {len(PATH)} of {len(PATH)} done" in kraftlab(tmp_path / "the state", "list").stdout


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
