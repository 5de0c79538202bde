"""The line below every page's header: which layout runs, which nodes do not, and the way back."""

import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from cluster_answers import cluster, dead, node
from experiment_page import SLOW, button
from fake_console import FakeConsole
from playwright.sync_api import Locator, Page, expect

from support import nodes
from support.lab_script import Lab

OF_LAB = {"labs": True, "cluster": True, "layout": "three-nodes", "why_no_grading": ""}
OF_COMPOSE = {"labs": False, "bootstrap": "kafka1:9092,kafka2:9092"}
HEALTHY = cluster(node(1), node(2), node(3))
HALF_DEAD = cluster(dead(1), dead(2), node(3), quorum=None)


def banner_of(page: Page) -> Locator:
    return page.get_by_role("complementary", name="Running layout")


def show(console: FakeConsole, described: dict[str, Any], state: dict[str, Any], path: str = "/t") -> Locator:
    console.answers["/api/console"] |= described
    console.answers["/api/cluster"] = state
    console.open(path)
    return banner_of(console.page)


def two_brokers(*brokers: dict[str, Any], **fields: Any) -> dict[str, Any]:
    quorum = {"leader": 3, "voters": [{"id": 3, "host": "controller", "port": 9093}]}
    return dict(cluster(*brokers, commands=False, links=[], quorum=quorum, last_quorum=quorum) | fields)


def test_a_healthy_cluster_says_where_hello_is_and_raises_no_alarm(console: FakeConsole) -> None:
    banner = show(console, OF_LAB, HEALTHY)
    expect(banner).to_contain_text(
        "A cluster of 3 nodes is running. The single broker keeps its own topics, such as hello"
    )
    expect(banner.get_by_role("button")).to_have_text(["Back to one broker"])
    assert {path for path, _ in console.asked_with("GET") if path.startswith("/api/cluster")} == {
        "/api/cluster?nodes=1"
    }


@pytest.mark.parametrize(
    ("state", "words", "command"),
    [
        (HALF_DEAD, "2 of 3 nodes are dead: node 1, node 2.", "./lab cluster restart 1; ./lab cluster restart 2"),
        (
            cluster(node(1, state="paused"), node(2), dead(3)),
            "1 of 3 nodes is paused: node 1. 1 of 3 nodes is dead: node 3.",
            "./lab cluster heal; ./lab cluster restart 3",
        ),
        (
            cluster(node(1, state="cut"), node(2), node(3), cuts=[(1, 2), (1, 3)]),
            "1 of 3 nodes is cut off: node 1.",
            "./lab cluster heal",
        ),
        (
            cluster(node(1), node(2), node(3), cuts=[(2, 3)]),
            "The link between nodes 2 and 3 is cut.",
            "./lab cluster heal",
        ),
    ],
    ids=["dead", "paused", "cut", "link"],
)
def test_a_console_that_only_shows_names_the_commands(
    console: FakeConsole, state: dict[str, Any], words: str, command: str
) -> None:
    banner = show(console, OF_LAB | {"read_only": True, "why_no_grading": "read-only"}, state)
    expect(banner.locator("b")).to_have_text(f"✕ {words}")
    button(banner, "Back to one broker").click()
    expect(banner.locator("pre")).to_have_text([command, "./lab switch single"])
    assert console.asked_with("POST") == []


@pytest.mark.parametrize(
    ("state", "silent"),
    [
        (two_brokers(node(1), absent=[node(2, answers=False, fenced=True)]), 2),
        (two_brokers(node(1), node(2), quorum=None), 3),
    ],
    ids=["broker", "controller"],
)
def test_compose_gets_the_commands_of_docker(console: FakeConsole, state: dict[str, Any], silent: int) -> None:
    banner = show(console, OF_COMPOSE, state)
    expect(banner.locator("b")).to_have_text(f"✕ 1 of 3 nodes does not respond: node {silent}.")
    button(banner, "Back to one broker").click()
    expect(banner.locator("pre")).to_have_text(["docker compose start", re.compile("compose/one-broker/")])


def test_a_round_that_plans_deaths_has_no_banner_until_it_is_left(console: FakeConsole) -> None:
    state = cluster(node(1, roles="broker"), dead(2) | {"roles": "broker"}, node(3, roles="controller"))
    banner = show(console, OF_LAB | {"layout": "two-brokers", "live": False}, state, "/cluster?experiment")
    expect(banner).to_contain_text("1 of 3 nodes is dead")
    button(console.page, "Start the experiment").click()
    expect(banner).to_have_count(0)
    console.page.keyboard.press("2")
    expect(banner).to_contain_text("1 of 3 nodes is dead")


def test_a_drill_that_begins_takes_the_banner_away(console: FakeConsole) -> None:
    banner = show(console, OF_LAB, HALF_DEAD)
    expect(banner).to_contain_text("2 of 3 nodes are dead")
    console.answers["/api/console"] |= {"drill": True}
    expect(banner).to_have_count(0)


def test_an_experiment_without_a_layout_offers_to_restore_the_nodes(console: FakeConsole) -> None:
    show(console, OF_LAB, HALF_DEAD, "/experiments/partitions")
    guide = console.page.get_by_role("region", name="Experiment")
    button(guide, "Start the experiment").click()
    expect(guide).to_contain_text("Node 1 is dead. Node 2 is dead. The round needs all nodes.")
    expect(button(guide, "Restore all nodes")).to_be_visible()


def test_the_way_back_from_a_half_dead_cluster_and_a_restart_keep_the_editor(
    tmp_path: Path, new_page: Callable[..., Page]
) -> None:
    lab, page = Lab(tmp_path), new_page(locale="en-US")
    lab.options["env"]["KRAFTLAB_CONSOLE_PORT"] = str(nodes.free_ports(1)[0])
    up = ("up", "--port", str(nodes.free_block(3)))
    banner = banner_of(page)
    try:
        [(address, query)] = re.findall(r"(http://[^/]+)/\w+(\?token=\w+)", lab(*up).stdout)
        for words in (["start", "01"], ["switch", "three-nodes"], *(["cluster", "kill", each] for each in "123")):
            assert lab(*words).returncode == 0
        page.goto(f"{address}/t{query}")
        expect(banner).to_contain_text("3 of 3 nodes are dead")
        expect(page.get_by_role("alert")).to_contain_text("./lab status says how to restore")
        button(banner, "Restore").click()
        expect(banner).to_have_text(re.compile(r"A cluster of 3 nodes is running.*back to it\.Back to one"), **SLOW)
        expect(page.get_by_text("No topics yet.")).to_be_visible()
        with page.expect_event("load", **SLOW):
            button(banner, "Back to one broker").click()
        assert "The broker is up" in lab("status").stdout

        assert lab("down").returncode == 0
        assert query not in lab(*up).stdout
        page.goto(f"{address}/lab/01")
        expect(page.locator(".code-area")).to_be_visible()
        expect(banner).to_have_count(0)
    finally:
        lab("down")


@pytest.mark.parametrize(
    ("path", "claim"), [("/t", "No topics yet"), ("/groups", "No groups yet"), ("/cluster", "No topics yet")]
)
def test_a_list_is_called_empty_only_while_the_whole_cluster_responds(
    console: FakeConsole, path: str, claim: str
) -> None:
    console.answers["/api/groups"] = {"groups": []}
    show(console, OF_LAB, HALF_DEAD, path)
    main = console.page.get_by_role("main")
    expect(main).to_contain_text("This list is unknown")
    console.answers["/api/cluster"] = HEALTHY
    expect(main).to_contain_text(claim)
    asked = {"/t": "/api/topics", "/groups": "/api/groups", "/cluster": "/api/customers"}[path]
    console.missing.add(asked)
    del console.answers[asked]
    expect(main).to_contain_text("This list is unknown")


def test_the_page_of_a_lab_does_not_report_the_learners_cluster(console: FakeConsole) -> None:
    console.missing.add("/api/labs/13")
    console.page.route(
        re.compile(r"/codemirror/.*\.js$"), lambda route: route.fulfill(body="", content_type="text/javascript")
    )
    banner = show(console, OF_LAB, HALF_DEAD)
    expect(banner).to_be_visible()
    console.page.evaluate("history.pushState(null, '', '/lab/13'); dispatchEvent(new Event('popstate'))")
    expect(banner).to_have_count(0)
