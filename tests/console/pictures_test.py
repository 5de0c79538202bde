"""The pictures of a run page, drawn from the grader's documents of stored runs."""

import json
import lzma
import re
import subprocess
import tarfile

import pytest
from playwright.sync_api import expect
from real_console import LABS

from support import stored_runs
from support.folders import ROOT
from support.learner import environment_of

MARKUP = "<img src=x onerror=alert(1)>"
LEARNERS_TEXTS = {"key", "value", "values", "id", "group", "topic", "name", "columns"}

# kind: a passed run, and what its picture says at the first and at the last beat
RUNS = {
    "segments": ("06-20261226-164720-185652", "0 records kept", "15 records kept · 8 removed by compaction"),
    "transactions": ("12-20261226-164811-665605", "0 committed · 0 aborted", "✓ committed"),
    "tables": ("16-20261226-164917-856142", "invoices0 rows", "duplicate"),
    "lag": ("17-20261226-165011-101587", "Lag of billing240 offsets", "Lag of billing0 offsets"),
    "deliveries": ("19-20261226-165022-414633", "30 available", "29 acknowledged✕ 1 archived"),
}


@pytest.fixture(scope="module")
def documents(tmp_path_factory):
    folder = tmp_path_factory.mktemp("pictures")
    found = {}
    with tarfile.open(ROOT / "tests/released/fa9b8ab/files.tar.xz") as archive:
        for kind, (run, _, _) in RUNS.items():
            (folder / kind).write_bytes(archive.extractfile(f"state/runs/{run}/evidence").read())
            command = [LABS, "evidence", folder / kind, "--document", "--packed"]
            found[kind] = json.loads(subprocess.check_output(command, env=environment_of(folder), timeout=60))
    return found


@pytest.mark.parametrize("kind", RUNS)
def test_picture_follows_the_cursor(kind, documents, console):
    _, first, last = RUNS[kind]
    assert {picture["kind"] for picture in documents[kind]["pictures"]} == {kind}
    console.answers["/api/runs/1"] = documents[kind]
    console.open("/run/1")
    picture = console.page.get_by_role("figure", name=kind).first
    expect(picture).to_be_visible()
    console.page.keyboard.press("End")
    expect(picture).to_contain_text(last)
    console.page.keyboard.press("Home")
    expect(picture).to_contain_text(first)
    expect(picture).not_to_contain_text(last)


def test_a_failure_in_a_database_opens_with_its_tables_filled(documents, console):
    finding = {"rule": "16.5", "outcome": "FAIL", "headline": "h", "expected": "e", "linked": {"saw": ["s"]}}
    produced = next(row for row in documents["tables"]["story"]["rows"] if row.get("frames"))
    verdict = {"outcome": "FAIL", "findings": [finding | {"frames": produced["frames"][:1], "records": []}]}
    console.answers["/api/runs/1"] = documents["tables"] | {"verdict": documents["tables"]["verdict"] | verdict}
    console.open("/run/1")
    expect(console.page.get_by_role("figure", name="tables").first).to_contain_text("duplicate")


def with_markup(data, name=""):
    if isinstance(data, dict):
        return {key: with_markup(value, key) for key, value in data.items()}
    if isinstance(data, list):
        return [with_markup(each, name) for each in data]
    return MARKUP + "x" * 200 if isinstance(data, str) and name in LEARNERS_TEXTS else data


def test_learners_text_stays_text_and_fits_a_narrow_window(documents, console):
    pictures = [with_markup(document["pictures"][0]) for document in documents.values()]
    # The latest run: at its end, everything in the other pictures has happened.
    console.answers["/api/runs/1"] = documents["deliveries"] | {"pictures": pictures}
    page = console.page
    page.set_viewport_size({"width": 900, "height": 800})
    console.open("/run/1")
    expect(page.get_by_role("figure")).to_contain_text([MARKUP] * len(RUNS))
    assert page.locator("img").count() == 0
    assert page.locator(".state").evaluate("panel => panel.scrollWidth <= panel.clientWidth")


def test_windows_show_event_time_and_the_late_record(console, tmp_path):
    verdict = stored_runs.restore(tmp_path, "23", "wrong_endless_grace")
    command = [LABS, "evidence", verdict["run"], "--document", "--packed"]
    console.answers["/api/runs/1"] = json.loads(subprocess.check_output(command, env=environment_of(tmp_path)))
    console.open("/run/1")
    picture = console.page.get_by_role("figure", name="windows")
    expect(picture).to_be_visible()
    console.page.keyboard.press("End")
    expect(picture.get_by_role("img")).to_have_accessible_name(re.compile(r"records in windows, 2 late"))
    expect(picture.locator(".delayed")).to_have_count(4)
    expect(picture.locator(".window.closed").first).to_contain_text("Σ")


def test_calls_show_the_unpaid_orders_below_the_committed_offset(console, tmp_path):
    for run, has_loss in (("step_1", True), ("step_3", False)):
        verdict = stored_runs.restore(tmp_path, "30", run)
        command = [LABS, "evidence", verdict["run"], "--document", "--packed"]
        console.answers[f"/api/runs/{run}"] = json.loads(subprocess.check_output(command, env=environment_of(tmp_path)))
        console.open(f"/run/{run}")
        picture = console.page.get_by_role("figure", name="calls")
        expect(picture).to_be_visible()
        console.page.keyboard.press("End")
        expect(picture).to_contain_text("Earlier, when the grader killed the program")
        at_kill = picture.locator(".orders").nth(1)
        expect(at_kill.get_by_role("button", name="call is open")).to_have_count(1)
        expect(at_kill.locator(".is-paid")).to_have_count(9)
        assert ("a restart skips them: 0, 1" in picture.inner_text()) == has_loss


def test_a_stale_total_is_shown_with_the_owners_of_its_partition(console, tmp_path):
    (tmp_path / "run").write_bytes(
        lzma.decompress(stored_runs.file_of("31", "wrong_restores_at_the_start").read_bytes())
    )
    command = [LABS, "evidence", tmp_path / "run", "--document", "--packed"]
    console.answers["/api/runs/1"] = json.loads(subprocess.check_output(command, env=environment_of(tmp_path)))
    console.open("/run/1")
    row = console.page.get_by_role("figure", name="owners").get_by_role("row").filter(has_text="✕").first
    expect(row.locator(".owner")).to_have_text(["instance 1", "instance 1", "instance 2", "instance 1"])
    expect(row.get_by_role("cell").last).to_contain_text("✕")
