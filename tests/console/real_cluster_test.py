"""The Cluster page and the charts beside real nodes, which die, hang and come back."""

import contextlib
import itertools
import re
import signal

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from playwright.sync_api import expect
from real_console import RealConsole, lab_command

from support import clusters, nodes, own_tools
from support.clusters import wait_until
from support.consoles import Console
from support.traffic import create_topic


def write(bootstrap, topic, records):
    producer = Producer({"bootstrap.servers": bootstrap, "acks": 1})
    for _ in range(records):
        producer.produce(topic, "a payment")
    assert producer.flush(60) == 0


def cells(page):
    return page.get_by_role("row").filter(has_text="payments[0]").get_by_role("cell")


def press(page, node, button):
    page.get_by_role("region", name=f"Node {node}").get_by_role("button", name=button).click()


@contextlib.contextmanager
def lab_cluster(folder, page):
    """Three nodes of ./lab cluster, their console in the page, and ten payments on nodes 1 and 2."""
    port = nodes.free_block(3)
    lab_command(folder, "cluster", 3, "--port", port)
    try:
        addresses = [f"127.0.0.1:{port + node}" for node in range(3)]
        create_topic(",".join(addresses), "payments", assignment=[[1, 2]], min_insync_replicas="2")
        write(addresses[0], "payments", 10)
        with RealConsole(
            folder, "--cluster", "--bootstrap", ",".join(addresses), "--live", str(folder / "cluster/live")
        ) as console:
            page.goto(f"{console.address}/cluster")
            expect(cells(page)).to_have_text(["leader end offset 10", "in sync end offset 10", ""])
            yield addresses
    finally:
        lab_command(folder, "cluster", "reset")


def test_kill_shows_the_election_and_the_catching_up(tmp_path, new_page):
    page = new_page()
    with lab_cluster(tmp_path, page) as addresses:
        expect(page.get_by_label("slow failover")).to_have_count(1)  # although the brokers do not list the setting
        press(page, 1, "Kill")
        expect(cells(page)).to_have_text(["✕ dead eligible · last seen at 10", "new leader end offset 10", ""])
        expect(page.get_by_role("region", name="Quorum")).to_contain_text(re.compile("Node [23] leads in epoch"))
        news = page.get_by_role("region", name="What happened")
        expect(news).to_contain_text(re.compile(r"Node 2 leads payments\[0\].*Node 1 is killed"))
        write(addresses[1], "payments", 5)
        expect(page.get_by_role("rowheader")).to_contain_text("acks=all is refused! 5 not committed")
        press(page, 1, "Restart")
        expect(cells(page).first).to_have_text("in sync end offset 15")
        expect(page.get_by_role("heading", name="Cluster")).to_contain_text("all in sync")
        expect(page.get_by_role("region", name="Node 1")).to_contain_text("✓ running")
        page.keyboard.press("1")
        expect(page.get_by_role("region", name="Conversation")).to_contain_text("Node 1 is killed")


@pytest.mark.long
def test_cut_off_leader_and_lost_quorum(tmp_path, new_page):
    page = new_page()
    with lab_cluster(tmp_path, page) as addresses:
        press(page, 1, "Cut off")
        expect(cells(page)).to_have_text(["! thinks it leads end offset 10", "new leader end offset 10", ""])
        write(addresses[1], "payments", 5)
        expect(page.get_by_role("region", name="Node 1")).to_contain_text("1 out of sync, 5 behind")
        page.once("dialog", lambda dialog: dialog.accept())  # this loses the quorum
        press(page, 3, "Pause")
        quorum = page.get_by_role("region", name="Quorum")
        expect(quorum).to_contain_text("The quorum is lost: it needs 2 of 3 voters, and has 1.")
        expect(cells(page).nth(1)).to_contain_text("leader end offset 15")
        page.get_by_role("button", name="Heal all").click()
        expect(quorum).to_contain_text("leads in epoch")
        expect(cells(page).first).to_contain_text("end offset 15")


@pytest.mark.long
def test_exercise_of_lab_13_leaves_no_leader_and_the_topic_can_still_be_configured(tmp_path, new_page):
    page = new_page()
    with lab_cluster(tmp_path, page) as addresses:
        page.get_by_role("link", name="payments[0]").click()
        page.get_by_role("link", name="Configuration").click()
        page.get_by_role("button", name="Edit min.insync.replicas").click()
        page.get_by_label("Value of").fill("1")
        page.keyboard.press("Enter")
        expect(page.get_by_role("status")).to_contain_text("min.insync.replicas is 1 now")
        page.get_by_role("link", name="Cluster").click()
        press(page, 2, "Pause")
        expect(page.get_by_role("rowheader")).to_contain_text("1 of 2 in sync")
        write(addresses[0], "payments", 1)
        expect(cells(page).first).to_contain_text("end offset 11")
        page.once("dialog", lambda dialog: dialog.accept())  # this loses the quorum
        press(page, 1, "Kill")
        press(page, 2, "Resume")
        expect(page.get_by_role("rowheader")).to_contain_text("no leader")
        expect(cells(page)).to_have_text(["✕ dead eligible · last seen at 11", "! out of sync end offset 10", ""])
        page.get_by_role("link", name="payments[0]").click()
        page.get_by_role("link", name="Configuration").click()
        page.get_by_role("button", name="Reset min.insync.replicas").click()
        expect(page.get_by_role("status")).to_contain_text("has its default again")


@pytest.mark.long
@pytest.mark.parametrize("kind", [nodes.Kraftlab, nodes.ApacheKafka])
def test_two_brokers_that_lab_did_not_start(tmp_path, new_page, kind):
    """As in compose/two-brokers, with a controller of its own. The broker that hangs is the bootstrap."""
    parts = {1: clusters.broker(kind), 2: clusters.broker(kind), 100: clusters.controller(kind)}
    page = new_page()
    with (
        clusters.Cluster(tmp_path, parts) as cluster,
        RealConsole(tmp_path / "state", "--bootstrap", cluster[1].bootstrap) as console,
    ):
        create_topic(cluster.bootstrap, "payments", assignment=[[1, 2]])
        write(cluster[1].bootstrap, "payments", 10)
        page.goto(f"{console.address}/cluster")
        expect(cells(page)).to_have_text(["leader end offset 10", "in sync end offset 10"])
        quorum = page.get_by_role("region", name="Quorum")
        expect(quorum).to_contain_text("Node 100 leads in epoch")
        cluster[1].process.send_signal(signal.SIGSTOP)
        try:
            expect(cells(page)).to_have_text(["✕ offline last seen at 10", "new leader end offset 10"])
            write(cluster[2].bootstrap, "payments", 5)
            expect(cells(page).last).to_contain_text("end offset 15")
            expect(page.get_by_role("figure")).to_contain_text("under-replicated: 1 now")
        finally:
            cluster[1].process.send_signal(signal.SIGCONT)
        expect(cells(page).first).to_have_text("in sync end offset 15")
        cluster[100].kill()
        expect(quorum).to_contain_text("No leader responds through the brokers")
        expect(cells(page).last).to_contain_text("leader end offset 15")
        cluster.kill()


@pytest.mark.long
def test_hundreds_of_partitions_come_in_pages(tmp_path, new_page):
    page = new_page()
    with (
        nodes.Kraftlab(tmp_path) as broker,
        RealConsole(tmp_path / "state", "--bootstrap", broker.bootstrap) as console,
    ):
        create_topic(broker.bootstrap, "many", assignment=[[1]] * 210)
        create_topic(broker.bootstrap, "payments", assignment=[[1]])
        page.goto(f"{console.address}/cluster")
        expect(page.get_by_text("1–50 of 211 partitions")).to_be_visible()
        page.get_by_role("button", name="Next").click()
        expect(page.get_by_role("rowheader").first).to_contain_text("many[50]")
        page.keyboard.press("/")
        page.keyboard.type("pay")
        expect(page.get_by_role("rowheader")).to_have_text(["payments[0] epoch 0"])
        page.get_by_label("under-replicated", exact=True).check()
        expect(page.get_by_text("No partition matches")).to_be_visible()
        expect(page).to_have_url(re.compile(r"/cluster\?topic=pay&under_replicated=1$"))


def test_charts_have_a_past_and_a_gap_while_the_broker_is_dead(tmp_path):
    def commit(offset):
        consumer.commit(offsets=[TopicPartition("payments", 0, offset)], asynchronous=False)

    def total(field):
        chart = console.json("GET", "/api/charts/topics/payments")
        spans = [(after - before) / 1000 for before, after in itertools.pairwise(chart["times"])]
        return round(sum((rate or 0) * span for rate, span in zip(chart["series"][field][1:], spans, strict=True)))

    def lags():
        return console.json("GET", "/api/charts/groups/billing")["series"]["lag"]

    with nodes.Kraftlab(tmp_path) as broker:
        create_topic(broker.bootstrap, "payments", assignment=[[1]])
        write(broker.bootstrap, "payments", 30)
        consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "billing"})
        commit(10)
        with Console(bootstrap=broker.bootstrap) as console:
            wait_until(lambda: 20 in lags(), "the first reading", interval=0.2)
            write(broker.bootstrap, "payments", 100)
            commit(70)
            consumer.close()
            wait_until(lambda: lags()[-1] == 60, "the next reading", interval=0.2)
            assert (total("in"), total("out")) == (100, 60)
            broker.kill()
            wait_until(lambda: lags()[-1] is None, "a gap", interval=0.2)
            assert console.json("GET", "/api/charts/cluster")["series"]["offline"][-2:] == [0, None]


@pytest.mark.long
def test_a_reassignment_is_drawn_as_it_proceeds(tmp_path, new_page):
    page = new_page()
    with lab_cluster(tmp_path, page) as addresses:
        lab_command(tmp_path, "cluster", "cut", 1, 3)  # so node 3 cannot copy
        plan = tmp_path / "plan.json"
        plan.write_text('{"version":1,"partitions":[{"topic":"payments","partition":0,"replicas":[1,3]}]}')
        move = ("--bootstrap-server", addresses[1], "--execute", "--reassignment-json-file", str(plan))
        own_tools.check("kafka-reassign-partitions", *move)
        expect(page.get_by_role("row").filter(has_text="payments[0]")).to_contain_text("moves from node 2 to 3")
        expect(cells(page)).to_contain_text(["leader", "leaves after the move", "moves here"])
        lab_command(tmp_path, "cluster", "heal")
        expect(cells(page)).to_have_text([re.compile("end offset 10"), "", re.compile("end offset 10")])
