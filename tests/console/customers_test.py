"""The Cluster page's customers beside real nodes: what its counts say is what a consumer of Kafka reads."""

import collections
import re

import pytest
from confluent_kafka import Consumer, TopicPartition
from playwright.sync_api import expect
from real_console import RealConsole, lab_command

from support import clusters, nodes
from support.clusters import wait_until
from support.consoles import Requests

pytestmark = pytest.mark.long


class Shop:
    def __init__(self, page, console, bootstrap):
        self.page, self.console, self.bootstrap = page, Requests(console.address), bootstrap
        self.region = page.get_by_role("region", name="Customers")
        page.goto(f"{console.address}/cluster")

    def tally(self):
        return self.console.json("GET", "/api/customers")

    def reads_more(self, count):
        before = self.tally()["read"]
        wait_until(lambda: self.tally()["read"] >= before + count, "the shop reads")

    def start(self, acks):
        self.region.get_by_label("acks").select_option(acks)
        self.region.get_by_role("button", name="Start customers").click()
        expect(self.region.get_by_role("button", name="Stop the customers")).to_be_visible()
        self.reads_more(50)

    def kill_leader(self):
        leader = self.tally()["leader"]
        self.region.get_by_role("button", name=f"Kill the leader of the orders, node {leader}").click()
        return leader

    def restart(self, node):
        self.page.get_by_role("region", name=f"Node {node}").get_by_role("button", name="Restart").click()

    def finish(self):
        """The counts of the page, once they agree with another client's reading."""
        self.region.get_by_role("button", name="Stop the customers").click()
        wait_until(lambda: self.tally()["state"] == "finished", "the counts are final")
        tally = self.tally()
        consumer = Consumer({"bootstrap.servers": self.bootstrap, "group.id": "check", "enable.partition.eof": True})
        consumer.assign([TopicPartition(tally["topic"], 0, 0)])
        read = collections.Counter()
        while not (message := consumer.poll(60)).error():
            read[message.value()] += 1
        consumer.close()
        assert (tally["refused"], tally["waiting"], tally["acknowledged"]) == (0, 0, tally["sent"])
        counts = [tally["sent"], 0, 0, tally["sent"] - len(read), read.total() - len(read), read.total()]
        expect(self.region.get_by_role("definition")).to_have_text([f"{count:,}" for count in counts])
        return tally

    def survive_a_kill(self, acks):
        self.start(acks)
        dead = self.kill_leader()
        wait_until(lambda: self.tally()["leader"] not in (dead, -1), "another node leads")
        self.reads_more(100)
        tally = self.finish()
        self.restart(dead)
        expect(self.page.get_by_role("heading", name="Cluster")).to_contain_text("1 partition, all in sync")
        return tally


class ComposedShop(Shop):
    """As in compose/two-brokers: the controller is a node of its own, and the console cannot kill."""

    def __init__(self, page, console, bootstrap, cluster):
        super().__init__(page, console, bootstrap)
        self.cluster = cluster

    def kill_leader(self):
        leader = self.tally()["leader"]
        expect(self.region).to_contain_text(f"Node {leader} leads. Kill it")
        self.cluster[leader].kill()
        return leader

    def restart(self, node):
        self.cluster[node].start()


@pytest.fixture
def shop(tmp_path, new_page):
    port = nodes.free_block(3)
    bootstrap = ",".join(f"127.0.0.1:{port + node}" for node in range(3))
    lab_command(tmp_path, "cluster", 3, "--port", port)
    try:
        with RealConsole(
            tmp_path, "--cluster", "--bootstrap", bootstrap, "--live", tmp_path / "cluster/live"
        ) as console:
            yield Shop(new_page(), console, bootstrap)
    finally:
        lab_command(tmp_path, "cluster", "reset")


@pytest.fixture
def composed_shop(tmp_path, new_page):
    kind = nodes.Kraftlab
    parts = {1: clusters.broker(kind), 2: clusters.broker(kind), 100: clusters.controller(kind)}
    with clusters.Cluster(tmp_path, parts) as cluster:
        bootstrap = f"{cluster[1].bootstrap},{cluster[2].bootstrap}"
        with RealConsole(tmp_path / "state", "--bootstrap", bootstrap) as console:
            yield ComposedShop(new_page(), console, bootstrap, cluster)


def test_a_killed_leader_loses_orders_with_acks_1_and_none_with_acks_all(shop):
    # A follower fetches once a second, and a kill in the moment after that loses nothing.
    assert any(shop.survive_a_kill("1")["lost"] > 0 for _ in range(4))
    expect(shop.region).to_contain_text(re.compile(r"acknowledged orders? \w+ gone.*With acks=1"))
    safe = shop.survive_a_kill("all")
    assert (safe["lost"], safe["repeated"]) == (0, 0)
    shop.page.reload()
    expect(shop.page.get_by_role("region", name="What happened")).to_contain_text(
        re.compile("is killed.*is killed.*leads customer-orders-1")
    )


def test_two_brokers_lose_orders_too_and_with_the_slow_failover_a_dead_node_stays_the_leader(composed_shop):
    shop = composed_shop
    assert any(shop.survive_a_kill("1")["lost"] > 0 for _ in range(4))
    assert shop.console.json("GET", "/api/failover") == {"slow": False}
    shop.region.get_by_label("slow failover").check()
    wait_until(lambda: shop.console.json("GET", "/api/failover")["slow"], "the switch is set")
    shop.start("all")
    dead = shop.kill_leader()
    wait_until(lambda: (now := shop.tally())["waiting"] > 200 or now["leader"] != dead, "orders wait")
    assert shop.tally()["leader"] == dead
    shop.reads_more(300)
    assert shop.finish()["lost"] == 0


def test_customers_that_cannot_start_say_why(shop):
    refused = shop.console.json("POST", "/api/customers/start", {"acks": "1", "replicas": 4}, status=400)
    assert "INVALID_REPLICATION_FACTOR" in refused["error"]
    shop.console.json("POST", "/api/customers/start", {"acks": 2, "replicas": 1}, status=400)
    assert shop.tally() == {"state": "none"}
