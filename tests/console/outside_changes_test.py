"""With a page open, a tool or a signal changes the cluster. The page must follow, also after a reload."""

import os
import re
import signal
import subprocess

import pytest
from confluent_kafka import Producer
from experiment_page import SLOW, button
from playwright.sync_api import expect
from real_console import LABS, RealConsole, lab_command, three_nodes

from support import nodes, own_tools
from support.clusters import wait_until
from support.consoles import Requests
from support.learner import environment_of
from support.traffic import create_topic


@pytest.fixture
def page(new_page):
    made, errors = new_page(viewport={"width": 1366, "height": 768}), []
    made.on("pageerror", lambda error: errors.append(str(error)))
    yield made
    assert errors == []


def write(bootstrap, text, partition):
    producer = Producer({"bootstrap.servers": bootstrap})
    producer.produce("hello", text, partition=partition)
    assert producer.flush(60) == 0


def test_the_first_page_and_the_topics_show_what_the_broker_has(tmp_path, page, new_page):
    with (
        nodes.Kraftlab(tmp_path) as broker,
        RealConsole(tmp_path / "state", "--bootstrap", broker.bootstrap) as console,
    ):
        topics = new_page()
        topics.goto(f"{console.address}/t")
        expect(topics.get_by_text("No topics yet")).to_be_visible()
        page.goto(f"{console.address}/start")
        messages = page.get_by_role("list", name="Records").get_by_role("listitem")
        expect(page.get_by_text("Your first message creates this topic")).to_be_visible()
        create_topic(broker.bootstrap, "hello", assignment=[[1], [1]])
        expect(topics.get_by_role("link", name="hello")).to_be_visible()
        write(broker.bootstrap, "first", 0)
        expect(messages).to_have_text(["0first"])
        write(broker.bootstrap, "second", 1)
        page.reload()
        expect(messages).to_have_text(["0first", "0second"])
        expect(page.get_by_role("group", name="partition 1")).to_contain_text("second")
        button(page, "Read the topic").click()
        expect(page.get_by_role("region", name="Consumer").get_by_role("listitem")).to_have_text(["0first", "0second"])
        own_tools.check("kafka-topics", "--bootstrap-server", broker.bootstrap, "--delete", "--topic", "hello")
        expect(messages).to_have_count(0)
        expect(button(page, "Read the topic")).to_be_disabled()
        expect(topics.get_by_text("No topics yet")).to_be_visible()


@pytest.mark.timeout(600)
def test_the_quorum_is_drawn_as_it_is_after_each_kill(tmp_path, page):
    def kill_9(node):
        os.kill(int((tmp_path / f"cluster/{node}/pid").read_text().split()[0]), signal.SIGKILL)

    def quorum():
        return Requests(console.address).json("GET", "/api/cluster")["quorum"]

    def restart(node):
        words = [LABS, "cluster", "restart", str(node)]
        return subprocess.check_output(words, env=environment_of(tmp_path), text=True, timeout=240)

    with three_nodes(tmp_path) as console:
        old = wait_until(quorum, "the quorum has a leader")
        page.goto(f"{console.address}/cluster")
        news = page.get_by_role("region", name="What happened")
        expect(news).to_contain_text("epoch")
        kill_9(old["leader"])
        new = wait_until(lambda: (now := quorum()) and now["epoch"] > old["epoch"] and now, "another node leads")
        expect(news).to_contain_text(f"votes for node {new['leader']} in epoch {new['epoch']}")

        page.goto(f"{console.address}/quorum")
        status, roles = page.get_by_role("region", name="Status"), page.locator(".member .role")
        expect(status).to_contain_text(re.compile(rf"asking node (?!{old['leader']})\d.*LeaderId", re.S))
        for node in {1, 2, 3} - {old["leader"]}:
            kill_9(node)
        for _ in ("open", "reloaded"):
            expect(roles).to_have_text([re.compile("^was .*✕ dead")] * 3)
            expect(page.get_by_role("region", name="Quorum")).to_contain_text("The quorum is lost")
            expect(status).to_contain_text("No controller is running")
            page.reload()

        assert restart(1) == (
            "node 1 runs, and waits for a majority of the controllers. It cannot reach nodes 2, 3\n"
            "next: ./lab cluster restart 2\n"
        )
        assert restart(2) == "node 2 is up\n"
        expect(roles.filter(has_text=re.compile("^leader"))).to_have_count(1)


@pytest.mark.timeout(600)
def test_a_round_stops_when_a_second_node_dies(tmp_path, page):
    with three_nodes(tmp_path) as console:
        page.goto(f"{console.address}/quorum")
        guide = page.get_by_role("region", name="Experiment")
        button(guide, "Start the experiment").click()
        button(guide, "Skip the question").click(**SLOW)
        cut_off = button(guide, r"Cut off node \d")
        expect(cut_off).to_be_visible(**SLOW)
        cut = int(cut_off.inner_text()[-1])
        lab_command(tmp_path, "cluster", "cut", cut)  # a terminal does as well as the button
        expect(guide).to_contain_text("The other two are still a majority", **SLOW)
        other = min({1, 2, 3} - {cut})
        lab_command(tmp_path, "cluster", "kill", other)
        expect(guide).to_contain_text(f"Node {other} is dead. The round did not plan that")
        button(guide, "Repeat the round").click()
        button(guide, "Restore all nodes").click()
        expect(cut_off).to_have_attribute("aria-disabled", "false", **SLOW)

        page.goto(f"{console.address}/experiments")
        page.get_by_role("link", name="A leader dies").click()
        expect(guide).to_contain_text("The experiment needs two brokers and a separate controller")
