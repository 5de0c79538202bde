"""The page of the course, its progress, and where the blue buttons lead. whole_path_test.py walks each path."""

import json
import os
import re
import sys
import time

import pytest
from playwright.sync_api import expect

from support.consoles import Console
from support.course_console import PAGE, CourseConsole, copy_of_course
from support.course_paths import STEPS, store_progress
from support.grading import kraftlab

PATH = STEPS["first"]


@pytest.fixture
def page(new_page):
    trouble = []
    made = new_page(locale="en-US")
    made.on("pageerror", lambda error: trouble.append(str(error)))
    yield made
    assert trouble == []


@pytest.fixture
def course(tmp_path):
    with CourseConsole(tmp_path) as started:
        yield started


def blue(page):
    """An assertion on it fails if the page has two."""
    return page.locator(".strong:visible")


def done_in_terminal(state):
    return [step["id"] for step in json.loads(kraftlab(state, "list", "--json").stdout)["path"] if step["done"]]


def test_the_course_leads_to_the_first_open_step_and_then_to_its_last_page(course, page):
    page.goto(f"{course.address}/course")
    expect(blue(page)).to_have_text("Start: Send a first message →")
    store_progress(course.state, PATH[:4])
    page.evaluate("dispatchEvent(new Event('focus'))")  # back from a terminal
    expect(page.get_by_role("main")).to_contain_text(f"4 of {len(PATH)} done")
    expect(blue(page)).to_have_text("Continue: Keys, partitions, order →")
    blue(page).click()
    expect(page.get_by_role("banner")).to_contain_text(f"5 of {len(PATH)}")

    store_progress(course.state, PATH)
    page.get_by_role("link", name="Course", exact=True).click()
    expect(blue(page)).to_have_text("See what you can do now →")
    blue(page).click()
    expect(page.get_by_role("list", name="What you can do now").get_by_role("listitem")).to_have_count(len(PATH))
    expect(page.get_by_role("region", name="Other paths").get_by_role("heading", level=3)).to_have_text(
        ["Ship a service", "Run a cluster"]
    )
    expect(blue(page)).to_have_text("Next path: Ship a service →")
    blue(page).click()
    expect(page).to_have_url(f"{course.address}/lab/07")
    assert kraftlab(course.state, "list").stdout.startswith('Your path is "Ship a service"')


def test_a_card_shows_another_path_and_only_its_button_chooses_it(course, page):
    page.goto(f"{course.address}/course")
    page.get_by_role("link", name="Run a cluster").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Run a cluster")
    expect(page.get_by_role("link", name="Your path")).to_contain_text("First steps")
    assert course.json("GET", "/api/path")["path"] == "first"
    blue(page).click()
    expect(page.get_by_role("banner")).to_contain_text(f"1 of {len(STEPS['cluster'])}")
    assert kraftlab(course.state, "list").stdout.startswith('Your path is "Run a cluster"')

    kraftlab(course.state, "path", "service")
    page.get_by_role("link", name="Course", exact=True).click()
    expect(blue(page)).to_have_text("Start: Acks and delivery reports →")
    assert "first, service, cluster" in course.json("POST", "/api/path", {"path": "x\n"}, status=404)["next"]


def test_after_all_paths_the_blue_button_leads_into_no_lab(course, page):
    store_progress(course.state, [*(step for steps in STEPS.values() for step in steps), "20"])
    page.goto(f"{course.address}/lab/20/solutions")
    page.get_by_role("link", name="See what you can do now").click()
    expect(blue(page)).to_have_attribute("href", "/labs")


def test_a_passed_lab_leads_to_the_next_step_of_the_learners_path(course, page):
    for lab, done, onward in [
        ("02", ["02"], "/lab/04"),
        ("04", ["04"], "/experiments/delivery"),
        ("04", ["04", "delivery-experiment", "group-experiment"], "/lab/10"),
        ("13", PATH[1:], "/start"),
        ("05", ["start-experiment", "05"], "/experiments/partitions"),
        ("08", ["08"], "/lab/11"),
        ("25", ["25"], "/quorum"),
        ("25", ["service", "25"], "/lab/07"),
        ("31", ["31"], "/course/fault-search"),
    ]:
        store_progress(course.state, done)
        page.goto(f"{course.address}/lab/{lab}/solutions")
        expect(page.get_by_role("link", name="Next: ")).to_have_attribute("href", onward)


@pytest.mark.parametrize(
    ("done", "lab"),
    [
        (["01", "02"], "04"),
        (["02"], "04"),  # the path returns to a skipped lab only at its end
        (["02", "04", "10", "13"], "01"),
        (["01", "leader-experiment"], "02"),
        (["01", "05"], "02"),
        (PATH, "07"),
        (["cluster", "03", "06", "25"], "15"),
    ],
)
def test_the_terminal_and_the_page_name_the_same_next_lab(course, done, lab):
    store_progress(course.state, done)
    assert set(re.findall(r"lab start (\d+)", kraftlab(course.state, "list").stdout)) == {lab}
    assert json.loads(kraftlab(course.state, "list", "--json").stdout)["next"] == lab
    for address in ("/api/path", "/api/labs", "/api/labs/02"):
        assert course.json("GET", address)["next"]["id"] == lab
    assert next(step["id"] for step in course.json("GET", "/api/path")["ahead"] if step["kind"] == "lab") == lab


def test_what_a_browser_has_remembered_joins_the_stored_progress(course, page, new_page):
    page.add_init_script("for (const id of ['group', 'quorum']) localStorage.setItem(`${id}-experiment`, 'done')")
    page.goto(f"{course.address}/course")
    expect(page.get_by_role("main")).to_contain_text(f"1 of {len(PATH)} done")
    assert done_in_terminal(course.state) == ["group-experiment"]
    other = new_page(locale="en-US")
    other.goto(f"{course.address}/experiments")
    expect(other.get_by_role("link").filter(has_text="✓ done")).to_have_text(
        [re.compile("Consumer groups"), re.compile("The quorum decides")]
    )


def test_only_an_experiment_can_be_marked_as_done(course):
    for wrong in ("01", "drill-porto", "first-drill", "fault-search", "x\n"):
        assert "there is no experiment" in course.json("POST", "/api/path", {"done": wrong}, status=404)["error"]
    course.json("POST", "/api/path", {}, status=400)
    for _ in range(2):
        assert course.json("POST", "/api/path", {"done": "group-experiment"})["experiments"]["group-experiment"]
    assert (course.state / "progress.tsv").read_text().count("passed") == 1


def test_a_read_only_console_shows_what_the_browser_has_remembered(tmp_path, page):
    with CourseConsole(tmp_path, "--read-only") as course:
        page.add_init_script("localStorage.setItem('start-experiment', 'done')")
        page.goto(f"{course.address}/course")
        expect(blue(page)).to_have_text("Continue: Where does a record go? →")
        page.get_by_role("link", name="Ship a service").click()
        page.get_by_role("button", name="Take this path").click()
        expect(page).to_have_url(f"{course.address}/lab/07")
        expect(page.get_by_role("alert")).to_have_count(0)
    assert done_in_terminal(tmp_path) == []


def test_without_labs_the_path_has_only_the_experiments_that_can_run(node, page):
    """As with compose/one-broker."""
    with Console("--bootstrap", node.bootstrap, *PAGE) as console:
        page.goto(f"{console.address}/course")
        expect(page.get_by_role("main").get_by_role("listitem")).to_have_text(
            [re.compile(title) for title in ("first message", "a record go", "lost or doubled", "a group share")]
        )
        blue(page).click()
        page.get_by_role("button", name="Send").click()
        page.get_by_role("button", name="Read the topic").click()
        expect(blue(page)).to_have_text("Next: Where does a record go? →")
        page.goto(f"{console.address}/course")
        expect(page.get_by_role("main")).to_contain_text("1 of 4 done")

        steps = console.json("GET", "/api/path")["steps"]
        assert [step["id"] for step in steps] == [step for step in PATH if step.endswith("-experiment")]
        console.json("POST", "/api/path", {"done": "group-experiment"}, status=404)


def test_the_language_is_chosen_once(course, page):
    page.goto(f"{course.address}/lab/01?token={course.token}")
    expect(page.get_by_role("radio", name="Python")).to_be_checked()
    page.get_by_role("radio", name="Shell").check()
    blue(page).click()
    expect(page.locator(".CodeMirror")).to_contain_text("kafka-topics.sh")
    page.goto(f"{course.address}/lab/02")
    expect(page.get_by_role("radio", name="Python")).to_be_checked()  # lab 02 has no starter for the shell

    page.get_by_role("link", name="Course", exact=True).click()
    with page.expect_response(lambda response: response.request.method == "POST"):
        page.get_by_label("your programs are in").select_option("C++")
    kraftlab(course.state, "start", "05")
    assert (course.state / "work/05-segments/main.cc").exists()
    page.get_by_role("link", name="Keys, partitions, order").click()
    expect(page.get_by_role("region", name="Start")).to_contain_text("Your programs are in C++.")
    expect(page.get_by_role("radio")).to_have_count(0)
    page.get_by_role("button", name="Change it").click()
    expect(page.get_by_role("radio", name="C++")).to_be_focused()
    blue(page).click()
    expect(page.locator(".CodeMirror")).to_contain_text("RdKafka::Producer")


def test_the_page_has_the_language_that_a_terminal_chose(course, page):
    kraftlab(course.state, "start", "01", "--in", "python")
    kraftlab(course.state, "start", "02", "--in", "cpp")
    page.goto(f"{course.address}/course?token={course.token}")
    expect(page.get_by_label("your programs are in")).to_have_value("cpp")
    assert course.json("GET", "/api/labs/01")["starter"] == "python", "starting over keeps the lab's language"
    page.goto(f"{course.address}/lab/04")
    expect(page.get_by_role("region", name="Start")).to_contain_text("Your programs are in C++.")
    assert "cobol" in course.json("POST", "/api/path", {"starter": "cobol"}, status=404)["error"]


SLOW_PYTHON = """#!/bin/sh
case $2 in
  venv) mkdir -p "$3/bin" && cp "$0" "$3/bin/python" ;;
  pip) echo "Downloading confluent_kafka.whl"; read -r status <"$GATE"; exit "$status" ;;
  *) exec "$REAL_PYTHON" -S "$@" ;;
esac
"""


@pytest.mark.parametrize("seconds", [0, pytest.param(65, marks=pytest.mark.long)])
def test_a_slow_installation_says_what_it_does_and_holds_up_nothing(seconds, tmp_path, page):
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/python3").write_text(SLOW_PYTHON)
    (tmp_path / "bin/python3").chmod(0o755)
    os.mkfifo(tmp_path / "gate")
    variables = {"KRAFTLAB_ROOT": str(copy_of_course(tmp_path / "root")), "LAB_PYTHON": "", "GATE": f"{tmp_path}/gate"}
    variables["REAL_PYTHON"] = sys.executable
    with CourseConsole(tmp_path / "state", PATH=f"{tmp_path / 'bin'}:/usr/bin:/bin", **variables) as course:
        page.goto(f"{course.address}/lab/01?token={course.token}")
        blue(page).click()
        expect(page.locator(".lacking")).to_contain_text("Downloading confluent_kafka.whl")
        time.sleep(seconds)
        assert course.order("hint", number=1)["output"]
        page.reload()
        expect(page.locator(".lacking")).to_contain_text("Downloading confluent_kafka.whl")
        (tmp_path / "gate").write_text("1\n")
        page.get_by_role("button", name="Install it with pip").click()
        (tmp_path / "gate").write_text("1\n")
        expect(page.get_by_role("alert")).to_contain_text("pip cannot install confluent-kafka. Check the network")


@pytest.mark.long
@pytest.mark.timeout(900)
def test_the_start_of_a_lab_in_python_installs_the_client(tmp_path, page):
    root = copy_of_course(tmp_path / "root")  # the checkout's own environment has the client
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/python3").symlink_to(os.path.realpath(sys.executable))
    variables = {"KRAFTLAB_ROOT": str(root), "LAB_PYTHON": "", "PATH": f"{tmp_path / 'bin'}:/usr/bin:/bin"}
    with CourseConsole(tmp_path / "state", **variables) as course:
        page.goto(f"{course.address}/lab/01?token={course.token}")
        expect(page.get_by_role("region", name="Start")).to_contain_text("also downloads Python's Kafka client")
        blue(page).click()
        expect(page.get_by_text("Installing Python's Kafka client")).to_be_visible()
        expect(page.locator(".lacking")).to_have_count(0, timeout=600_000)
        page.get_by_role("button", name="Run", exact=True).click()
        expect(page.get_by_role("log")).to_contain_text("topic more-cities")
        expect(page.get_by_role("main")).not_to_contain_text("confluent-kafka is not installed")
