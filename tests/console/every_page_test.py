"""Every page of the console of ./lab up fits 800 pixels, and logs no error in the browser."""

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from drill_steps import COMMAND_MS, start_drill
from fake_console import PAGE
from playwright.sync_api import Page, expect

from support import nodes, stored_runs
from support.clusters import wait_until
from support.consoles import Requests
from support.lab_script import Lab
from support.registry import Registry, record

LONG_NAME = "com.example.warehouse.inventory.stock_level_changed.v1"
RUN = "02-20260101-000000-000000"
# An address for each path of routes.json that has a variable part.
EXAMPLES = {
    "/lab/**": ["/lab/02"],
    "/drill/?": ["/drill/porto"],
    "/notes/**": ["/notes/README.md"],
    "/t/*/config": [f"/t/{LONG_NAME}/config"],
    "/t/*/?/?": [f"/t/{LONG_NAME}", f"/t/{LONG_NAME}/0/0?view=hex"],
    "/groups/?": ["/groups", f"/groups/{LONG_NAME}"],
    "/run/*": [f"/run/{RUN}"],
    "/schemas/*/?": [f"/schemas/{LONG_NAME}-value"],
}
PATHS = [route["path"] for route in json.loads((PAGE / "routes.json").read_text())]
ADDRESSES = [address for path in PATHS for address in (EXAMPLES[path] if re.search("[*?]", path) else [path])]
FIXED_ADDRESSES = [path.removesuffix("/?") for path in PATHS if "*" not in path]
IS_LOADED = """() => document.querySelector('main, .both, .empty') !== null
  && !document.querySelector('.empty')?.innerText.endsWith('…')"""
# The window, and the part of it that scrolls on the pages with lists.
OVERFLOW = """() => [...document.querySelectorAll('html, main, .long-list')]
  .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth).map(({ tagName }) => tagName)"""


class Browser:
    """A page that notes each error, also that of a request which has failed."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.errors: list[str] = []
        page.on("pageerror", lambda error: self.errors.append(f"{page.url}: {error}"))
        page.on("console", lambda message: message.type == "error" and self.note(message.text, message.location["url"]))

    def note(self, text: str, source: str) -> None:
        self.errors.append(f"{self.page.url}: {text} ({source})")

    def visit(self, addresses: list[str]) -> None:
        too_wide = []
        for address in addresses:
            self.page.goto(address)
            wait_until(lambda: self.page.evaluate(IS_LOADED), f"{address} is loaded", interval=0.1)
            assert self.page.get_by_role("alert").all_inner_texts() == [], address
            too_wide += [f"{address}: {tag}" for tag in self.page.evaluate(OVERFLOW)]
        assert (too_wide, self.errors) == ([], [])


@pytest.fixture
def lab(tmp_path: Path) -> Iterator[Lab]:
    made = Lab(tmp_path)
    yield made
    made("cluster", "stop")
    made("down")


@pytest.fixture
def console(lab: Lab) -> Requests:
    lab.options["env"]["KRAFTLAB_CONSOLE_PORT"] = str(nodes.free_ports(1)[0])
    up = lab("up", "--port", str(nodes.free_block(4)))
    return Requests(re.findall(r"http://[\d.:]+", up.stdout)[0])


def browser_of(console: Requests, new_page: Callable[..., Page], language: str = "en") -> Browser:
    return Browser(new_page(base_url=console.address, locale=language, viewport={"width": 800, "height": 700}))


@pytest.mark.parametrize("language", [pytest.param("en", marks=pytest.mark.long), "ru"])
def test_idle_pages(lab: Lab, console: Requests, new_page: Callable[..., Page], tmp_path: Path, language: str) -> None:
    console.create_topic(LONG_NAME, partitions=3, config={"retention.ms": "86400000", "segment.bytes": "10485760"})
    sent = {"partition": 0, "key": "k" * 80, "value": "v" * 400, "headers": {"trace": "7"}}
    console.json("POST", f"/api/topics/{LONG_NAME}/records", sent)
    commit = {"topic": LONG_NAME, "partition": 0, "offset": 0}
    wait_until(lambda: console.ask("POST", f"/api/groups/{LONG_NAME}/offsets", commit).status == 200, "the commit")
    with Registry(console.json("GET", "/api/console")["bootstrap"], tmp_path) as registry:
        registry.register(f"{LONG_NAME}-value", record(("id", "long")))
    (lab.state / "runs" / RUN).mkdir(parents=True)
    (lab.state / "runs" / RUN / "evidence").write_bytes(stored_runs.evidence("02", "wrong_other_topic"))
    browser = browser_of(console, new_page, language)
    browser.visit(ADDRESSES)
    browser.page.set_viewport_size({"width": 390, "height": 700})  # a phone
    browser.visit([f"/t/{LONG_NAME}", f"/t/{LONG_NAME}/config"])


@pytest.mark.long
@pytest.mark.timeout(600)
def test_pages_during_a_drill(console: Requests, new_page: Callable[..., Page]) -> None:
    browser = browser_of(console, new_page)
    browser.page.goto("/drill/porto")
    start_drill(browser.page)
    browser.visit([*FIXED_ADDRESSES, "/t/orders", "/t/orders/config"])


@pytest.mark.timeout(600)
@pytest.mark.parametrize(
    "addresses", [["/"], pytest.param(FIXED_ADDRESSES, marks=pytest.mark.long)], ids=["wire", "all"]
)
def test_open_pages_follow_a_switch(
    lab: Lab, console: Requests, new_page: Callable[..., Page], addresses: list[str]
) -> None:
    browsers = [browser_of(console, new_page) for _ in addresses]
    for browser, address in zip(browsers, addresses, strict=True):
        browser.visit([address])
    assert lab("switch", "two-brokers").returncode == 0
    for browser in browsers:
        expect(browser.page.get_by_role("button", name="Back to one broker")).to_be_attached(timeout=COMMAND_MS)
        expect(browser.page.get_by_role("alert")).to_have_count(0)
        # While the console restarts, the browser itself reports each request that fails.
        assert [error for error in browser.errors if not re.search("Failed to load|WebSocket conn", error)] == []
        browser.errors.clear()
    for browser in browsers:
        with browser.page.expect_response(re.compile("/api/diagnoses")):
            pass
        assert browser.errors == []
