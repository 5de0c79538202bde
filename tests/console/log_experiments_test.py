"""The three experiments on one log. Each button is clicked on one broker, and the command that the page shows
for it is typed for a second one. After each step, librdkafka must read from both what the picture shows."""

import contextlib
import os
import re
import shlex
import subprocess
import sys
import time
from pathlib import Path

import pytest
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient
from experiment_page import button, picture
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
    "configs": "kafka.admin.ConfigCommand",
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

# For each round: the correct prediction, the result, and the words on the cells that are not ordinary records.
ROUNDS = {
    "partitions": [
        ("the third may go elsewhere", "Bob's orders went to the partitions 0, 0 and 2.", []),
        ("All four orders", "try-shipping got bread, tea, rice, jam. Records in the log: 5. The lags are 2 and 1.", []),
        ("Only the fourth order", "try-billing got tea, rice after the rewind. try-audit got soap.", []),
    ],
    "retention": [
        ("The three in the first", "the offsets 0, 1, 2. try-billing had not read 2 of these orders.", ["deleted"] * 3),
        (
            "Kyiv, Riga and Bern",
            "0, 1. Only when the active segment was closed did it also remove 2, 5.",
            ["compacted"] * 4,
        ),
        ("Only the tombstone", "removed offset 1. The tombstone has offset 3.", ["compacted", "tombstone"]),
    ],
    "delivery": [
        ("Never", "the shipments are tea, rice. Shipments of bread: 0.", []),
        ("Twice", "the shipments are bread, bread, tea, rice. Shipments of bread: 2.", []),
        (
            "Only bread",
            "got bread while the transaction was open. After the restart, it got bread, rice, tea, "
            "and read_uncommitted got bread, tea, rice, tea.",
            ["aborted", "marker", "marker"],
        ),
    ],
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
        path = os.pathsep.join([str(tools), str(Path(sys.executable).parent), os.environ["PATH"]])
        self.environment = os.environ | {"PATH": path, "BOOTSTRAP": typed.bootstrap}

    def take(self, control):
        """By keyboard."""
        expect(control).to_have_attribute("aria-disabled", "false")
        control.focus()
        terminal = self.page.get_by_role("region", name="The same in a terminal")
        expect(terminal).to_contain_text(f'"{control.inner_text()}"')
        command = "".join(terminal.locator("pre").all_inner_texts())
        shell = ["bash", "-eo", "pipefail", "-c", command]
        printed = subprocess.run(shell, env=self.environment, stdout=subprocess.PIPE, text=True, check=True).stdout
        self.page.keyboard.press("Enter")
        self.page.evaluate("() => new Promise(requestAnimationFrame)")
        expect(self.page.locator("main .plain[aria-disabled=true]")).to_have_count(0)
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

    def play_round(self, prediction):
        step = self.guide.locator(".next-step .strong[aria-disabled=false]")
        choice = self.guide.locator(".question:not(.revealed)").get_by_role("button", name=prediction)
        while True:
            expect(step.or_(choice)).to_be_visible()
            if choice.is_visible():
                picture(self.page, f"{prediction}-question")
                choice.click()
                expect(choice).to_have_count(0)
            elif step.inner_text() in ("Next round", "Finish"):
                return step
            else:
                self.take(step)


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
    button(guide, "Start the experiment").click()
    for prediction, result, words in ROUNDS[name]:
        onward = bench.play_round(prediction)
        expect(guide).to_contain_text("Your prediction was correct")
        expect(guide.get_by_role("status")).to_contain_text(result)
        expect(guide).not_to_contain_text("another course")
        expect(page.locator(".log-row li:is(.removed, .tombstone, .aborted, .marker, .open) em")).to_have_text(words)
        expect(page.locator(".log-row .fold")).to_have_count(0)
        assert page.evaluate("() => document.documentElement.scrollWidth") <= page.viewport_size["width"]
        picture(page, f"{prediction}-result")
        onward.click()
        expect(guide).not_to_contain_text("In your run")
    page.reload()
    for link in ("Read the note", "Open lab"):
        guide.get_by_role("link", name=link).click()
        whole = page.get_by_role("button", name="Whole text")
        if link == "Open lab":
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
    expect(page.locator(".log-row li b")).to_have_text(["it's <b>", "it's <b>", "", "it's <b>", ""])


def test_a_round_survives_a_reload_and_notices_that_its_topic_is_gone(bench):
    page, guide = bench.page, bench.guide
    page.goto(f"{bench.address}/experiments/retention")
    button(guide, "Start the experiment").click()
    button(guide, "Send the orders of the last eleven hours").click()
    button(guide, "Skip the question").click()
    page.reload()
    expect(page.locator(".log-row em")).to_have_text([f"{hours} h old" for hours in (11, 10, 9, 6, 4, 1)] + ["new"])
    expect(page.locator(".segment")).to_have_text(["segment 0", "segment 3", "active segment"])
    expect(page.get_by_role("heading", name="try-orders-1")).to_contain_text("segment.ms=10800000")
    admin = AdminClient({"bootstrap.servers": bench.clicked.bootstrap})
    admin.delete_topics(["try-orders-1"])["try-orders-1"].result(60)
    expect(guide).to_contain_text("The topic try-orders-1 has been deleted. The round did not plan that")
    button(guide, "Repeat the round").click()
    expect(button(guide, "Send the orders of the last eleven hours")).to_be_visible()
