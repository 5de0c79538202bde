"""The page of a graded run: where it opens, what it says, and how the reader moves in it."""

import re

import pytest
from playwright.sync_api import expect

from recordings import Recording, finding, retried_run

MARKUP = "<script>document.title='broken'</script><img src=x onerror=alert(1)>"


def open_run(console, document, path="/run/1"):
    console.answers["/api/runs/1"] = document
    console.open(path)
    return console.page


def here(page):
    """The beat at the cursor."""
    return page.locator(".beat.here")


def test_failed_run_opens_at_the_frame_that_decided_it(console):
    page = open_run(console, retried_run("FAIL"))
    expect(page.get_by_role("heading", level=1)).to_have_text(
        re.compile("Failed: 2 records are repeated in payments"))
    expect(here(page)).to_contain_text("stored again at 4–5")
    expect(page.get_by_role("region", name="Verdict")).to_contain_text(
        "The broker's response was lost, so writer sent the same 2 records again. "
        "The broker stored them twice.")
    state = page.get_by_role("region", name="State at the cursor")
    expect(state).to_contain_text("the same 2 records twice")
    expect(state).to_contain_text("also at 2")
    expect(page.get_by_text("enable.idempotence")).to_be_visible()


def test_failed_run_stays_failed_whichever_rule_is_clicked(console):
    page = open_run(console, retried_run("FAIL"))
    page.get_by_role("button", name="✓ 08.1").click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("✕Failed, but this rule passed")
    for _ in range(2):
        page.keyboard.press("Home")
        expect(here(page)).not_to_contain_text("stored again")
        page.get_by_role("button", name="✕ 08.3").click()
        expect(here(page)).to_contain_text("stored again")
        expect(page.get_by_text("enable.idempotence")).to_be_visible()


def test_labels_of_groups_at_the_same_offset_stand_side_by_side(console):
    made = Recording()
    made.produce(["one", "two", "three"])
    for group, offset in [("billing", 1), ("packing", 3), ("audit", 1)]:
        topics = [{"name": "payments", "partitions": [{"partition_index": 0, "committed_offset": offset, "error_code": 0}]}]
        made.exchange("OffsetCommit", {"group_id": group, "topics": topics}, {"topics": topics}, group, answer="stored")
    page = open_run(console, made.document())
    expect(here(page)).to_be_visible()
    page.keyboard.press("End")
    expect(page.locator(".rail-drawing text:has(.flag)")).to_have_text(["B 1, D 1", "C 3"])


@pytest.mark.parametrize(("key", "repeats"), [("north", 1), ("south", 0)])
def test_the_same_value_is_a_repeat_only_under_the_same_key(console, key, repeats):
    made = Recording()
    made.produce(["12"], key="north")
    last = made.produce(["12"], key=key)
    page = open_run(console, made.document([finding("08.3", "FAIL", frames=[last])], "FAIL"))
    state = page.get_by_role("region", name="State at the cursor")
    expect(state.get_by_role("img", name="log end offset 2")).to_be_visible()
    expect(state.get_by_text("the same record twice")).to_have_count(repeats)


def test_the_beginning_of_a_long_run_is_shown_until_the_rest_is_read(console):
    held = []
    console.page.route("**/api/runs/1", lambda route: held.append(route))
    console.answers["/api/runs/1/beginning"] = retried_run("PASS")
    console.open("/run/1")
    expect(console.page.get_by_text("Reading the rest")).to_be_visible()
    expect(here(console.page)).to_be_visible()
    expect(console.page.get_by_role("region", name="Verdict")).to_have_count(0)
    held[0].fulfill(json=retried_run("FAIL"))
    expect(here(console.page)).to_contain_text("stored again")
    expect(console.page.get_by_text("Reading the rest")).to_have_count(0)


def test_passed_run_opens_at_the_recognized_retry(console):
    page = open_run(console, retried_run("PASS"))
    expect(page.get_by_role("heading", level=1)).to_have_text(re.compile("Passed"))
    expect(here(page)).to_contain_text("✓ already stored at 2–3")
    expect(page.get_by_text("duplicate, not stored again")).to_be_visible()


def test_link_to_a_frame_opens_there_and_the_address_follows_the_cursor(console):
    page = open_run(console, retried_run("FAIL"), "/run/1#f2")
    expect(here(page)).to_contain_text("answer lost")
    page.keyboard.press("ArrowRight")
    expect(here(page)).to_contain_text("stored again")
    expect(page).to_have_url(re.compile("/run/1#f3$"))
    page.keyboard.press("Home")
    expect(here(page)).to_contain_text("stored at 0–1")
    page.keyboard.press("End")
    expect(page).to_have_url(re.compile("/run/1#f4$"))


def test_link_to_a_frame_that_decided_two_rules_opens_the_failed_one(console):
    made = Recording()
    frame = made.produce(["one"])
    page = open_run(console, made.document(
        [finding("08.1", "PASS", saw=f"frame {frame}: one", advice="advice for a failure"),
         finding("08.2", "FAIL", saw=f"frame {frame}: two")], "FAIL"), f"/run/1#f{frame}")
    expect(page.get_by_role("heading", level=1)).to_contain_text("Failed:")
    page.get_by_role("button", name="✓ 08.1").click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Failed, but this rule passed:")
    expect(page.get_by_role("region", name="Verdict")).not_to_contain_text("for a failure")


def test_rule_moves_the_cursor_to_what_decided_it(console):
    made = Recording()
    first = made.produce(["one"])
    made.wait(400)
    second = made.produce(["two"], error=19, answer="NOT_ENOUGH_REPLICAS", tone="error")
    page = open_run(console, made.document(
        [finding("08.1", "FAIL", saw=f"frame {first}: one"),
         finding("08.2", "FAIL", saw=f"frame {second}: two")], "FAIL"))
    expect(here(page)).to_contain_text("stored at 0")
    page.get_by_role("button", name="✕ 08.2").click()
    expect(here(page)).to_contain_text("NOT_ENOUGH_REPLICAS")
    page.get_by_role("link", name=f"Frame {second}").click()
    expect(page).to_have_url(re.compile(f"/run/1#f{second}$"))


def test_routine_requests_are_hidden_until_asked_for(console):
    made = Recording()
    made.exchange("ApiVersions", {}, {"error_code": 0})
    made.produce(["one"])
    page = open_run(console, made.document())
    talk = page.get_by_role("region", name="Conversation")
    expect(talk).not_to_contain_text("ApiVersions")
    page.get_by_role("button", name="1 routine request hidden").click()
    expect(talk).to_contain_text("ApiVersions")
    expect(page).to_have_url(re.compile(r"/run/1\?all#f"))
    page.reload()
    expect(talk).to_contain_text("ApiVersions")


def test_each_frame_of_a_finding_has_its_mark_and_its_link(console):
    made = Recording()
    for value in ("one", "two", "one"):
        made.produce([value])
    failed = finding("12.6", "FAIL", saw="frames 1 and 3: committed twice", frames=[1, 3])
    failed["linked"]["saw"] = ["frames ", 1, " and ", 3, ": committed twice"]
    page = open_run(console, made.document([failed], "FAIL"))
    expect(page.locator(".row", has_text="✕ 12.6")).to_contain_text(["stored at 0", "stored at 2"])
    page.get_by_role("link", name="frame 3", exact=True).click()
    expect(here(page)).to_contain_text("stored at 2")


def test_replicas_are_listed_under_their_partition(console):
    made = Recording()
    made.produce(["one"])
    made.event(event="log", topic="payments", partition=1, log_end=1, high_watermark=1)
    page = open_run(console, made.document() | {"run": {"nodes": ["broker", "broker"]}})
    expect(page.get_by_role("heading", name="payments")).to_have_text(
        ["paymentspartition 0", "paymentspartition 1"])


def test_aborted_records_are_told_from_committed_ones(console):
    made = Recording()
    for number, committed in enumerate([True, False]):
        made.produce([f"{number}-{place}" for place in range(6)], producer_id=7, transactional_id="till")
        made.wait(400)
        made.end_transaction("till", committed)
        made.wait(400)
    page = open_run(console, made.document())
    state = page.get_by_role("region", name="State at the cursor")
    expect(here(page)).to_contain_text("Abort transaction of till")
    expect(state).to_contain_text("transaction aborted")
    page.keyboard.press("ArrowLeft")
    expect(state).to_contain_text("transaction open")
    page.keyboard.press("ArrowLeft")
    expect(here(page)).to_contain_text("committed")
    expect(state).not_to_contain_text("transaction open")


def test_markup_in_keys_values_names_and_client_ids_stays_text(console):
    made = Recording(topic=MARKUP, client_id=MARKUP)
    made.produce([MARKUP], key=MARKUP)
    page = open_run(console, made.document([finding("08.1", "FAIL", saw=MARKUP, headline=MARKUP)],
                                           "FAIL"))
    expect(page.get_by_role("region", name="State at the cursor")).to_contain_text(MARKUP)
    expect(page.get_by_role("heading", level=1)).to_contain_text(MARKUP)
    assert page.locator("img").count() == 0
    assert "broken" not in page.title()


def test_a_record_shows_its_headers_as_text(console):
    made = Recording()
    made.produce(["one"])
    [batch] = made.entries[0]["request"]["topic_data"][0]["partition_data"][0]["batches"]
    batch["records"][0].append([["cause", "<b>busy</b>"], ["trace", None]])
    page = open_run(console, made.document(), "/run/1#f1")
    expect(page.get_by_role("cell").filter(has_text="cause")).to_have_text("onecause: <b>busy</b>trace: null")


def test_long_run_draws_only_what_can_be_seen(console):
    made = Recording()
    for number in range(3000):
        made.produce([f"payment {number}"])
        made.wait(400)
    page = open_run(console, made.document())
    expect(page.get_by_role("region", name="Conversation")).to_contain_text("stored at")
    assert page.locator(".beat").count() < 100
    page.keyboard.press("End")
    expect(page.get_by_role("region", name="State at the cursor")).to_contain_text("3000")


def test_evidence_file_that_is_chosen_opens_as_a_run(console):
    console.answers["/api/runs"] = {"labs": [], "runs": []}
    console.answers["/api/runs/read"] = retried_run("FAIL")
    console.open("/runs")
    console.page.get_by_label("Open an evidence file").set_input_files(
        {"name": "evidence", "mimeType": "", "buffer": b"KLEVID01"})
    expect(here(console.page)).to_contain_text("stored again at 4–5")
    assert console.asked_with("POST") == [("/api/runs/read", "KLEVID01")]


def test_page_of_the_latest_run_moves_on_to_each_new_one(console):
    console.answers["/api/runs"] = {"labs": [], "runs": [{"id": "1"}]}
    console.answers["/api/runs/1"] = retried_run("FAIL")
    console.answers["/api/runs/2"] = retried_run("PASS")
    console.open("/run/latest")
    expect(here(console.page)).to_contain_text("stored again at 4–5")
    console.send(id="2")
    expect(here(console.page)).to_contain_text("already stored at 2–3")
    expect(console.page).to_have_url(re.compile("/run/latest$"))
