"""The guide beside the nodes of the compose files, with chosen answers. The console cannot act on those nodes."""

import itertools
import re

import pytest
from cluster_answers import cluster, node, partition, replica
from experiment_page import button
from playwright.sync_api import expect

TALLY = {
    **dict.fromkeys(["waiting", "refused", "lost", "repeated", "read", "unread"], 0),
    **{"state": "ordering", "topic": "orders", "acks": "1", "replicas": 2, "min_in_sync": 1, "problem": ""},
    **{"acknowledged": 200, "leader": 1},
}


def two_brokers(dead=None, has_controller=True):
    brokers = [node(number, host=f"kafka{number}") for number in (1, 2) if number != dead]
    answer = cluster(*brokers, commands=False, links=[])
    answer["absent"] = [node(dead, host=f"kafka{dead}", state=None, answers=False, fenced=True)] if dead else []
    answer["quorum"] |= {"leader": 3, "voters": [{"id": 3, "host": "controller", "port": 9093}]}
    return answer if has_controller else answer | {"quorum": None, "last_quorum": answer["quorum"]}


@pytest.fixture
def guide(console):
    """At the step that kills the leader."""
    console.answers["/api/console"] |= {"labs": False, "bootstrap": "kafka1:9092,kafka2:9092"}
    console.answers["/api/cluster"] = two_brokers()

    def start(_):
        console.answers["/api/customers"] = TALLY
        return TALLY

    console.answers["/api/customers/start"] = start
    console.open("/cluster")
    console.page.get_by_role("link", name="what is lost when the leader dies").click()
    made = console.page.get_by_role("region", name="Experiment")
    for name in ("Start the experiment", "They all survive.*"):
        button(made, name).click()
    expect(made.locator("pre")).to_have_text("docker kill kafka1")
    return made


@pytest.mark.parametrize("lost, marks", [(21, 1), (0, 0)])
def test_the_guide_shows_each_command_and_waits_for_its_effect(console, guide, lost, marks):
    console.answers["/api/cluster"] = two_brokers(dead=1)
    expect(guide).to_contain_text("The follower takes over")
    console.answers["/api/customers"] = TALLY | {"leader": 2, "acknowledged": 210}
    expect(console.page.locator(".counts dd").first).to_have_text("210")
    console.answers["/api/customers"] = TALLY | {"leader": 2, "acknowledged": 300, "read": 279, "lost": lost}
    expect(guide.locator("pre")).to_have_text("docker start kafka1")
    console.page.reload()
    expect(guide.locator("pre")).to_have_text("docker start kafka1")

    def stop(_):
        console.answers["/api/customers"] |= {"state": "finished"}
        return console.answers["/api/customers"]

    console.answers |= {"/api/cluster": two_brokers(), "/api/customers/stop": stop}
    button(guide, "Stop and count").click()
    expect(guide).to_contain_text(f"the cluster lost {lost} acknowledged orders")
    expect(guide.locator(".incorrect")).to_have_count(marks)
    assert [path for path, _ in console.asked_with("POST")] == ["/api/customers/start", "/api/customers/stop"]


def test_killing_the_follower_interrupts_the_round(console, guide):
    console.answers["/api/cluster"] = two_brokers(dead=2)
    expect(guide).to_contain_text("Node 2 does not respond. The round did not plan that")
    button(guide, "Repeat the round").click()
    expect(guide.locator("pre")).to_have_text("docker start kafka2")
    console.answers["/api/cluster"] = two_brokers()
    expect(guide.locator("pre")).to_have_text("docker kill kafka1")
    assert [path for path, _ in console.asked_with("POST")] == ["/api/customers/start"] * 2


def test_the_round_waits_for_a_dead_controller(console, guide):
    console.answers["/api/cluster"] = two_brokers(has_controller=False)
    expect(guide.locator("pre")).to_have_text("docker start controller")
    console.answers["/api/cluster"] = two_brokers()
    expect(guide.locator("pre")).to_have_text("docker kill kafka1")


@pytest.mark.parametrize("tally", [{"state": "none"}, TALLY | {"state": "finished"}, TALLY | {"topic": "other"}])
def test_customers_that_stop_elsewhere_interrupt_the_round(console, guide, tally):
    console.answers["/api/customers"] = tally
    expect(guide).to_contain_text("This round's customers have stopped")


def test_a_round_that_cannot_start_offers_a_button_and_does_not_retry_by_itself(console):
    console.answers["/api/console"] |= {"labs": False, "bootstrap": "kafka1:9092,kafka2:9092"}
    console.answers["/api/cluster"] = two_brokers()
    console.missing.add("/api/customers/start")
    console.open("/cluster?experiment")
    button(console.page, "Start the experiment").click()
    expect(button(console.page, "Send orders with acks=1")).to_have_attribute("aria-disabled", "false")
    expect(console.page.get_by_role("alert")).to_contain_text("there is no /api/customers/start")
    assert len(console.asked_with("POST")) == 1


def test_the_counts_are_not_newer_than_the_logs(console, guide):
    sent = itertools.count(300)
    console.answers["/api/customers"] = lambda _: TALLY | {"acknowledged": next(sent)}

    def with_log(_):
        shown = [partition(1, replica(1, next(sent)), topic="orders")]
        return two_brokers() | {"partitions": cluster(shown=shown)["partitions"]}

    console.answers["/api/cluster"] = with_log
    expect(console.page.get_by_role("table")).to_be_visible()
    for _ in range(5):
        text = console.page.get_by_role("main").text_content()
        acknowledged, end = (re.search(rf"{label} ?(\d+)", text)[1] for label in ("acknowledged", "end offset"))
        assert int(acknowledged) <= int(end)
        expect(console.page.locator(".counts dd").first).not_to_have_text(acknowledged)


@pytest.mark.parametrize(
    ("described", "command"),
    [
        ({"labs": True, "layout": "single"}, "./lab up"),
        ({"labs": True, "layout": ""}, "./lab console"),
        ({"labs": False, "layout": ""}, "docker compose up -d"),
    ],
    ids=["own-broker", "other-cluster", "compose"],
)
def test_a_console_that_has_stopped_names_the_command_that_starts_it(console, described, command):
    console.answers["/api/console"] |= described
    console.answers["/api/cluster"] = cluster(node(1), commands=False)
    console.open("/experiments/partitions")
    start = button(console.page, "Start the experiment")
    expect(start).to_be_visible()
    console.page.remove_listener("console", console.note)  # The browser reports each failed request.
    console.page.route("**/api/**", lambda route: route.abort())
    expect(console.page.get_by_role("alert")).to_contain_text(f"start it with {command}.")
    start.click()
    expect(console.page.get_by_role("region", name="Experiment").locator("pre")).to_have_text(command)


@pytest.mark.parametrize(("obstacle", "words"), [("drill", "A drill is running"), ("read_only", "--read-only")])
def test_the_guide_does_not_ask_to_wait_where_waiting_cannot_help(console, obstacle, words):
    console.answers["/api/console"] |= {obstacle: True}
    console.answers["/api/cluster"] = cluster(node(1), commands=False)
    console.open("/experiments/partitions")
    guide = console.page.get_by_role("region", name="Experiment")
    expect(guide).to_contain_text(words)
    expect(guide.get_by_role("button")).to_have_count(0)
