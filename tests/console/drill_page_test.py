"""The pages of the drills, with chosen answers. real_drill_test.py has a real drill."""

import json
from typing import Any

import pytest
from drill_steps import button
from fake_console import FakeConsole
from lab_page import BLUE_BUTTON, click_blue_button
from playwright.sync_api import expect
from topics import Topic

Json = dict[str, Any]

MARKUP = "<img src=x onerror=alert(1)>"
LISTED = {"complaint": "not-shipped", "title": "Orders are not shipped", "minutes": 20, "ends_course": False}
DRILLS = {
    "drills": [
        LISTED | {"name": "lima", "difficulty": 2, "passed": False},
        LISTED | {"name": "kyoto", "difficulty": 3, "passed": True},
    ],
    "complaints": [{"id": "not-shipped", "title": "Orders are not shipped"}],
    "running": None,
}
RUNNING: Json = {
    "state": "running",
    "name": "lima",
    "complaint": "not-shipped",
    "seed": 4711,
    "title": "Orders are not shipped",
    "ticket": f"Customers wait for `orders[2]`. {MARKUP}",
    "task": "Ship every order once.",
    "rules": ["See [the ISR](notes/isr.md), [lab 21](labs/21_dead_letters/README.md) and [this](javascript:x)."],
    "folded_rules": [],
    "ends_course": False,
    "folder": ".lab/drill",
    "metrics": ["http://127.0.0.1:9592/metrics"],
    "commands": ['eval "$(./lab env)"'],
    "numbers": {"confirmed": 1240, "failing": 0, "shipped": 854, "waiting": 386},
    "history": [{"ago_s": 600, "failing": 0, "waiting": 0}, {"ago_s": 0, "failing": 0, "waiting": 386}],
    "services": [{"name": "shipping", "state": "running", "about": "reads `orders`"}],
    "hints": [],
    "hints_total": 3,
    "last_check": None,
    "review_open": False,
}
REVIEW = {"sections": [{"id": "cause", "title": "The cause", "text": "A bad record.", "commands": ["kcat -C"]}]}


@pytest.fixture
def status(console: FakeConsole) -> Json:
    """The status of the drill that runs. A test may change it."""
    running = dict(RUNNING)
    console.answers["/api/console"] |= {"drill": True, "live": False, "layout": "drill", "why_no_grading": ""}
    console.answers["/api/diagnoses"] |= {"drill": True}
    console.answers |= {"/api/drills": DRILLS, "/api/drill": running, "/api/drill/review": REVIEW}
    return running


def answer_with_change(console: FakeConsole, command: str, target: Json, **change: object) -> None:
    console.answers[f"/api/drill/{command}"] = lambda _: target.update(change) or {}


def posted(console: FakeConsole) -> list[tuple[str, Json]]:
    return [(path.split("?")[0], json.loads(body)) for path, body in console.asked_with("POST")]


@pytest.mark.usefixtures("status")
def test_the_list_has_complaints_difficulty_and_passes(console: FakeConsole) -> None:
    console.open("/drills")
    items = console.page.get_by_role("region", name="Orders are not shipped").get_by_role("listitem")
    expect(items).to_have_text(["○limamedium · about 20 min", "✓kyotohard · about 20 min"])
    expect(console.page.get_by_role("heading", level=1)).to_contain_text("1 of 2 passed")
    expect(items.get_by_role("link", name="lima")).to_have_attribute("href", "/drill/lima")


@pytest.mark.usefixtures("status")
def test_a_running_drill_shows_its_texts_as_text_and_the_shops_numbers(console: FakeConsole) -> None:
    console.open("/drill")
    page = console.page
    expect(page.locator("blockquote")).to_have_text(f"Customers wait for orders[2]. {MARKUP}")
    links = page.locator(".drill-rules a").evaluate_all("links => links.map(link => link.getAttribute('href'))")
    assert links == ["/notes/isr.md", "/lab/21"]
    numbers = ["1,240 orders confirmed", "0 stuck at checkout", "! 386 waiting to be shipped"]
    expect(page.locator(".shop-numbers p")).to_have_text(numbers)


def test_the_blue_button_leads_to_the_evidence_before_the_check(console: FakeConsole, status: Json) -> None:
    status |= {"rules": ["Lose no order.", "Keep the quota."], "folded_rules": ["Keep the quota."]}
    console.answers["/api/drill/services/shipping/logs"] = {"lines": ["ERROR cannot parse an order"]}
    console.open("/drill")
    page = console.page
    expect(page.locator(".drill-rules li:visible")).to_have_text(["Lose no order."])
    page.get_by_text("Leave the other topics").click()
    expect(page.get_by_text("Keep the quota.")).to_be_visible()
    click_blue_button(page, "Read the log of shipping")
    expect(page.locator(".service-log")).to_contain_text("cannot parse")
    expect(page.locator(BLUE_BUTTON)).to_have_attribute("href", "/cluster")
    page.evaluate("addEventListener('click', (event) => event.preventDefault(), true)")  # stay on this page
    click_blue_button(page, "Look at the cluster")
    expect(page.locator(BLUE_BUTTON)).to_have_text(["Check"])


def test_the_blue_button_after_a_pass_ends_the_drill(console: FakeConsole, status: Json) -> None:
    status["last_check"] = {"verdict": "passed", "headline": "Passed", "findings": [], "advice": ""}
    answer_with_change(console, "end", status, state="none")
    console.open("/drill")
    blue = console.page.locator(BLUE_BUTTON)
    address = blue.get_attribute("href")
    blue.click()
    console.page.wait_for_url(f"**{address}")
    assert ("/api/drill/end", {}) in posted(console)


def test_hints_come_one_by_one_and_the_review_only_after_giving_up(console: FakeConsole, status: Json) -> None:
    console.open("/drill/lima")
    page = console.page
    hints = ["Look at the group.", "One lag grows.", "Run diagnose."]
    for count in (1, 2, 3):
        answer_with_change(console, "hint", status, hints=hints[:count])
        button(page, f"Show hint {count} of 3").click()
        expect(page.get_by_role("list", name="Hints").get_by_role("listitem")).to_have_text(hints[:count])
    expect(page.get_by_role("button", name="Show hint")).to_have_count(0)
    answer_with_change(console, "give-up", status, review_open=True)
    page.once("dialog", lambda dialog: dialog.dismiss())
    button(page, "Give up").click()
    assert not any("review" in path or "give-up" in path for _, path, _ in console.asked)
    page.once("dialog", lambda dialog: dialog.accept())
    button(page, "Give up").click()
    expect(page.get_by_role("region", name="Review")).to_contain_text("A bad record.kcat -C")


def test_harm_is_explained_and_leads_to_a_new_start(console: FakeConsole, status: Json) -> None:
    findings = [{"code": "once", "state": "harmed", "text": "47 orders were shipped twice."}]
    check = {"verdict": "harmed", "headline": "The repair did harm", "findings": findings, "advice": ""}
    answer_with_change(console, "check", status, last_check=check, review_open=True)
    answer_with_change(console, "start", status, last_check=None, review_open=False)
    console.open("/drill")
    page = console.page
    button(page, "Check").click()
    expect(page.get_by_role("region", name="Result of the last check")).to_contain_text("✕47 orders were shipped twice")
    assert not any("review" in path for _, path, _ in console.asked)
    button(page, "Read the review").click()
    expect(page.get_by_role("region", name="Review")).to_be_visible()
    expect(page.locator(".plain.strong")).to_have_text(["Start the drill again"])
    button(page, "Start the drill again").click()
    expect(button(page, "Check")).to_be_visible()
    expect(page.get_by_role("region", name="Review")).to_have_count(0)
    assert posted(console)[-1] == ("/api/drill/start", {"again": True})


def test_the_review_never_stands_beside_an_outdated_verdict(console: FakeConsole, status: Json) -> None:
    status["last_check"] = {"verdict": "not-yet", "headline": "Not yet", "findings": [], "advice": ""}
    console.open("/drill")
    page, held, is_holding = console.page, [], True
    hint = button(page, "Show hint 1 of 3")
    expect(hint).to_be_visible()
    # After a pass, the page loads the review and then the path, and only then shows the new status.
    page.route("**/api/path*", lambda route: held.append(route) if is_holding else route.fallback())
    with page.expect_request_finished(lambda request: "/api/drill/review" in request.url):
        status |= {"last_check": status["last_check"] | {"verdict": "passed"}, "review_open": True}
    answer_with_change(console, "hint", status)
    hint.click()
    expect(hint).to_have_attribute("aria-disabled", "true")
    expect(page.get_by_role("region", name="Review")).to_have_count(0)
    is_holding = False
    for route in held:
        route.fallback()
    expect(page.get_by_role("region", name="Review")).to_be_visible()
    expect(page.get_by_role("region", name="Result of the last check")).to_have_attribute("data-verdict", "passed")


@pytest.mark.parametrize("address", ["/drill", "/drills"])
def test_the_pages_fit_a_phone(console: FakeConsole, status: Json, address: str) -> None:
    findings = [{"code": "lost", "state": "not-checked", "text": "Not checked: whether all records are still there."}]
    status["last_check"] = {"verdict": "not-yet", "headline": "Not yet", "findings": findings, "advice": ""}
    page = console.page
    page.set_viewport_size({"width": 360, "height": 700})
    console.open(address)
    expect(page.locator("main")).to_contain_text("?Not checked" if address == "/drill" else "lima")
    edges = page.locator("header, main, main *").evaluate_all(
        "all => all.map(one => one.getBoundingClientRect().right)"
    )
    assert max(edges) <= 360


def test_a_pass_leads_to_the_next_step_of_the_path_and_offers_the_other_drills(
    console: FakeConsole, status: Json
) -> None:
    status["last_check"] = {"verdict": "passed", "headline": "Passed", "findings": [], "advice": ""}
    step = {"kind": "lab", "id": "04", "title": "Keys", "part": "", "address": "/lab/04", "on_path": True}
    console.answers["/api/path"]["ahead"] = [step]
    console.open("/drill")
    expect(console.page.locator(".plain.strong")).to_have_attribute("href", "/lab/04")
    expect(console.page.locator(".drill-actions").get_by_role("link", name="All drills")).to_be_visible()


@pytest.mark.usefixtures("status")
def test_errors_stand_out_in_a_log(console: FakeConsole) -> None:
    lines = ["[08:00] INFO Shipped order 1001", "[08:01] ERROR Cannot write"]
    console.answers["/api/drill/services/shipping/logs"] = {"lines": lines}
    console.open("/drill")
    button(console.page, "Logs").click()
    expect(console.page.locator(".service-log .bad")).to_have_text(lines[1:])


@pytest.mark.parametrize("is_drill", [False, True])
def test_a_topic_has_no_diagnosis_and_no_link_to_requests_during_a_drill(console: FakeConsole, is_drill: bool) -> None:
    console.answers["/api/console"] |= {"drill": is_drill, "live": not is_drill}
    console.answers["/api/diagnoses"] |= {"drill": is_drill}
    producers = [{"producer_id": 3, "partition": 0, "transaction_start": 0}]
    Topic("orders", [[("ann", "teapot")]], producers=producers).serve(console)
    console.open("/t/orders")
    page = console.page
    expect(page.get_by_role("cell", name="teapot")).to_be_visible()
    expect(page.get_by_text("has an open transaction")).to_have_count(0 if is_drill else 1)
    expect(page.get_by_role("link", name="Produce")).to_have_count(0 if is_drill else 1)


def test_a_typed_setting_survives_updates_and_only_it_is_saved(console: FakeConsole, status: Json) -> None:
    settings = [{"name": "group.id", "value": "shipping"}, {"name": "acks", "value": "all"}]
    answer = {"settings": settings, "needs_restart": False}
    console.answers["/api/drill/services/shipping/settings"] = answer
    console.open("/drill")
    page = console.page
    button(page, "Settings").click()
    page.get_by_label("group.id").fill("parcels")
    status["numbers"] = RUNNING["numbers"] | {"waiting": 400}
    expect(page.get_by_text("! 400")).to_be_visible()
    expect(page.get_by_label("group.id")).to_have_value("parcels")
    answer["needs_restart"] = True
    with page.expect_response(lambda response: response.request.method == "POST"):
        button(page, "Save").click()
    assert posted(console) == [("/api/drill/services/shipping/settings", {"settings": {"group.id": "parcels"}})]
    expect(button(page, "Restart the service")).to_be_visible()


def test_another_drill_is_offered_in_place_of_the_running_one(console: FakeConsole, status: Json) -> None:
    answer_with_change(console, "start", status, name="kyoto", seed=7)
    console.open("/drill/kyoto?seed=7")
    page = console.page
    expect(page.get_by_role("link", name="The drill lima has not been ended.")).to_be_visible()
    button(page, "End it, and start this drill").click()
    expect(page.get_by_text("Drill kyoto, seed 7")).to_be_visible()
    assert posted(console) == [("/api/drill/start", {"name": "kyoto", "again": True, "seed": 7})]
    console.open("/drill/atlantis")
    expect(page.get_by_text("There is no drill named atlantis.")).to_be_visible()


def test_an_interrupted_drill_can_be_started_again_or_ended(console: FakeConsole, status: Json) -> None:
    status["state"] = "interrupted"
    answer_with_change(console, "end", status, state="none")
    console.open("/drill")
    expect(button(console.page, "Start the drill again")).to_be_visible()
    button(console.page, "End the drill").click()
    expect(console.page.get_by_role("button", name="Start the drill", exact=True)).to_be_visible()
    assert console.page.url.endswith("/drill/lima")


@pytest.mark.usefixtures("status")
def test_a_console_that_may_not_act_shows_the_drill_without_its_commands(console: FakeConsole) -> None:
    console.answers["/api/console"]["why_no_grading"] = "this console was started with --read-only"
    console.open("/drill")
    expect(console.page.get_by_text("This console cannot start or end a drill.")).to_be_visible()
    expect(console.page.locator("main").get_by_role("button")).to_have_text(["Logs", "Settings", "Copy"])
