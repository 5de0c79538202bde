"""A browser for the tests of the console: Debian's chromium, driven by Playwright.

    def test_something(console):          # a FakeConsole: the page's files and chosen answers
        console.open("/runs")
        expect(console.page.get_by_role("heading", name="Runs")).to_be_visible()

On a busy machine a browser is slow: tests wait for what must appear, never for a time.
"""

import pytest

from fake_console import FakeConsole
from support.chromium import PATIENCE_MS, chromium
from support.fixed_ports import networks


@pytest.fixture(scope="session")
def browser():
    with chromium() as started:
        yield started


@pytest.fixture
def new_page(browser):
    """Makes a page of its own: new_page(color_scheme="dark")."""
    contexts = []

    def make(**options):
        context = browser.new_context(**{"viewport": {"width": 1280, "height": 800}} | options)
        context.set_default_timeout(PATIENCE_MS)
        contexts.append(context)
        return context.new_page()

    with networks(changes=False):
        yield make
        for context in contexts:
            context.close()


@pytest.fixture
def console(new_page):
    """A console without a server. The test fails if the browser complained about anything."""
    made = FakeConsole(new_page(reduced_motion="reduce"))
    yield made
    assert made.trouble == []
