"""The notes say what you see when you type their commands. This test types the commands of each note's
"See it", on a broker or a cluster of its own, and compares. In what a note shows,

    $ ...          is typed; so is a line after it that begins with > or follows a \\
    ...            stands for any text, and on a line of its own for any number of lines
    two blanks     are one: columns may be wider
"""

import os
import pathlib
import re
import shutil
import subprocess
import sys

import pytest

from support import nodes
from support.folders import BUILD, DIST, ROOT
from support.zookeeper import shell_on_a_new_machine

KRAFTLAB = BUILD / "kraftlab"


def commands_of(note):
    """[(command, the lines that it is said to print)] of the note's "See it"."""
    section = note.read_text().partition("\n## See it\n")[2].partition("\n## ")[0]
    commands = []
    continues = False  # the command, in the next line
    for line in section.splitlines():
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


NOTES = {note.stem: commands_of(note) for note in sorted((ROOT / "notes").glob("*.md"))}
NOTES = {name: commands for name, commands in NOTES.items() if commands}
# They show what holds for only a few seconds.
AGAINST_THE_CLOCK = {"compaction", "high_watermark", "isr", "rebalance", "retention"}
OF_ZOOKEEPER = "kraft_and_zookeeper"  # it starts its own servers, on their usual ports
assert AGAINST_THE_CLOCK < NOTES.keys(), 'no commands were found under "## See it"'


def pattern_of(lines):
    """A regular expression for the shown lines."""
    parts = []
    for line in lines:
        words = re.escape(" ".join(line.split())).replace(r"\.\.\.", ".*")
        parts.append("(?:.*\n)*?" if line.strip() == "..." else words + "\n")
    return re.compile("".join(parts) + r"\Z")


def pause_after(command):
    """All nodes know a new topic a moment after it was created. A reader types slower than that; the test waits."""
    created = re.search(r"\$C --create --topic ([\w-]+)", command)
    return created and (
        'for node in $C1 $C2 $C3; do until '
        f'bin/kafka-topics.sh --bootstrap-server $node --list 2>&1 | grep -qx {created[1]}; do '
        'sleep 0.2; done; done\n') or ""


def typed(commands, environment, folder, shell=("bash",)):
    """What each command prints, all typed into one shell."""
    end = "=== end of output"
    script = "".join(f"{command}\n{pause_after(command)}echo '{end}'\n" for command, _ in commands)
    done = subprocess.run(shell, input=script, env=environment, cwd=folder, text=True, timeout=280,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.stdout.split(end + "\n")[:len(commands)]


def compare(name, commands, printed):
    for (command, lines), output in zip(commands, printed, strict=True):
        plain = "".join(" ".join(line.split()) + "\n" for line in output.splitlines() if line.strip())
        shown = "\n".join(lines)
        assert pattern_of(lines).match(plain), f"notes/{name}.md\n$ {command}\n{output}\nThe note has:\n{shown}"


def shell_of(folder, state, **variables):
    """A copy of the tools' folder, with what notes/README.md puts beside them."""
    shutil.copytree(DIST / "bin", folder / "bin")
    (folder / "libs").symlink_to(DIST / "libs")
    (folder / "config").symlink_to(DIST / "config")
    (folder / "lab").write_text(f'#!/bin/sh\nexec {KRAFTLAB} "$@"\n')  # without looking for new sources
    (folder / "lab").chmod(0o755)
    return dict(os.environ, KRAFTLAB_STATE=str(state), KRAFTLAB_CONSOLE_PORT="0", CI="true", TERM="dumb",
                PATH=f"{folder / 'bin'}:{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}", **variables)


def needs_cluster(commands):
    return any("$C" in command for command, _ in commands)


def skip_without_tools(commands):
    for tool, word in (("kcat", "kcat"), ("faketime", "faketime"), ("openssl", "openssl"), ("javac", "bin/connect-")):
        if any(word in command for command, _ in commands) and not shutil.which(tool):
            pytest.skip(f"{tool} is not installed")


def notes(on_a_cluster):
    return [pytest.param(name, marks=[pytest.mark.timing] if name in AGAINST_THE_CLOCK else [])
            for name, commands in NOTES.items() if needs_cluster(commands) == on_a_cluster and name != OF_ZOOKEEPER]


@pytest.mark.parametrize("name", notes(on_a_cluster=False))
def test_a_note_shows_what_one_broker_does(name, tmp_path, compiled):
    skip_without_tools(NOTES[name])
    with nodes.Kraftlab(tmp_path / "broker", {"log.retention.check.interval.ms": 500,
                                              "log.initial.task.delay.ms": 500,
                                              "log.cleaner.backoff.ms": 500}) as node:
        folder = tmp_path / "kafka"
        environment = shell_of(folder, tmp_path / "state", B=node.bootstrap, LAB_CACHE=str(compiled),
                               REST_PORT=str(nodes.free_ports(1)[0]))
        (folder / "data").symlink_to(node.data)
        compare(name, NOTES[name], typed(NOTES[name], environment, folder))


@pytest.mark.parametrize("name", notes(on_a_cluster=True))
def test_a_note_shows_what_three_nodes_do(name, tmp_path):
    skip_without_tools(NOTES[name])
    port = nodes.free_block(3)
    addresses = [f"127.0.0.1:{port + i}" for i in range(3)]
    folder = tmp_path / "kafka"
    environment = shell_of(folder, tmp_path, C=",".join(addresses), C1=addresses[0], C2=addresses[1],
                           C3=addresses[2])
    (tmp_path / "cluster").mkdir()
    (tmp_path / "cluster/extra.properties").write_text("replica.lag.time.max.ms=5000\n")
    subprocess.run([KRAFTLAB, "cluster", "3", "--port", str(port)], env=environment, check=True,
                   capture_output=True)
    try:
        for node in (1, 2, 3):
            (folder / f"data{node}").symlink_to(tmp_path / f"cluster/{node}/data")
        compare(name, NOTES[name], typed(NOTES[name], environment, folder))
    finally:
        subprocess.run([KRAFTLAB, "cluster", "reset"], env=environment, check=True, capture_output=True)


def test_a_note_shows_one_topic_as_znodes_and_as_records(tmp_path):
    commands = NOTES[OF_ZOOKEEPER]
    compare(OF_ZOOKEEPER, commands, typed(commands, os.environ, tmp_path, shell_on_a_new_machine()))


TRANSLATED = [note.name for note in sorted((ROOT / "notes").glob("*.*.md"))]
CODE_BLOCK = re.compile(r"^```.*?^```\n|(?:^    [^\n]*\n)+", re.MULTILINE | re.DOTALL)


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
        translation = re.sub(r"\.md$", "." + translated.partition(".")[2], link)
        return translation if (ROOT / "notes" / translation).exists() else link

    links, english = (re.findall(r"\]\(([^()#\s]*)[^()\s]*\)", text) for text in texts_of(translated))
    assert links == [in_language(link) for link in english]
