"""Works on a lab's page as a learner does."""

import tomllib

from experiment_page import button
from playwright.sync_api import expect

from support.folders import ROOT

GRADED = {"timeout": 240_000}
BLUE_BUTTON = "main .plain.strong:visible"


def region(page, name):
    return page.get_by_role("region", name=name, exact=True)


def text_in_editor(page):
    return page.locator(".CodeMirror").evaluate("(area) => area.CodeMirror.getValue()")


def open_file(page, name):
    button(region(page, "Your files"), f"{name}.*").click()
    expect(region(page, "Your files").get_by_label(name, exact=True)).to_be_attached()


def replace_in_editor(page, name, old, new):
    open_file(page, name)
    text = text_in_editor(page)
    assert old in text
    page.locator(".CodeMirror").evaluate("(area) => area.CodeMirror.focus()")
    page.keyboard.press("Control+a")
    page.keyboard.insert_text(text.replace(old, new, 1))


def click_blue_button(page, name):
    blue = page.locator(BLUE_BUTTON)
    expect(blue).to_have_text([name])
    blue.click()


def answer_open_questions(page):
    """Chooses the first answer of each question that the step shows, as long as one is open."""
    open_choices = region(page, "Step").locator(".question.unanswered .choice:visible")
    while open_choices.count():
        with page.expect_response("**/answer"):
            open_choices.first.click()
        expect(region(page, "Step").locator("[aria-busy=true]")).to_have_count(0)


def take_to_pass(page, lab):
    """Takes a lab that was just started in Python through its steps, with the edits of its author/steps.toml."""
    [folder] = ROOT.glob(f"labs/{lab}_*")
    starter = {file.name: file.read_text() for file in (folder / "app/python").iterdir() if file.is_file()}
    steps = tomllib.loads((folder / "author/steps.toml").read_text())["steps"]
    expect(page.locator(".CodeMirror")).to_be_visible()
    button(page, "Step").click()
    for number, step in enumerate(steps, 1):
        for old, new in step.get("edits", []):
            name = next((name for name, text in starter.items() if old in text), "main.py")
            replace_in_editor(page, name, old, new)
        expect(region(page, "Step")).to_contain_text(f"Step {number} of")
        answer_open_questions(page)
        click_blue_button(page, "Grade")
        is_last = number == len(steps)
        done = f"You have passed lab {lab}" if is_last else f"Step {number} is done"
        expect(region(page, "Done")).to_contain_text(done, **GRADED)
        # A step can be done before its run has ended.
        expect(region(page, "Picture of the run")).to_be_visible(**GRADED)
        if not is_last:
            click_blue_button(page, f"Go on to step {number + 1}")
