"""What the pages of topics and groups say and refuse, on the real console: "none" is not "unknown"."""

import json
import re
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from urllib.parse import quote

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from drill_steps import button
from playwright.sync_api import Dialog, Page, expect
from real_console import RealConsole, lab_command, three_nodes

from support import nodes, own_tools
from support.clusters import wait_until
from support.consoles import Requests
from support.registry import Registry, proto
from support.traffic import create_topic

NEW_YEAR_MS = 1_767_225_600_000  # 2026-01-01T00:00Z


class Shop(Requests):
    def __init__(self, address: str, bootstrap: str) -> None:
        super().__init__(address)
        self.bootstrap = bootstrap

    def write(self, topic: str, values: Iterable[str], partition: int = 0, first_ms: int = 0, step_ms: int = 0) -> None:
        producer = Producer({"bootstrap.servers": self.bootstrap, "queue.buffering.max.messages": 200_000})
        for number, value in enumerate(values):
            producer.produce(topic, value, partition=partition, timestamp=first_ms + number * step_ms)
        assert producer.flush(60) == 0

    def commit(self, group: str, topic: str, offset: int) -> None:
        consumer = Consumer({"bootstrap.servers": self.bootstrap, "group.id": group})
        consumer.commit(offsets=[TopicPartition(topic, 0, offset)], asynchronous=False)
        consumer.close()


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    settings = {"offsets.topic.num.partitions": 1, "log.retention.ms": -1}
    with (
        nodes.Kraftlab(tmp_path_factory.mktemp("broker"), settings) as node,
        RealConsole(node.folder / "state", "--bootstrap", node.bootstrap) as console,
    ):
        yield Shop(console.address, node.bootstrap)


@pytest.fixture
def page(new_page: Callable[..., Page], shop: Shop) -> Iterator[Page]:
    made, errors = new_page(base_url=shop.address, locale="en-US", timezone_id="UTC"), []
    made.on("pageerror", lambda error: errors.append(str(error)))
    yield made
    assert errors == []


def enter(page: Page, selector: str, text: str) -> None:
    page.locator(selector).first.fill(text)
    page.keyboard.press("Enter")


def question_after(page: Page, act: Callable[[], None]) -> str:
    """Returns the question that the action raises, and declines it."""
    questions = []

    def decline(dialog: Dialog) -> None:
        questions.append(dialog.message)
        dialog.dismiss()

    page.once("dialog", decline)
    with page.expect_event("dialog"):
        act()
    return questions[0]


def test_a_search_finds_what_the_page_shows_in_the_whole_partition(shop: Shop, page: Page) -> None:
    shop.create_topic("people")
    first = json.dumps({"id": 7, "name": "Иван", "price": "$9.99"})
    shop.write("people", [first, *(f'{{"id":{number}}}' for number in range(100, 60_099))])
    page.goto("/t/people")
    for wanted in ("Иван", "$9.99", '$.name = "Иван"', "$.name = 'Иван'", "$.id == 7"):
        enter(page, "[name=find]", "no such text")
        expect(page.get_by_text("Nothing found in 60,000 messages.")).to_be_visible()
        enter(page, "[name=find]", wanted)
        expect(page.get_by_text("1 match in 60,000 messages")).to_be_visible()
    enter(page, "[name=find]", "id")
    expect(page.get_by_text("50 matches; searched 50 of 60,000 offsets")).to_be_visible()
    enter(page, "[name=find]", "$.id > 5")
    expect(page.get_by_role("alert")).to_contain_text("is not a path to one value")


def test_pages_of_several_partitions_follow_each_other_in_time(shop: Shop, page: Page) -> None:
    shop.create_topic("ticks", partitions=2)
    shop.write("ticks", (f"fast {n}" for n in range(100)), 0, NEW_YEAR_MS, 1000)
    shop.write("ticks", (f"slow {n}" for n in range(20)), 1, NEW_YEAR_MS + 500, 5000)
    page.goto("/t/ticks")
    cells, times = page.locator("td.time"), list[str]()
    for count in (50, 50, 20):
        if times:
            page.get_by_role("link", name="older").click()
            expect(cells.last).not_to_have_text(times[-1])
        expect(cells).to_have_count(count)
        times += cells.all_inner_texts()
    assert times == sorted(set(times), reverse=True)
    assert times[-1] == "2026-01-01 00:00:00.000"
    page.get_by_role("link", name="newer").click()
    expect(cells).to_have_text(times[50:100])
    enter(page, "[name=time]", "2026-01-01T00:01:38")
    expect(page.locator("td.wide")).to_have_text(["fast 99", "fast 98"])
    enter(page, "[name=time]", "2026-01-02T00:00:01")
    expect(page.get_by_text("No message is from this time or later.")).to_be_visible()


def test_an_offset_is_found_in_its_partition_or_its_absence_is_explained(shop: Shop, page: Page) -> None:
    shop.create_topic("uneven", partitions=2)
    shop.write("uneven", ["only"])
    shop.write("uneven", "abcde", partition=1)
    page.goto("/t/uneven")
    enter(page, "[name=offset]", "3")
    expect(page).to_have_url(re.compile("/t/uneven/1/3$"))
    expect(page.locator("tr.chosen td.wide")).to_have_text("d")
    page.get_by_label("Partition of the offset").select_option("0")
    enter(page, "[name=offset]", "3")
    expect(page.get_by_text("Partition 0 has no message at offset 3. Its end offset is 1.")).to_be_visible()
    shop.create_topic("marked")
    shop.json("POST", "/api/topics/marked/transactions", {"transactional_id": "a", "value": "tea", "commit": True})
    page.goto("/t/marked/0/1")
    expect(page.get_by_text("the offset belongs to a transaction marker")).to_be_visible()


def test_bytes_and_repeated_headers_are_sent(shop: Shop, page: Page) -> None:
    shop.create_topic("raw")
    page.goto("/t/raw")
    button(page, "Send a message").click()
    page.get_by_label("Format of the key").select_option("base64")
    page.get_by_label("Format of the value").select_option("hex")
    page.locator("[name=headers]").fill("trace: a\nfrom: host:1\ntrace: b")
    page.locator("[name=value]").fill("00 ff 1")
    button(page, "JSON").click()  # Another view of the messages keeps the form.
    enter(page, "[name=key]", "/wE=")
    expect(page.get_by_role("alert")).to_contain_text("The text is not hex")
    page.locator("[name=value]").press("End")
    page.keyboard.type("a")
    page.keyboard.press("Control+Enter")
    expect(page).to_have_url(re.compile("/t/raw/0/0$"))
    consumer = Consumer({"bootstrap.servers": shop.bootstrap, "group.id": "unused"})
    consumer.assign([TopicPartition("raw", 0, 0)])
    record = consumer.poll(60)
    assert record is not None
    assert (record.key(), record.value()) == (b"\xff\x01", b"\x00\xff\x1a")
    assert record.headers() == [("trace", b"a"), ("from", b"host:1"), ("trace", b"b")]
    consumer.close()


@pytest.mark.parametrize(
    ("tool", "kind", "schema"),
    [
        ("json-schema", "JSON", {"type": "object", "properties": {"id": {"type": "integer"}}}),
        ("protobuf", "PROTOBUF", proto("message Order { int32 id = 1; }")),
    ],
    ids=["json", "protobuf"],
)
def test_a_message_fits_its_topics_schema(
    shop: Shop, page: Page, tmp_path: Path, tool: str, kind: str, schema: object
) -> None:
    shop.create_topic(tool)
    with Registry(shop.bootstrap, tmp_path) as registry:
        registry.register(f"{tool}-value", schema, kind)
        page.goto(f"/t/{tool}")
        button(page, "Send a message").click()
        page.locator("[name=value]").fill('{"id": "three"}')
        button(page, "Send").click()
        expect(page.get_by_role("alert")).to_contain_text("write JSON that fits")
        page.locator("[name=value]").fill('{"id": 3}')
        button(page, "Send").click()
        expect(page).to_have_url(re.compile("/0/0$"))
        options = f"--topic {tool} --from-beginning --max-messages 1 --property schema.registry.url={registry.url}"
        read = nodes.tool(f"kafka-{tool}-console-consumer", "--bootstrap-server", shop.bootstrap, *options.split())
    assert json.loads(read.stdout) == {"id": 3}


def test_a_change_that_removes_records_asks_with_their_number(shop: Shop, page: Page) -> None:
    shop.create_topic("kept")
    shop.write("kept", "abc", first_ms=NEW_YEAR_MS)
    shop.write("kept", "de")
    page.goto("/t/kept/config")
    for name, value, count in [
        ("retention.ms", "7", 5),
        ("retention.ms", "3600000", 3),
        ("retention.bytes", "1", 5),
        ("cleanup.policy", "compact", 5),
    ]:
        button(page, f"Edit {name}").click()
        page.locator("[name=wanted]").fill(value)
        question = question_after(page, lambda: button(page, "Save").click())
        assert question.startswith(f"Set {name} to {value}? This removes up to {count} records.")
        button(page, "Cancel").click()
    assert shop.json("GET", "/api/topics/kept")["config"].keys() <= {"min.insync.replicas"}
    button(page, "Edit retention.bytes").click()
    enter(page, "[name=wanted]", "1000000")
    expect(page.get_by_text("✓ retention.bytes is 1000000 now.")).to_be_visible()
    page.goto("/t/kept")
    question = question_after(page, lambda: button(page, "Delete the topic").click())
    assert question == "Delete the topic kept? This removes up to 5 records."


def test_an_internal_topic_is_not_deleted(shop: Shop, page: Page) -> None:
    shop.create_topic("some")
    shop.commit("staying", "some", 0)
    assert "--delete" in shop.json("DELETE", "/api/topics/__consumer_offsets", status=403)["next"]
    page.goto("/t/__consumer_offsets")
    expect(button(page, "Find")).to_be_visible()
    expect(button(page, "Delete the topic")).to_have_count(0)
    assert shop.json("GET", "/api/groups/staying")["offsets"]


def test_the_lag_admits_a_partition_without_a_commit(shop: Shop, page: Page) -> None:
    shop.create_topic("jobs", partitions=3)
    shop.write("jobs", "abcde")
    shop.write("jobs", "x" * 50, partition=1)
    shop.commit("partial", "jobs", 2)
    shop.commit("beyond", "jobs", 500)
    page.goto("/groups")
    expect(page.get_by_role("row", name="partial")).to_contain_text("3 to 53")
    expect(page.get_by_role("row", name="beyond")).to_contain_text("0 to 55")
    page.get_by_role("link", name="partial").click()
    summary = page.get_by_role("heading", name="Committed offsets", level=2)
    expect(summary).to_contain_text("at least 3 offsets behind · the lag of 1 partition is unknown")
    expect(page.get_by_role("row", name="jobs[1]")).to_contain_text("0 to 50no commit")
    page.goto("/groups/beyond")
    expect(page.get_by_role("row", name="jobs[0]")).to_contain_text("the commit is beyond the end")


@pytest.mark.parametrize("group", ["plain", "..", "a/b?c"])
def test_a_new_offset_stays_within_the_log(shop: Shop, page: Page, tmp_path: Path, group: str) -> None:
    topic = f"bounds-{len(group)}-{group.isalpha()}"
    shop.create_topic(topic)
    shop.write(topic, "x" * 20)
    shop.commit(group, topic, 10)
    deleted = tmp_path / "deleted.json"
    deleted.write_text(json.dumps({"version": 1, "partitions": [{"topic": topic, "partition": 0, "offset": 5}]}))
    own_tools.check("kafka-delete-records", "--bootstrap-server", shop.bootstrap, "--offset-json-file", str(deleted))
    page.goto("/groups")
    page.get_by_role("link", name=group, exact=True).click()
    enter(page, "[name=offset]", "21")
    expect(page.get_by_role("alert")).to_contain_text("give an offset from 5 to 20")
    assert shop.json("GET", f"/api/groups/-?id={quote(group)}")["offsets"][0]["committed"] == 10
    expect(button(page, "Set")).to_be_enabled()
    enter(page, "[name=offset]", "0")
    expect(page.get_by_text("is 5 now. The records before offset 5 were deleted.")).to_be_visible()
    button(page, "Preview").click()
    expect(page.get_by_role("cell", name="stays")).to_be_visible()


def test_what_a_dead_broker_has_is_unknown(tmp_path: Path, new_page: Callable[..., Page]) -> None:
    with three_nodes(tmp_path) as console:
        api = Requests(console.address)
        bootstrap = api.json("GET", "/api/console")["bootstrap"]
        shop = Shop(console.address, bootstrap)
        create_topic(bootstrap, "__consumer_offsets", assignment=[[3]])
        create_topic(bootstrap, "split", assignment=[[1], [3]])
        create_topic(bootstrap, "dark", assignment=[[3]])
        shop.write("dark", ["tea"])
        shop.commit("readers", "dark", 0)
        lab_command(tmp_path, "cluster", "kill", 3)
        wait_until(lambda: b'"end":null' in api.ask("GET", "/api/topics/dark").body, "the topic has no leader")
        page = new_page(base_url=console.address)
        page.goto("/t/dark")
        expect(page.get_by_text("are unknown, because no leader responds for them: 0.")).to_be_visible()
        expect(page.get_by_text("No messages here")).to_have_count(0)
        assert "an unknown number of records" in question_after(page, lambda: button(page, "Delete the topic").click())
        page.goto("/t/split?find=tea")
        expect(page.get_by_text("No match in the part that was searched.")).to_be_visible()
        page.goto("/groups")
        expect(page.get_by_text("Groups may be missing here")).to_be_visible()
        expect(page.get_by_text("No groups yet")).to_have_count(0)
