"""The result below a lab's editor: its picture agrees with its sentence, and an untried step is neutral."""

import re

import pytest
from experiment_page import button
from lab_page import BLUE_BUTTON, GRADED, answer_open_questions, click_blue_button, region, take_to_pass
from playwright.sync_api import expect

from support import stored_runs
from support.course_console import CourseConsole

UNEXPLAINED = re.compile(r"frame \d|\b\d\d\.\d\b(?! s)|answered NONE|generation|role not known")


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


def begin(course, page, lab):
    course.order("start", lab, **{"in": "sh" if lab == "25" else "python"})
    page.goto(f"{course.address}/lab/{lab}?token={course.token}")


def picture_of(course, page, lab, run):
    stored_runs.restore(course.state, lab, run)
    begin(course, page, lab)
    shown = region(page, "Picture of the run")
    expect(shown.get_by_role("listitem").nth(2)).to_be_attached()  # the rows have got their width
    expect(region(page, "Verdict")).not_to_contain_text(UNEXPLAINED, use_inner_text=True)
    return shown


def row(picture, name):
    return picture.get_by_role("group", name=name)


def test_misplaced_orders_are_shown_beside_those_of_the_java_producer(course, page):
    shown = picture_of(course, page, "04", "step_1")
    expect(region(page, "Verdict")).to_contain_text('key "vunuzam" went to partition 0', use_inner_text=True)
    for partition, writer in ((0, "your program"), (2, "the other producer")):
        expect(row(shown, f"orders, partition {partition}").locator(".subject b")).to_have_text(["vunuzam"] * 3)
        expect(row(shown, f"orders, partition {partition}")).to_contain_text(f"written by {writer}")
    expect(shown).to_contain_text("Not shown: receipts")
    region(page, "Verdict").get_by_text("Details").click()
    expect(region(page, "Verdict")).to_contain_text(re.compile(r"Rule 04\.4.*frame 17", re.S), use_inner_text=True)


def test_each_customer_has_a_color_of_its_own(course, page):
    keys = picture_of(course, page, "04", "step_3").locator("li b")
    pairs = {
        tuple(pair) for pair in keys.evaluate_all("(all) => all.map((b) => [b.textContent, getComputedStyle(b).color])")
    }
    assert len(pairs) == len({key for key, _ in pairs}) == len({color for _, color in pairs}) > 5


def test_a_pass_shows_who_took_over_from_the_killed_packer(course, page):
    shown = picture_of(course, page, "10", "step_3")
    expect(shown).to_contain_text("At the end of the run")
    expect(row(shown, "parcels, partition 0")).to_contain_text("committed 24 · read by packer-2 (killed) → packer-1")
    expect(shown).not_to_contain_text("dead")


def test_two_groups_are_shown_with_the_same_partition(course, page):
    marks = row(picture_of(course, page, "10", "step_1"), "parcels, partition 0").locator(".mark")
    expect(marks).to_contain_text(["assigned to packer-2", "assigned to packer-1"])


def test_a_pass_shows_both_replicas_complete_and_explains_a_wrong_prediction(course, page):
    run = stored_runs.restore(course.state, "13", "unusual_wrong_prediction")["run"]
    (course.state / "progress.tsv").write_text(f"passed\t13\t2026-01-01T00:00:00Z\t{run}\n")
    begin(course, page, "13")
    expect(region(page, "Done")).to_contain_text("you predicted that one broker alone accepts payments")
    shown = region(page, "Picture of the run")
    for node in (1, 2):
        expect(row(shown, f"broker {node}").get_by_role("listitem").last).to_contain_text("29afternoon")
    expect(shown.locator(".bad, .mark")).to_have_count(0)


def test_a_loss_is_shown_at_the_leaders_death(course, page):
    shown = picture_of(course, page, "13", "step_3")
    lost = re.search(r"(\d+) acknowledged payment", region(page, "Verdict").inner_text())[1]
    expect(shown).to_contain_text("Just after the kill")
    expect(row(shown, "is dead").locator(".subject").first).to_contain_text("afternoon")
    expect(shown).to_contain_text(f"lacks {lost} record")


def test_replicas_line_up_by_offset(course, page):
    shown = picture_of(course, page, "13", "step_3")
    edges = "(all) => all.map((one) => [one.querySelector('small').textContent, one.getBoundingClientRect().left])"
    for sliders in (0, 1):
        expect(shown.get_by_role("slider")).to_have_count(sliders)
        cells = {tuple(cell) for cell in shown.get_by_role("listitem").evaluate_all(edges)}
        assert len(cells) == len({offset for offset, _ in cells}) == len({left for _, left in cells})
        button(page.locator(".under-editor"), "Replay").click()


def test_the_replay_keeps_the_slow_parcel_in_view(course, page):
    shown = picture_of(course, page, "10", "step_2")
    expect(region(page, "Verdict")).to_contain_text("its max.poll.interval.ms is 3000 ms", use_inner_text=True)
    button(page.locator(".under-editor"), "Replay").click()
    expect(shown.get_by_role("slider")).to_be_visible()
    expect(shown.locator(".subject[title*='takes 5200 ms']")).to_have_count(1)


def test_missing_records_are_shown_beside_their_input(course, page):
    shown = picture_of(course, page, "01", "mistake_polls_once_without_a_commit")
    expect(row(shown, "missing, not in cities").get_by_role("listitem").first).to_have_text("Noraburg")
    expect(row(shown, "more-cities").locator(".subject").first).to_have_text("1Noraburg")


def test_a_row_counts_the_records_that_the_recording_leaves_out(course, page):
    """A recording has only the first records of a large batch."""
    ledger = row(picture_of(course, page, "07", "step_3"), "ledger")
    total, *folds = map(int, re.findall(r"(\d+) (?:earlier |more )?records", ledger.inner_text()))
    assert total > 100 and sum(folds) + ledger.get_by_role("listitem").count() == total


def test_a_named_record_is_drawn_although_it_is_late_in_its_batch(course, page):
    finding = {"topic": "ledger", "partition": 0, "offset": 110, "frame": 7, "value": "late"}
    begin(course, page, "07")
    cells = page.evaluate(
        """async (found) => {
          const { rowsOf } = await import(new URL('model/run_logs.mjs', document.querySelector('script[src]').src));
          const segments = [{ from: 0, to: 200, frame: 7, records: [[0, 0, null, 'a']] }];
          const log = { node: 1, start: 0, end: 200, segments };
          const partition = { topic: 'ledger', index: 0, logs: new Map([[1, log]]) };
          const state = { partitions: new Map([['', partition]]), fateOf: () => '' };
          const [{ cells }] = rowsOf(state, { records: [found], frames: [] }, new Set());
          return cells.map((cell) => [cell.offset, cell.value.text, cell.isSubject, cell.isBeforeGap]);
        }""",
        finding,
    )
    assert cells == [[0, "a", False, True], [110, "late", True, True]]


def test_a_step_that_is_not_done_says_what_it_lacks_in_the_result(course, page):
    course.order("start", "05", **{"in": "python"})
    page.goto(f"{course.address}/lab/05?token={course.token}")
    button(page, "Grade").click()
    expect(region(page, "Picture of the run")).to_be_visible(**GRADED)
    answer_open_questions(page)
    button(page, "Go on to step 2").click()
    expect(region(page, "Verdict")).to_contain_text(re.compile("Not met.*batch to batch.*So far", re.S))


def test_a_step_of_predictions_has_its_blue_button_in_view(course, page):
    begin(course, page, "15")
    click_blue_button(page, "Go to step 1")
    click_blue_button(page, "Make your prediction")
    form = page.locator(".question", has_text="saved in answers.txt")
    form.get_by_role("textbox").fill("0")
    for choice in form.get_by_role("radio", name="No").all():
        choice.click()
    region(page, "Step").get_by_role("heading").first.scroll_into_view_if_needed()
    expect(page.locator(BLUE_BUTTON)).to_have_text(["Go on to step 2"])
    expect(page.locator(BLUE_BUTTON)).to_be_in_viewport(ratio=1)
    expect(region(page, "Step")).not_to_contain_text("Click Grade")


def test_the_blue_button_opens_the_line_of_a_step_whose_advice_is_folded(course, page):
    begin(course, page, "03")
    click_blue_button(page, "Go to step 1")
    answer_open_questions(page)
    click_blue_button(page, "Grade")
    expect(region(page, "Picture of the run")).to_be_visible(**GRADED)
    answer_open_questions(page)
    click_blue_button(page, "Go on to step 2")
    click_blue_button(page, "Go to the editor")
    expect(page.locator(".CodeMirror-code > div:has(.todo-line)")).to_contain_text("TODO 2")


def test_a_stage_begins_in_the_editor(course, page):
    begin(course, page, "31")
    click_blue_button(page, "Go to step 1")
    answer_open_questions(page)
    expect(page.locator(BLUE_BUTTON)).to_have_text(["Go to the editor"])


@pytest.mark.parametrize(
    "lab, run, selector, text",
    [
        ("06", "step_1", ".of-segments svg", "segment from offset 0"),
        ("10", "step_2", ".subject", "takes 5200 ms"),
        ("11", "step_1", ".subject", "for 5 EUR"),
        ("14", "step_1", ".log-row", "clicks"),
        ("15", "step_4", ".log-row", "healthy leader="),
        ("17", "step_1", ".lag-chart", "× the topic"),
        ("25", "step_3", ".of-replicas", "stopped"),
        ("25", "step_1", ".of-replicas", "(new)"),
        ("25", "step_1", ".of-replicas", "(old)"),
        ("30", "step_2", ".of-calls .quoted", "2 calls"),
        ("31", "wrong_restores_at_the_start", ".of-owners .quoted", "✕"),
    ],
)
def test_what_the_sentence_is_about_is_in_view_and_whole(lab, run, selector, text, course, page):
    stored_runs.restore(course.state, lab, run)
    begin(course, page, lab)
    subject = region(page, "Picture of the run").locator(selector).first
    expect(subject).to_contain_text(text)
    expect(subject).to_be_in_viewport(ratio=0.99)
    is_cut = "(one) => one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight + 1"
    if selector == ".subject":
        assert not any(one.evaluate(is_cut) for one in (subject, subject.locator("span")))


def test_an_untried_step_is_neutral_and_a_repair_leads_back_to_the_open_step(course, page):
    course.order("start", "01", **{"in": "python"})
    program = course.folder / "main.py"
    create = 'admin.create_topics([NewTopic("cities", {}, 1)])["cities"].result()'
    starter = program.read_text()
    begin(course, page, "01")
    click_blue_button(page, "Go to step 1")

    def grade(partitions):
        program.write_text(re.sub("# TODO: admin.*", create.format(partitions), starter))
        expect(page.locator(".CodeMirror")).to_contain_text(create.format(partitions))
        click_blue_button(page, "Grade")

    grade(1)
    expect(region(page, "Picture of the run")).to_be_visible()
    click_blue_button(page, "Go on to step 2")
    expect(region(page, "Verdict")).to_contain_text("Step 2 is about this problem")
    expect(page.get_by_role("main")).not_to_contain_text(re.compile("✕|Expected"), use_inner_text=True)

    answer_open_questions(page)
    grade(3)
    expect(region(page, "Step")).to_contain_text("Step 1 no longer works")
    expect(region(page, "Verdict")).to_contain_text("num_partitions = 3")
    expect(page.get_by_role("main")).not_to_contain_text(UNEXPLAINED, use_inner_text=True)
    grade(1)
    expect(region(page, "Verdict")).to_contain_text("Step 2 is about this problem")
    expect(region(page, "Step")).to_contain_text("Step 2 of 4")
    expect(page.locator(BLUE_BUTTON)).to_have_text(["Go to the editor"])


def test_a_grade_without_a_prediction_asks_for_it(course, page):
    begin(course, page, "13")
    click_blue_button(page, "Go to step 1")
    expect(page.locator(BLUE_BUTTON)).to_have_text(["Make your prediction"])
    button(page, "Grade").click()
    expect(page.get_by_role("radio", name="Yes")).to_be_focused()
    assert course.runs() == []
    button(page, "Step 2 .*").click()
    expect(region(page, "Step").get_by_role("img", name="Not reached")).to_be_visible()


@pytest.mark.long
@pytest.mark.timeout(600)
@pytest.mark.parametrize("lab", ["01", "02", "04", "10", "13"])
def test_one_blue_button_leads_through_a_lab(lab, course, page):
    begin(course, page, lab)
    take_to_pass(page, lab)
    expect(page.locator(BLUE_BUTTON)).to_have_count(1)
    expect(region(page, "Picture of the run")).to_contain_text("At the end of the run")
