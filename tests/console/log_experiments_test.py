"""The three experiments on one log. Each button is clicked on one broker, and the command that the page then
shows is typed for a second one. After each step, librdkafka must read from both what the picture shows."""

import contextlib
import os
import re
import shlex
import subprocess
import sys
import time
from pathlib import Path

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewPartitions
from experiment_page import button, picture, task_state
from playwright.sync_api import expect
from real_console import RealConsole

from support import nodes
from support.heartbeats import coordinator_of
from support.nodes import ApacheKafka, Kraftlab
from support.traffic import QUIET

# For a broker that no page asks to clean up, or that lacks the switch.
HASTY = {"log.retention.check.interval.ms": "500", "log.initial.task.delay.ms": "0", "log.cleaner.backoff.ms": "500"}
JAVA_TOOLS = {
    "topics": "org.apache.kafka.tools.TopicCommand",
    "configs": "org.apache.kafka.tools.ConfigCommand",
    "console-producer": "org.apache.kafka.tools.ConsoleProducer",
    "console-consumer": "org.apache.kafka.tools.consumer.ConsoleConsumer",
    "consumer-groups": "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
}
GROUPS = ("try-audit", "try-billing", "try-shipping")
DRAWN = """() => [...document.querySelectorAll('.log-picture')].flatMap((log) => {
  const topic = log.getAttribute('aria-label').split(' ').at(-1);
  return [...log.querySelectorAll('.log-row')].flatMap((row, partition) => [
    ...[...row.querySelectorAll('li:not(.removed, .marker)')].map((cell) =>
      [topic, partition, ...['small', 'b', 'span'].map((tag) => cell.querySelector(tag).textContent)].join(' ')),
    ...[...row.querySelectorAll('.mark span')].map((mark) => `${topic} ${partition} ${mark.textContent}`)
      .filter((text) => text.includes(' committed ')),
  ]);
}).sort()"""

# For each round: the correct prediction, and each result with the words on the cells that are not ordinary records.
ROUNDS = {
    "partitions": {
        "the third may go elsewhere": {"Bob's orders went to the partitions 0, 0 and 2.": []},
        "All four orders": {"group got bread, tea, rice, jam.": [], "a lag of 2, and the second group a lag of 1.": []},
        "Only the fourth order": {"the new group got 1 of the 4 orders: soap.": []},
    },
    "retention": {
        "The three in the first": {"the offsets 0, 1, 2. try-billing had not read 2 of these orders.": ["deleted"] * 3},
        "Kyiv, Riga and Bern": {
            "the offsets 0, 1. The key ann still has Kyiv, Riga, Bern.": ["compacted"] * 2,
            "the offsets 2, 5. The key ann still has Bern.": ["compacted"] * 4,
        },
        "Only the tombstone": {"removed offset 1. The tombstone has offset 3.": ["compacted", "tombstone"]},
    },
    "delivery": {
        "Never": {"the shipments are tea, rice. Shipments of bread: 0.": []},
        "Twice": {"the shipments are bread, bread, tea, rice. Shipments of bread: 2.": []},
        "Only bread": {
            "read_committed got bread, and read_uncommitted got bread, tea, rice.": ["still open"],
            "got bread, rice, tea, and read_uncommitted got bread, tea, rice, tea.": ["aborted", "marker", "marker"],
        },
    },
}


def stored(node):
    """The records and commits of the newest topics, in the words of DRAWN."""
    admin = AdminClient({"bootstrap.servers": node.bootstrap, **QUIET})
    topics = {name: topic for name, topic in admin.list_topics(timeout=60).topics.items() if name.startswith("try-")}
    last = max((name[-1] for name in topics), default="")
    logs = [TopicPartition(name, index, -2) for name in topics if name[-1] == last for index in topics[name].partitions]
    settings = {"enable.partition.eof": True, "enable.auto.commit": False, "isolation.level": "read_uncommitted"}
    settings |= {"bootstrap.servers": node.bootstrap, "fetch.wait.max.ms": 10, "auto.offset.reset": "earliest", **QUIET}
    lines, ends = [], {}
    with contextlib.closing(Consumer(settings | {"group.id": "check"})) as consumer:
        consumer.assign(logs)
        while len(ends) < len(logs):
            record = consumer.poll(60)
            if record.error():
                ends[record.topic(), record.partition()] = record.offset()
            else:
                key, value = record.key().decode(), (record.value() or b"null").decode()
                lines.append(f"{record.topic()} {record.partition()} {record.offset()} {key} {value}")
    for group in GROUPS if logs else ():
        coordinator_of(node, group).close()
        with contextlib.closing(Consumer(settings | {"group.id": group})) as consumer:
            for commit in consumer.committed(logs, 60):
                if commit.offset >= 0:
                    lag = ends[commit.topic, commit.partition] - commit.offset
                    lines.append(f"{commit.topic} {commit.partition} {group} committed {commit.offset}, lag {lag}")
    return sorted(lines)


class Bench:
    def __init__(self, page, console, clicked, typed, tools):
        self.page, self.address, self.clicked, self.typed = page, console.address, clicked, typed
        self.guide = page.get_by_role("region", name="Experiment")
        self.is_folded = True
        path = os.pathsep.join([str(tools), str(Path(sys.executable).parent), os.environ["PATH"]])
        self.environment = os.environ | {"PATH": path, "BOOTSTRAP": typed.bootstrap}

    def take(self, control):
        """By keyboard."""
        expect(control).to_have_attribute("aria-disabled", "false")
        control.focus()
        self.page.keyboard.press("Enter")
        self.page.evaluate("() => new Promise(requestAnimationFrame)")
        # A step that waits for the broker has no button, and neither has an action that is still running.
        ways = self.page.locator("main :is(.plain, .choice)[aria-disabled=false]")
        expect(ways.first).to_be_visible()
        terminal = self.page.locator(".in-terminal")
        if self.is_folded and terminal.is_visible():
            expect(terminal).to_have_text("The command behind the last button")
            terminal.locator("summary").click()
            expect(terminal.locator("pre")).to_be_visible()
            self.is_folded = False
        command = "".join(terminal.locator("pre").all_inner_texts())
        assert ("python3" in command) == ("install-python" in "".join(terminal.all_inner_texts()))
        shell = ["bash", "-eo", "pipefail", "-c", command]
        printed = subprocess.run(shell, env=self.environment, stdout=subprocess.PIPE, text=True, check=True).stdout
        self.compare()
        if "--reset-offsets" in command:  # it reads nothing, so what was read before still holds
            expect(self.page.get_by_text("last got nothing")).to_have_count(0)
        if "console-consumer" in command and "console-producer" not in command:
            names = re.findall(r"(?:--group|--isolation-level) (\S+)", command) or [""]
            received = self.page.get_by_role("list", name="What the consumers got").get_by_role("listitem")
            shown = [received.filter(has_text=name).first.locator("code").all_inner_texts()[1:] for name in names]
            assert printed.split() == [value for values in shown for value in values]

    def compare(self):
        deadline = time.monotonic() + 120
        while True:
            drawn, clicked, typed = self.page.evaluate(DRAWN), stored(self.clicked), stored(self.typed)
            if drawn == clicked == typed or time.monotonic() > deadline:
                break
        assert drawn == clicked
        assert typed == clicked

    def play_to_result(self, prediction):
        """Takes the step that is shown, and all steps up to the next result."""
        step = self.guide.locator(".next-step .strong[aria-disabled=false]")
        choice = self.guide.locator(".question:not(.revealed)").get_by_role("button", name=prediction)
        self.take(step)
        while not button(self.guide, "Repeat the round").is_visible():
            expect(self.page.locator(".log-row").first).to_be_visible()
            if choice.is_visible():
                picture(self.page, f"{prediction}-question")
                choice.click()
                expect(choice).to_have_count(0)
            self.take(step)

    def write(self, topic, key, value):
        producer = Producer({"bootstrap.servers": self.clicked.bootstrap})
        producer.produce(topic, value, key, partition=0)
        assert producer.flush(60) == 0


def click_all(page, *names):
    for name in names:
        expect(button(page, name)).to_have_attribute("aria-disabled", "false")
        button(page, name).click()
        page.evaluate("() => new Promise(requestAnimationFrame)")


def solve_partitions(page):
    expect(task_state(page)).to_have_text(re.compile(r"Not yet: all of Ann's orders are in partition \d"))
    click_all(page, "Send", "Add a partition")
    expect(page.locator(".log-row")).to_have_count(5)
    expect(task_state(page)).to_contain_text("Not yet")
    click_all(page, "Send")
    expect(task_state(page)).to_contain_text("Solved: Ann's orders are in the partitions")


def solve_retention(page):
    page.get_by_label("Key").fill("bob")
    click_all(page, "Send the tombstone", "Turn compaction on")
    expect(task_state(page)).to_contain_text("Not yet: the log has an address of Bob at offset 1")
    page.get_by_label("Key").fill("joe")
    page.wait_for_timeout(5000)  # segment.ms is measured by the records' timestamps
    click_all(page, "Send")
    expect(task_state(page)).to_contain_text("Solved")


def solve_delivery(page):
    click_all(page, "Read one record", "Commit")
    expect(page.get_by_text("try-shipping committed 1")).to_be_visible()
    expect(task_state(page)).to_contain_text("Not yet: the group has lost nothing, and can still ship bread, tea, rice")
    click_all(page, "Crash the consumer")
    expect(task_state(page)).to_contain_text("Not yet: the group has lost bread, and can still ship tea, rice")
    click_all(page, *["Read one record", "Ship the order"] * 2)
    expect(task_state(page)).to_contain_text("Solved: the group has committed past bread")


SOLUTIONS = {"partitions": solve_partitions, "retention": solve_retention, "delivery": solve_delivery}


def java_tools_in(folder):
    folder.mkdir()
    for name, main in JAVA_TOOLS.items():
        script = folder / f"kafka-{name}.sh"
        script.write_text(f'#!/bin/sh\nexec {shlex.join(map(str, nodes.java(main)))} "$@"\n')
        script.chmod(0o755)
    return folder


@pytest.fixture
def bench(request, tmp_path, new_page):
    clicked_kind, typed_kind = getattr(request, "param", (Kraftlab, Kraftlab))
    if ApacheKafka in (clicked_kind, typed_kind):
        request.getfixturevalue("kafka_libs")
    live = tmp_path / "live"
    with (
        clicked_kind(
            tmp_path / "a", {"kraftlab.live.path": str(live)} if clicked_kind is Kraftlab else HASTY
        ) as clicked,
        typed_kind(tmp_path / "b", HASTY) as typed,
        RealConsole(tmp_path / "state", "--bootstrap", clicked.bootstrap, "--live", live) as console,
    ):
        page, errors = new_page(viewport={"width": 800, "height": 800}), []
        page.on("pageerror", lambda error: errors.append(error))
        tools = nodes.dist() / "bin" if typed_kind is Kraftlab else java_tools_in(tmp_path / "bin")
        yield Bench(page, console, clicked, typed, tools)
        assert errors == []


@pytest.mark.timeout(900)
@pytest.mark.parametrize("name", ROUNDS)
@pytest.mark.parametrize(
    "bench",
    [
        pytest.param((Kraftlab, Kraftlab), id="kraftlab"),
        pytest.param((Kraftlab, ApacheKafka), id="typed-for-kafka", marks=pytest.mark.long),
        pytest.param((ApacheKafka, Kraftlab), id="clicked-on-kafka", marks=pytest.mark.long),
    ],
    indirect=True,
)
def test_each_round_shows_what_librdkafka_reads(bench, name):
    page, guide = bench.page, bench.guide
    page.goto(f"{bench.address}/experiments/{name}")
    for prediction, results in ROUNDS[name].items():
        for place, (result, words) in enumerate(results.items()):
            bench.play_to_result(prediction)
            expect(guide.get_by_role("status")).to_contain_text(result)
            expect(guide.get_by_text("Your prediction was correct")).to_have_count(int(place == 0))
            expect(guide).not_to_contain_text("another course")
            expect(page.locator("li:is(.removed, .tombstone, .aborted, .marker, .open) em")).to_have_text(words)
            expect(page.locator(".log-row .fold")).to_have_count(0)
            assert page.evaluate("() => document.documentElement.scrollWidth") <= page.viewport_size["width"]
            picture(page, f"{prediction}-result-{place}")
    bench.take(button(guide, "Finish"))
    page.reload()
    expect(guide.locator(".takeaways li")).to_have_count(3)
    expect(task_state(page)).to_contain_text("Not yet")
    picture(page, f"{name}-ending")
    SOLUTIONS[name](page)
    expect(page.locator(".plain.strong")).to_have_count(1)
    for link in ("Read the note", "Related lab"):
        guide.get_by_role("link", name=link).click()
        whole = page.get_by_role("button", name="Whole text")
        if link == "Related lab":
            whole.click()
        page.locator(f"a[href='/experiments/{name}']").first.click()
    guide.get_by_role("link", name="All experiments").click()
    expect(page.get_by_role("main").get_by_role("link")).to_have_count(6)
    expect(page.get_by_role("link", name="✓ done")).to_have_attribute("href", f"/experiments/{name}")
    picture(page, "experiments")


@pytest.mark.timeout(600)
def test_free_play_keeps_any_text_as_text(bench):
    page = bench.page
    page.goto(f"{bench.address}/experiments/delivery")
    bench.take(button(page, "Create a topic for your own ideas"))
    page.get_by_label("Key").fill("it's <b>")
    page.get_by_label("Value").fill('$(exit)"ё\\n`%s')
    for step in ("Send", "Send an order in a transaction, and crash", "Restart the producer"):
        bench.take(button(page, step))
    expect(page.locator(".log-row li b")).to_have_text(
        ["ann", "bob", "joe", "it's <b>", "it's <b>", "", "it's <b>", ""]
    )


def test_a_round_survives_a_reload_and_notices_that_its_topic_is_gone(bench):
    page, guide = bench.page, bench.guide
    page.goto(f"{bench.address}/experiments/retention")
    button(guide, "Start the experiment").click()
    button(guide, "Skip the question").click()
    page.reload()
    expect(page.locator(".log-row em")).to_have_text([f"{hours} h old" for hours in (11, 10, 9, 6, 4, 1)] + ["new"])
    expect(page.locator(".segment")).to_have_text(["segment 0", "segment 3", "active segment"])
    expect(page.get_by_role("heading", name="try-orders-1")).to_contain_text("segment.ms=10800000")
    admin = AdminClient({"bootstrap.servers": bench.clicked.bootstrap})
    admin.delete_topics(["try-orders-1"])["try-orders-1"].result(60)
    expect(guide).to_contain_text("The topic try-orders-1 has been deleted. The round did not plan that")
    button(guide, "Repeat the round").click()
    expect(button(guide, "Keep five hours")).to_be_visible()


def test_any_change_from_outside_interrupts_the_round(bench):
    def configure(topic):
        entry = ConfigEntry("retention.bytes", "100000", incremental_operation=AlterConfigOpType.SET)
        return admin.incremental_alter_configs([ConfigResource("topic", topic, incremental_configs=[entry])])

    def commit(topic):
        coordinator_of(bench.clicked, "try-shipping").close()
        with contextlib.closing(Consumer(settings | {"group.id": "try-shipping"})) as consumer:
            consumer.commit(offsets=[TopicPartition(topic, 0, 2)], asynchronous=False)

    settings = {"bootstrap.servers": bench.clicked.bootstrap}
    page, guide, admin = bench.page, bench.guide, AdminClient(settings)
    changes = {
        "written to try-orders": lambda topic: bench.write(topic, "zoe", "figs"),
        "written to try-shipments": lambda topic: bench.write(topic.replace("orders", "shipments"), "ann", "bread"),
        "added partitions": lambda topic: admin.create_partitions([NewPartitions(topic, 2)]),
        "set retention.bytes=100000": configure,
        "deleted records": lambda topic: admin.delete_records([TopicPartition(topic, 0, 1)]),
        "committed an offset for try-shipping": commit,
    }
    page.goto(f"{bench.address}/experiments/delivery")
    click_all(page, "Start the experiment")
    for number, (words, change) in enumerate(changes.items(), 1):
        click_all(page, "Read the first order")
        expect(button(guide, "Skip the question")).to_be_visible()
        for future in (change(f"try-orders-{number}") or {}).values():
            future.result(60)
        expect(guide).to_contain_text(f"Something else has {words}")
        expect(guide.locator(".choice")).to_have_count(0)
        click_all(page, "Repeat the round")


def test_an_answer_keeps_the_picture_of_its_moment(bench):
    page, guide = bench.page, bench.guide
    page.goto(f"{bench.address}/experiments/retention")
    click_all(page, "Start the experiment", "The three in the first segment.", "Keep five hours", "Next round")
    click_all(page, "Only Bern, the latest one.", "Turn compaction on")
    expect(guide).to_contain_text("Your prediction was not correct")
    bench.write("try-orders-2", "zoe", "Paris")
    page.reload()
    expect(page.locator(".log-row li:not(.removed) span")).to_have_text(["Kyiv", "Lima", "Pune", "Riga", "Bern"])
    click_all(page, "See what follows")
    expect(guide).to_contain_text("Something else has written to try-orders-2")
    expect(page.locator(".log-row")).to_contain_text("Paris")


def test_without_lab_a_command_runs_in_the_container_or_is_not_shown(bench):
    def as_container(route):
        cluster = route.fetch().json()
        route.fulfill(json=cluster | {"brokers": [each | {"host": "kafka1"} for each in cluster["brokers"]]})

    page, address = bench.page, bench.typed.bootstrap
    page.route("**/api/console", lambda route: route.fulfill(json=route.fetch().json() | {"labs": False}))
    page.route("**/api/cluster?*", as_container)
    page.goto(f"{bench.address}/experiments/delivery")
    click_all(page, "Create a topic for your own ideas")
    page.get_by_text("The command behind the last button").click()
    command = page.locator(".in-terminal pre").inner_text()
    # As docker exec does, this function passes its input on only with -i.
    docker = """docker() { shift; if [ $1 = -i ]; then shift; else exec </dev/null; fi; [ $1 = kafka1 ]; shift
        "${1#/opt/kafka/bin/}" $2 "${3/#kafka1:$PORT/$TYPED}" "${@:4}"; }"""
    variables = {"BOOTSTRAP": "", "TYPED": address, "PORT": bench.clicked.bootstrap.split(":")[1]}
    subprocess.run(
        ["bash", "-eo", "pipefail", "-c", f"{docker}\n{command}"], env=bench.environment | variables, check=True
    )
    bench.compare()
    click_all(page, "Send an order in a transaction, and crash")
    expect(page.locator(".log-row li.open")).to_be_visible()
    expect(button(page, "Send")).to_have_attribute("aria-disabled", "false")
    expect(page.locator(".in-terminal")).to_have_count(0)
    page.unroute_all(behavior="ignoreErrors")


def test_the_enter_key_alone_leads_through_an_experiment(bench):
    page, guide = bench.page, bench.guide
    page.goto(f"{bench.address}/experiments/partitions")
    button(guide, "Start the experiment").focus()
    onward = guide.locator(".takeaways a.strong")
    way = guide.locator("button.strong[aria-disabled=false], .question:not(.revealed) .choice").or_(onward).first
    while True:
        expect(way).to_be_focused()
        if onward.is_visible():
            break
        page.keyboard.press("Enter")
        page.evaluate("() => new Promise(requestAnimationFrame)")
