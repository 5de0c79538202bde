"""./lab help: a learner's commands on one screen, and each command under one topic. Nothing is built for it."""

import os
import re
import subprocess

import pytest

from support.folders import BUILD, ROOT

COMMANDS = re.findall(r"^([a-z-]+) cmd_", (ROOT / "labs/cli/commands.txt").read_text(), re.MULTILINE)
FIRST = "up console list start try grade watch hint quiz explain solution reset drill down"
TOPICS = {
    "labs": "list path start try grade watch hint quiz explain evidence replay solution reset install-python progress "
    "doctor drill",
    "broker": "up down status env logs console tap diagnose reset-broker modernize completion",
    "clusters": "switch cluster",
    "tests": "run supervise example",
    "teaching": "class export verify author",
    "contributing": "build test twin lint sim bench release",
}


@pytest.fixture
def lab(tmp_path):
    """./lab in a checkout that has no build."""

    def run(*words, status=0, **variables):
        places = {"KRAFTLAB_BUILD": str(tmp_path / "build"), "KRAFTLAB_STATE": str(tmp_path / "state")}
        environment = {"PATH": os.environ["PATH"], "HOME": str(tmp_path), **places, **variables}
        done = subprocess.run(
            [ROOT / "lab", *words], env=environment, stdin=subprocess.DEVNULL, text=True, capture_output=True
        )
        assert done.returncode == status, done.stderr
        return done.stderr if status else done.stdout

    yield run
    assert list(tmp_path.iterdir()) == []


def commands_in(text):
    return list(dict.fromkeys(re.findall(r"^  \./lab ([a-z-]+)", text, re.MULTILINE)))


@pytest.mark.parametrize("locale", ["C", "ru_RU.UTF-8"])
def test_the_first_screen_has_a_learners_commands_and_names_the_topics(lab, locale):
    screen = lab(LANG=locale)
    assert [lab(word, LANG=locale) for word in ("help", "--help", "-h")] == [screen] * 3
    assert len(screen.splitlines()) < 24, "the prompt needs a line, too"
    assert max(map(len, screen.splitlines())) <= 80
    assert commands_in(screen) == [*FIRST.split(), "help"]
    assert re.findall(r"\./lab help ([a-z]+)", screen) == list(TOPICS)


def test_each_command_has_one_topic(lab):
    assert {topic: " ".join(commands_in(lab("help", topic))) for topic in TOPICS} == TOPICS
    assert sorted([*" ".join(TOPICS.values()).split(), "help"]) == sorted(COMMANDS)


@pytest.mark.parametrize("topic", ["", *TOPICS])
def test_each_line_is_translated_and_fits_the_screen(lab, topic):
    english = lab("help", *topic.split()).splitlines()
    russian = lab("help", *topic.split(), "--lang", "ru").splitlines()
    assert max(map(len, english + russian)) <= 80
    assert commands_in("\n".join(english)) == commands_in("\n".join(russian))
    assert set(russian) & set(english) <= {""}


@pytest.mark.parametrize("command", COMMANDS)
def test_the_help_of_a_command_needs_no_build(lab, command):
    assert lab("help", command) == lab(command, "--help") != ""


def test_with_a_build_the_help_of_a_command_explains_its_options(lab):
    assert "which your next labs keep" in lab("help", "start", KRAFTLAB_BUILD=str(BUILD))


@pytest.mark.parametrize("topic", ["nothing", "labs broker", "--all", "_topic"])
def test_an_unknown_topic_gets_the_list_of_topics(lab, topic):
    said = lab("help", topic, status=1)
    assert f"there is no topic or command '{topic}'" in said and " ".join(TOPICS) in said
