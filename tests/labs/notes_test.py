"""The notes say what you see when you type their commands. This test prepares a shell as notes/README.md says,
types a note's commands, and compares. Only the ports differ from a reader's."""

import contextlib
import json
import os
import re
import signal
import subprocess

import pytest

from support import nodes
from support.clusters import wait_until
from support.engines import lab_on
from support.folders import ROOT
from support.grading import skip_without
from support.notes import CODE_BLOCK, DELETE_TOPICS, END_OF_OUTPUT, SHELL_SETUP, THREE_NODES, commands_of, compare
from support.zookeeper import shell_on_a_new_machine

NOTES = [note.stem for note in sorted((ROOT / "notes").glob("*.md")) if "." not in note.stem and commands_of(note.stem)]
OF_ZOOKEEPER = "kraft_and_zookeeper"  # it starts its own servers, on their usual ports
# Both compile Java, and the first shows what holds for only a few seconds.
MARKS = {"client_errors": pytest.mark.serial, "streams": pytest.mark.long}
assert set(MARKS) < set(NOTES), "no commands were found"
EXPERIMENTS = [pytest.param(name, marks=MARKS.get(name, ())) for name in NOTES if name != OF_ZOOKEEPER]
READERS = [pytest.param(("kraftlab", "bash"), id="kraftlab"),
           pytest.param(("kraftlab", "zsh"), id="zsh", marks=pytest.mark.long),
           pytest.param(("kafka", "bash"), id="kafka", marks=[pytest.mark.long, pytest.mark.timeout(900)])]
# A note's topics begin with its name, or with this word of it.
PREFIXES = {"client_errors": "errors", "client_tuning": "tuning",
            "consumer_group": "group", "dead_letters": "letters", "high_watermark": "watermark",
            "leader_and_follower": "leader", "parallel_work": "parallel", "share_groups": "share"}
OWN_TOPIC = "echo kept | kafka-console-producer.sh --bootstrap-server $BOOTSTRAP --topic mine"


def pause_after(command):
    """All nodes know a new topic a moment after it was created. A reader types slower than that; the test waits."""
    created = re.match(r".*\$BOOTSTRAP --create --topic ([\w-]+) --replica-assignment", command)
    return created and (
        'for node in $BROKER1 $BROKER2 $BROKER3; do until '
        f'kafka-topics.sh --bootstrap-server $node --list 2>&1 | grep -qx {created[1]}; do '
        'sleep 0.2; done; done\n') or ""


def typed(commands, environment, folder, shell, engine="kraftlab"):
    """What each command prints, all typed into one shell."""
    # Apache Kafka's broker applies a new setting, ACL or partition shortly after it has acknowledged it.
    typing, seconds_max = ("sleep 1\n", 800) if engine == "kafka" else ("", 250)
    script = "".join(f"{command}\n{pause_after(command)}{typing}echo '{END_OF_OUTPUT}'\n" for command, _ in commands)
    with open(folder / "output", "w") as output:
        process = subprocess.Popen([*shell, "-c", script], env=environment, cwd=folder, stdin=subprocess.DEVNULL,
                                   stdout=output, stderr=output, start_new_session=True)
    try:
        process.wait(seconds_max)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        printed = (folder / "output").read_text()
        print(printed)
    return printed.split(END_OF_OUTPUT + "\n")[:len(commands)]


def needs_three_nodes(name):
    return any("--replica-assignment" in command for command, _ in commands_of(name))


class Reader:
    """Has a broker of ./lab up, and opens a new shell for each note."""

    def __init__(self, engine, shell, folder, compiled):
        self.engine, self.shell, self.folder = engine, shell, folder
        self.lab, self.port = lab_on(engine, folder), nodes.free_block(4)
        self.environment = dict(self.lab.options["env"], TERM="dumb", LAB_CACHE=str(compiled), REST_PORT=str(self.port + 3))
        (folder / "lab").symlink_to(ROOT / "lab")

    def type(self, name, commands):
        commands = [(SHELL_SETUP.strip() + " || exit", []), *commands]
        compare(name, commands, typed(commands, self.environment, self.folder, [self.shell], self.engine))

    def topics(self):
        listed = subprocess.check_output(
            [nodes.dist() / "bin/kafka-topics.sh", "--bootstrap-server", f"127.0.0.1:{self.port}", "--list"], text=True)
        return {topic for topic in listed.split() if not topic.startswith("__")}

    def follow(self, name):
        """The note shows what it says, and leaves nothing in the way of the reader or of another note."""
        commands = commands_of(name, self.engine)
        text = "\n".join(command for command, _ in commands)
        for tool, word in (("faketime", "faketime"), ("openssl", "openssl"), ("javac", "connect-distributed"),
                           ("java", "lab-java")):
            if word in text:
                skip_without(tool)
        self.type(name, [(THREE_NODES if needs_three_nodes(name) else "./lab switch single", ["..."]),
                         (OWN_TOPIC, ["..."])])
        wait_until(lambda: "mine" in self.topics(), "the reader's own topic")
        before = self.topics()
        self.type(name, commands)
        after = self.topics()
        assert before <= after
        assert {topic.removeprefix("dlq.").split("-")[0] for topic in after - before} <= {PREFIXES.get(name, name)}
        if needs_three_nodes(name):
            status = json.loads(self.lab("cluster", "status", "--json").stdout)
            assert [node["state"] for node in status["nodes"]] == ["running"] * 3


@pytest.fixture
def reader(request, tmp_path, compiled):
    engine, shell = getattr(request, "param", ("kraftlab", "bash"))
    skip_without("kcat")
    if shell == "zsh":
        skip_without("zsh")
    made = Reader(engine, shell, tmp_path, compiled)
    request.addfinalizer(lambda: made.lab("down"))
    up = made.lab("up", "--port", str(made.port))
    assert up.returncode == 0, up
    return made


@pytest.mark.parametrize("reader", READERS, indirect=True)
@pytest.mark.parametrize("name", EXPERIMENTS)
def test_a_note_shows_what_its_commands_print(name, reader):
    reader.follow(name)


@pytest.mark.serial
@pytest.mark.timeout(1800)
def test_all_notes_work_one_after_another(reader):
    for name in NOTES:
        if name != OF_ZOOKEEPER:
            reader.follow(name)


def test_a_note_can_be_repeated(reader):
    reader.follow("offset")
    reader.type("README", [(DELETE_TOPICS, [])])
    reader.follow("offset")


def test_no_note_or_lab_names_a_path_of_the_checkout_or_deletes_a_broker():
    texts = [*ROOT.glob("notes/*.md"), *ROOT.glob("labs/[0-9_]*/**/*.md")]
    pattern = re.compile(r"\bbuild/|\.lab/|reset-broker|cluster reset")
    assert texts and [text for text in texts if pattern.search(text.read_text())] == []


def test_a_note_has_only_a_few_common_questions():
    sections = [section for note in ROOT.glob("notes/*.md")
                for section in re.findall(r"(?ms)^## Common questions\n(.*?)^## ", note.read_text())]
    assert sections
    for section in sections:
        items = section.split("\n- ")[1:]
        assert 2 <= len(items) <= 4 and all(re.match(r"\*\*[^*]+\?\*\*\s+\S", item) for item in items), section


def test_a_note_shows_one_topic_as_znodes_and_as_records(tmp_path):
    commands = commands_of(OF_ZOOKEEPER)
    environment = dict(os.environ, PATH=f"/tmp/kafka/bin:{os.environ['PATH']}")
    compare(OF_ZOOKEEPER, commands, typed(commands, environment, tmp_path, shell_on_a_new_machine()))


TRANSLATED = sorted(str(text.relative_to(ROOT)) for pattern in ("notes/*.*.md", "compose/*/*.*.md")
                    for text in ROOT.glob(pattern))


def texts_of(translated):
    """A translated note and its English original."""
    return [(ROOT / name).read_text() for name in (translated, translated.split(".")[0] + ".md")]


@pytest.mark.parametrize("translated", TRANSLATED)
def test_a_translated_note_has_the_code_blocks_of_the_english_one(translated):
    """Commands and their output are identical. A drawing may have translated labels, but keeps its lines."""
    blocks, english_blocks = (CODE_BLOCK.findall(text) for text in texts_of(translated))
    assert len(blocks) == len(english_blocks)
    for block, english in zip(blocks, english_blocks):
        has_commands = re.search(r"^ *\$ ", english, re.MULTILINE)
        has_translated_labels = any(letter.isalpha() and not letter.isascii() for letter in block)
        if has_translated_labels and not has_commands:
            assert block.count("\n") == english.count("\n"), block
        else:
            assert block == english


@pytest.mark.parametrize("translated", TRANSLATED)
def test_a_translated_note_has_the_outline_of_the_english_one(translated):
    """The same headings, list items and table rows, in the same order."""
    outline, english = (re.findall(r"^(#+|-|\d+\.|\|) ", CODE_BLOCK.sub("", text), re.MULTILINE)
                        for text in texts_of(translated))
    assert outline == english


@pytest.mark.parametrize("translated", TRANSLATED)
def test_a_translated_note_has_the_links_of_the_english_one(translated):
    """A link leads to the translation of its target, if there is one. Anchors differ, because headings do."""
    def in_language(link):
        translation = re.sub(r"\.(md|svg)$", rf".{translated.split('.')[1]}.\1", link)
        return translation if ((ROOT / translated).parent / translation).exists() else link

    links, english = (re.findall(r"\]\(([^()#\s]*)[^()\s]*\)", text) for text in texts_of(translated))
    arrange = sorted if translated.startswith("notes/glossary.") else list  # each language has its own alphabet
    assert arrange(links) == arrange(map(in_language, english))


@pytest.mark.parametrize("name", ["glossary.md", "glossary.ru.md"])
def test_the_glossary_is_alphabetical(name):
    terms = re.findall(r"^\| (.+?) \|.*\.md\) \|$", (ROOT / "notes" / name).read_text(), re.MULTILINE)
    assert terms and terms == sorted(set(terms), key=str.casefold)
