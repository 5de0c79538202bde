"""The page on the real console, beside a real broker: what a person does with it."""

import re
import shutil
import subprocess
import time

import pytest
from confluent_kafka import Producer
from playwright.sync_api import expect

from support import nodes
from support.clusters import wait_until
from support.members import Member
from real_console import RealConsole

MARKUP = "<script>document.title='broken'</script>"


@pytest.fixture(scope="module")
def broker(tmp_path_factory):
    folder = tmp_path_factory.mktemp("broker")
    with nodes.Kraftlab(folder, {"kraftlab.live.path": str(folder / "live")}) as node:
        yield node


@pytest.fixture(scope="module")
def console(broker):
    with RealConsole(broker.folder / "state", "--bootstrap", broker.bootstrap,
                     "--live", str(broker.folder / "live")) as started:
        yield started


@pytest.fixture
def page(new_page):
    """The test fails if a script of the page failed."""
    trouble = []
    made = new_page()
    made.on("pageerror", lambda error: trouble.append(str(error)))
    yield made
    assert trouble == []


def write(broker, topic, key, value, **config):
    producer = Producer({"bootstrap.servers": broker.bootstrap, **config})
    producer.produce(topic, key=key, value=value)
    assert producer.flush(60) == 0


def live(page, console):
    page.goto(console.address)
    expect(page.get_by_text("● live")).to_be_visible()


def test_record_sent_with_kcat_appears(broker, console, page, record_property):
    """On a machine that is not busy it takes less than 200 ms; the report has the figure."""
    if shutil.which("kcat") is None:
        pytest.skip("kcat is not installed")
    live(page, console)
    subprocess.run(["kcat", "-P", "-b", broker.bootstrap, "-t", "letters"], text=True,
                   input="the first\n", check=True, timeout=60)
    expect(page.get_by_role("region", name="Conversation")).to_contain_text("Produce letters[0]")
    # The topic exists now, and the next record is only one request.
    page.evaluate("""() => { window.seen = new Promise((done) => {
      const look = () => (document.body.textContent.includes('the second')
        ? done(Date.now()) : requestAnimationFrame(look));
      look();
    }); }""")
    kcat = subprocess.Popen(["kcat", "-P", "-b", broker.bootstrap, "-t", "letters"], text=True,
                            stdin=subprocess.PIPE)
    sent = time.time() * 1000
    kcat.communicate("the second\n", timeout=60)
    expect(page.get_by_role("region", name="State at the cursor")).to_contain_text("the second")
    seen = page.evaluate("window.seen")
    record_property("milliseconds until a record is seen", round(seen - sent))
    print(f"seen after {seen - sent:.0f} ms, with kcat's own start")


def test_rows_keep_partitions_apart_and_show_a_first_error(broker, console, page):
    nodes.tool("kafka-topics.sh", "--bootstrap-server", broker.bootstrap, "--create", "--topic", "fold",
               "--partitions", "2", check=True)
    live(page, console)
    producer = Producer({"bootstrap.servers": broker.bootstrap, "linger.ms": 1000})
    producer.list_topics("fold", 60)
    for partition in (0, 0, 0, 1):
        producer.produce("fold", "x", partition=partition)
    assert producer.flush(60) == 0
    producer.list_topics("no spaces", 60)
    rows = page.locator(".row")
    expect(rows.filter(has_text="fold[0]").last).to_contain_text(re.compile("3 records.*stored at 0–2$"))
    expect(rows.filter(has_text="fold[1]").last).to_contain_text(re.compile("1 record.*stored at 0$"))
    expect(rows.filter(has_text="about no spaces").last).to_contain_text("INVALID_TOPIC_EXCEPTION")


def test_a_topic_that_was_deleted_long_ago_is_not_drawn(tmp_path, page):
    with nodes.Kraftlab(tmp_path, {"kraftlab.live.path": str(tmp_path / "live")}) as node:
        write(node, "former", "k", "old")
        nodes.tool("kafka-topics.sh", "--bootstrap-server", node.bootstrap, "--delete", "--topic", "former", check=True)
        producer = Producer({"bootstrap.servers": node.bootstrap, "batch.num.messages": 1})
        for _ in range(2000):  # more requests than a new page gets
            producer.produce("present", "x")
        assert producer.flush(60) == 0
        with RealConsole(tmp_path / "state", "--bootstrap", node.bootstrap, "--live", str(tmp_path / "live")) as console:
            live(page, console)
            assert page.request.get(f"{console.address}/api/live/history").json()["skipped"] > 0
            state = page.get_by_role("region", name="State at the cursor")
            expect(state).to_contain_text("present")
            expect(state).not_to_contain_text("former")


def test_markup_from_clients_stays_text(broker, console, page):
    live(page, console)
    write(broker, "markup", MARKUP, MARKUP, **{"client.id": MARKUP})
    talk = page.get_by_role("region", name="Conversation")
    expect(talk).to_contain_text("Produce markup[0]")
    expect(talk).to_contain_text(MARKUP)  # the client's name
    expect(page.get_by_role("region", name="State at the cursor")).to_contain_text(MARKUP)
    page.goto(f"{console.address}/t/markup/0/0")
    expect(page.get_by_text(MARKUP).first).to_be_visible()
    page.goto(f"{console.address}/t/%3Cscript%3E")
    expect(page.get_by_role("heading", name="<script>").or_(page.get_by_role("alert"))).to_be_visible()
    assert "broken" not in page.title()


def test_record_leads_to_its_request_with_the_keyboard_only(broker, console, page):
    write(broker, "journey", "k", "value of the journey")
    page.goto(console.address)
    expect(page.get_by_text("● live")).to_be_visible()
    page.keyboard.press("2")
    expect(page.get_by_role("link", name="journey")).to_be_visible()
    page.keyboard.press("/")
    page.keyboard.type("journey")
    press_until_focused(page, page.get_by_role("link", name="journey"))
    page.keyboard.press("Enter")
    expect(page.get_by_role("table").get_by_text("value of the journey")).to_be_visible()
    press_until_focused(page, page.get_by_role("link", name="Produce"))
    page.keyboard.press("Enter")
    expect(page.locator(".beat.here")).to_contain_text("Produce journey[0]")


def press_until_focused(page, target):
    for _ in range(40):
        page.keyboard.press("Tab")
        if target.evaluate("(element) => element === document.activeElement"):
            return
    raise AssertionError(f"Tab does not reach {target}")


def test_classic_group_shows_its_generation(broker, console, page):
    write(broker, "letters", None, "a")
    member = Member(broker, "readers", "letters", "reader")
    wait_until(lambda: member.got, "the member reads")
    page.goto(f"{console.address}/groups/readers")
    expect(page.locator("h1")).to_contain_text("generation 1")
    member.close()


def test_share_group_shows_deliveries_and_its_start_offset(broker, console, page):
    def tool(name, options):
        nodes.tool(name, "--bootstrap-server", broker.bootstrap, "--group", "crew", "--topic", "jobs", *options.split(),
                   check=True)

    write(broker, "jobs", None, "wash")
    tool("kafka-share-groups.sh", "--reset-offsets --to-earliest --execute")
    live(page, console)
    tool("kafka-console-share-consumer.sh", "--max-messages 1 --release")
    expect(page.locator(".row", has_text="Release jobs[0]")).to_contain_text("offset 0")
    tool("kafka-console-share-consumer.sh", "--max-messages 1")
    expect(page.get_by_text("delivery 2 of offset 0")).to_be_visible()
    page.goto(f"{console.address}/groups")
    page.get_by_role("link", name="crew").click()
    expect(page.get_by_role("heading", name="Start offsets")).to_contain_text("at the end of each partition")
    page.get_by_label("New offset of jobs 0").fill("0")
    page.get_by_role("button", name="Set").click()
    expect(page.get_by_role("heading", name="Start offsets")).to_contain_text("1 offset behind")


def test_pages_of_other_origins_are_refused(console, page):
    page.route("http://elsewhere.test/", lambda route: route.fulfill(
        body="<title>elsewhere</title>", content_type="text/html"))
    page.goto("http://elsewhere.test/")
    asked = page.evaluate("""async (address) => {
      const order = { method: 'POST', mode: 'no-cors', body: '{"name":"forged","partitions":1}' };
      await fetch(`${address}/api/topics`, order).catch(() => {});
      const read = await fetch(`${address}/api/topics`).then(() => 'read', () => 'refused');
      const socket = new WebSocket(`${address.replace('http', 'ws')}/api/live`);
      const heard = await new Promise((done) => {
        socket.onopen = () => done('heard');
        socket.onerror = () => done('refused');
      });
      return [read, heard];
    }""", console.address)
    assert asked == ["refused", "refused"]
    page.goto(f"{console.address}/t")
    expect(page.get_by_role("heading", name="Topics")).to_be_visible()
    expect(page.get_by_text("forged")).to_have_count(0)


def test_read_only_console_shows_and_refuses(broker, page):
    write(broker, "kept", "k", "v")
    with RealConsole(broker.folder / "read-only", "--bootstrap", broker.bootstrap,
                     "--read-only") as console:
        page.goto(f"{console.address}/t/kept")
        expect(page.get_by_text("read-only")).to_be_visible()
        expect(page.get_by_role("button", name="Delete the topic")).to_have_count(0)
        status = page.evaluate("""() => fetch('/api/topics/kept', { method: 'DELETE' })
          .then((answer) => answer.status)""")
        assert status == 403


def test_page_survives_its_broker(tmp_path, page):
    with nodes.Kraftlab(tmp_path) as broker:
        with RealConsole(tmp_path / "state", "--bootstrap", broker.bootstrap) as console:
            page.goto(f"{console.address}/cluster")
            expect(page.get_by_role("region", name="Node 1")).to_contain_text("✓ running")
            broker.kill()
            expect(page.get_by_role("alert")).to_be_visible()
            broker.start()
            expect(page.get_by_role("alert")).to_have_count(0)
            expect(page.get_by_role("region", name="Node 1")).to_contain_text("✓ running")
