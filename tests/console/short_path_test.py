"""From ./lab up through the short path in C++ to the two-broker experiment, without a terminal."""

import os
import re

import pytest
from playwright.sync_api import expect

from support import nodes
from support.folders import ROOT
from support.lab_script import Lab

SLOW = {"timeout": 120_000}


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


def button(within, name):
    return within.get_by_role("button", name=re.compile(f"^{name}$")).first


def picture(page, name):
    if folder := os.environ.get("KRAFTLAB_PICTURES"):
        for width, scheme in [(900, "dark"), (900, "light"), (1280, "dark"), (1280, "light")]:
            page.set_viewport_size({"width": width, "height": 800})
            page.emulate_media(color_scheme=scheme)
            page.screenshot(path=f"{folder}/{name}-{width}-{scheme}.png")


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
    expect(page.locator(".checklist > li:not(.done)")).to_have_count(0)


@pytest.mark.timeout(600)
def test_the_short_path_ends_in_the_experiment(page):
    page.get_by_label("Your message").fill("first")
    button(page, "Send").click()
    button(page, "Read the topic").click()
    page.get_by_role("link", name="lab 01").click()
    for number, following in [("01", "02"), ("02", "04"), ("04", "10"), ("10", "13")]:
        pass_lab(page, number)
        page.locator(f"a[href='/lab/{following}']", has_text=re.compile("^(Next|On the short path):")).first.click()
    pass_lab(page, "13")
    picture(page, "passed")
    page.get_by_role("link", name="Now kill a leader yourself").click()

    experiment = page.get_by_role("region", name="Experiment")
    expect(experiment).to_be_visible()
    picture(page, "single")
    button(experiment, "Start two brokers").click()
    for _ in range(3):
        for step in ("Send orders with .*", "Kill node [12]", "Restart node [12]", "Stop and count"):
            expect(button(experiment, step)).to_have_attribute("aria-disabled", "false", **SLOW)
            picture(page, step.split()[0])
            button(experiment, step).click()
    losses = [re.compile(rf"lost {count} acknowledged") for count in (r"\d+", "0", "0")]
    expect(experiment.get_by_role("listitem")).to_have_text(losses, **SLOW)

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
    reference = (ROOT / "labs/01_first_message/author/reference_cpp/main.cc").read_text()
    type_file(
        page, "main.cc", '#include "name.h"\n' + reference.replace('"cities", 1, 1);', "wanted, 1, 1); return 0;")
    )
    button(page, "Run").click()
    expect(page.get_by_role("log")).to_contain_text("topic cities (records: 0", **SLOW)
    picture(page, "run")
    button(page, "Grade").click()
    expect(page.locator(".checklist > .done")).to_have_count(1, **SLOW)
    expect(page.locator(".checklist > [aria-current]")).to_contain_text(re.compile("2. Send each line.*Failed"))
    picture(page, "step")

    button(page, "Add a file").focus()
    hint = page.get_by_role("button", name="Show hint")
    for _ in range(25):
        page.keyboard.press("Tab")
        if hint.evaluate("(element) => element === document.activeElement"):
            break
    expect(hint).to_be_focused()
