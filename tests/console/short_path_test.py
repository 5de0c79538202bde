"""From ./lab up through the short path in C++ to the two-broker experiment, without a terminal."""

import itertools
import re

import pytest
from experiment_page import SLOW, button, picture, take_round
from playwright.sync_api import expect

from support import nodes
from support.consoles import Requests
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


def pass_lab(page, number):
    expect(page).to_have_url(re.compile(f"/lab/{number}$"))
    start_in_cpp(page)
    for file in ROOT.glob(f"labs/{number}_*/author/reference_cpp/*.*"):
        type_file(page, file.name, file.read_text())
    button(page, "Grade").click()
    expect(page.get_by_role("region", name="Verdict")).to_contain_text("Passed:", **SLOW)
    expect(page.locator(".step-row > li:not(.done)")).to_have_count(0)
    expect(page.get_by_role("region", name="Done")).to_contain_text(f"You have passed lab {number}")


@pytest.mark.timeout(600)
def test_the_short_path_ends_in_the_experiment(page):
    page.get_by_label("Your message").fill("first")
    button(page, "Send").click()
    button(page, "Read the topic").click()
    page.get_by_role("link", name="lab 01").click()
    for number, following in [("01", "02"), ("02", "04"), ("04", "10"), ("10", "13")]:
        pass_lab(page, number)
        page.locator(f"a[href='/lab/{following}']", has_text=re.compile("^(Go on|On the short path):")).first.click()
    pass_lab(page, "13")
    picture(page, "passed")
    page.get_by_role("link", name="Now kill a leader yourself").click()
    expect(button(page, "Start two brokers")).to_be_visible()


@pytest.mark.timeout(600)
def test_each_round_on_two_brokers_changes_one_setting(page):
    address = page.url.split("/start")[0]
    console = Requests(address)
    console.json("POST", "/api/topics", {"name": "hello"})
    page.goto(f"{address}/lab/13")
    start_in_cpp(page)
    page.goto(f"{address}/cluster")
    button(page, "Start two brokers").click()
    steps = ["Send orders with .*", "Kill node [12]", "Restart node [12]", "Stop and count"]
    tallies = []
    for prediction in ("lost permanently", "new orders are accepted", "keeps retrying"):
        rejection = re.compile(r"The leader has rejected [1-9]\d* requests? with NOT_ENOUGH_REPLICAS")
        awaited = {steps[2]: rejection} if prediction == "keeps retrying" else {}
        guide = take_round(page, prediction, steps, awaited)
        expect(page.get_by_text(rejection)).to_have_count(len(awaited))
        expect(guide).to_contain_text("Your prediction was correct")
        tallies.append(console.json("GET", "/api/customers"))
        button(guide, "(Next round|Finish)").click()
    losses = [re.compile(rf"lost {count} acknowledged") for count in (tallies[0]["lost"], 0, 0)]
    expect(guide.get_by_role("listitem")).to_have_text(losses)
    picture(page, "two-brokers")
    settings = ("acks", "min_in_sync", "idempotent", "replicas", "slow_followers")
    changes = [[name for name in settings if one[name] != other[name]] for one, other in itertools.pairwise(tallies)]
    assert changes == [["acks"], ["min_in_sync"]]

    warnings = []
    page.once("dialog", lambda dialog: (warnings.append(dialog.message), dialog.dismiss()))
    page.get_by_title("./lab cluster kill 3").click()
    assert "loses the quorum" in warnings[0]

    button(page, "One broker").click()
    expect(button(page, "One broker")).to_have_attribute("aria-pressed", "true", **SLOW)
    expect(page.get_by_role("main")).to_contain_text("hello")
    page.goto(page.url.replace("/cluster", "/lab/13"))
    expect(page.locator(".CodeMirror")).to_be_visible()  # the token is still valid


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
