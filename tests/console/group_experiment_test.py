"""The consumer group experiment beside a real broker: librdkafka confirms every number of its picture."""

import collections
import json
import re
import time

import pytest
from confluent_kafka import Consumer, KafkaError, TopicPartition
from confluent_kafka.admin import AdminClient
from experiment_page import button, picture, take_round, task_state
from playwright.sync_api import expect
from real_console import RealConsole

from support import nodes
from support.clusters import wait_until
from support.consoles import Requests


class Experiment:
    def __init__(self, address, bootstrap):
        self.console, self.bootstrap = Requests(address), bootstrap

    def state(self):
        return self.console.json("GET", "/api/experiment")

    def execute(self, command, status=200, **body):
        return self.console.json("POST", f"/api/experiment/{command}", body, status=status)

    def processed_by_first(self):
        return sum(each["to"] - each["from"] for each in self.state()["consumers"][0]["processed"])

    def client(self, group):
        settings = {"group.id": group, "enable.auto.commit": False, "enable.partition.eof": True}
        return Consumer({"bootstrap.servers": self.bootstrap} | settings)

    def receipts(self, group):
        client, receipts = self.client("check"), []
        client.assign([TopicPartition(self.state()["receipts"], 0, 0)])
        while not (message := client.poll(60)).error():
            receipts.append(json.loads(message.value()))
        assert message.error().code() == KafkaError._PARTITION_EOF
        client.close()
        return [receipt for receipt in receipts if receipt["group"] == group]

    def check_owners(self, page):
        group, admin = f"{self.state()['topic']}-packing", AdminClient({"bootstrap.servers": self.bootstrap})
        members = admin.describe_consumer_groups([group])[group].result().members
        owners = sorted(
            (owned.partition, member.client_id[-1])
            for member in members
            for owned in member.assignment.topic_partitions
        )
        expect(page.locator("tbody td:first-of-type")).to_have_text([name for _, name in owners])
        return len(members), len(owners)

    def check_counts(self, page, name="packing"):
        """Finishes the run. Returns each partition's numbers, once the page shows the same."""
        topic = self.execute("finish")["topic"]
        wait_until(lambda: all(each["state"] != "running" for each in self.state()["consumers"]), "all have exited")
        receipts, client = self.receipts(f"{topic}-{name}"), self.client(f"{topic}-{name}")
        partitions = [TopicPartition(topic, index) for index in sorted(client.list_topics().topics[topic].partitions)]
        rows = []
        for commit in client.committed(partitions, 60):
            _, end = client.get_watermark_offsets(commit, 60)
            times = collections.Counter(each["offset"] for each in receipts if each["partition"] == commit.partition)
            assert sorted(times) == list(range(len(times))), "no order is skipped"
            offsets = {"end": end, "committed": commit.offset, "lag": end - commit.offset}
            rows.append(offsets | {"waiting": end - len(times), "twice": sum(count > 1 for count in times.values())})
        client.close()
        region = page.get_by_role("region", name=f"Group {name}")
        expect(region.locator("td.n")).to_have_text([f"{value:,}" for row in rows for value in row.values()])
        for consumer, count in collections.Counter(each["consumer"] for each in receipts).items():
            expect(card(region, consumer)).to_contain_text(f"processed {count:,} order")
        return rows


def card(within, consumer):
    return within.get_by_role("listitem", name=f"Consumer {consumer}")


@pytest.fixture(params=[nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)])
def experiment(request, tmp_path):
    with (
        request.param(tmp_path / "broker") as node,
        RealConsole(tmp_path / "state", "--bootstrap", node.bootstrap) as console,
    ):
        yield Experiment(console.address, node.bootstrap)


@pytest.fixture
def page(experiment, new_page):
    made, errors = new_page(), []
    made.on("pageerror", lambda error: errors.append(str(error)))
    made.goto(f"{experiment.console.address}/experiment")
    yield made
    assert errors == []


@pytest.mark.timeout(600)
@pytest.mark.long
def test_each_guided_round_shows_what_its_correct_prediction_says(experiment, page, new_page):
    add, live = "Add consumer D", new_page()  # a result keeps the picture of its moment, but another tab goes on
    live.goto(page.url)
    button(page, "Start the experiment").click()
    guide = take_round(page, "gets a quarter", [add])
    expect(guide).to_contain_text(re.compile("assigns whole partitions.*D got 0 partitions, and processed 0 orders"))
    assert experiment.check_owners(page) == (4, 3)

    button(page, "Next round").click()
    take_round(page, "processed twice", ["Stop consumer A", add, "Kill consumer B"])
    assert experiment.check_owners(page) == (2, 3)
    twice = [row["twice"] for row in experiment.check_counts(live)]
    assert twice[0] > 0 == twice[1] == twice[2]
    page.reload()
    expect(guide).to_contain_text(re.compile(f"and 0 orders were processed twice. The kill .* and {twice[0]} order"))
    expect(card(page, "C")).to_contain_text("owns partition")
    after_stop, after_kill = map(float, re.findall(r"paused the partition for (\S+) s", guide.inner_text()))
    assert after_stop < after_kill

    button(page, "Next round").click()
    take_round(page, "Skip the question", ["Make one key hot", add])
    expect(card(page, "D")).to_contain_text("idle")
    button(page, "Finish").click()
    expect(task_state(page)).to_contain_text(re.compile("Not yet: the topic has 3 partitions.* 3 of 4"))
    picture(page, "groups-ending")
    *others, hot = sorted(row["lag"] for row in experiment.check_counts(page))
    assert hot > sum(others)
    expect(task_state(page)).to_contain_text("Not yet: no consumers are running")
    experiment.execute("start", partitions=4, consumers=4, keys="many")
    expect(task_state(page)).to_contain_text(re.compile("Solved: .* 4 of 4"))


def test_a_change_from_outside_interrupts_the_round(experiment, page):
    button(page, "Start the experiment").click()
    for command, body, words in [("add", {"group": "billing"}, "added"), ("orders", {"keys": "hot"}, "changed")]:
        expect(card(page, "C")).to_be_visible()
        experiment.execute(command, **body)
        expect(page.get_by_role("region", name="Experiment")).to_contain_text(f"Something else has {words}")
        button(page, "Repeat the round").click()
        expect(button(page, "Repeat the round")).to_have_count(0)


@pytest.mark.long
def test_a_second_group_gets_every_order_while_a_slow_consumer_falls_behind(experiment, page):
    page.get_by_label("Partitions").select_option("1")
    button(page, "Start your own run").click()
    button(card(page, "A"), "Slow down").click()
    button(page, "Add a second group").click()
    expect(card(page, "B")).to_contain_text("owns partition 0")
    started, before = time.monotonic(), experiment.processed_by_first()
    wait_until(lambda: experiment.processed_by_first() >= before + 10, "the slow consumer processes")
    assert time.monotonic() - started > 2, "each order takes 250 ms"
    picture(page, "two-groups")
    button(card(page, "A"), "Stop").click()
    expect(card(page, "A")).to_contain_text("stopped")
    button(page, "Pause the orders").click()
    expect(button(page, "Resume the orders")).to_be_visible()
    expect(page.get_by_role("region", name="Group billing").locator("td.n").nth(2)).to_have_text("0")
    button(page, "Stop this run").click()
    [packing], [billing] = experiment.check_counts(page), experiment.check_counts(page, "billing")
    assert packing["lag"] > billing["lag"] == 0


def test_a_rejected_command_says_why_and_changes_nothing(experiment):
    plan = {"partitions": 2, "consumers": 10, "keys": "none"}
    assert "not running" in experiment.execute("add", 409, group="packing")["error"]
    assert "from 1 to 6" in experiment.execute("start", 400, **plan | {"partitions": 7})["error"]
    assert experiment.state() == {"state": "none"}
    experiment.execute("start", **plan)
    assert "at most 10" in experiment.execute("add", 409, group="billing")["error"]
    assert "name of a consumer" in experiment.execute("kill", 400, consumer=1)["error"]
    assert "many, hot, none" in experiment.execute("orders", 400, keys="cold", paused=True)["error"]
    assert "no command" in experiment.execute("restart", 404)["error"]
    state = experiment.state()
    assert (len(state["consumers"]), state["keys"], state["paused"]) == (10, "none", False)
