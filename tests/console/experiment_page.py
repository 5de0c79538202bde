"""Takes the rounds of a guided experiment. With KRAFTLAB_PICTURES=FOLDER, it saves screenshots there."""

import os
import re

from playwright.sync_api import expect

SLOW = {"timeout": 120_000}
STEPS_MAX = 60


def button(within, name):
    return within.get_by_role("button", name=re.compile(f"^{name}$")).first


def picture(page, name):
    if folder := os.environ.get("KRAFTLAB_PICTURES"):
        for width, scheme in [(800, "dark"), (800, "light"), (1366, "dark"), (1366, "light")]:
            page.set_viewport_size({"width": width, "height": 800})
            page.emulate_media(color_scheme=scheme)
            page.screenshot(path=f"{folder}/{name}-{width}-{scheme}.png", animations="disabled")


def walk_to_end(page, on_screen=lambda: None):
    """Takes any experiment from its current screen to its ending, by the blue button or else the first choice.

    Returns the blue link that leads on. `on_screen` is called before each click.
    """
    guide = page.locator("section.experiment")
    onward = guide.locator(".takeaways a.strong")
    choice = guide.locator(".question:not(.revealed) .choice")
    way = guide.locator("button.strong[aria-disabled=false]").or_(choice).or_(onward).first
    for _ in range(STEPS_MAX):
        expect(way).to_be_visible(**SLOW)
        expect(page.locator(".plain.strong, .question:not(.revealed)")).to_have_count(1)
        assert guide.locator(".interrupted").all_inner_texts() == []
        on_screen()
        if onward.is_visible():
            return onward
        way.click(**SLOW)
        page.evaluate("() => new Promise(requestAnimationFrame)")
    raise AssertionError(f"the experiment has not ended after {STEPS_MAX} steps")


def task_state(page):
    return page.get_by_role("region", name="Your turn").locator(".task-state")


def take_steps(page, steps):
    """Returns the guide, once it shows a result. Until then, the guide has the only controls."""
    guide = page.get_by_role("region", name="Experiment")
    for step in steps:
        expect(button(guide, step)).to_have_attribute("aria-disabled", "false", **SLOW)
        controls = page.get_by_role("main").locator("button:not([popovertarget]), select, input")
        expect(controls).to_have_text(["Leave the experiment", re.compile(step)])
        button(guide, step).click()
    expect(guide).to_contain_text("In your run", **SLOW)
    expect(page.get_by_role("table")).to_be_in_viewport(ratio=0.99)
    return guide


def take_round(page, prediction, steps):
    """Returns the guide, once it shows the answer."""
    choice = page.get_by_role("region", name="Experiment").get_by_role("button", name=prediction)
    expect(choice).to_be_visible(**SLOW)
    expect(page.get_by_role("table")).to_be_visible()
    expect(button(page, steps[0])).to_have_count(0)
    picture(page, f"{prediction}-question")
    choice.click()
    guide = take_steps(page, steps)
    picture(page, f"{prediction}-result")
    return guide
