"""What a lab's page shows beside a step that has just been done: the run's picture, and the step's checks."""

import json
import re

import pytest
from lab_page import click_blue_button, region
from playwright.sync_api import expect

from support import stored_runs
from support.course_console import CourseConsole


@pytest.fixture
def course(tmp_path):
    with CourseConsole(tmp_path) as started:
        yield started


@pytest.fixture
def page(new_page):
    trouble = []
    made = new_page(locale="en-US", viewport={"width": 1366, "height": 768})
    made.on("pageerror", lambda error: trouble.append(str(error)))
    yield made
    assert trouble == []


def finish(course, page, lab, step, answer="", facts=None):
    """Opens the lab as if the stored run of the step had just been graded, and returns the run's picture."""
    course.order("start", lab, **{"in": "sh" if lab == "25" else "python"})
    run = stored_runs.restore(course.state, lab, f"step_{step}")["run"]
    steps = course.json("GET", f"/api/labs/{lab}")["checklist"]
    states = " ".join("done" if at < step else "todo" for at in range(len(steps)))
    rows = [f"steps\t{lab}\t{states}", f"completed\t{lab}\t{run}\t{step}"]
    rows += [f"answer\t{lab}\t{answer}"] if answer else []
    (course.state / "progress.tsv").write_text("".join(f"{row}\n" for row in rows))
    met = {check["id"]: "met" for done in steps[:step] for check in done["checks"]}
    (course.state / "checks").mkdir()
    (course.state / f"checks/{lab}.json").write_text(json.dumps(met | (facts or {})))
    page.goto(f"{course.address}/lab/{lab}?token={course.token}")
    expect(page.locator(".finished")).to_be_visible()
    return region(page, "Picture of the run")


def test_a_met_check_names_no_frame(course, page):
    finish(course, page, "12", 2, facts={"12.1 en": "frame \x1f57\x1f: the first transaction"})
    details = region(page, "Step").get_by_role("list", name="Checks").locator("small")
    expect(details).to_have_text(["the first transaction"])


def test_a_total_that_the_next_step_is_about_is_not_marked(course, page):
    owners = finish(course, page, "31", 1).get_by_role("figure", name="owners")
    expect(owners).to_contain_text("instance 2 is gone")
    expect(owners).not_to_contain_text("✕")
    click_blue_button(page, "Go on to step 2")
    expect(owners).to_contain_text("✕")
    expect(region(page, "Verdict")).to_contain_text(re.compile(r'instead of "\d+"'), use_inner_text=True)


def test_the_late_write_is_not_drawn_as_the_owners(course, page):
    owners = finish(course, page, "31", 2).get_by_role("figure", name="owners")
    expect(owners.locator(".by-grader")).to_contain_text(re.compile(r"grader, as instance 1late: \w+ \d+"))
    expect(owners.locator(".owned .late")).to_have_count(0)


def test_the_logs_below_an_earlier_moment_name_their_own(course, page):
    picture = finish(course, page, "30", 1)
    expect(picture).to_contain_text(re.compile("unpaid below it.*Earlier, .*At the end of the run.*answers", re.S))


def test_a_replica_that_is_behind_shows_its_last_records(course, page):
    behind = finish(course, page, "14", 1).get_by_role("group", name="clicks, broker 2")
    expect(behind.get_by_role("listitem").last).to_contain_text("morning click")
    expect(region(page, "Verdict")).not_to_contain_text("frame", use_inner_text=True)


def test_the_prediction_of_skipped_clicks_is_answered_beside_them(course, page):
    picture = finish(course, page, "14", 2, "starter-reader\tlacks-new")
    expect(picture.get_by_role("group", name="missing, not in seen")).to_contain_text("afternoon click")


def test_the_prediction_of_a_new_leader_is_answered_beside_its_election(course, page):
    picture = finish(course, page, "15", 3, "after-isolation\tother")
    expect(region(page, "Done")).to_contain_text("a leader in a higher epoch")
    expect(picture.locator(".quorum")).to_contain_text(re.compile(r"leads in epoch 2.*cut off", re.S))
    expect(picture.locator(".quorum")).not_to_contain_text("dead")


def test_a_restarted_broker_is_shown_without_its_former_leaderships(course, page):
    table = finish(course, page, "25", 3).get_by_role("figure", name="Replicas")
    expect(table.get_by_role("columnheader").last).to_have_text("leads now")
    leads = table.get_by_role("row").filter(has_text="restarted").locator("td:last-child")
    expect(leads).to_have_count(3)
    assert "none" in leads.all_inner_texts() and "orders" in "".join(leads.all_inner_texts())


def test_a_result_whose_request_lost_its_connection_is_loaded_again(course, page):
    stored_runs.restore(course.state, "04", "step_1")
    course.order("start", "04", **{"in": "python"})
    page.route(re.compile(r"/api/runs/04-[^/]*\?"), lambda route: route.abort("connectionreset"), times=3)
    page.goto(f"{course.address}/lab/04?token={course.token}")
    expect(region(page, "Picture of the run")).to_be_visible()
    expect(page.get_by_role("alert")).to_have_count(0)


def test_a_finished_step_stays_while_the_feed_of_its_grade_is_lost(course, page):
    """The step was ticked during a run that still goes on, and the run before that one had failed."""
    feeds = []
    state = {"lab": "04", "running": True, "began_ms": 2**42, "elapsed_ms": 0}
    state["output"] = {"head": "", "omitted": 0, "tail": ""}

    def feed(socket):
        if not feeds:
            socket.send(json.dumps(state))
        feeds.append(socket)

    page.route_web_socket(re.compile("/api/grading"), feed)
    stored_runs.restore(course.state, "04", "does_nothing")
    course.order("start", "04", **{"in": "python"})
    page.add_init_script("localStorage.setItem('step-04', 1)")
    page.goto(f"{course.address}/lab/04?token={course.token}")
    expect(region(page, "Verdict")).to_contain_text("Grading")
    (course.state / "progress.tsv").write_text("steps\t04\tdone todo todo\n")
    feeds[0].send(json.dumps(state | {"progress": {"completed_step": 1, "checks": []}}))
    expect(page.locator(".finished")).to_be_visible()
    feeds[0].close()
    expect(page.get_by_role("main")).not_to_contain_text("Grading …")
    with page.expect_response(re.compile(r"/api/labs/04\?")):
        page.evaluate("dispatchEvent(new Event('focus'))")
    expect(region(page, "Step")).to_contain_text("Step 1 of")
