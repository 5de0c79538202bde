"""The guide beside the nodes of the compose files, with chosen answers. The console cannot act on those nodes."""

import itertools
import json
import re

import pytest
from cluster_answers import cluster, node, partition, replica
from experiment_page import button
from playwright.sync_api import expect

TALLY = {
    **dict.fromkeys(["waiting", "refused", "lost", "repeated", "unread"], 0),
    **{"state": "ordering", "topic": "orders", "acks": "1", "replicas": 2, "min_in_sync": 1, "problem": ""},
    **{"acknowledged": 200, "read": 150, "leader": 1},
}


def two_brokers(dead=None, has_controller=True, leader=1, copied=150):
    brokers = [node(number, host=f"kafka{number}") for number in (1, 2) if number != dead]
    replicas = [replica(leader, 200), replica(3 - leader, copied, 200 - copied)]
    shown = [partition(leader, *replicas, topic="orders", epoch=leader - 1)]
    answer = cluster(*brokers, commands=False, links=[], shown=shown)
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


def test_a_round_names_a_follower_that_does_not_copy_and_restarts_after_the_repair(console, guide):
    console.answers["/api/cluster"] = two_brokers(copied=0)
    console.answers["/api/customers"] = TALLY | {"acknowledged": 0, "read": 0, "waiting": 500, "refused": 9}
    expect(guide).to_contain_text("The follower on node 2 does not copy the orders: it is 200 behind.")
    expect(guide).to_contain_text("docker network connect")
    expect(guide.locator("pre")).to_have_count(0)
    console.answers |= {"/api/cluster": two_brokers(), "/api/customers": TALLY | {"refused": 9}}
    expect(guide).to_contain_text("The producer has already given up on orders. The round did not plan that")


def open_at(console, progress, cluster_answer, tally):
    console.answers["/api/console"] |= {"labs": False, "bootstrap": "kafka1:9092,kafka2:9092"}
    console.answers |= {"/api/cluster": cluster_answer, "/api/customers": TALLY | tally}
    console.page.add_init_script(f"sessionStorage.setItem('leader-experiment-progress', '{json.dumps(progress)}')")
    console.open("/cluster?experiment")
    return console.page.get_by_role("region", name="Experiment")


@pytest.mark.parametrize(
    "was_copying, unread, words", [(False, 0, "had copied no order"), (True, 5, "the lost orders are unknown")]
)
def test_a_round_that_cannot_show_a_loss_does_not_report_none(console, was_copying, unread, words):
    notes = {"stage": 7, "topic": "orders", "isStopped": True, "wasCopying": was_copying}
    progress = {"isRunning": True, "round": 1, "prediction": 0, "notes": notes}
    guide = open_at(console, progress, two_brokers(leader=2), {"state": "finished", "acks": "all", "unread": unread})
    expect(guide).to_contain_text(words)
    expect(guide).to_contain_text("another course than planned")
    expect(guide).not_to_contain_text("lost 0")


OWN = {"min_in_sync": 0, "acks": "all", "idempotent": True}


def test_the_task_asks_for_one_kill_and_only_while_a_follower_can_take_over(console):
    task = open_at(console, {"isFinished": True}, two_brokers(), OWN)
    lesson = task.locator(".lesson")
    for answer, leader, words in [
        (two_brokers(dead=2), 1, "node 2 is not running"),
        (two_brokers(dead=1), 1, "the controller has not replaced it yet"),
        (two_brokers(dead=1, leader=2), 2, "Stop the customers to count"),
    ]:
        console.answers |= {"/api/cluster": two_brokers(), "/api/customers": TALLY | OWN}
        expect(lesson).to_contain_text("docker kill kafka1")
        console.answers |= {"/api/cluster": answer, "/api/customers": TALLY | OWN | {"leader": leader}}
        expect(task).to_contain_text(words)
        expect(lesson).not_to_contain_text("kill", ignore_case=True)


def test_the_task_is_not_solved_without_an_order(console):
    nothing = OWN | {"state": "finished", "acknowledged": 0, "read": 0}
    task = open_at(console, {"isFinished": True}, two_brokers(leader=2), nothing)
    expect(task).to_contain_text("Not yet: no order was acknowledged")
    expect(task.locator(".lesson")).to_contain_text("The consumer has read no order")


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
