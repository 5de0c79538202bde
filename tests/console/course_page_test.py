"""The course in a browser, on the real console."""

import re
import shlex

import pytest
from playwright.sync_api import expect

from support import nodes
from support.course_console import REFERENCE, CourseConsole, copy_of_course
from support.grading import kraftlab
from support.lab_script import Lab

MARKUP = "<img src=x onerror=\"document.title='broken'\"><b>bold</b>"


@pytest.fixture
def page(new_page):
    """The test fails if a script of the page failed."""
    trouble = []
    made = new_page(locale="en-US")
    made.on("pageerror", lambda error: trouble.append(str(error)))
    yield made
    assert trouble == []


@pytest.fixture
def course(tmp_path):
    with CourseConsole(tmp_path) as started:
        yield started


@pytest.fixture
def lab(tmp_path):
    made = Lab(tmp_path)
    yield made
    made("down")


def verdict(page):
    return page.get_by_role("region", name="Verdict")


def button(page, name):
    return page.get_by_role("button", name=name, exact=True).first


# The page loads twice, and the second load fails before the first one gets its response.
OVERTAKEN_LOAD = """async () => {
  const drawn = () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  const first = Promise.withResolvers();
  const responses = [first.promise, new Response('the test has an outage', { status: 503 })];
  const real = fetch;
  window.fetch = async (path, options) =>
    path.startsWith('/api/labs?') ? responses.shift() ?? new Promise(() => {}) : real(path, options);
  dispatchEvent(new Event('focus'));
  dispatchEvent(new Event('focus'));
  while (!document.querySelector('.error-bar')) await drawn();
  first.resolve({ ok: true, json: async () => ({}) });
  await drawn();
}"""


def test_an_earlier_response_does_not_hide_an_error(course, page):
    page.goto(f"{course.address}/labs?token={course.token}")
    expect(page.get_by_role("link", name=re.compile("A producer and a consumer")).first).to_be_visible()
    page.evaluate(OVERTAKEN_LOAD)
    assert "the test has an outage" in page.get_by_role("banner").locator("..").inner_text()


def tab_to(page, target):
    expect(target).to_be_visible()
    for _ in range(60):
        if target.evaluate("(element) => element === document.activeElement"):
            return
        page.keyboard.press("Tab")
    pytest.fail(f"Tab does not reach {target}")


def press(page, target):
    tab_to(page, target)
    page.keyboard.press("Enter")


def test_a_verdict_about_a_later_step_is_not_called_the_next_steps_problem(course, page, tmp_path):
    kraftlab(tmp_path, "start", "05", "--in", "python")
    kraftlab(tmp_path, "grade", "05")
    page.goto(f"{course.address}/lab/05?token={course.token}")
    expect(page.get_by_role("region", name="Done")).to_contain_text("Step 1 is done")
    button(page, "Go on to step 2").click()
    expect(verdict(page)).to_contain_text("Step 2 is not done yet")
    expect(page.get_by_role("list", name="Checks")).not_to_have_text(re.compile("batch to batch$"))
    expect(verdict(page)).not_to_contain_text("is about this problem")
    expect(verdict(page).get_by_text("Expected")).to_be_hidden()


@pytest.mark.long
def test_from_lab_up_to_a_passed_lab_with_the_keyboard_alone(lab, page):
    """With one's own editor, so without the token."""
    up = lab("up", "--port", str(nodes.free_block(2)))
    page.goto(re.search(r"Console: (\S+)/start\?", up.stdout)[1] + "/labs")
    expect(page.get_by_role("heading", name="Basics")).to_be_visible()
    press(page, page.get_by_role("link", name="Lab 01"))
    press(page, button(page, "Whole text"))
    expect(page.get_by_role("article")).to_contain_text("admin.create_topics")
    tab_to(page, page.get_by_role("radio", name="Python"))
    page.keyboard.press("ArrowRight")
    expect(page.get_by_role("article")).to_contain_text("kafka-console-consumer.sh")
    press(page, button(page, "Start the lab"))
    folder = lab.state / "work/01-first-message"
    expect(page.get_by_role("region", name="Your folder")).to_contain_text(str(folder))

    with open(folder / "run", "a") as starter:
        starter.write(f"echo {shlex.quote(MARKUP)}\n")
    expect(page.locator(".step h2")).to_be_focused()
    press(page, button(page, "Grade"))
    expect(verdict(page)).to_contain_text("Failed:")
    expect(page.get_by_role("region", name="State at the cursor")).to_be_visible()
    expect(page.locator("[role=log]")).to_have_text(re.compile(re.escape(MARKUP)))
    press(page, page.get_by_text("What rule 01.1 checks, and why"))
    expect(page.locator(".why p")).to_be_visible()
    press(page, button(page, "Show hint 1"))
    expect(page.get_by_text("Hint 1", exact=True)).to_be_focused()
    expect(page.locator(".hint")).to_have_count(1)
    page.keyboard.press("h")
    expect(page.locator(".hint[open]")).to_contain_text("Hint 2")

    (folder / "run").write_text(REFERENCE)
    page.keyboard.press("g")
    expect(verdict(page)).to_contain_text("Passed")
    expect(page.get_by_role("region", name="Conversation")).to_contain_text("Produce cities[0]")
    expect(page.get_by_role("region", name="Runs").get_by_role("link")).to_have_text(
        [re.compile("Passed"), re.compile("Failed")]
    )
    press(page, page.get_by_role("link", name="Compare with the solutions"))
    expect(page.locator(".solution[open]")).to_contain_text("--from-beginning")
    page.keyboard.press("0")
    expect(page.get_by_role("link", name=re.compile("The first message.*Passed")).first).to_be_visible()
    assert re.search(r"^01 .* passed .* hints read: 2$", lab("progress", "--lang", "en").stdout, re.MULTILINE)


@pytest.mark.long
def test_output_stays_text_and_a_run_outlives_its_page(course, page, new_page):
    course.write(
        "cat ../markup; printf '\\033[1;31mred\\033[0m \\377\\n10%%\\r100%%\\n'\n"
        "head -c 3000000 /dev/zero | tr '\\0' x | fold; echo; echo the end\n"
        "while [ ! -e ../go-on ]; do sleep 0.05; done; exit 3"
    )
    (course.state / "work/markup").write_text(f"{MARKUP}\nlab: {MARKUP}\n")
    first = new_page()
    first.goto(f"{course.address}/lab/01")
    first.locator(".folder").click()
    assert first.evaluate("getSelection().toString()").strip() == str(course.folder)
    first.locator(".grade").dblclick()
    expect(verdict(first)).to_contain_text("Grading …")
    first.close()

    page.goto(f"{course.address}/lab/01/result")
    output = page.get_by_role("log")
    expect(output).to_contain_text("the end")
    text = output.text_content()
    assert text.startswith(f"{MARKUP}\nlab: {MARKUP}\nred �\n100%\n") and len(text) < 60_000
    assert re.search(r"… [23],\d{3},\d{3} bytes left out …", text)
    assert page.locator("main img, [role=log] *").count() == 0
    (course.state / "work/go-on").touch()
    expect(verdict(page)).to_contain_text("status 3")
    expect(output).to_be_visible()
    assert len(course.runs()) == 1 and "broken" not in page.title()


@pytest.mark.long
def test_each_save_is_graded_and_a_run_can_be_stopped(course, page):
    course.write("true")
    page.goto(f"{course.address}/lab/01/result")
    page.get_by_role("checkbox", name="on each save").check()
    expect(verdict(page)).to_contain_text("Failed:")
    (course.folder / "run").write_text(REFERENCE)
    expect(verdict(page)).to_contain_text(re.compile("^✓Passed(?!:)"))
    (course.folder / "run").write_text("#!/bin/sh\nsleep 100\n")
    button(page, "Stop").click()
    expect(verdict(page)).to_contain_text("Stopped")
    expect(page.get_by_role("checkbox", name="on each save")).not_to_be_checked()
    page.get_by_role("link", name=re.compile("✕ Failed the topic was not created")).click()
    expect(verdict(page)).to_contain_text("Failed:")


@pytest.mark.long
def test_a_run_from_a_terminal_appears_and_a_missing_client_is_named(tmp_path, page):
    with CourseConsole(tmp_path, LAB_PYTHON=str(tmp_path / "python")) as course:
        (tmp_path / "python").write_text('#!/bin/sh\nexec python3 -S "$@"\n')  # without any package
        (tmp_path / "python").chmod(0o755)
        course.order("start", **{"in": "python"})
        page.goto(f"{course.address}/lab/01/result")
        button(page, "Grade").click()
        expect(verdict(page)).to_contain_text(re.compile("Inconclusive:.*pip install confluent-kafka"))
        expect(page.get_by_role("log")).to_contain_text("ModuleNotFoundError")
        (course.folder / "run").write_text(REFERENCE)
        assert kraftlab(tmp_path, "grade", "01").returncode == 0
        expect(verdict(page)).to_contain_text(re.compile("^✓Passed(?!:)"))


@pytest.mark.long
def test_texts_come_in_the_chosen_language_as_far_as_they_exist(course, page):
    course.write("true")
    course.grade()
    page.goto(f"{course.address}/lab/01")
    language = page.locator("select.language")
    language.select_option("ru")
    button(page, "Весь текст").click()
    expect(page.get_by_role("article")).to_contain_text("Что проверяется")
    page.get_by_role("link", name="Результат").click()
    expect(page.get_by_role("region", name="Вердикт")).to_contain_text("Не пройдено: топик создан не так")
    expect(page.get_by_role("region", name="Запуски")).to_contain_text("топик создан не так")
    expect(page.get_by_role("link", name="Прочитать notes/topic.md")).to_have_attribute("href", "/notes/topic.md")
    page.go_back()
    button(page, "Весь текст").click()
    page.get_by_role("link", name="notes/topic.md").first.click()
    expect(page.get_by_role("heading", level=1).first).to_have_text("Топик")
    language.select_option("bn")
    expect(page.get_by_role("heading", level=1)).to_have_text("Topic")
    page.get_by_role("link", name="← ল্যাব 01").click()
    button(page, "পুরো লেখা").click()
    expect(page.get_by_role("article")).to_have_attribute("lang", "bn")
    page.goto(f"{course.address}/lab/02")
    expect(page.locator(".untranslated")).to_be_visible()


@pytest.mark.long
def test_a_text_has_no_markup_and_links_only_to_texts_and_the_web(tmp_path, page):
    root = copy_of_course(tmp_path / "root")
    lab = root / "labs/01_first_message"
    (lab / "author/answer.md").write_text("the secret")
    (lab / "more.md").write_text("# More\n\n[note](../../notes/offset.ru.md#see-it)")
    (lab / "README.md").write_text(
        f"# Title\n\n{MARKUP}\n\n<script>alert(1)</script>\n\n![picture](x.png) [more](more.md) "
        "[web](https://kafka.apache.org/) [a](javascript:alert(1)) [b](JaVa&#83;cript:alert(1)) <javascript:alert(1)> "
        "[c](data:text/html,x) [d](//other.example/) [e](author/answer.md) [f](/api/labs/01/solutions) "
        "`labs/01_first_message/author/answer.md`"
    )
    with CourseConsole(tmp_path / "state", KRAFTLAB_ROOT=str(root)) as course:
        assert "<script" not in course.json("GET", "/api/labs/01")["text"]["html"]
        page.goto(f"{course.address}/lab/01")
        article = page.get_by_role("article")
        expect(article).to_contain_text(MARKUP)
        links = article.locator("a").evaluate_all("(all) => all.map((link) => link.getAttribute('href'))")
        assert links == ["/lab/01/more.md", "https://kafka.apache.org/"]
        assert article.locator("img, script, b").count() == 0
        page.get_by_role("link", name="more", exact=True).click()
        expect(button(page, "Start the lab")).to_be_visible()
        page.get_by_role("link", name="note", exact=True).click()
        expect(page).to_have_url(f"{course.address}/notes/offset.md#see-it")
        expect(page.get_by_role("heading", name="See it")).to_be_in_viewport()


def test_the_refusals_as_a_browser_meets_them(course, page, tmp_path):
    page.goto(f"{course.address}/lab/01/solutions")
    expect(page.get_by_text("The solutions unlock when you pass this lab.")).to_be_visible()
    for address, words in (("/lab/99", "there is no lab '99'"), ("/nothing", "The console has no page at")):
        assert page.goto(course.address + address).status == 404
        expect(page.get_by_text(words)).to_be_visible()

    # Another program's page on this machine: it needs no answer to have a program run.
    other = f"http://127.0.0.1:{nodes.free_ports(1)[0]}/"
    page.route(other, lambda route: route.fulfill(body="", content_type="text/html"))
    page.goto(other)
    is_listening = page.evaluate(
        """async (address) => {
          const order = (options) => fetch(`${address}/api/labs/01/start`, { method: 'POST', body: '{}', ...options });
          const headers = { 'Content-Type': 'application/json' };
          await Promise.allSettled([order({ mode: 'no-cors' }), order({ headers })]);
          const socket = new WebSocket(`${address.replace('http', 'ws')}/api/grading`);
          return new Promise((done) => Object.assign(socket, { onopen: () => done(true), onerror: () => done(false) }));
        }""",
        course.address,
    )
    assert not is_listening and not course.folder.exists()

    course.write("true")
    with CourseConsole(tmp_path, "--read-only") as shown:
        page.goto(f"{shown.address}/lab/01")
        expect(page.get_by_text("Grade in a terminal")).to_be_visible()
        changes_nothing = re.compile("^([1-4]|Step|Goal and background|Whole text|Go to step 1|Copy)$")
        for tab in ("Whole text", "Step"):
            button(page, tab).click()
            expect(button(page, tab)).to_have_attribute("aria-pressed", "true")
            expect(page.get_by_role("main").get_by_role("button").filter(has_not_text=changes_nothing)).to_have_count(0)
