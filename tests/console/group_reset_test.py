"""Resetting a whole group on its page, with the real console. The offsets are those of kafka-consumer-groups.sh."""

import datetime
from collections.abc import Callable, Iterator

import pytest
from confluent_kafka import Consumer, Producer
from playwright.sync_api import Locator, Page, expect
from real_console import RealConsole

from support import nodes, own_tools
from support.clusters import wait_until
from support.consoles import Requests

Offsets = dict[tuple[str, int], int]
NewPage = Callable[..., Page]

YESTERDAY = datetime.datetime.now(datetime.UTC).date() - datetime.timedelta(days=1)
NOON_MS = int(datetime.datetime.combine(YESTERDAY, datetime.time(12), datetime.UTC).timestamp() * 1000)
COMMITTED = {("orders", 0): 5, ("orders", 1): 1, ("refunds", 0): 0}


class Shop(Requests):
    """A console whose broker has `orders`, with three partitions, and the empty topic `refunds`."""

    def __init__(self, address: str, bootstrap: str) -> None:
        super().__init__(address)
        self.bootstrap = bootstrap
        self.create_topic("orders", partitions=3)
        self.create_topic("refunds")
        producer = Producer({"bootstrap.servers": bootstrap})
        for partition, minutes in enumerate([range(-3, 3), range(-9, -5), range(1, 3)]):
            for minute in minutes:
                producer.produce("orders", b"tea", partition=partition, timestamp=NOON_MS + minute * 60_000)
        assert producer.flush(60) == 0

    def new_group(self, group: str) -> None:
        offsets = [{"topic": topic, "partition": index, "offset": at} for (topic, index), at in COMMITTED.items()]
        path = f"/api/groups/{group}/offsets"
        wait_until(lambda: self.ask("POST", path, {"offsets": offsets}).status == 200, "the group's coordinator")

    def committed(self, group: str) -> Offsets:
        offsets = self.json("GET", f"/api/groups/{group}")["offsets"]
        return {(each["topic"], each["partition"]): each["committed"] for each in offsets}

    def plan_of_the_tool(self, group: str, *options: str) -> Offsets:
        reset = ("--bootstrap-server", self.bootstrap, "--group", group, "--reset-offsets", "--dry-run")
        rows = [line.split() for line in own_tools.check("kafka-consumer-groups", *reset, *options).splitlines()]
        return {(row[1], int(row[2])): int(row[3]) for row in rows if row[:1] == [group]}

    def open(self, page: Page, group: str) -> Locator:
        page.goto(f"{self.address}/groups/{group}")
        return page.get_by_role("region", name="Reset the group")


@pytest.fixture(scope="module", params=[nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)])
def shop(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    with (
        request.param(tmp_path_factory.mktemp("broker"), {"offsets.topic.num.partitions": 1}) as node,
        RealConsole(node.folder / "state", "--bootstrap", node.bootstrap) as console,
    ):
        yield Shop(console.address, node.bootstrap)


@pytest.mark.parametrize(
    ("query", "options", "expected"),
    [
        ("to=earliest", "--all-topics --to-earliest", [0, 0, 0]),
        ("to=latest", "--all-topics --to-latest", [6, 4, 0]),
        ("to=latest&topic=orders", "--topic orders --to-latest", [6, 4, 2]),
        ("to=time&at_ms={noon}&topic=orders", "--topic orders --to-datetime {day}T12:00:00.000Z", [3, 4, 0]),
        ("to=time&at_ms={after}", "--all-topics --to-datetime {day}T12:00:00.001Z", [4, 4, 0]),
    ],
)
def test_the_plan_is_that_of_the_tool(shop: Shop, query: str, options: str, expected: list[int]) -> None:
    shop.new_group("planned")
    plan = shop.json("GET", "/api/groups/planned/reset?" + query.format(noon=NOON_MS, after=NOON_MS + 1))
    offsets = {(each["topic"], each["partition"]): each["offset"] for each in plan["offsets"]}
    assert offsets == shop.plan_of_the_tool("planned", *options.format(day=YESTERDAY).split())
    assert list(offsets.values()) == expected
    assert shop.committed("planned") == COMMITTED
    shop.json("POST", "/api/groups/planned/offsets", plan)
    assert shop.committed("planned").items() >= offsets.items()
    own_tools.check("kafka-consumer-groups", "--bootstrap-server", shop.bootstrap, "--delete", "--group", "planned")


def test_a_preview_says_what_moves_and_the_button_commits_it(shop: Shop, new_page: NewPage) -> None:
    shop.new_group("billing")
    reset = shop.open(new_page(timezone_id="Asia/Dhaka"), "billing")
    reset.get_by_role("button", name="Preview").click()
    rows = reset.locator("tbody tr")
    expect(rows).to_have_text(
        ["orders[0]50reads 5 offsets again", "orders[1]10reads 1 offset again", "refunds[0]00stays"]
    )
    expect(reset).to_contain_text("These partitions have no committed offset: orders[2].")

    reset.get_by_label("Partitions to reset").select_option("orders")
    expect(rows).to_have_count(0)
    reset.get_by_label("New position").select_option("time")
    reset.get_by_label("in your time zone").fill(f"{YESTERDAY}T18:00")  # noon in UTC
    reset.get_by_role("button", name="Preview").click()
    expect(rows).to_have_text(
        ["orders[0]53reads 2 offsets again", "orders[1]14skips 3 offsets", "orders[2]–0gets its first offset"]
    )
    assert shop.committed("billing") == COMMITTED
    reset.get_by_role("button", name="Commit these offsets").click()
    expect(reset.get_by_role("status")).to_have_text("✓ Reset 3 partitions.")
    assert shop.committed("billing") == {("orders", 0): 3, ("orders", 1): 4, ("orders", 2): 0, ("refunds", 0): 0}


def test_a_group_with_a_member_is_not_reset(shop: Shop, new_page: NewPage) -> None:
    shop.new_group("active")
    page = new_page()
    reset = shop.open(page, "active")
    reset.get_by_role("button", name="Preview").click()
    expect(reset.get_by_role("table")).to_be_visible()
    plan = shop.json("GET", "/api/groups/active/reset?to=earliest")
    settings = {"group.id": "active", "group.protocol": "consumer", "enable.auto.commit": False}
    consumer = Consumer({"bootstrap.servers": shop.bootstrap, **settings})
    consumer.subscribe(["refunds"])
    wait_until(lambda: consumer.poll(0.1) or consumer.assignment(), "the member's assignment")
    expect(page.get_by_text("To reset an offset, stop the members first.")).to_be_visible()
    expect(reset).to_have_count(0)
    for refusal in (
        shop.json("GET", "/api/groups/active/reset?to=latest", status=409),
        shop.json("POST", "/api/groups/active/offsets", plan, status=409),
    ):
        assert "has active members" in refusal["error"]
        assert "stop its consumers" in refusal["next"]
    consumer.close()
    expect(reset.get_by_role("button", name="Preview")).to_be_visible()
    expect(reset.get_by_role("table")).to_have_count(0)
    assert shop.committed("active") == COMMITTED


def test_a_share_group_gets_new_start_offsets(shop: Shop) -> None:
    shop.new_group("first")  # its coordinator has loaded the one partition of __consumer_offsets
    reset = ("--group", "queue", "--reset-offsets", "--topic", "orders", "--to-latest", "--execute")
    own_tools.check("kafka-share-groups", "--bootstrap-server", shop.bootstrap, *reset)
    plan = shop.json("GET", f"/api/groups/queue/reset?to=time&at_ms={NOON_MS}")
    assert [(each["committed"], each["offset"]) for each in plan["offsets"]] == [(6, 3), (4, 4), (2, 0)]
    shop.json("POST", "/api/groups/queue/offsets", plan)
    assert shop.committed("queue") == {("orders", 0): 3, ("orders", 1): 4, ("orders", 2): 0}


def test_bad_input_is_refused_and_moves_nothing(shop: Shop) -> None:
    shop.new_group("kept")
    for query in ("", "to=yesterday", "to=time", "to=time&at_ms=-2", "to=time&at_ms=noon"):
        shop.json("GET", f"/api/groups/kept/reset?{query}", status=400)
    assert "absent" in shop.json("GET", "/api/groups/kept/reset?to=latest&topic=absent", status=404)["error"]
    assert "nobody" in shop.json("GET", "/api/groups/nobody/reset?to=latest", status=404)["error"]
    offsets: object
    for offsets in ([], "all", [7], [{"topic": "orders", "partition": 0, "offset": 0}, {"topic": "orders"}]):
        shop.json("POST", "/api/groups/kept/offsets", {"offsets": offsets}, status=400)
    assert shop.committed("kept") == COMMITTED
