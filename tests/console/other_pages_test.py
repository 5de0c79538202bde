"""Groups, the cluster and the runs; and what all pages have in common."""

import re

import pytest
from playwright.sync_api import expect

from cluster_answers import cluster, node
from recordings import shared_partitions

GROUP = {
    "id": "billing", "state": "Stable", "type": "classic", "generation": None, "protocol": "range",
    "leader": None,
    "members": [{"id": "m-1", "client_id": "writer", "host": "/127.0.0.1", "instance_id": None,
                 "partitions": [["orders", 0]]}],
    "offsets": [{"topic": "orders", "partition": 0, "committed": 120, "end": 142, "lag": 22,
                 "lag_ms": 21_000, "member": "m-1"},
                {"topic": "orders", "partition": 1, "committed": None, "end": 7, "lag": None,
                 "lag_ms": None, "member": None}],
}
CLUSTER = cluster(node(1), node(2))


def test_group_shows_who_reads_what_and_how_far_it_is_behind(console):
    console.answers["/api/groups/billing"] = GROUP
    console.open("/groups/billing")
    row = console.page.get_by_role("row").filter(has_text="orders[0]")
    expect(row).to_contain_text("22")
    expect(row).to_contain_text("written 21.0 s ago")
    expect(row.get_by_role("link", name="120")).to_have_attribute("href", "/t/orders/0/120")
    expect(console.page.get_by_text("stop the members first")).to_be_visible()


def test_consumer_group_shows_epochs_and_how_its_partitions_moved(console):
    console.answers["/api/groups/readers"] = {
        "id": "readers", "state": "Reconciling", "type": "consumer", "generation": 3,
        "protocol": "uniform", "leader": None, "offsets": [],
        "members": [{"id": f"id-of-{client}", "client_id": client, "host": "/127.0.0.1",
                     "instance_id": None, "epoch": epoch, "partitions": partitions, "awaited": awaited}
                    for client, epoch, partitions, awaited in [
                        ("till", 2, [["orders", 0], ["orders", 1]], []),
                        ("shop", 3, [["orders", 2]], [["orders", 1]])]]}
    console.answers["/api/live/history"] = shared_partitions().message()
    console.open("/groups/readers")
    page = console.page
    expect(page.get_by_text("A rebalance stops only those that move")).to_be_visible()
    till = page.get_by_role("row").filter(has_text="id-of-till")
    expect(till).to_contain_text("2 → 3")
    shop = page.get_by_role("row").filter(has_text="id-of-shop")
    expect(shop).to_contain_text("orders 2 · waits for orders 1")
    expect(page.get_by_role("img", name="Who read each partition")).to_contain_text("orders[2]")
    expect(page.get_by_text("the last rebalance stopped 1 of 3 partitions, for up to 501 ms")).to_be_visible()
    expect(page.get_by_role("row").filter(has_text="shop gets orders[2]")).to_be_visible()


def test_offset_of_an_empty_group_is_reset(console):
    console.answers["/api/groups/billing"] = GROUP | {"state": "Empty", "members": []}
    console.answers["/api/groups/billing/offsets"] = {"offsets": [{"topic": "orders", "partition": 0, "offset": 3}]}
    console.open("/groups/billing")
    console.page.get_by_label("New offset of orders 0").fill("3")
    with console.page.expect_response("**/offsets"):
        console.page.keyboard.press("Enter")
    assert console.asked_with("POST") == [
        ("/api/groups/billing/offsets", '{"topic":"orders","partition":0,"offset":3}')]


def test_button_kills_a_node_and_names_the_command(console):
    console.answers["/api/cluster"] = CLUSTER
    console.answers["/api/cluster/kill"] = {"command": "./lab cluster kill 2", "output": "killed"}
    console.open("/cluster")
    card = console.page.get_by_role("region", name="Node 2")
    console.page.once("dialog", lambda dialog: dialog.accept())  # of two voters, one is no quorum
    card.get_by_role("button", name="Kill ./lab cluster kill 2").click()
    expect(console.page.get_by_role("status")).to_contain_text("./lab cluster kill 2")
    assert console.asked_with("POST") == [("/api/cluster/kill", '{"node":2}')]


def test_dead_node_keeps_its_partitions(console):
    dead = CLUSTER["brokers"][1] | {"alive": False, "state": "killed", "leads": 0, "answers": False}
    console.answers["/api/cluster"] = CLUSTER | {"brokers": [CLUSTER["brokers"][0], dead]}
    console.open("/cluster")
    card = console.page.get_by_role("region", name="Node 2")
    expect(card).to_contain_text("offline replica of 4 partitions")
    console.answers["/api/cluster"] = CLUSTER | {"cluster_id": "", "brokers": [dead | {"partitions": 0}]}
    console.open("/cluster")
    expect(card).to_contain_text("partitions unknown")


def test_page_recovers_when_the_cluster_answers_again(console):
    console.missing.add("/api/cluster")
    console.open("/cluster")
    expect(console.page.get_by_role("alert")).to_contain_text("there is no /api/cluster")
    console.answers["/api/cluster"] = CLUSTER
    expect(console.page.get_by_role("heading", name="Quorum")).to_be_visible()
    expect(console.page.get_by_role("alert")).to_have_count(0)


def test_a_part_of_the_page_that_does_not_arrive_is_reported(console):
    console.page.route("**/places/wire.mjs", lambda route: route.abort())
    console.open("/")
    expect(console.page.get_by_role("alert")).to_contain_text("reload the page")
    assert console.trouble.pop() == "Failed to load resource: net::ERR_FAILED"


def test_a_run_leads_to_its_page_and_to_its_lab(console):
    console.answers["/api/runs"] = {
        "labs": [], "runs": [{"id": "01-a", "lab": "01", "outcome": "PASS", "time_ms": 1_790_000_000_000,
                              "seed": 7}]}
    console.open("/runs")
    page = console.page
    expect(page.get_by_role("link", name="01-a")).to_have_attribute("href", "/run/01-a")
    expect(page.get_by_role("link", name="01", exact=True)).to_have_attribute("href", "/lab/01")


def test_all_pages_are_reached_with_the_keyboard(console):
    console.answers |= {"/api/topics": {"topics": []}, "/api/groups": {"groups": []},
                        "/api/cluster": CLUSTER, "/api/runs": {"labs": [], "runs": []}}
    console.open("/")
    page = console.page
    for key, path in (("2", "/t"), ("3", "/groups"), ("4", "/cluster"), ("5", "/runs"), ("1", "/")):
        page.keyboard.press(key)
        expect(page).to_have_url(re.compile(f"test{path}$"))
    page.keyboard.press("?")
    expect(page.get_by_role("dialog", name="Keyboard")).to_be_visible()
    page.keyboard.press("Escape")
    expect(page.get_by_role("dialog")).to_have_count(0)


def test_focus_is_seen_and_opens_what_it_is_on(console):
    console.answers |= {"/api/groups": {"groups": []}}
    console.open("/groups")
    page = console.page
    expect(page.get_by_text("No groups yet")).to_be_visible()
    page.keyboard.press("Tab")
    expect(page.get_by_role("link", name="kraftlab")).to_be_focused()
    expect(page.get_by_role("link", name="kraftlab")).to_have_css("outline-style", "solid")
    page.keyboard.press("Enter")
    expect(page).to_have_url(re.compile("test/start$"))


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_text_has_enough_contrast(console, scheme):
    """4.5 : 1 for the page's inks and for everybody's hue, on paper, raised and wash."""
    console.open("/")
    console.page.emulate_media(color_scheme=scheme)
    weakest = console.page.evaluate(CONTRASTS)
    assert weakest["contrast"] >= 4.5, weakest


CONTRASTS = """() => {
  const probe = document.body.appendChild(document.createElement('i'));
  const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  const luminance = (name, kind = '') => {
    probe.className = kind;
    probe.style.color = `var(${name})`;
    canvas.fillStyle = getComputedStyle(probe).color;
    canvas.fillRect(0, 0, 1, 1);
    const [r, g, b] = [...canvas.getImageData(0, 0, 1, 1).data].slice(0, 3).map((byte) => {
      const part = byte / 255;
      return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
    });
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const inks = [['--ink'], ['--ink2'], ['--ink3'], ['--accent'], ['--bad'],
                ...[0, 1, 2, 3, 4].map((hue) => ['--who', `by-${hue}`])];
  const found = inks.flatMap((ink) => ['--paper', '--raised', '--wash'].map((ground) => {
    const [low, high] = [luminance(...ink), luminance(ground)].sort((a, b) => a - b);
    return { ink: ink.join(' '), ground, contrast: (high + 0.05) / (low + 0.05) };
  }));
  probe.remove();
  return found.sort((a, b) => a.contrast - b.contrast)[0];
}"""
