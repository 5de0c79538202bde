"""The parts of the twin test that need no broker: histories, the comparison, and shortening."""

import subprocess
import sys
import time
import types

import pytest

from twin import clients, fetching, known, search
from twin.compare import MISSING, causes, differences
from twin.generate import generate
from twin.history import DAY_MS, History, Record, step
from twin.log_files import LogFiles, Segment
from twin.session import Session
from twin.shrink import Shrinker
from twin.twin_test import SEEDS

START_MS = 1_800_000_000_000


def test_a_seed_gives_the_same_history_in_every_process(request):
    command = [sys.executable, "-m", "twin.search", "--print", "--seed", "7"]
    for hash_seed in ("1", "2"):
        printed = subprocess.check_output(command, cwd=request.path.parents[1], env={"PYTHONHASHSEED": hash_seed})
        assert printed.decode() == f"{generate(7)}\n"
    assert generate(7).steps != generate(10).steps


def test_the_seeds_of_ci_reach_every_action_and_codec():
    steps = [one for seed in SEEDS for one in generate(seed).steps]
    actions = "create alter add_partitions clean retain delete_records restart look pause"
    actions += " init bump produce retry commit_offset end fetch delete_topic disconnect tool"
    actions += " start_member join sync heartbeat leave delete_group set_interval"
    assert {one.action for one in steps} == set(actions.split())
    assert {one.arguments.get("codec") for one in steps} == {None, "none", "gzip", "snappy", "lz4", "zstd"}


def test_the_seeds_of_ci_close_connections_behind_each_kind_of_large_request():
    reached, settings = set(), {}
    for one in (one for seed in SEEDS for one in generate(seed).steps):
        if one.action == "create":
            settings[one.arguments["topic"]] = one.arguments["settings"]
        for request in (sent.arguments for sent in one.arguments.get("requests", ()) if sent.action == "produce"):
            kinds = {
                "recompressed": settings[request["topic"]].get("compression.type", "producer") != "producer",
                "large": request["codec"] != "none" and sum(r.size or 0 for r in request["records"]) > 32 << 10,
                "wide": "partitions" in request,
            }
            reached |= {one.arguments["how"], request.get("acks", -1), *(kind for kind in kinds if kinds[kind])}
    assert reached == {"half", "full", 0, 1, -1, "recompressed", "large", "wide"}


def test_no_request_follows_an_answer_on_a_fully_closed_connection():
    steps = [one.arguments for seed in range(50) for one in generate(seed).steps if one.action == "disconnect"]
    acks = {(one["how"], request.arguments.get("acks")) for one in steps for request in one["requests"][:-1]}
    assert acks == {("full", 0), ("half", 0), ("half", 1), ("half", -1), ("half", None)}


@pytest.mark.parametrize("delay_ms", [1, 300, 5000])
@pytest.mark.parametrize("waits", [False, True])
def test_a_slow_machine_does_not_look_like_a_fetch_that_waits(waits, delay_ms):
    assert fetching.waits(lambda wait_ms: delay_ms + waits * wait_ms, 200) == waits


def test_each_seed_is_played_once_with_others_that_need_the_same_brokers():
    rounds = list(search.rounds(map(generate, range(200))))
    assert sorted(history.seed for one in rounds for history in one) == list(range(200))
    assert [len({(history.transaction_version, history.restarts) for history in one}) for one in rounds] == [1] * 9


def test_differences_come_in_the_order_of_the_history():
    same = {(1, "EndTxn", "answer"): {"error": 0, "epoch": 1}}
    ours = same | {(9, "batch", "a-0 at 4"): {"records": []}, (3, "EndTxn", "answer"): {"error": 90, "epoch": 2}}
    theirs = same | {(3, "EndTxn", "answer"): {"error": 0, "epoch": 2}, (5, "batch", "a-0 at 7"): {"records": []}}
    assert differences(ours, ours) == []
    assert [(one.step, one.signature, one.ours) for one in differences(ours, theirs)] == [
        (3, "EndTxn: error 90 instead of 0", 90),
        (5, "batch: only on Apache Kafka", MISSING),
        (9, "batch: only on kraftlab", {"records": []}),
    ]


def test_two_plays_that_are_stuck_alike_do_not_pass():
    stuck = {(2, "stuck", "the play"): {"reason": "no answer"}}
    assert len(differences(stuck, stuck)) == 1


@pytest.mark.parametrize(
    ("ours", "count"), [("<a>-0 has 2 partitions, not 1", 0), ("<a>-0 has too many", 1), ("<b>-0: 1, 2", 1), (None, 1)]
)
def test_a_message_must_have_the_facts_but_not_the_words(ours, count):
    def answer(message):
        return {(0, "CreatePartitions", "answer"): {"error": 37, "message": message}}

    assert len(differences(answer(ours), answer("1 is below 2 in <a>-0"))) == count


def test_a_wrong_message_does_not_hide_the_next_cause():
    def answers(*values):
        return {(n, "Produce", "answer"): {"error": 87, field: value} for n, (field, value) in enumerate(values)}

    found = differences(
        answers(("message", "1"), ("message", "1"), ("offset", 1), ("log_start", 1)),
        answers(("message", "2"), ("message", "2"), ("offset", 2), ("log_start", 2)),
    )
    assert [one.step for one in causes(found)] == [0, 2]


@pytest.mark.parametrize(
    ("subject", "ours", "theirs", "listed"),
    [("retry after a restart", 0, 45, True), ("retry after a restart", 45, 0, False), ("retry", 0, 45, False)],
)
def test_the_list_excuses_no_more_than_it_names(subject, ours, theirs, listed):
    [found] = differences(*({(0, "Produce", subject): {"error": error}} for error in (ours, theirs)))
    assert (known.entry_for(found) is not None) == listed


@pytest.mark.parametrize(("ours", "theirs", "listed"), [(30, 26, True), (31, 26, False), (30, 31, False)])
def test_the_list_excuses_only_a_stable_offset_below_the_start(ours, theirs, listed):
    answers = ({(0, "Fetch", "a-0"): {"last_stable": one, "log_start": 30}} for one in (ours, theirs))
    [found] = differences(*answers)
    assert (known.entry_for(found) is not None) == listed


@pytest.mark.parametrize(
    ("state", "member", "listed"),
    [("PreparingRebalance", "mc", True), ("Stable", "mc", False), ("PreparingRebalance", "other", False)],
)
def test_the_list_excuses_only_an_assignment_during_a_rebalance(state, member, listed):
    members = ({"MemberId": "mc", "MemberAssignment": ""}, {"MemberId": member, "MemberAssignment": "a0"})
    [found] = differences(*({(0, "DescribeGroups", "m"): {"GroupState": state, "Members": [one]}} for one in members))
    assert (known.entry_for(found) is not None) == listed


@pytest.mark.parametrize(
    ("kind", "ours", "theirs", "listed"),
    [("EndTxn", 90, 48, True), ("EndTxn", 48, 90, False), ("EndTxn", 90, 0, False), ("TxnOffsetCommit", 90, 48, False)],
)
def test_the_list_excuses_only_a_fenced_commit_after_an_abort(kind, ours, theirs, listed):
    [found] = differences(*({(0, kind, "p"): {"error": error}} for error in (ours, theirs)))
    assert (known.entry_for(found) is not None) == listed


def test_only_the_times_of_the_brokers_clock_are_blurred():
    session = Session(None, "seed1.0.", START_MS)
    times = (START_MS + 1, START_MS + 90_000, START_MS + DAY_MS + 5, START_MS - 59_999, START_MS - 59_998, -1)
    assert [session.time(one) for one in times] == ["clock", "clock", "clock+1d", "-1m+1", "-1m+2", -1]
    assert [session.producer(one) for one in (1007, 3, 1007, -1)] == ["P0", "P1", "P0", None]
    assert session.message(f"producer 3 in seed1.0.a-0 at {START_MS}") == "producer <P1> in <a>-0 at <clock>"


def test_a_history_is_shortened_to_the_steps_and_records_that_matter():
    needle, hay = Record("needle", 1, "-1m"), Record("hay", 1, "-1m")
    cause, effect = step("produce", topic="a", records=[hay, needle, hay]), step("clean", topic="a", merge=None)
    steps = generate(3).steps
    history = History(3, 0, (*steps[:20], cause, *steps[20:-20], effect, *steps[-20:]))

    def difference(candidate):
        if effect in candidate.steps and any(needle in one.arguments.get("records", ()) for one in candidate.steps):
            return differences({(candidate.steps.index(effect), "batch", ""): {"count": 0}}, {})[0]
        return None

    short, there = Shrinker(history, difference(history), lambda many: list(map(difference, many)), 600).shrink()
    assert short.steps == (step("produce", topic="a", records=[needle]), effect)
    assert there.step == 1


def test_shortening_ends_when_its_time_is_over():
    history = generate(3)
    [difference] = differences({(len(history.steps), "batch", ""): {"count": 0}}, {})
    assert Shrinker(history, difference, lambda _: pytest.fail("it plays on"), 0).shrink() == (history, difference)


def test_a_panic_of_a_client_is_the_outcome_of_one_read():
    program = """
import json, sys
for read in json.load(sys.stdin)["reads"]:
    if read["topic"] == "bad":
        sys.exit("panic: negative count")
    print(json.dumps({"id": read["id"], "records": [[read["last"]]], "end": "complete"}), flush=True)
"""
    reads = [clients.Read(topic, 0, False, 0, last) for last, topic in enumerate(("a", "bad", "b", "c"))]
    node = types.SimpleNamespace(bootstrap="", name="kraftlab")
    outcomes = clients.Clients({"go": [sys.executable, "-c", program]}).read("go", node, reads)
    assert [end for _, end in outcomes] == ["complete", "raises panic: negative count", "complete", "complete"]
    assert [records for records, _ in outcomes] == [[[0]], [], [[2]], [[3]]]


def test_a_young_segment_below_the_log_start_does_not_end_the_wait_for_retention(monkeypatch):
    now_ms = time.time() * 1000
    log = LogFiles(types.SimpleNamespace(data=None), "a", 0)
    monkeypatch.setattr(log, "segments", lambda: [Segment(69, 522, now_ms), Segment(75, 351, now_ms - 30 * DAY_MS)])
    assert log.is_within(70, DAY_MS, None)
    assert not log.is_within(75, DAY_MS, None)
