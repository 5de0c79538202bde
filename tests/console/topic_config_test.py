"""A topic's configuration, its partitions and its binary records, on the real console and broker."""

from collections.abc import Callable

import pytest
from confluent_kafka import Producer
from playwright.sync_api import Page, expect
from real_console import RealConsole

from support import nodes
from support.consoles import Requests

MARKUP = "<img src=x onerror=alert(1)>"


@pytest.fixture(scope="module", params=[nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)])
def broker(request, tmp_path_factory):
    with request.param(tmp_path_factory.mktemp("broker"), {"log.segment.bytes": "10485760"}) as node:
        yield node


@pytest.fixture(scope="module")
def console(broker):
    with RealConsole(broker.folder / "state", "--bootstrap", broker.bootstrap) as started:
        started.api = Requests(started.address)
        yield started


def topic(console, name, **config):
    console.api.create_topic(name, config=config)
    return f"{console.address}/t/{name}"


def setting(page, name):
    return page.get_by_role("row").filter(has=page.get_by_role("rowheader", name=name, exact=True))


def test_the_topics_own_settings_are_listed_first(console, new_page):
    page = new_page()
    page.goto(topic(console, "ordered", **{"segment.ms": "3600000"}) + "/config")
    names = page.get_by_role("rowheader")
    expect(names.nth(1)).to_have_text("cleanup.policy")
    page.get_by_role("button", name="Reset").click()
    expect(setting(page, "segment.ms")).to_contain_text("built in")
    expect(page.get_by_role("button", name="Reset")).to_have_count(0)
    expect(names.first).to_have_text("segment.ms")


def test_setting_is_changed_and_reset_with_the_keyboard(console, new_page):
    page = new_page()
    page.goto(topic(console, "changed"))
    page.get_by_role("link", name="Configuration").click()
    expect(setting(page, "segment.bytes")).to_contain_text("10485760 (10.5 MB)server.propertieslog.segment.bytes")
    retention = setting(page, "retention.ms")
    expect(retention).to_contain_text("604800000 (7 days)built in")
    page.keyboard.press("/")
    page.keyboard.type("cleanup")
    expect(page.get_by_role("rowheader")).to_have_text(["cleanup.policy"])
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(page.get_by_label("Value of cleanup.policy")).to_be_focused()
    page.keyboard.type("compact\n")
    expect(setting(page, "cleanup.policy")).to_contain_text("compactthis topicdeletebuilt in")
    assert console.api.json("GET", "/api/topics/changed")["config"]["cleanup.policy"] == "compact"
    expect(page.get_by_role("button", name="Edit cleanup.policy")).to_be_focused()
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(setting(page, "cleanup.policy")).to_contain_text("deletebuilt in")
    expect(page.get_by_role("button", name="Reset")).to_have_count(0)
    assert "cleanup.policy" not in console.api.json("GET", "/api/topics/changed")["config"]


def test_refusal_is_shown_with_the_next_step_and_keeps_what_was_typed(console, new_page):
    page = new_page()
    page.goto(topic(console, "refusing", **{"retention.ms": "60000"}) + "/config")
    expect(setting(page, "retention.ms")).to_contain_text(
        "60000 (1 minute)this topic604800000 (7 days)built inlog.retention.hours=168"
    )
    page.get_by_role("button", name="Edit retention.ms", exact=True).click()
    field = page.get_by_label("Value of retention.ms")
    expect(field).to_have_value("60000")
    field.fill(MARKUP)
    field.press("Enter")
    for words in ("INVALID_CONFIG", MARKUP, "nothing was changed: correct the value"):
        expect(page.get_by_role("alert")).to_contain_text(words)
    expect(field).to_have_value(MARKUP)
    field.press("Escape")
    expect(page.get_by_role("alert")).to_have_count(0)


def test_the_editor_says_what_a_typed_value_means_before_it_is_saved(
    console: RealConsole, new_page: Callable[..., Page]
) -> None:
    page = new_page()
    page.goto(topic(console, "previewed") + "/config")
    for name, typed, meaning in [
        ("retention.ms", "240", "in milliseconds: less than a second"),
        ("retention.ms", "864000000", "in milliseconds: 10 days"),
        ("retention.ms", "100000000", "in milliseconds: ≈ 28 hours"),
        ("retention.ms", "-1", "in milliseconds: no limit"),
        ("retention.ms", "10d", "in milliseconds"),
        ("retention.bytes", "8", "in bytes"),
        ("retention.bytes", "8000000", "in bytes: 8.0 MB"),
    ]:
        page.get_by_role("button", name=f"Edit {name}", exact=True).click()
        page.get_by_label(f"Value of {name}").fill(typed)
        expect(page.locator("output")).to_have_text(meaning)
        page.keyboard.press("Escape")
    page.get_by_role("button", name="Edit segment.ms", exact=True).click()
    expect(page.locator("output")).to_have_text("in milliseconds: 7 days")


def test_partitions_are_added_after_a_warning_about_keys(console, new_page):
    page = new_page()
    page.goto(topic(console, "growing") + "/config")
    page.get_by_role("button", name="Add partitions").click()
    total = page.get_by_label("Partitions in total")
    expect(total).to_have_value("2")
    expect(page.get_by_text("keys will move to another partition")).to_be_visible()
    total.fill("5")
    total.press("Enter")
    expect(page.get_by_role("heading")).to_contain_text("5 partitions")
    refused = console.api.json("POST", "/api/topics/growing/partitions", {"partitions": 3}, status=400)
    assert "INVALID_PARTITIONS" in refused["error"] and "create a new topic" in refused["next"]
    assert refused["code"] == "INVALID_PARTITIONS"


@pytest.mark.parametrize(
    "what, body",
    [
        ("config", {}),
        ("config", {"config": []}),
        ("config", {"config": {"cleanup.policy": ["compact"]}}),
        ("config", {"config": {"no.such.setting": "1"}}),
        ("partitions", {}),
        ("partitions", {"partitions": "7"}),
        ("partitions", {"partitions": 0}),
    ],
)
def test_bad_changes_are_refused(console, what, body, request):
    name = f"bad-{request.node.callspec.indices['what']}"
    topic(console, name)
    assert console.api.json("POST", f"/api/topics/{name}/{what}", body, status=400)["error"]


def test_read_only_console_and_other_origins_change_nothing(broker, console, new_page):
    topic(console, "guarded")
    page = new_page()
    with RealConsole(broker.folder / "read-only", "--bootstrap", broker.bootstrap, "--read-only") as showing:
        page.goto(f"{showing.address}/t/guarded/config")
        expect(setting(page, "cleanup.policy")).to_contain_text("delete")
        expect(page.get_by_text("read-only")).to_be_visible()
        expect(page.get_by_role("main").get_by_role("button")).to_have_count(0)
        for what, body in ("config", {"config": {"retention.ms": 1}}), ("partitions", {"partitions": 2}):
            address = f"/api/topics/guarded/{what}"
            assert "--read-only" in Requests(showing.address).json("POST", address, body, status=403)["error"]
            assert console.api.ask("POST", address, body, Origin="http://elsewhere.test").status == 403
    after = console.api.json("GET", "/api/topics/guarded")
    assert "retention.ms" not in after["config"] and len(after["partitions"]) == 1


def test_binary_keys_and_values_are_shown_as_bytes(broker, console, new_page):
    address = topic(console, "bytes")
    producer = Producer({"bootstrap.servers": broker.bootstrap})
    for key, value in [((7).to_bytes(4, "big"), b"\xff\xfe" * 20), (None, b""), (b"", None), ("é", "two\nlines")]:
        producer.produce("bytes", key=key, value=value)
    assert producer.flush(60) == 0
    page = new_page()
    page.goto(address)
    expect(page.locator("td.key")).to_have_text(["é", "empty", "null", "binary 00 00 00 07"])
    expect(page.locator("td.wide")).to_have_text(
        ["two lines", "null", "empty", "binary " + "ff fe " * 6 + "… 40 bytes"]
    )
