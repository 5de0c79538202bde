"""The notes say what you see when you type their commands. This test prepares a shell as notes/README.md says,
types a note's commands, and compares. Only the ports differ from a reader's. In what a note shows,

    $ ...          is typed; so is a line after it that begins with > or follows a \\
    ...            stands for any text, and on a line of its own for any number of lines
    two blanks     are one: columns may be wider
"""

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys

import pytest

from support import nodes
from support.engines import ENGINES, lab_on
from support.folders import ROOT
from support.grading import skip_without
from support.zookeeper import shell_on_a_new_machine

CODE_BLOCK = re.compile(r"^```.*?^```\n|(?:^    [^\n]*\n)+", re.MULTILINE | re.DOTALL)
SHELL_SETUP, NEW_BROKER, NEW_CLUSTER = CODE_BLOCK.findall(
    (ROOT / "notes/README.md").read_text().partition("\n## How to follow along\n")[2])


def commands_of(name, engine="kraftlab"):
    """[(command, the lines that it is said to print)]. Only kraftlab runs a section named "..., on kraftlab"."""
    sections = (ROOT / f"notes/{name}.md").read_text().split("\n## ")
    text = "\n".join(part for part in sections if engine == "kraftlab" or not re.match(r".*, on kraftlab\n", part))
    commands = []
    continues = False  # the command, in the next line
    for line in text.splitlines():
        if line.startswith("    $ "):
            commands.append([line[6:], []])
            continues = line.endswith("\\")
        elif continues or line.startswith("    > "):
            commands[-1][0] += "\n" + (line[6:] if line.startswith("    > ") else line)
            continues = line.endswith("\\")
        elif commands and line.startswith("    ") and line.strip():
            commands[-1][1].append(line.strip())
        elif commands and line.strip():
            commands[-1][1].append(None)  # what follows is not its output
    return [(command, lines[:lines.index(None)] if None in lines else lines) for command, lines in commands]


NOTES = [note.stem for note in sorted((ROOT / "notes").glob("*.md")) if "." not in note.stem and commands_of(note.stem)]
AGAINST_THE_CLOCK = {"failover", "high_watermark"}  # they show what holds for only a few seconds
OF_ZOOKEEPER = "kraft_and_zookeeper"  # it starts its own servers, on their usual ports
assert AGAINST_THE_CLOCK < set(NOTES), "no commands were found"
EXPERIMENTS = [pytest.param(name, marks=[pytest.mark.timing] if name in AGAINST_THE_CLOCK else [])
               for name in NOTES if name != OF_ZOOKEEPER]


def pattern_of(lines):
    """A regular expression for the shown lines."""
    parts = []
    for line in lines:
        words = re.escape(" ".join(line.split())).replace(r"\.\.\.", ".*")
        parts.append("(?:.*\n)*?" if line.strip() == "..." else words + "\n")
    return re.compile("".join(parts) + r"\Z")


def pause_after(command):
    """All nodes know a new topic a moment after it was created. A reader types slower than that; the test waits."""
    created = re.match(r".*\$C --create --topic ([\w-]+)", command)
    return created and (
        'for node in $C1 $C2 $C3; do until '
        f'bin/kafka-topics.sh --bootstrap-server $node --list 2>&1 | grep -qx {created[1]}; do '
        'sleep 0.2; done; done\n') or ""


def typed(commands, environment, folder, shell, engine="kraftlab"):
    """What each command prints, all typed into one shell."""
    end = "=== end of output"
    # Apache Kafka's broker applies a new setting, ACL or partition shortly after it has acknowledged it.
    typing, seconds_max = ("sleep 1\n", 800) if engine == "kafka" else ("", 250)
    script = "".join(f"{command}\n{pause_after(command)}{typing}echo '{end}'\n" for command, _ in commands)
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
    return printed.split(end + "\n")[:len(commands)]


def compare(name, commands, printed):
    for (command, lines), output in zip(commands, printed, strict=True):
        plain = "".join(" ".join(line.split()) + "\n" for line in output.splitlines() if line.strip())
        shown = "\n".join(lines)
        assert pattern_of(lines).match(plain), f"notes/{name}.md\n$ {command}\n{output}\nThe note has:\n{shown}"


def follow(name, engine, shell, folder, compiled):
    commands = commands_of(name, engine)
    text = "\n".join(command for command, _ in commands)
    for tool, word in (("kcat", "kcat"), ("faketime", "faketime"), ("openssl", "openssl"), ("javac", "bin/connect-")):
        if word in text:
            skip_without(tool)
    lab, port = lab_on(engine, folder), nodes.free_block(4)
    for link, target in {"lab": ROOT / "lab", ".lab": lab.state, "build": lab.build}.items():
        (folder / link).symlink_to(target)
    setup = re.sub(r"909[234]", lambda usual: str(port + int(usual[0]) - 9092), SHELL_SETUP)
    if "$B" in text or "$C" in text:
        setup += (NEW_CLUSTER if "$C" in text else NEW_BROKER).rstrip() + " || exit"
    commands = [(re.sub(r"\./lab (up|cluster 3)", rf"\g<0> --port {port}", command), lines)
                for command, lines in [(setup, ["..."]), *commands]]
    environment = dict(lab.options["env"], CI="true", TERM="dumb", LAB_CACHE=str(compiled), REST_PORT=str(port + 3),
                       PATH=f"{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}")
    try:
        compare(name, commands, typed(commands, environment, folder, [shell], engine))
    finally:
        lab("cluster", "stop")
        lab("down")


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize("name", EXPERIMENTS)
def test_a_note_shows_what_its_commands_print(name, engine, tmp_path, compiled):
    follow(name, engine, "bash", tmp_path, compiled)


@pytest.mark.long
@pytest.mark.parametrize("name", EXPERIMENTS)
def test_a_note_works_in_zsh(name, tmp_path, compiled):
    skip_without("zsh")
    follow(name, "kraftlab", "zsh", tmp_path, compiled)


def test_a_note_shows_one_topic_as_znodes_and_as_records(tmp_path):
    commands = commands_of(OF_ZOOKEEPER)
    compare(OF_ZOOKEEPER, commands, typed(commands, os.environ, tmp_path, shell_on_a_new_machine()))


TRANSLATED = [note.name for note in sorted((ROOT / "notes").glob("*.*.md"))]


def texts_of(translated):
    """A translated note and its English original."""
    return [(ROOT / "notes" / name).read_text() for name in (translated, translated.split(".")[0] + ".md")]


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
        return translation if (ROOT / "notes" / translation).exists() else link

    links, english = (re.findall(r"\]\(([^()#\s]*)[^()\s]*\)", text) for text in texts_of(translated))
    assert links == [in_language(link) for link in english]
