"""Schemas in the page, with a real broker and registry."""

import pytest
from playwright.sync_api import expect
from real_console import RealConsole

from support import nodes
from support.registry import Registry, record

MARKUP = "<b>note</b>"


@pytest.fixture
def page(new_page, node, tmp_path):
    trouble = []
    with (
        Registry(node.bootstrap, tmp_path) as registry,
        RealConsole(tmp_path / "state", "--bootstrap", node.bootstrap) as console,
    ):
        registry.register("orders-value", record(("id", "long"), ("old", "int", 0)))
        registry.register("orders-value", record(("id", "long"), ("note", "string", MARKUP)))
        made = new_page(base_url=console.address)
        made.on("pageerror", lambda error: trouble.append(str(error)))
        yield made
    assert trouble == []


def test_the_json_view_does_not_round_a_long(page, node):
    nodes.tool("kafka-topics.sh", "--bootstrap-server", node.bootstrap, "--create", "--topic", "orders")
    text = r'{ "id": 9007199254740993, "note": "n1 \\\" 2" }'
    page.goto("/t/orders")
    page.get_by_role("button", name="Send a message").click()
    expect(page.get_by_label("Format of the value")).to_have_value("orders-value")
    page.locator("textarea[name=value]").fill(text)
    page.get_by_role("button", name="Send", exact=True).click()
    expect(page.locator(".content").last).to_contain_text("note")
    page.goto("/t/orders/0/0?view=json")
    expect(page.locator(".content").last).to_have_text(text)


def test_a_message_is_sent_as_json_found_and_leads_to_what_its_version_changed(page, node):
    assert (
        nodes.tool("kafka-topics.sh", "--bootstrap-server", node.bootstrap, "--create", "--topic", "orders").returncode
        == 0
    )
    page.goto("/t/orders")
    page.get_by_role("button", name="Send a message").click()
    expect(page.get_by_label("Format of the value")).to_have_value("orders-value")
    for text in ('{"idd": 7}', '{"id": 7}'):
        page.locator("textarea[name=value]").fill(text)
        page.get_by_role("button", name="Send", exact=True).click()
        if "idd" in text:
            expect(page.get_by_role("alert")).to_contain_text("Order has no field idd")
    expect(page.locator(".content").last).to_have_text(f'{{"id":7,"note":"{MARKUP}"}}')
    page.get_by_role("link", name="version 2 of orders-value").click()
    expect(page.locator("ins")).to_be_visible()
    assert page.reload().status == 200
    expect(page.locator("ins")).to_have_text([f'{{"name": "note", "type": "string", "default": "{MARKUP}"}}'])
    expect(page.locator("del")).to_have_text(['{"name": "old", "type": "int", "default": 0}'])
    page.keyboard.press("7")
    expect(page.get_by_role("row").last).to_contain_text("orders-value AVRO22BACKWARD")
    page.goto("/t/orders?find=%24.id+%3D+7")
    expect(page.get_by_text("1 match in 1 message")).to_be_visible()
