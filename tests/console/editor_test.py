"""The first hour in a browser, with no other editor and no terminal; and the editor beside another one."""

import re
import textwrap

import pytest
from playwright.sync_api import expect

from support import nodes
from support.clusters import wait_until
from support.course_console import REFERENCE, CourseConsole
from support.folders import ROOT
from support.lab_script import Lab

SECOND = (ROOT / "labs/02_first_program/author/reference_python/main.py").read_text()


@pytest.fixture
def page(new_page):
    """The test fails if a script of the page failed, or its security policy refused something."""
    trouble = []
    made = new_page(locale="en-US", permissions=["clipboard-read", "clipboard-write"])
    made.on("pageerror", lambda error: trouble.append(str(error)))
    made.on("console", lambda message: "Content Security" in message.text and trouble.append(message.text))
    yield made
    assert trouble == []


@pytest.fixture
def lab(tmp_path):
    made = Lab(tmp_path)
    yield made
    made("down")


def button(page, name):
    return page.get_by_role("button", name=name, exact=True).first


def verdict(page):
    return page.get_by_role("region", name="Verdict")


def done(page):
    return page.get_by_role("region", name="Done")


def open_result(page):
    button(page, "More about this lab").click()
    page.get_by_role("link", name="Result").click()


def editor(page):
    return page.get_by_role("region", name="Your files")


def type_file(page, text):
    page.locator(".code-area > *").click()
    page.keyboard.press("Control+a")
    page.keyboard.insert_text(text)


def hold_back_files(page):
    """Keeps the page from reading and saving files, as if the next look at them were not due yet."""
    page.route("**/files", lambda route: route.abort())


def test_from_lab_up_through_a_first_message_to_two_passed_labs(lab, page):
    up = lab("up", "--port", str(nodes.free_block(2)))
    page.goto(re.search(r"Console: (\S+)", up.stdout)[1])
    page.get_by_label("Your message").fill("<b>my first</b>")
    button(page, "Send").click()
    button(page, "Read the topic").click()
    expect(page.get_by_role("region", name="Consumer").get_by_role("listitem")).to_have_text(["0<b>my first</b>"])
    expect(page.get_by_role("list", name="Records").get_by_role("listitem")).to_have_text(["offset 0<b>my first</b>"])
    assert "token" not in page.url
    page.get_by_role("link", name="See what the server saw").click()
    expect(page.get_by_role("region", name="Conversation")).to_contain_text(re.compile("Produce hello.*Fetch hello"))
    expect(page.locator(".row.error")).to_have_count(0)
    page.go_back()
    page.get_by_role("link", name="See the whole course").last.click()
    page.get_by_role("link", name="Lab 01").click()
    page.get_by_role("radio", name="Shell").check()

    article = page.get_by_role("article")
    button(page, "Whole text").click()
    expect(article).to_contain_text("kafka-console-consumer.sh")
    expect(article).not_to_contain_text(re.compile(r"lab (grade|hint|start|reset)|create_topics"))
    page.get_by_role("button", name="Copy").last.click()
    assert page.evaluate("navigator.clipboard.readText()").startswith('eval "$(./lab env)"')
    button(page, "Start the lab").click()
    expect(page.locator(".CodeMirror")).to_contain_text("TODO kafka-topics.sh")
    type_file(page, REFERENCE.replace("--from-beginning", ""))
    button(page, "Whole text").click()
    article.get_by_role("button", name="Grade").click()
    expect(done(page)).to_contain_text("Step 2 is done")
    expect(page.get_by_role("main")).not_to_contain_text("the consumer started at the end", use_inner_text=True)
    button(page, "Go on to step 3").click()
    expect(verdict(page)).to_contain_text(re.compile("Step 3 is about.*the consumer started at the end of more-cities"))
    expect(page.get_by_role("link", name="Read notes/consumer.md")).to_be_visible()
    type_file(page, REFERENCE + "# my own line\n")
    page.keyboard.press("Control+Enter")
    expect(done(page)).to_contain_text("Your program created a topic")
    page.get_by_role("link", name="What the broker saw").click()
    expect(page.locator(".recording")).to_contain_text("Fetch more-cities")
    expect(page.locator(".recording")).not_to_contain_text(re.compile("generation|seq|producer id|Commit|Join"))
    page.get_by_role("link", name="Compare with the solutions").click()
    expect(page.locator(".compared mark")).to_have_text(["# my own line"])

    page.get_by_role("link", name="Next: lab 02, A producer and a consumer").click()
    page.get_by_role("radio", name="Python").check()
    button(page, "Start the lab").click()
    expect(page.locator(".CodeMirror")).to_contain_text("Lab 02")
    type_file(page, SECOND.replace("import os", "import os os"))
    button(page, "Grade").click()
    expect(verdict(page)).to_contain_text("The program does not compile")
    expect(page.locator(".CodeMirror-code > div:has(.error-at-line)")).to_contain_text(
        re.compile("import os os.*SyntaxError")
    )
    open_result(page)
    expect(page.get_by_role("log").locator("mark")).to_be_in_viewport()
    expect(page.get_by_role("main")).not_to_contain_text(re.compile("02\\.1|Hint:"))
    page.get_by_role("link", name="Back to your program").click()
    button(page, "Whole text").click()
    page.get_by_role("article").get_by_role("button", name="Hint").click()
    expect(page.get_by_role("region", name="Hints")).to_contain_text("Hint 1")
    type_file(page, SECOND)
    button(page, "Grade").click()
    expect(verdict(page)).to_have_text("✓Passed")
    expect(done(page).locator("a.strong")).to_have_attribute("href", "/lab/04")


@pytest.mark.parametrize("has_codemirror", [True, False])
def test_neither_editor_overwrites_the_others_change(has_codemirror, tmp_path, page):
    if not has_codemirror:
        page.route("**/codemirror/**", lambda route: route.fulfill(status=404))
    with CourseConsole(tmp_path) as course:
        course.order("start")
        run = course.folder / "run"
        page.goto(f"{course.address}/lab/01")
        expect(page.get_by_text("open the address with a token")).to_be_visible()
        page.goto(f"{course.address}/lab/01?token={course.token}")
        expect(editor(page)).to_be_visible()
        run.write_bytes(b"from Windows\r\n")
        if has_codemirror:
            expect(editor(page)).to_contain_text("from Windows")
        else:
            expect(editor(page).get_by_role("textbox")).to_have_value("from Windows\n")
        type_file(page, "one\ntwo\n")
        open_result(page)
        page.get_by_role("link", name="Task").click()
        wait_until(lambda: run.read_bytes() == b"one\r\ntwo\r\n", "the text to be saved")
        expect(editor(page).get_by_role("status")).to_have_text("Saved")

        for choice, kept in (("Take the text on the disk", "theirs 1"), ("Keep my text", "mine")):
            hold_back_files(page)
            type_file(page, "mine")
            run.write_text("theirs 1" if kept != "mine" else "theirs 2")
            page.unroute("**/files")
            expect(editor(page).get_by_role("alert")).to_contain_text("run was changed outside this page")
            with page.expect_response(lambda response: response.status == 409):
                page.keyboard.press("Control+s")
            assert run.read_text().startswith("theirs")
            button(page, choice).click()
            expect(editor(page).get_by_role("status")).to_have_text("Saved")
            assert run.read_text() == kept


def test_text_is_saved_unasked_also_when_its_tab_is_closed(tmp_path, page):
    with CourseConsole(tmp_path) as course:
        course.order("start")
        run = course.folder / "run"
        page.goto(f"{course.address}/lab/01?token={course.token}")
        with page.expect_response(lambda response: response.request.method == "POST"):
            type_file(page, "first")
        assert run.read_text() == "first"
        expect(editor(page).get_by_role("status")).to_have_text("Saved")
        page.on("dialog", lambda dialog: pytest.fail(f"the page asks: {dialog.type}"))
        page.keyboard.type("!")
        page.close(run_before_unload=True)
        wait_until(lambda: run.read_text() == "first!", "the last key to be saved")


def test_a_save_that_meets_an_outside_change_overwrites_nothing(tmp_path, page):
    with CourseConsole(tmp_path) as course:
        course.order("start")
        run = course.folder / "run"

        def change_before_a_save(route):
            if route.request.method == "POST":
                run.write_text("theirs")
            route.continue_()

        page.goto(f"{course.address}/lab/01?token={course.token}")
        page.route("**/files", change_before_a_save)
        type_file(page, "mine")
        expect(editor(page).get_by_role("alert")).to_contain_text("run was changed outside this page")
        assert run.read_text() == "theirs"
        expect(page.locator(".CodeMirror")).to_contain_text("mine")


def test_a_running_program_gets_no_half_typed_text(tmp_path, page):
    with CourseConsole(tmp_path) as course:
        course.write("sleep 100")
        run = course.folder / "run"
        page.goto(f"{course.address}/lab/01?token={course.token}")
        button(page, "Grade").click()
        expect(button(page, "Stop")).to_be_visible()
        type_file(page, "half")
        for _ in range(2):  # each look at the files is followed by a save, if one is allowed
            page.wait_for_event("response", lambda response: response.url.endswith("/01/files"))
        assert "sleep 100" in run.read_text()
        button(page, "Stop").click()
        expect(editor(page).get_by_role("status")).to_have_text("Saved")
        assert run.read_text() == "half"


def test_a_file_is_added_renamed_and_deleted(tmp_path, page):
    def name_it(name, *buttons):
        page.once("dialog", lambda dialog: dialog.accept(name))
        for each in buttons:
            button(page, each).click()

    menu = "Rename or delete the file"
    with CourseConsole(tmp_path) as course:
        course.order("start")
        given = {file.name: file.read_text() for file in course.folder.iterdir()}
        page.goto(f"{course.address}/lab/01?token={course.token}")
        name_it("README.md", "Add a file")
        expect(page.locator(".error-bar")).to_contain_text(re.compile("has a file README.md already.*another name"))
        name_it(".hidden", "Add a file")
        expect(editor(page)).to_contain_text(".hidden is in your folder, but this editor does not show")
        name_it("notes.txt", "Add a file")
        expect(editor(page).get_by_label("notes.txt", exact=True)).to_be_attached()
        type_file(page, "mine")
        name_it("run", menu, "Rename notes.txt")
        expect(page.locator(".error-bar")).to_contain_text("has a file run already")
        name_it("more/ideas.txt", menu, "Rename notes.txt")
        expect(button(page, "ideas.txt")).to_have_attribute("aria-pressed", "true")
        assert (course.folder / "more/ideas.txt").read_text() == "mine"

        page.once("dialog", lambda dialog: dialog.dismiss())
        button(page, menu).click()
        button(page, "Delete more/ideas.txt").click()
        assert (course.folder / "more/ideas.txt").exists()
        name_it("", menu, "Delete more/ideas.txt")
        expect(button(page, "ideas.txt")).to_have_count(0)
        left = {file.name: file.read_text() for file in course.folder.rglob("*") if file.is_file()}
        assert left == given | {".hidden": ""}


@pytest.mark.parametrize("has_codemirror", [True, False])
def test_a_pasted_example_stays_in_its_function(has_codemirror, tmp_path, page):
    if not has_codemirror:
        page.route("**/codemirror/**", lambda route: route.fulfill(status=404))
    start = "def write(names):\n    # TODO: write.\n"

    def pasted(text, *keys):
        type_file(page, text)
        for key in (*keys, "Control+v"):
            page.keyboard.press(key)
        if has_codemirror:
            return page.locator(".CodeMirror").evaluate("(area) => area.CodeMirror.getValue()")
        return editor(page).get_by_role("textbox").input_value()

    with CourseConsole(tmp_path) as course:
        page.goto(f"{course.address}/lab/01?token={course.token}")
        page.get_by_role("radio", name="Python").check()
        button(page, "Start the lab").click()
        expect(editor(page)).to_be_visible()
        shown = page.locator(".copyable", has_text="NewTopic(")
        example = textwrap.indent(shown.locator("pre").text_content().rstrip(), "    ")
        assert "\n" in example
        shown.get_by_role("button").click()
        assert "NewTopic(" in page.evaluate("navigator.clipboard.readText()")
        assert pasted(start + "    ") == start + example, "on an indented line"
        assert pasted(start) == start + example, "on the empty line below the TODO"
        assert pasted(start, "ArrowLeft") == f"{start}{example}\n", "at the end of the TODO"
        assert pasted(start + "    pass", *["ArrowLeft"] * 8) == f"{start}{example}\n    pass", "before a line"
        for todo in ("pass  # TODO: x", "# TODO x\n    #   y", "// TODO 2: x\n    // y", "/* TODO: x\n     * y */"):
            marked = f"def write(names):\n    {todo}"
            for keys in ([], ["ArrowLeft"], ["Control+Home", "ArrowDown", "End"]):
                assert pasted(marked, *keys) == f"{marked}\n{example}", (todo, keys)
            assert pasted(f"{marked}\n\ndef read():", "Home", "ArrowUp") == f"{marked}\n{example}\ndef read():", todo

        page.evaluate("navigator.clipboard.writeText('one()\\n    two()')")
        assert pasted(start + "    ") == start + "    one()\n    two()", "code that has its indentation already"


def test_a_result_says_when_the_files_have_changed_since_its_run_began(tmp_path, page):
    note = page.get_by_text("This result is for an earlier version of your files.")
    with CourseConsole(tmp_path) as course:
        course.write(f"date > output.txt\n{REFERENCE}")
        program = course.folder / "run"
        graded = program.read_text()
        run = course.grade()["verdict"]["run"]
        assert course.json("GET", f"/api/runs/{run}/files") == {}, "the versions need the token"
        program.write_text("#!/bin/sh\nexit 1\n")
    with CourseConsole(tmp_path) as course:
        for address in ("/lab/01/result", "/lab/01"):
            page.goto(f"{course.address}{address}?token={course.token}")
            expect(note).to_be_visible()
        program.write_text(graded)
        expect(note).to_have_count(0)
        expect(verdict(page)).to_contain_text("Passed")
        button(page, "run").click()
        type_file(page, "#!/bin/sh\nexit 2\n")
        expect(note).to_be_visible()
        button(page, "Run").click()
        expect(page.get_by_role("log")).to_be_visible()
        expect(verdict(page)).not_to_contain_text("Running")
        expect(note).to_have_count(0)
        type_file(page, graded)
        expect(note).to_be_visible()


def test_the_links_below_a_pass_come_with_it(tmp_path, page):
    """A link that came later would take the place of the one that the learner is about to click."""
    with CourseConsole(tmp_path) as course:
        course.write(REFERENCE)
        page.goto(f"{course.address}/lab/01?token={course.token}")
        expect(editor(page)).to_be_visible()
        held = []
        page.route("**/api/labs/01?*", lambda route: held.append(route))
        button(page, "Grade").click()
        expect(verdict(page)).to_contain_text(re.compile("Reading the verdict|Passed"))
        page.wait_for_timeout(1000)
        expect(verdict(page)).to_contain_text("Reading the verdict")
        expect(page.get_by_role("link", name="What the broker saw")).to_have_count(0)
        page.unroute("**/api/labs/01?*")
        expect(verdict(page)).to_contain_text("Passed")
        assert len(held) == 1, "one grade loads the lab once"
        assert page.get_by_role("link", name="Compare with the solutions").is_visible()
