"""The Wire page's replicas when nobody records that a broker was killed, as in Docker."""

import pytest
from playwright.sync_api import expect
from recordings import Recording

PARTITION = {"topic": "payments", "partition": 0}


def ask(made, node, api, request, response):
    made.wait(100)
    made.exchange(api, request, response)
    made.entries[-1]["node"] = node
    made.wait(100)


def elect(made, leader, epoch, isr):
    made.event(event="leader", node=leader, leader=leader, epoch=epoch, isr=isr, **PARTITION)
    made.mark(f"node {leader} leads", icon="leader")


@pytest.fixture
def made():
    """Node 1 has a record. Node 2 has recorded nothing about its own log."""
    made = Recording()
    made.event(event="layout", topic_id="first", **PARTITION)
    elect(made, 1, 0, [1, 2])
    made.produce(["hello"])
    for entry in made.entries:
        entry["node"] = 1
    ask(made, 2, "Metadata", {}, {"brokers": [{"node_id": 1}, {"node_id": 2}]})
    return made


def replica(console, made, node):
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    return console.page.get_by_role("region", name="State at the cursor").locator(".rail", has_text=f"node {node}")


def test_a_killed_follower_is_offline_and_has_what_it_fetched(console, made):
    topics = [{"topic": "payments", "partitions": [{"partition": 0, "fetch_offset": 1, "current_leader_epoch": 0}]}]
    ask(made, 1, "Fetch", {"replica_id": 2, "topics": topics}, {})
    elect(made, 1, 0, [1])
    expect(replica(console, made, 2)).to_contain_text("follower")
    ask(made, 1, "Metadata", {}, {"brokers": [{"node_id": 1}]})
    killed = replica(console, made, 2)
    expect(killed).to_contain_text("✕ offline")
    expect(killed.get_by_role("img", name="log end offset 1,")).to_be_visible()


def test_a_topic_that_is_created_again_has_its_new_leader(console, made):
    elect(made, 2, 1, [2])
    made.wait(100)
    made.event(event="layout", node=1, topic_id="second", **PARTITION)
    elect(made, 1, 0, [1, 2])
    made.event(event="log", node=1, log_end=1, high_watermark=0, **PARTITION)
    expect(replica(console, made, 1)).to_contain_text("leader")
