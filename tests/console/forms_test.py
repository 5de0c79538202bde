"""A form belongs to the person: each one is filled in with real keys, at a person's pace.

The console and its broker are real. The test responds to a form's own request, always with an error.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterator
from urllib.parse import urlsplit

import pytest
from fake_console import PAGE
from known_forms import FORM_ELEMENTS, FORMS, WITHOUT_TYPING, Form
from playwright.sync_api import ElementHandle, Locator, Page, Route, expect

from support import nodes
from support.clusters import wait_until
from support.course_console import CourseConsole

REFUSAL = {"error": "the test refuses this", "next": "try again"}
OUTAGE = {"error": "the test has an outage", "next": "wait"}
CONTROL = re.compile(r"\b(?:h|createElement)\(\s*(?:[^,()]*\? )?'(form|input|textarea|select)'")
STATE = """(field) => ({
  isShown: field.isConnected, hasFocus: field === document.activeElement, checked: field.checked,
  text: field.closest('.CodeMirror')?.CodeMirror.getValue() ?? field.value,
  selection: field.closest('.CodeMirror')?.CodeMirror.getSelection() ?? [field.selectionStart, field.selectionEnd],
})"""
IS_ONE_LINE = "({ type }) => ['text', 'number', 'search'].includes(type)"
DRAWN = "() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))"


@pytest.fixture(scope="module")
def served(tmp_path_factory: pytest.TempPathFactory) -> Iterator[CourseConsole]:
    folder = tmp_path_factory.mktemp("forms")
    settings = {"kraftlab.live.path": str(folder / "live"), "offsets.topic.num.partitions": 1}
    with (
        nodes.Kraftlab(folder / "node", settings) as node,
        CourseConsole(folder, "--bootstrap", node.bootstrap, "--live", str(folder / "live")) as console,
    ):
        console.create_topic("orders", partitions=2)
        for value in ("tea", "rice", "jam"):
            console.json("POST", "/api/topics/orders/records", {"partition": 0, "value": value})
        commit = {"topic": "orders", "partition": 0, "offset": 1}
        wait_until(lambda: console.ask("POST", "/api/groups/billing/offsets", commit).status == 200, "the commit")
        console.order("start", "15", **{"in": "python"})
        yield console


class Visit:
    """One person at one form."""

    def __init__(self, page: Page, form: Form) -> None:
        self.page, self.form = page, form
        self.held: list[Route] = []
        self.fields: list[ElementHandle] = []
        self.sent = 0
        self.holds = True
        self.is_down = False
        page.route("**/api/**", self.respond)

    def respond(self, route: Route) -> None:
        request = route.request
        if self.fields and self.form.request and re.match(self.form.request, f"{request.method} {request.url}"):
            self.sent += 1
            if self.holds:
                self.held.append(route)
            else:
                route.fulfill(status=400, json=REFUSAL)
        elif self.is_down:
            route.fulfill(status=503, json=OUTAGE)
        elif answer := self.form.answers.get(urlsplit(request.url).path):
            route.fulfill(json=answer)
        else:
            route.fallback()

    def field(self, selector: str) -> Locator:
        return self.page.get_by_role("main").locator(selector).first

    def fill_in(self) -> None:
        for name in self.form.opens:
            self.page.get_by_role("button", name=name, exact=True).click()
        for selector, keys in self.form.keys.items():
            field = self.field(selector)
            field.focus()
            if field.evaluate(IS_ONE_LINE):
                self.page.keyboard.press("Control+a")
            for key in keys:
                self.page.keyboard.press({"\t": "Tab"}.get(key, key), delay=20)
            self.fields.append(field.element_handle())
        if field.evaluate("({ selectionStart }) => typeof selectionStart === 'number'"):
            self.page.keyboard.press("Shift+ArrowLeft")

    def state(self) -> list[object]:
        self.page.evaluate(DRAWN)
        return [field.evaluate(STATE) for field in self.fields]

    def wait_for_refreshes(self, count: int) -> None:
        for _ in range(count):
            with self.page.expect_response(re.compile(self.form.refresh)):
                pass

    def button(self) -> Locator:
        around = self.field([*self.form.keys][-1]).locator("xpath=ancestor::*[self::form or @class='tools'][1]")
        return around.get_by_role("button", name=self.form.button, exact=True)

    def refuse(self) -> None:
        self.holds = False
        for route in self.held:
            route.fulfill(status=400, json=REFUSAL)
        expect(self.page.get_by_text(REFUSAL["error"]).first).to_be_visible()


@pytest.fixture(params=FORMS)
def visit(request: pytest.FixtureRequest, served: CourseConsole, new_page: Callable[..., Page]) -> Iterator[Visit]:
    page, errors = new_page(locale="en-US"), []
    page.on("pageerror", lambda error: errors.append(str(error)))
    made = Visit(page, FORMS[request.param])
    page.goto(f"{served.address}{made.form.address}?token={served.token}")
    made.fill_in()
    yield made
    page.unroute_all(behavior="ignoreErrors")
    assert errors == []


def check_submission(visit: Visit, typed: list[object]) -> None:
    page = visit.page
    expect(visit.button()).to_be_enabled()
    with page.expect_request(lambda request: bool(re.match(visit.form.request, f"{request.method} {request.url}"))):
        if visit.form.is_form:
            page.keyboard.press("Enter")
        else:
            visit.button().dispatch_event("click")  # A real click would move the focus.
    if visit.form.request.startswith("POST"):  # Other forms open an address, and the page says that it is loading.
        expect(visit.button()).to_be_disabled()
        expect(page.get_by_text("In progress …")).to_be_visible()
        page.keyboard.press("Enter" if visit.form.is_form else "Shift")
    assert visit.state() == typed, "the request has changed the form"
    visit.refuse()
    assert visit.state() == typed, "the error has changed the form"
    assert visit.sent == 1, "a second Enter has sent the request again"

    expect(visit.button()).to_be_enabled()
    visit.button().dblclick(delay=100)  # The response comes between the two clicks.
    expect(visit.button()).to_be_enabled()
    visit.wait_for_refreshes(1)
    assert visit.sent == 2, "a double click has not sent one request"


def test_a_form_keeps_what_was_typed_and_sends_it_once(visit: Visit) -> None:
    page, typed = visit.page, visit.state()
    visit.wait_for_refreshes(2)
    assert visit.state() == typed, "a refresh has changed the form"
    for field, keys in zip(visit.fields, visit.form.keys.values(), strict=True):
        if field.evaluate(IS_ONE_LINE):
            assert field.input_value() == keys, "a refresh has replaced what was typed"

    for language in ("ru", "en"):
        page.locator("select.language").select_option(language)
        expect(page.locator("html")).to_have_attribute("lang", language)
        assert visit.state() == typed, "the language has changed the form"

    visit.is_down = True
    page.locator("select.language").select_option("en")  # This asks the console on each page.
    visit.wait_for_refreshes(1)
    expect(page.get_by_text(OUTAGE["error"]).first).to_be_visible()
    assert visit.state() == typed, "an outage has changed the form"
    visit.is_down = False
    visit.wait_for_refreshes(1)

    if visit.form.request:
        check_submission(visit, typed)


def test_each_form_of_the_page_is_known() -> None:
    """A new form, or a field in another module, needs an entry in known_forms.py."""
    controls = {
        str(file.relative_to(PAGE).with_suffix("")): tags
        for file in PAGE.rglob("*.mjs")
        if (tags := CONTROL.findall(file.read_text()))
    }
    assert set(controls) == {form.module for form in FORMS.values()} | set(WITHOUT_TYPING)
    known = dict(Counter(form.module for form in FORMS.values() if form.is_form)) | FORM_ELEMENTS
    assert {module: tags.count("form") for module, tags in controls.items() if "form" in tags} == known
