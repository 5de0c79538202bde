"""The experiment with the quorum on three real nodes. After each round, the picture must agree with their files."""

import json
import os
import re
import urllib.request

import pytest
from experiment_page import SLOW, button, picture, task_state
from playwright.sync_api import expect
from real_console import lab_command, three_nodes

from support import own_tools
from support.clusters import wait_until

ROUNDS = [
    (
        "The follower that has the record",
        [r"Cut off node \d", "Create a topic", r"Kill node \d", r"Reconnect node \d"],
        # The same node wins, whichever request for a pre-vote arrives first.
        r"won epoch \d+ with the votes of nodes \d, \d\. (It refused node \d, whose log|Node \d) lacked invoices",
        "becomes the leader of epoch",
    ),
    (
        "the record is removed again",
        [r"Cut off node \d, and create a topic", r"Reconnect node \d", "List the topics"],
        r"refunds does not exist\. Node \d appended the record, returned NOT_CONTROLLER, and later removed",
        r"Node \d removes \"create refunds\" from its log.*create refunds ✕ never committed",
    ),
    (
        "but cannot create another",
        [r"Create a topic on node \d", r"Kill node \d", r"Kill node \d", "Produce a record.*"],
        r"stored a record in receipts\S* at offset 0\. Creating returns failed with NOT_CONTROLLER",
        r"Node \d resigns as the leader\. No majority has fetched",
    ),
]


def screenshot(page, name):
    if folder := os.environ.get("KRAFTLAB_PICTURES"):
        page.wait_for_timeout(1500)  # as a reader does; the status beside the picture is a second old
        page.screenshot(path=f"{folder}/{name}.png")


def records_on_disk(folder, node):
    """{offset: (epoch, the first offset of its batch, the line of kafka-dump-log.sh)}"""
    files = sorted((folder / f"cluster/{node}/data/__cluster_metadata-0").glob("*.log"))
    dumped = own_tools.check("kafka-dump-log", "--cluster-metadata-decoder", "--files", ",".join(map(str, files)))
    records = {}
    for line in dumped.splitlines():
        if batch := re.match(r"baseOffset: (\d+) .* partitionLeaderEpoch: (\d+)", line):
            base, epoch = int(batch[1]), int(batch[2])
        elif record := re.match(r"\| offset: (\d+)", line):
            records[int(record[1])] = (epoch, base, line)
    return records


def check_span(span, records):
    epochs, _, lines = zip(*(records[offset] for offset in range(span["from"], span["to"])), strict=True)
    assert set(epochs) == {span["epoch"]}, span
    dumped = "\n".join(lines)
    assert re.findall(r'"TOPIC_RECORD".*?"name":"(.*?)"', dumped) == re.findall("^create (.*)", span["text"]), span
    leaders = re.findall(r'LeaderChange.*?"leaderId":(\d+)', dumped)
    assert leaders == re.findall(r"^node (\d+) leads", span["text"]), span
    assert span["kind"] != "no-ops" or all("NO_OP_RECORD" in line for line in lines), span


def compare_picture_with_files(folder, address):
    """The logs go on growing, so the picture must lie between the files before it and the files after it."""
    before = {node: records_on_disk(folder, node) for node in (1, 2, 3)}
    with urllib.request.urlopen(f"{address}/api/quorum") as response:
        picture = json.load(response)["now"]
    assert [member["id"] for member in picture["nodes"]] == [1, 2, 3]
    for member in picture["nodes"]:
        after = records_on_disk(folder, member["id"])
        spans = [span for span in member["log"] if span["state"] != "removed"]
        assert [span["from"] for span in spans[1:]] == [span["to"] for span in spans[:-1]]
        assert spans[-1]["to"] == member["log_end"]
        # A node records a batch just after it has written the batch, and may be killed in between.
        assert member["log_end"] >= max(base for _, base, _ in before[member["id"]].values())
        for span in spans:
            check_span(span, after)
        assert not any('"name":"refunds"' in line for _, _, line in after.values())


def take_round(page, number):
    prediction, stages, result, explanation = ROUNDS[number - 1]
    guide = page.get_by_role("region", name="Experiment")
    quorum = page.get_by_role("region", name="Quorum")
    expect(guide.get_by_role("button", name=prediction)).to_be_visible()
    screenshot(page, f"round{number}-0-question")
    guide.get_by_role("button", name=prediction).click()
    for place, stage in enumerate(stages, 1):
        expect(button(guide, stage)).to_have_attribute("aria-disabled", "false", **SLOW)
        screenshot(page, f"round{number}-{place}-before-click")
        button(guide, stage).click()
    expect(guide).to_contain_text("In your run", **SLOW)
    screenshot(page, f"round{number}-6-result")
    outcome = guide.get_by_role("status").inner_text()
    print(outcome)
    assert re.search(result, outcome)
    expect(quorum).to_contain_text(re.compile(explanation))
    if number < 3:  # the last answer has no majority
        expect(quorum.get_by_role("region", name="Status")).to_contain_text("HighWatermark:")
    expect(quorum).to_be_in_viewport(ratio=1)


def step_through_the_election(page, number):
    quorum = page.get_by_role("region", name="Quorum")
    sentence, counter = quorum.locator(".sentence"), quorum.locator(".quorum-controls > span")
    steps = page.get_by_role("list", name="What happened").get_by_role("button")
    steps.first.click()
    told = []
    for place in range(1, steps.count() + 1):
        expect(counter).to_contain_text(f"step {place} of")
        told.append(sentence.inner_text())
        if folder := os.environ.get("KRAFTLAB_PICTURES"):
            page.screenshot(path=f"{folder}/round{number}-7-step-{place:02}.png")
        page.keyboard.press("ArrowRight")
    election = (
        r"asks for pre-votes.*grants node (\d) a pre-vote.*Node \1 becomes a candidate.*votes for node \1.*leader"
    )
    assert re.search(election, " ".join(told))


def solve_the_task(page, folder):
    """The other follower falls behind, so it cannot win when the leader dies."""
    task = page.get_by_role("region", name="Your turn")
    expect(task_state(page)).to_contain_text(re.compile(r"Not yet: node \d leads"))
    picture(page, "quorum-ending")
    wanted, leader = re.findall(r"node (\d) (?:the leader|leads)", task.inner_text())
    [other] = {"1", "2", "3"} - {wanted, leader}

    def press(node, name):
        task.get_by_role("group", name=f"Node {node}").get_by_role("button", name=name).click(**SLOW)

    def high_watermark():
        return page.request.get(page.url.replace("/quorum", "/api/quorum")).json()["now"]["high_watermark"]

    press(other, "Kill")
    expect(task.get_by_role("button", name="Restart")).to_be_visible(**SLOW)
    missed = max(records_on_disk(folder, other)) + 1
    wait_until(lambda: high_watermark() > missed, "the dead node has missed a record", interval=0.2)
    press(leader, "Kill")
    expect(task_state(page)).to_contain_text("Not yet: the recording shows no leader", **SLOW)
    with page.expect_response("**/api/cluster/revive", **SLOW):
        press(other, "Restart")
    expect(task_state(page)).to_contain_text(f"Solved: node {wanted} leads", **SLOW)
    with page.expect_response("**/api/cluster/revive", **SLOW):
        press(leader, "Restart")
    expect(task.get_by_role("button", name="Kill")).to_have_count(3, **SLOW)


@pytest.mark.timeout(1200)
@pytest.mark.parametrize("times", [1, pytest.param(10, marks=pytest.mark.long)])
def test_each_round_gives_its_result(tmp_path, new_page, times):
    page = new_page(viewport={"width": 1366, "height": 768})
    page.on("pageerror", lambda error: pytest.fail(str(error)))
    with three_nodes(tmp_path) as console:
        page.goto(f"{console.address}/quorum")
        for _ in range(times):
            expect(page.get_by_role("figure")).to_contain_text("Three controllers with their metadata logs")
            picture(page, "quorum-terms")
            page.set_viewport_size({"width": 1366, "height": 768})
            button(page, "Start the experiment").click()
            for number, ways in [(1, ["Next round", "Restore all nodes"]), (2, ["Next round"]), (3, ["Finish"])]:
                take_round(page, number)
                if number == 3:
                    page.reload()
                    expect(page.locator(".member .role").filter(has_text="dead")).to_have_count(2)
                    for name in ("See what follows", "Restore all nodes"):
                        button(page, name).click(**SLOW)
                    expect(page.get_by_text("when the majority was back")).to_be_visible(**SLOW)
                compare_picture_with_files(tmp_path, console.address)
                step_through_the_election(page, number)
                for name in ways:
                    button(page, name).click(**SLOW)
            solve_the_task(page, tmp_path)
            button(page, "Start over").click()


@pytest.mark.timeout(900)
def test_two_rounds_work_on_nodes_that_the_console_cannot_control(tmp_path, new_page):
    """As in compose/three-controllers. The test does in a terminal what the guide asks for."""

    def obey(asked, command):
        wanted = re.compile(rf"{asked} node (\d) in a terminal")
        found = wait_until(lambda: wanted.search(guide.inner_text()), f"the guide says: {asked}", 120, interval=0.3)
        lab_command(tmp_path, "cluster", command, found[1])
        expect(guide).not_to_contain_text(found[0], **SLOW)
        return found[1]

    page = new_page(viewport={"width": 1366, "height": 768})
    page.on("pageerror", lambda error: pytest.fail(str(error)))
    guide = page.get_by_role("region", name="Experiment")
    with three_nodes(tmp_path, is_controlled=False) as console:
        page.goto(f"{console.address}/quorum")
        button(guide, "Start the experiment").click()
        button(guide, "Skip the question").click()
        obey("Kill", "kill")
        button(guide, "Create a topic").click()
        leader = obey("Kill", "kill")
        obey("Restart", "restart")
        expect(guide).to_contain_text(re.compile(ROUNDS[0][2]), **SLOW)

        button(guide, "Next round").click()
        expect(guide).to_contain_text(f"Node {leader} does not respond. The round needs all nodes")
        lab_command(tmp_path, "cluster", "restart", leader)
        button(guide, "Skip the question").click(**SLOW)
        button(guide, r"Create a topic on node \d").click(**SLOW)
        killed = [obey("Kill", "kill"), obey("Kill", "kill")]
        button(guide, "Produce a record.*").click(**SLOW)
        expect(guide).to_contain_text(re.compile(f"In your run.*{ROUNDS[2][2]}"), **SLOW)
        button(guide, "See what follows").click()
        expect(guide).to_contain_text("Restore all nodes in a terminal", **SLOW)
        for node in killed:
            lab_command(tmp_path, "cluster", "restart", node)
        expect(guide).to_contain_text("when the majority was back", **SLOW)
