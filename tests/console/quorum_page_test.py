"""The picture of the quorum, with chosen answers and with a stored run. quorum_experiment_test.py has real nodes."""

import tarfile

import pytest
from cluster_answers import cluster, node
from playwright.sync_api import expect
from real_console import RealConsole

from support.folders import ROOT
from support.grading import kraftlab

NOW_US = 1_790_000_000_000_000


def span(first, end, text="", state="committed", epoch=1):
    kind = "decision" if text else "no-ops"
    return {"from": first, "to": end, "epoch": epoch, "kind": kind, "text": text, "state": state}


def member(number, *log, **fields):
    end = max(each["to"] for each in log if each["state"] != "removed")
    role = {"role": "follower", "epoch": 1, "leader": 1, "vote": 1, "granted": [], "condition": "", "cut_from": []}
    return {"id": number, "recorded_us": NOW_US, "log": log, "log_end": end, "high_watermark": end} | role | fields


def picture(*members, high_watermark, voters=(1, 2, 3)):
    return {"time_us": NOW_US, "voters": voters, "high_watermark": high_watermark, "nodes": members}


def step(second, kind, text, shown):
    time_us = NOW_US - 1_000_000 * (10 - second)
    return {"time_us": time_us, "kind": kind, "node": 2, "candidate": -1, "text": text, "why": "", "picture": shown}


def row(page, number):
    return page.get_by_role("region", name=f"Node {number}")


def test_an_election_is_stepped_through(console):
    def with_second(**fields):
        first = member(1, span(0, 9), role="leader", condition="dead")
        return picture(first, member(2, span(0, 9), **fields), member(3, span(0, 9)), high_watermark=9)

    now = with_second(role="leader", epoch=2, granted=[2, 3])
    steps = [
        step(1, "lead", "Node 1 becomes the leader", with_second()),
        step(2, "action", "Node 1 is killed", with_second()),
        step(3, "ask", "Node 2 asks", with_second(role="prospective", granted=[2])),
        step(4, "lead", "Node 2 becomes the leader", now),
        step(5, "ask", "Node 3 asks in vain", now),
    ]
    console.answers |= {"/api/cluster": cluster(node(1), node(2), node(3)), "/api/quorum": {"now": now, "steps": steps}}
    console.open("/cluster")
    page = console.page
    expect(row(page, 2)).to_contain_text("leader · epoch 2 votes from 2 and 3")
    page.get_by_role("button", name="Replay the election").click()
    expect(page.get_by_role("region", name="Quorum")).to_contain_text("Node 1 is killed")
    expect(row(page, 1)).to_contain_text("was leader · epoch 1 ✕ dead")
    page.keyboard.press("ArrowRight")
    expect(row(page, 2)).to_contain_text("prospective · epoch 1 own pre-vote only")
    page.keyboard.press("ArrowLeft")
    expect(row(page, 2)).to_contain_text("follower · epoch 1 voted for node 1")
    page.keyboard.press("End")
    expect(row(page, 2)).to_contain_text("leader · epoch 2")


@pytest.mark.parametrize("voters", [[1], [1, 2, 3, 4, 5]])
def test_an_uncommitted_record_stays_in_view_after_an_hour(console, voters):
    later = [span(11 + 720 * i, 11 + 720 * (i + 1), f"create topic-{i}" * (i % 2), epoch=2) for i in range(10)]
    first = member(1, span(0, 11), span(11, 13, "create refunds", "uncommitted"), recorded_us=NOW_US - 3_600_000_000)
    others = [member(number, span(0, 11), *later) for number in range(2, 7)]
    console.answers["/api/quorum"] = {"now": picture(first, *others, high_watermark=7211, voters=voters), "steps": []}
    console.answers["/api/cluster"] = cluster(*map(node, range(1, 7)))
    page = console.page
    page.set_viewport_size({"width": 1366, "height": 768})
    console.open("/cluster")
    expect(row(page, 1).get_by_text(f"epoch 1 · on 1 of {len(voters)}")).to_be_in_viewport(ratio=1)
    expect(row(page, 1)).to_contain_text("was follower · epoch 1 ? unknown for 1 h 0 min")
    expect(row(page, 6)).to_contain_text("observer · epoch 1 follows node 1")
    expect(row(page, 6).get_by_text("create topic-9")).to_be_in_viewport(ratio=1)
    expect(page.get_by_text("committed: high watermark 7211")).to_be_in_viewport(ratio=1)


def test_folded_records_are_counted_by_column_and_explained(console):
    first = member(1, span(0, 6, state="uncommitted"), role="prospective")
    second = member(2, span(0, 1, "node 2 leads", epoch=2), span(1, 10, epoch=2))
    console.answers["/api/quorum"] = {"now": picture(first, second, high_watermark=10), "steps": []}
    console.answers["/api/cluster"] = cluster(node(1), node(2), node(3), commands=False)
    console.open("/cluster")
    page = console.page
    expect(page.locator(".scale .log span")).to_have_text(["0", "1–5", "6–9"])
    expect(row(page, 1).locator(".records > span")).to_have_text(["1 no-op", "5 no-ops"])
    expect(row(page, 2).locator(".records > span")).to_have_text(["node 2 leads", "5 no-ops", "4 no-ops"])
    expect(row(page, 1).get_by_title("asks whether the others would vote for it")).to_contain_text("prospective")
    meaning = page.get_by_text("Empty records, which the leader appends")
    expect(meaning).to_be_hidden()
    page.get_by_role("button", name="Legend").click()
    expect(meaning).to_be_visible()


def test_without_a_recording_the_leader_describes_the_logs(console):
    console.answers["/api/console"]["live"] = False
    described = cluster(node(1), node(2), node(3), commands=False)
    described["quorum"]["voters"][0]["log_end_offset"] = 11
    console.answers["/api/cluster"] = described
    console.open("/cluster")
    expect(row(console.page, 1)).to_contain_text("leader · epoch 4 9 records committed2 records not committed")
    expect(row(console.page, 2)).to_contain_text("voter 9 records committed")


def test_a_run_of_an_earlier_release_says_what_it_lacks(tmp_path, new_page):
    page = new_page()
    with RealConsole(tmp_path) as console:
        run = "15-20261226-164845-249993"
        (tmp_path / "runs" / run).mkdir(parents=True)
        with tarfile.open(ROOT / "tests/released/fa9b8ab/files.tar.xz") as archive:
            (tmp_path / "runs" / run / "evidence").write_bytes(archive.extractfile(f"state/runs/{run}/evidence").read())
        (tmp_path / "runs" / run / "verdict.json").write_text(kraftlab(tmp_path, "replay", run, "--json").stdout)
        page.goto(f"{console.address}/run/latest")
        quorum = page.get_by_role("region", name="Quorum")
        expect(quorum).to_contain_text("The recording does not have the roles, votes and logs of this moment.")
        expect(quorum.get_by_text("log unknown")).to_have_count(3)
