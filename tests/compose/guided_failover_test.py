"""The experiment "A leader dies" on the containers of compose/two-brokers. The test types what the guide shows.

A killed container's address is silent, and the slow failover leaves the clients nine seconds to connect to it.
"""

import re
import shlex

import pytest
import yaml

from console.experiment_page import SLOW, button, picture, task_state
from support.chromium import chromium
from support.clusters import wait_until
from support.consoles import Requests
from support.fixed_ports import fixed_ports
from support.folders import ROOT

expect = pytest.importorskip("playwright.sync_api").expect
pytestmark = [pytest.mark.long, pytest.mark.timeout(900, func_only=True)]
CONSOLE = "http://localhost:8088"


@pytest.fixture(scope="module")
def containers(engine):
    """Kafdrop's image needs the network, so it is left out."""
    folder = engine.context / "compose/two-brokers"
    content = yaml.safe_load((ROOT / "compose/two-brokers/docker-compose.yml").read_text())
    del content["services"]["kafdrop"]
    (folder / "docker-compose.yml").write_text(yaml.safe_dump(content, sort_keys=False))
    with fixed_ports():
        try:
            engine.compose(folder, "up", "-d", "--no-build")
            wait_until(lambda: engine.inspect("console")["State"]["Health"]["Status"] == "healthy", "the console")
            Requests(CONSOLE).json("POST", "/api/failover", {"slow": True})
            yield engine
        finally:
            engine.compose(folder, "down", "-v")


@pytest.fixture
def page(containers):
    containers.docker("start", "kafka1", "kafka2")
    with chromium() as browser:
        made, errors = browser.new_page(locale="en-US"), []
        made.on("pageerror", lambda error: errors.append(str(error)))
        made.goto(f"{CONSOLE}/cluster?experiment")
        button(made, "Start the experiment").click(**SLOW)
        yield made
    assert errors == []


def type_command(engine, command):
    program, *words = shlex.split(command)
    assert program == "docker"
    engine.docker(*words)


def take_rounds(page, engine):
    """Returns the text of each result."""
    guide = page.locator("section.experiment")
    ending, command = guide.locator(".takeaways"), guide.locator("pre")
    clickable = guide.locator("button.strong[aria-disabled=false], .question:not(.revealed) .choice").first
    results = []
    while True:
        expect(clickable.or_(command).or_(ending).first).to_be_visible(**SLOW)
        if ending.is_visible():
            return results
        text = guide.inner_text()
        assert "did not plan" not in text, text
        if typed := "".join(command.all_inner_texts()):
            type_command(engine, typed)
            expect(command.filter(has_text=typed)).to_have_count(0, **SLOW)
        else:
            results += [text] if "In your run" in text else []
            clickable.click(**SLOW)
            page.evaluate("() => new Promise(requestAnimationFrame)")


@pytest.mark.parametrize("repetition", range(10))
def test_the_rounds_and_the_task_finish_with_the_slow_failover(containers, page, repetition):
    first, *others = take_rounds(page, containers)
    assert "another course" not in first or "That was luck" in first, first
    assert len(others) == 4 and all("lost 0 acknowledged" in one and "another course" not in one for one in others)
    assert [one for one in (first, *others[:2]) if "gave up" in one] == []

    page.get_by_role("combobox", name="acks").select_option("all")
    page.get_by_label("idempotent").check()
    button(page, "Start customers").click()
    lesson = page.locator(".your-turn .lesson")
    expect(lesson).to_contain_text("docker kill", **SLOW)
    type_command(containers, lesson.locator("code").inner_text())
    expect(task_state(page)).to_contain_text("Stop the customers to count", **SLOW)
    expect(lesson).not_to_contain_text(re.compile("kill", re.IGNORECASE))
    picture(page, f"compose-task-{repetition}")
    button(page, "Stop the customers").click()
    expect(task_state(page)).to_contain_text("Solved", **SLOW)


def test_a_round_names_the_cut_of_the_exercise_and_goes_on_after_the_repair(containers, page):
    guide = page.locator("section.experiment")
    containers.docker("network", "disconnect", "replication", "kafka2")
    button(guide, "Skip the question").click(**SLOW)
    expect(guide).to_contain_text("does not copy the orders", **SLOW)
    expect(guide.locator("pre")).to_have_count(0)
    picture(page, "compose-cut")
    type_command(containers, guide.locator("code", has_text="docker network").inner_text())
    expect(guide.locator("pre")).to_contain_text("docker kill", **SLOW)
