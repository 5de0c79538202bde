"""The Cluster page and the charts, with chosen answers. real_cluster_test.py has real nodes."""

import re

from cluster_answers import chart, cluster, dead, node, partition, replica
from playwright.sync_api import expect
from topics import Topic

MARKUP = "<script>document.title='broken'</script>"


def cells(page, place="payments[0]"):
    return page.get_by_role("row").filter(has_text=place).get_by_role("cell")


def test_failover_is_shown_step_by_step(console):
    def now(*replicas, leader, first=None, **fields):
        console.answers["/api/cluster"] = cluster(
            first or node(1), node(2), node(3), shown=[partition(leader, *replicas, **fields)]
        )

    page = console.page
    now(replica(1, 100), replica(2, 97, 3), leader=1)
    console.open("/cluster")
    expect(cells(page)).to_have_text(["leader end offset 100", "in sync 3 behind", ""])
    now(replica(1, 100, None), replica(2, 100, None), leader=1, first=dead(1))
    expect(cells(page).first).to_have_text("✕ dead still the leader · last seen at 100")
    expect(page.get_by_role("region", name="Quorum")).to_contain_text("the voters are electing one")
    now(
        replica(1, 100, None, in_sync=False),
        replica(2, 400),
        leader=2,
        first=dead(1),
        min_in_sync=2,
        high_watermark=100,
    )
    expect(cells(page).nth(1)).to_have_text("new leader end offset 400")
    expect(page.get_by_role("rowheader")).to_contain_text("1 of 2 in sync✕ acks=all is refused! 300 not committed")
    expect(cells(page).first.locator("i")).to_have_attribute("style", "width: 75%;")
    now(replica(1, 250, 150, in_sync=False), replica(2, 400), leader=2)
    expect(cells(page).first).to_have_text("! catching up 150 behind")
    expect(cells(page).first).to_have_text("! out of sync 150 behind")  # it has stopped growing


def test_a_cut_off_replica_is_not_called_in_sync(console):
    shown = [partition(1, replica(1, 300), replica(2, 12, 288))]
    console.answers["/api/cluster"] = cluster(node(1), node(2, state="cut"), node(3), shown=shown)
    console.open("/cluster")
    expect(cells(console.page).nth(1)).to_have_text("! still in the ISR 288 behind")
    expect(console.page.get_by_role("heading", name="Cluster")).to_contain_text(
        "! 1 partition; node 2 is out of reach, but still in the ISR"
    )


def test_lost_quorum_and_cut_links_are_named(console):
    console.answers["/api/cluster"] = cluster(node(1), node(2), dead(3), cuts=[(1, 2)], quorum=None)
    console.open("/cluster")
    expect(console.page.get_by_role("region", name="Quorum")).to_contain_text(
        "The quorum is lost: it needs 2 of 3 voters, and has 1."
    )
    for number, words in enumerate(["✕ cut from 2", "✕ cut from 1", "✕ dead"], 1):
        expect(console.page.get_by_role("region", name=f"Node {number}")).to_contain_text(words)


def test_silent_brokers_are_not_taken_for_an_election(console):
    quorum = console.page.get_by_role("region", name="Quorum")
    controller = node(3, roles="controller")
    brokers = [dead(number) | {"roles": "broker"} for number in (1, 2)]
    console.answers["/api/cluster"] = cluster(*brokers, controller, quorum=None, cluster_id="")
    console.open("/cluster")
    expect(quorum).to_contain_text("The console reaches no broker, so it cannot ask who leads the quorum.")
    console.answers["/api/cluster"] = cluster(brokers[0], node(2, roles="broker"), controller, quorum=None)
    expect(quorum).to_contain_text("No leader responds through the brokers.")
    expect(quorum).not_to_contain_text(re.compile("electing|Without an active controller"))


def test_a_move_has_no_percentage_while_the_leaders_log_end_is_unknown(console):
    moving = replica(2, 30, None, in_sync=False, adding=True)
    console.answers["/api/cluster"] = cluster(dead(1), node(2), shown=[partition(1, replica(1, None, None), moving)])
    console.open("/cluster")
    expect(cells(console.page).nth(1)).to_have_text("→ moves here end offset 30")


def test_quorum_that_may_not_be_described_is_not_called_lost(console):
    console.answers["/api/cluster"] = cluster(
        node(1, rack=MARKUP),
        commands=False,
        quorum=None,
        shown=[partition(1, replica(1, 1), topic=MARKUP)],
        quorum_hidden={"error": "quorum: CLUSTER_AUTHORIZATION_FAILED", "next": "log in as another one"},
    )
    console.open("/cluster")
    page = console.page
    expect(page.get_by_role("region", name="Quorum")).to_contain_text(
        "The console has no access. quorum: CLUSTER_AUTHORIZATION_FAILED log in as another one"
    )
    expect(page.get_by_role("button", name="Kill")).to_have_count(0)
    expect(page.get_by_text(MARKUP)).to_have_count(2)
    assert "broken" not in page.title()


def test_nodes_and_links_are_ordered_with_the_keyboard(console):
    console.answers |= {
        "/api/cluster": cluster(node(1), node(2), node(3)),
        "/api/cluster/kill": {"command": "./lab cluster kill 2", "output": ""},
        "/api/cluster/revive": {"command": "./lab cluster restart 2", "output": "node 2 is up"},
        "/api/cluster/cut": {"command": "./lab cluster cut 1 3", "output": "1-3"},
    }
    console.open("/cluster")
    page = console.page
    page.get_by_label("Link").focus()
    for key in ("ArrowDown", "Tab", "Enter"):
        page.keyboard.press(key)
    expect(page.get_by_role("status")).to_have_text("$ ./lab cluster cut 1 3 → 1-3")
    page.get_by_role("button", name="Kill ./lab cluster kill 2").focus()
    page.keyboard.press("Enter")
    console.answers["/api/cluster"] = cluster(node(1), dead(2), node(3))
    expect(page.get_by_role("button", name="Restart")).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.get_by_role("status")).to_contain_text("node 2 is up")
    assert console.asked_with("POST") == [
        ("/api/cluster/cut", '{"node":1,"other":3}'),
        ("/api/cluster/kill", '{"node":2}'),
        ("/api/cluster/revive", '{"node":2}'),
    ]


def test_nine_nodes_fit_a_narrow_window_and_read_only_has_no_orders(console):
    console.answers["/api/console"]["read_only"] = True
    console.answers["/api/cluster"] = cluster(
        *map(node, range(1, 10)), shown=[partition(9, replica(9, 1_234_567), replica(1, 7, 1_234_560))]
    )
    console.page.set_viewport_size({"width": 900, "height": 800})
    console.open("/cluster")
    expect(console.page.get_by_text("read-only")).to_be_visible()
    expect(console.page.get_by_role("region", name="Node 9")).to_be_in_viewport(ratio=1)
    box = cells(console.page).last.bounding_box()
    assert box["x"] + box["width"] <= 900
    expect(console.page.get_by_role("main").get_by_role("button")).to_have_text(["Legend"])


def test_chart_leaves_a_gap_open_and_has_its_numbers_as_text(console):
    Topic("orders", [[(None, "first")]]).serve(console)
    console.answers["/api/charts/topics/orders"] = chart(
        **{"in": [None, 10, 1500, None, None, 0, 2.5], "out": [None, 0, 0, 0, 0, 0, None]}
    )
    console.open("/t/orders")
    figure = console.page.get_by_role("figure", name="Offsets a second")
    expect(figure).to_contain_text("written: 2.5 now, at most 1,500")
    expect(figure).to_contain_text("committed by groups: unknown now, at most 0")
    expect(figure.get_by_role("img", name="with 1 gap")).to_be_visible()
    before, after = (line.bounding_box() for line in figure.locator(".of-in").all())
    assert after["x"] - (before["x"] + before["width"]) > 50  # ten seconds of two minutes
    figure.get_by_text("What this counts").focus()
    console.page.keyboard.press("Enter")
    expect(figure).to_contain_text("growth of the high watermarks")
    expect(figure.locator("tbody td:nth-child(2)")).to_have_text(
        ["2.5", "0", "unknown", "unknown", "1,500", "10", "unknown"]
    )


def test_group_has_a_chart_of_its_lag(console):
    console.answers["/api/groups/a b"] = {
        "id": "a b",
        "state": "Empty",
        "type": "classic",
        "generation": None,
        "protocol": "",
        "leader": None,
        "members": [],
        "offsets": [],
    }
    console.answers["/api/charts/groups/a b"] = chart(lag=[40, 22])
    console.open("/groups/a%20b")
    expect(console.page.get_by_role("figure", name="Lag")).to_contain_text(re.compile("22 now, at most 40"))
