"""The picture of a topic on its page, and the switch that starts retention and compaction."""

import time

import pytest
from confluent_kafka import Producer
from experiment_page import button, picture
from playwright.sync_api import expect
from real_console import RealConsole
from topics import Topic

from support import nodes, own_tools
from support.clusters import wait_until
from support.consoles import Requests
from support.traffic import create_topic

HOUR_MS = 3_600_000


def cells_of(page, partition):
    return page.get_by_role("group", name=f"partition {partition}", exact=True).get_by_role("listitem")


@pytest.fixture
def served(tmp_path):
    with nodes.Kraftlab(tmp_path) as node, RealConsole(tmp_path / "state", "--bootstrap", node.bootstrap) as console:
        yield node, Requests(console.address)


def test_a_long_log_shows_its_end_and_counts_the_rest(console):
    groups = [
        {"id": name, "offsets": {"0": offset}} for name, offset in zip("abcde", (3, 999, 1000, 1, 1), strict=True)
    ]
    Topic("orders", [[("k", f"v{at}") for at in range(1000)], *[[]] * 99], groups=groups).serve(console)
    console.open("/t/orders")
    page, cells = console.page, cells_of(console.page, 0)
    expect(cells.last).to_have_text("999kv999")
    expect(page.locator(".fold")).to_have_text(f"{1000 - cells.count()} earlier offsets")
    expect(page.locator(".mark span")).to_have_text(
        ["a committed 3, lag 997", "b committed 999, lag 1", "c committed 1,000, lag 0", "2 more groups"]
    )
    flag, last = page.locator(".mark i").nth(1).bounding_box(), cells.last.bounding_box()
    assert flag["x"] < last["x"] < flag["x"] + flag["width"]
    expect(page.locator(".log-row")).to_have_count(6)
    picture(page, "long-log")
    page.get_by_role("link", name="99", exact=True).click()
    expect(page.locator(".log-row")).to_have_text(["partition 99end offset 0no records"])


def test_a_record_that_scrolls_out_of_the_picture_is_not_called_removed(console):
    records = [("k", "old")]
    Topic("orders", [records]).serve(console)
    console.open("/t/orders")
    expect(cells_of(console.page, 0)).to_have_text(["0kold"])
    records += [(None, {"base64": "/wA=", "size": 2})] * 30
    expect(cells_of(console.page, 0).last).to_have_text("30ff 00")
    expect(console.page.locator(".removed")).to_have_count(0)


def test_an_open_transaction_hides_what_follows_and_the_topic_can_be_deleted(served, new_page):
    node, console = served
    create_topic(node.bootstrap, "orders", assignment=[[1]])
    console.json("POST", "/api/topics/orders/transactions", {"transactional_id": "a", "value": "tea", "commit": False})
    console.json("POST", "/api/topics/orders/records", {"value": "rice"})
    assert console.json("GET", "/api/topics/orders/records?from=0&isolation=read_committed")["records"] == []
    page = new_page()
    page.goto(f"{console.address}/t/orders")
    expect(cells_of(page, 0)).to_have_text(["0teastill open", "1rice"])
    expect(page.locator(".mark span")).to_have_text(["last stable offset 0"])
    page.on("dialog", lambda dialog: dialog.accept())
    button(page, "Delete the topic").click()
    wait_until(lambda: page.title() and "orders" not in str(console.json("GET", "/api/topics?names")), "it is gone")


@pytest.mark.parametrize("policy", ["delete", "compact"])
def test_the_switch_cleans_one_topic_once(tmp_path, policy):
    never = dict.fromkeys(("log.initial.task.delay.ms", "log.cleaner.backoff.ms"), str(HOUR_MS))
    with nodes.Kraftlab(tmp_path, never) as node, RealConsole(tmp_path / "s", "--bootstrap", node.bootstrap) as running:
        console, producer = Requests(running.address), Producer({"bootstrap.servers": node.bootstrap})

        def write(topic, *ages):
            for hours in ages:
                producer.produce(topic, "v", "k", timestamp=int(time.time() * 1000 - hours * HOUR_MS))
                assert producer.flush(60) == 0

        def first_offset(topic):
            return min(one["offset"] for one in console.json("GET", f"/api/topics/{topic}/records")["records"])

        def clean(topic):
            console.json("POST", f"/api/topics/{topic}/cleanup", {})
            wait_until(lambda: first_offset(topic) > 0, f"{topic} has lost its first record")

        for topic in ("asked", "other", "later"):
            settings = (f"cleanup.policy={policy}", "segment.ms=60000", f"retention.ms={HOUR_MS}")
            own_tools.create_topic(node.bootstrap, topic, *own_tools.properties(*settings, option="--config"))
            write(topic, 9, 9, 8, 0)
        clean("asked")
        cleaned = first_offset("asked")
        write("asked", 0, -0.5)
        clean("later")
        assert (first_offset("asked"), first_offset("other")) == (cleaned, 0)
