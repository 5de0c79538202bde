"""The experiment "A leader dies" on real nodes, from ./lab up with one broker."""

import itertools
import re

import pytest
from experiment_page import SLOW, button, picture, take_round, take_steps, task_state, walk_to_end
from playwright.sync_api import expect

from support import nodes
from support.consoles import Requests
from support.lab_script import Lab

pytestmark = [pytest.mark.long, pytest.mark.timeout(900)]
KILL, COUNT = ["Kill node [12]"], ["Restart node [12]", "Stop and count"]


@pytest.fixture
def page(tmp_path, new_page):
    lab, errors = Lab(tmp_path), []
    made = new_page(locale="en-US")
    made.on("pageerror", lambda error: errors.append(str(error)))
    made.goto(re.findall(r"http://\S+", lab("up", "--port", str(nodes.free_block(3))).stdout)[0])
    expect(made.get_by_role("main")).to_be_visible()
    made.goto(f"{address_of(made)}/cluster?experiment")
    yield made
    lab("down")
    assert errors == []


def address_of(page):
    return page.evaluate("location.origin")


def test_each_round_changes_one_setting(page):
    console = Requests(address_of(page))
    console.json("POST", "/api/topics", {"name": "hello"})
    button(page, "Start two brokers").click()
    expect(button(page, "Start the experiment")).to_be_visible(**SLOW)
    expect(page.get_by_role("figure")).to_contain_text("One partition with two replicas")
    picture(page, "leader-terms")
    button(page, "Start the experiment").click()

    guide = take_round(page, "lost permanently", KILL + COUNT)
    tallies = [console.json("GET", "/api/customers")]
    expect(guide).to_contain_text(f"lost {tallies[0]['lost']} acknowledged")
    expect(guide).to_contain_text("Your prediction was correct" if tallies[0]["lost"] else "no prediction is marked")
    for prediction, accepted in [("new orders are accepted", r"[1-9]\d*"), ("keeps retrying", "0")]:
        button(guide, "Next round").click()
        take_round(page, prediction, KILL)
        expect(guide).to_contain_text("Your prediction was correct")
        expect(guide).to_contain_text(re.compile(f"lost 0 acknowledged.* has acknowledged {accepted} order"))
        expect(page.get_by_role("table")).to_contain_text("dead")
        rejection = re.compile(r"The leader has rejected [1-9]\d* requests? with NOT_ENOUGH_REPLICAS")
        expect(page.get_by_text(rejection)).to_have_count(int(accepted == "0"))
        button(guide, "See what follows").click()
        expect(take_steps(page, COUNT)).to_contain_text("lost 0 acknowledged")
        tallies.append(console.json("GET", "/api/customers"))
    settings = ("acks", "min_in_sync", "idempotent", "replicas", "slow_followers")
    changes = [[name for name in settings if one[name] != other[name]] for one, other in itertools.pairwise(tallies)]
    assert changes == [["acks"], ["min_in_sync"]]

    page.goto(f"{address_of(page)}/cluster")
    warnings = []
    page.once("dialog", lambda dialog: (warnings.append(dialog.message), dialog.dismiss()))
    page.get_by_title("./lab cluster kill 3").click()
    assert "loses the quorum" in warnings[0]
    button(page, "One broker").click()
    expect(button(page, "One broker")).to_have_attribute("aria-pressed", "true", **SLOW)
    expect(page.get_by_role("main")).to_contain_text("hello")
    page.goto(f"{address_of(page)}/lab/13")
    button(page, "Start the lab.*").click()
    expect(page.locator(".CodeMirror")).to_be_visible()  # the token is still valid


def test_the_blue_buttons_lead_to_the_task(page):
    walk_to_end(page)
    state = task_state(page)
    expect(state).to_contain_text("Not yet: you have not started any customers")
    page.get_by_role("combobox", name="acks").select_option("all")
    page.get_by_label("idempotent").check()
    button(page, "Start customers").click()
    expect(state).to_contain_text("has been the only leader so far")
    page.get_by_role("button", name="Kill the leader").click()
    expect(state).to_contain_text("Stop the customers to count", **SLOW)
    picture(page, "leader-ending")
    button(page, "Restore").click()
    button(page, "Stop the customers").click()
    expect(state).to_contain_text("Solved", **SLOW)
    expect(page.locator(".plain.strong")).to_have_count(1)
