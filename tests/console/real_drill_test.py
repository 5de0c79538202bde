"""A drill in the console of ./lab up, from its start to its end, and the guards of the drills' routes."""

import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from drill_steps import COMMAND_MS, button, check_until_passed, go_to, repair_last_drill, start_drill
from playwright.sync_api import Page, expect
from real_console import RealConsole

from support import nodes
from support.consoles import Requests
from support.lab_script import Lab


@pytest.fixture
def console(tmp_path: Path) -> Iterator[Requests]:
    lab = Lab(tmp_path)
    up = lab("up", "--port", str(nodes.free_block(2)))
    yield Requests(re.findall(r"http://[\d.:]+", up.stdout)[0])
    lab("down")


@pytest.mark.timeout(600)
def test_the_last_drill_of_the_course_is_solved_in_the_browser(
    console: Requests, new_page: Callable[..., Page]
) -> None:
    console.create_topic("mine")
    page, second_tab, errors = new_page(), new_page(), []
    for tab in (page, second_tab):
        tab.on("pageerror", lambda error: errors.append(str(error)))
        tab.on("websocket", lambda socket: socket.on("socketerror", errors.append))
        tab.goto(f"{console.address}/drills")
        tab.get_by_role("listitem").filter(has_text="ends “First steps”").get_by_role("link").click()
        expect(button(tab, "Start the drill")).to_be_visible()
    start_drill(page)
    expect(second_tab.get_by_text("Your task:")).to_be_visible()
    go_to(second_tab, "Topics")
    expect(second_tab.get_by_role("link", name="Back to the drill")).to_be_visible()

    assert console.json("GET", "/api/live/history")["entries"] == []
    assert console.json("GET", "/api/diagnoses")["diagnoses"] == []
    console.json("GET", "/api/drill/review", status=409)
    console.json("POST", "/api/drill/start", {}, status=409)
    console.json("POST", "/api/drill/services/checkout/settings", {"settings": {"log.file": "x"}}, status=400)

    checkout = page.get_by_role("group", name="checkout")
    button(checkout, "Logs").click()
    expect(checkout).to_contain_text("NOT_ENOUGH_REPLICAS")
    analytics = page.get_by_role("group", name="analytics")
    button(analytics, "Stop the service").click()
    expect(analytics).to_contain_text("stopped")
    button(analytics, "Start the service").click()
    expect(analytics).to_contain_text("running")
    button(page, "Show hint 1 of 3").click()
    expect(button(page, "Show hint 2 of 3")).to_be_visible()
    page.reload()
    expect(page.get_by_role("list", name="Hints").get_by_role("listitem")).to_have_count(1)

    repair_last_drill(page)
    check_until_passed(page)
    expect(page.get_by_role("region", name="Review")).to_contain_text("min.insync.replicas")
    expect(page.locator(".plain.strong")).to_have_count(1)
    second_tab.goto(f"{console.address}/course/end")
    second_tab.once("dialog", lambda dialog: dialog.accept())
    with second_tab.expect_event("load", timeout=COMMAND_MS):
        button(second_tab, "End the drill").click()
    go_to(second_tab, "Topics")
    expect(page.get_by_text("You have passed this drill.")).to_be_visible(timeout=COMMAND_MS)
    expect(second_tab.get_by_role("link", name="mine", exact=True)).to_be_visible()
    expect(second_tab.get_by_role("link", name="Back to the drill")).to_have_count(0)
    assert errors == []


@pytest.mark.parametrize(
    ("path", "body", "status"),
    [
        ("start", {"name": "--help"}, 400),
        ("start", {"name": 7}, 400),
        ("start", {"seed": "seven"}, 400),
        ("start", {"name": "atlantis"}, 404),
        ("check", {}, 409),
        ("dance", {}, 404),
        ("services/..%2Fbroker/settings", {"settings": {"acks": "1"}}, 400),
        ("services/checkout/settings", {"settings": {"--json": "1"}}, 400),
        ("services/checkout/settings", {"settings": {"acks": "1\nclient.id=other"}}, 400),
        ("services/checkout/settings", {"settings": {"acks": 1}}, 400),
    ],
)
def test_bad_input_is_refused_and_starts_nothing(tmp_path: Path, path: str, body: object, status: int) -> None:
    with RealConsole(tmp_path, "--layout", "none") as console:
        api = Requests(console.address)
        assert api.json("POST", f"/api/drill/{path}", body, status=status)["error"]
        assert api.json("GET", "/api/drill")["state"] == "none"


@pytest.mark.parametrize("options", [(), ("--layout", "single", "--read-only")], ids=["no-layout", "read-only"])
def test_a_read_only_console_or_one_of_other_brokers_starts_no_drill(tmp_path: Path, options: tuple[str, ...]) -> None:
    with RealConsole(tmp_path, *options) as console:
        api = Requests(console.address)
        for command in ("layout", "drill/start", "drill/end"):
            api.json("POST", f"/api/{command}", {"layout": "single"}, status=403)
        assert api.json("GET", "/api/drills")["running"] is None
