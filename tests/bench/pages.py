"""How long each page of the console takes to show its usual data, and ten times as much, as a table."""

import argparse
import json
import os
import re
import sys
import tempfile
from collections.abc import Callable
from contextlib import AbstractContextManager
from pathlib import Path
from statistics import median
from typing import NamedTuple

sys.path.append(str(Path(__file__).parents[1]))
from growth.cost import cpu_s, wait_until_idle
from page_data import GROUP, LAB, LONG_RUN, SUBJECT, TOPIC, Sizes, cluster, one_broker
from playwright.sync_api import Browser

from support.chromium import PATIENCE_MS, chromium
from support.clusters import wait_until
from support.course_console import CourseConsole
from support.folders import ROOT

OPENINGS = 3

# `window.shown` becomes the time of the first frame in which each selector has an element with its text.
# The page draws in an animation frame, so a timer that is set then fires after the layout and the painting.
WATCH = """(signs, patience_ms) => {
  const lacks = ([selector, text]) =>
    ![...document.querySelectorAll(selector)].some((one) => new RegExp(text).test(one.textContent));
  window.shown = new Promise((done, fail) => {
    const refuse = (why) => fail(new Error(`${location} ${why}:\\n${document.body.innerText.slice(0, 2000)}`));
    setTimeout(() => refuse(`lacks ${JSON.stringify(signs.filter(lacks))}`), patience_ms);
    new MutationObserver((_, observer) => {
      if (document.querySelector('[role=alert]')) refuse('shows an error');
      if (signs.some(lacks)) return;
      observer.disconnect();
      setTimeout(() => done(performance.now()));
    }).observe(document, { subtree: true, childList: true, characterData: true });
  });
}"""


class Page(NamedTuple):
    address: str
    # For each CSS selector, a regular expression that the text of one of its elements must match.
    signs: dict[str, str]
    scene: Callable[[Path, Sizes], AbstractContextManager[CourseConsole]] = one_broker


class Opening(NamedTuple):
    shown_ms: float
    browser_cpu_ms: float
    console_cpu_ms: float


def pages_at(sizes: Sizes) -> list[Page]:
    experiment = {".experiment button": ""}
    return [
        Page("/", {".beat": "Produce", ".about": "live"}),
        Page("/start", {".journey": ""}),
        Page("/course", {".path-parts a": ""}),
        Page("/course/end", {".path-head": ""}),
        Page("/course/fault-search", {".fault-search [role=status]": ""}),
        Page("/labs", {".lab-card": ""}),
        Page(f"/lab/{LAB}", {".step": "", ".CodeMirror-line": "import"}),
        Page(f"/lab/{LAB}/result", {".result .verdict": "", ".result .recording": ""}),
        Page("/drills", {".complaints a": ""}),
        Page("/drill/porto", {".drills h1": "Checkout fails"}),
        Page("/notes/README.md", {".article a": ""}),
        Page("/t", {"h1 small": f"^{sizes.topics + 1}$", "td": f"^{sizes.records:,}$"}),  # with _schemas
        Page(f"/t/{TOPIC}/config", {".settings tr": "retention.ms"}),
        Page(f"/t/{TOPIC}", {"h1": f"{sizes.records:,} offsets", ".messages td": "order", ".track": "customer"}),
        Page("/groups", {"h1 small": f"^{sizes.groups}$", "td a": "group-1"}),
        Page(f"/groups/{GROUP}", {"h2": f"^Members{sizes.members}$", "h2 small": f"^{sizes.records:,} offsets"}),
        Page("/experiments", {".ways-on a": ""}),
        Page("/experiments/partitions", experiment),
        Page("/experiments/retention", experiment),
        Page("/experiments/delivery", experiment),
        Page("/experiment", experiment),
        Page("/runs", {"h1 small": rf"\b{sizes.runs}$", "td a": LONG_RUN}),
        Page(f"/run/{LONG_RUN}", {".verdict": "", ".strip": ""}),
        Page("/diagnoses", {".client-summary": "rdkafka"}),
        Page("/acls", {"h1 small": f"^{sizes.acls}$", "td": "User:"}),
        Page("/schemas", {"h1 small": f"^{sizes.subjects}$", "td a": SUBJECT}),
        Page(f"/schemas/{SUBJECT}", {"a[aria-current]": f"^{sizes.versions}$", ".schema": "note"}),
        Page("/cluster", {"h1 small": f"^{sizes.nodes} nodes", ".replicas td": "", ".member": ""}, cluster),
        Page("/cluster?experiment", experiment, cluster),
        Page("/quorum", {".member .id": f"^{sizes.nodes}$"}, cluster),
    ]


def require_every_route(addresses: list[str]) -> None:
    for route in json.loads((ROOT / "labs/console/page/routes.json").read_text()):
        pattern = route["path"].replace("/?", "(/[^/]+)?").replace("**", ".+").replace("*", "[^/]+")
        if not any(re.fullmatch(pattern, address) for address in addresses):
            sys.exit(f"the route {route['path']} is not measured: add it to pages_at()")


def settled_cpu_ms(pid: int) -> float:
    """Of the console and the programs that it has run, once they have all finished their work."""
    tasks = Path(f"/proc/{pid}/task")
    wait_until_idle(pid)
    wait_until(lambda: not any(one.read_text() for one in tasks.glob("*/children")), "the console's programs exit")
    user_ticks, system_ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
    return 1000 * (cpu_s(pid) + (int(user_ticks) + int(system_ticks)) / os.sysconf("SC_CLK_TCK"))


def open_once(browser: Browser, console: CourseConsole, wanted: Page) -> Opening:
    before_ms = settled_cpu_ms(console.process.pid)
    with browser.new_context(viewport={"width": 1280, "height": 800}, locale="en-US") as context:
        page = context.new_page()
        errors: list[Exception] = []
        page.on("pageerror", errors.append)
        page.add_init_script(f"localStorage.setItem('token', '{console.token}')")
        page.add_init_script(f"({WATCH})({json.dumps([*wanted.signs.items()])}, {PATIENCE_MS})")
        session = context.new_cdp_session(page)
        session.send("Performance.enable", {"timeDomain": "threadTicks"})
        page.goto(f"{console.address}{wanted.address}", wait_until="commit")
        shown_ms = page.evaluate("window.shown")
        metrics = {one["name"]: one["value"] for one in session.send("Performance.getMetrics")["metrics"]}
    if errors:
        sys.exit(f"{wanted.address} has errors: {errors}")
    return Opening(shown_ms, 1000 * metrics["TaskDuration"], settled_cpu_ms(console.process.pid) - before_ms)


def measure(browser: Browser, sizes: Sizes, addresses: list[str]) -> dict[str, Opening]:
    pages = [page for page in pages_at(sizes) if page.address in addresses]
    medians = {}
    for scene in dict.fromkeys(page.scene for page in pages):
        with tempfile.TemporaryDirectory() as folder, scene(Path(folder), sizes) as console:
            console.json("GET", "/api/diagnoses")  # diagnoses.py measures this first examination
            for page in (page for page in pages if page.scene == scene):
                openings = [open_once(browser, console, page) for _ in range(OPENINGS)]
                medians[page.address] = Opening(*map(median, zip(*openings, strict=True)))
    return medians


def main() -> None:
    addresses = [page.address for page in pages_at(Sizes())]
    require_every_route(addresses)
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--page", action="append", choices=addresses, help="only this page; may be repeated")
    wanted = parser.parse_args().page or addresses
    with chromium() as browser:
        usual, tenfold = (measure(browser, Sizes().times(factor), wanted) for factor in (1, 10))
    print("Each cell has milliseconds at the usual data / at ten times as much. The slowest page is first.\n")
    print("| page | until it shows its data | CPU of the browser | CPU of the console |\n| --- | --- | --- | --- |")
    for address in sorted(tenfold, key=tenfold.__getitem__, reverse=True):
        cells = (f"{one:,.0f} / {other:,.0f}" for one, other in zip(usual[address], tenfold[address], strict=True))
        print(f"| `{address}` | {' | '.join(cells)} |")


if __name__ == "__main__":
    main()
