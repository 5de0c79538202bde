"""From ./lab up along the path, without a terminal."""

import re

import pytest
from experiment_page import SLOW, button, picture
from playwright.sync_api import expect

from support import nodes
from support.folders import ROOT
from support.lab_script import Lab

pytestmark = pytest.mark.long


@pytest.fixture
def page(tmp_path, new_page):
    lab, trouble = Lab(tmp_path), []
    made = new_page(locale="en-US")
    made.on("pageerror", lambda error: trouble.append(str(error)))
    [address] = re.findall(r"http://\S+", lab("up", "--port", str(nodes.free_block(3))).stdout)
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
