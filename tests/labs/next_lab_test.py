"""The way through the course in a terminal: paths, the next lab, commands without a number, the keys of watch."""

import contextlib
import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess
import termios
import time

import pytest

from support.course_paths import COURSE, STEPS, store_progress
from support.folders import BUILD, ROOT
from support.grading import LABS, kraftlab
from support.learner import environment_of

CHAPTERS = COURSE["chapters"]
IDS = {lab["id"] for _, lab in LABS}
ORDER = [lab["id"] for chapter in CHAPTERS for lab in chapter["labs"] if lab["id"] in IDS]


def mark_passed(state, *labs):
    store_progress(state, labs)


def hinted_lab(state, folder=ROOT):
    environment = dict(environment_of(state), KRAFTLAB_ROOT=str(ROOT))
    done = subprocess.run(
        [BUILD / "kraftlab", "hint"], env=environment, cwd=folder, text=True, capture_output=True, check=True
    )
    return done.stdout.splitlines()[0].split()[-2]


def test_each_lab_has_one_chapter_and_a_time(tmp_path):
    assert sorted(ORDER) == sorted(IDS)
    listed = kraftlab(tmp_path, "list").stdout.splitlines()
    assert [line[:2] for line in listed if line[:2].isdigit()] == ORDER
    assert listed[listed.index("Basics") + 1].endswith("(15 min)")
    assert all(lab["minutes"] > 0 for lab in json.loads(kraftlab(tmp_path, "list", "--json").stdout)["labs"])


def path_in_list(state):
    """{the title of each step: its mark}"""
    rows = kraftlab(state, "list").stdout.split("\nNext: ")[0].splitlines()[1:]
    return {row[17:].rsplit(" (", 1)[0]: row[0] for row in rows}


def test_the_list_begins_with_the_path_and_its_next_step(tmp_path):
    mark_passed(tmp_path, "start-experiment", "partitions-experiment", "01", "02", "delivery-experiment")
    marks = path_in_list(tmp_path)
    assert list(marks.items())[:7] == [
        ("Send a first message", "✓"),
        ("Where does a record go?", "✓"),
        ("The first message", "✓"),
        ("A producer and a consumer", "✓"),
        ("Keys, partitions, order", "→"),
        ("Can an order be lost or doubled?", "✓"),
        ("How does a group share the work?", " "),
    ]
    lines = kraftlab(tmp_path, "list").stdout.splitlines()
    assert lines[0] == 'Your path is "First steps": 5 of 11 done.'
    assert lines[12] == lines[-1] == "Next: ./lab start 04: Keys, partitions, order"
    listed = json.loads(kraftlab(tmp_path, "list", "--json").stdout)
    assert [step["id"] for step in listed["path"]] == STEPS["first"]
    assert [step["done"] for step in listed["path"]] == [mark == "✓" for mark in marks.values()]
    assert listed["next"] == "04"


def test_the_page_has_the_same_experiments_as_the_course():
    catalog = (ROOT / "labs/console/page/experiments/catalog.mjs").read_text()
    pattern = r"""id: '(.*)',\s+address: '(.*)',\s+minutes: (\d+),[\s\S]*?question: t\(['"](.*)['"]\)"""
    listed = [(one["id"], one["address"], str(one["minutes"]), one["title"]) for one in COURSE["experiments"]]
    assert re.findall(pattern, catalog) == listed[1:]  # the first message has no card


def position_of(state):
    listed = json.loads(kraftlab(state, "list", "--json").stdout)
    return listed["path_id"], listed["next"]


def test_each_step_of_the_paths_exists_is_short_and_is_on_one_path(tmp_path):
    paths = json.loads(kraftlab(tmp_path, "list", "--json").stdout)["paths"]
    assert {path["id"]: [step["id"] for step in path["steps"]] for path in paths} == STEPS
    steps = [step for path in paths for step in path["steps"]]
    assert len({step["id"] for step in steps}) == len(steps)
    assert all(0 < step["minutes"] <= 60 for step in steps)


def test_a_path_is_chosen_in_a_terminal(tmp_path):
    mark_passed(tmp_path, "01", "06")
    chosen = kraftlab(tmp_path, "path", "cluster").stdout
    assert chosen.startswith('Your path is "Run a cluster": 1 of 10 done.')
    assert "Next: ./lab start 03" in chosen and re.search(r"\./lab path first +First steps: 1 of 11 done", chosen)
    refused = kraftlab(tmp_path, "path", "clutser")
    assert refused.returncode == 1 and "use one of these: first, service, cluster" in refused.stderr
    assert kraftlab(tmp_path, "path").stdout == chosen
    assert kraftlab(tmp_path, "list").stdout.startswith(chosen)


FIRST_LABS = [step for step in STEPS["first"] if step.isdigit()]


@pytest.mark.parametrize(
    ("events", "path", "lab"),
    [
        ([], "first", "01"),
        (["quorum-experiment"], "first", "01"),
        (["07"], "service", "08"),
        (["01", "02", "03"], "first", "04"),
        (["01", "05"], "first", "02"),
        (FIRST_LABS, "first", "07"),
        ([*FIRST_LABS, "11"], "service", "21"),
        ([*FIRST_LABS, "11", "service"], "service", "07"),
        ([*FIRST_LABS, "14", "07"], "cluster", "17"),
        (["07", "cluster"], "cluster", "03"),
        (["service", "03"], "service", "07"),
        (["service", *STEPS["service"]], "service", "03"),
        (["service", *STEPS["service"], "03"], "cluster", "06"),
        (["01", "service", *STEPS["service"], "01"], "service", "03"),  # passing a lab again moves nobody
    ],
)
def test_the_learners_path_follows_their_choice_and_their_passes(tmp_path, events, path, lab):
    store_progress(tmp_path, events)
    assert position_of(tmp_path) == (path, lab)


@pytest.mark.parametrize(
    ("drills", "done"),
    [(["porto"], [False, False]), (["porto", "oslo", "oslo"], [True, False]), (["lima", "oslo"], [True, True])],
)
def test_two_different_drills_besides_the_first_end_the_path_of_the_cluster(tmp_path, drills, done):
    store_progress(tmp_path, ["cluster", *(f"drill-{name}" for name in drills)])
    assert [step["done"] for step in json.loads(kraftlab(tmp_path, "list", "--json").stdout)["path"][-2:]] == done


def test_a_step_that_is_no_lab_comes_before_the_lab_of_another_path(tmp_path):
    store_progress(tmp_path, STEPS["service"][:-1])
    said = " ".join(kraftlab(tmp_path, "path").stdout.split())
    assert "Next: ./lab example: Find two bugs that a test misses Then: ./lab start 03: " in said
    assert '(on the path "Run a cluster")' in said


def test_after_the_paths_the_labs_follow_the_chapters_and_the_long_ones_come_last(tmp_path):
    on_paths = [step for steps in STEPS.values() for step in steps]
    mark_passed(tmp_path, *on_paths, "27")
    assert position_of(tmp_path)[1] == "19"
    mark_passed(tmp_path, *on_paths, "20")
    assert position_of(tmp_path)[1] == "05"
    mark_passed(tmp_path, *on_paths, *ORDER)
    assert kraftlab(tmp_path, "list").stdout.endswith("All passed.\n")


def use_copy_for_class(tmp_path, monkeypatch, *labs):
    for lab in labs:
        folder = tmp_path / f"root/labs/{lab}_lab"
        folder.mkdir(parents=True)
        (folder / "lab.toml").write_text(f'id = "{lab}"\nname = "n"\ntitle = "t"\ngoal = "g"\n')
    shutil.copy(ROOT / "labs/chapters.toml", tmp_path / "root/labs")
    monkeypatch.setenv("KRAFTLAB_ROOT", str(tmp_path / "root"))


def test_a_class_may_have_no_lab_of_any_path(tmp_path, monkeypatch):
    use_copy_for_class(tmp_path, monkeypatch, "05", "77", "78")
    mark_passed(tmp_path, "77")
    listed = [line.split("  ")[0] for line in kraftlab(tmp_path, "list").stdout.splitlines()]
    assert listed == ["The log", "05", "More labs", "77", "78", "", "Next: ./lab start 78: t"]
    assert "has no paths" in kraftlab(tmp_path, "path", "first").stderr


def test_a_class_may_have_fewer_labs_and_labs_of_its_own(tmp_path, monkeypatch):
    use_copy_for_class(tmp_path, monkeypatch, "08", "77")
    store_progress(tmp_path, ["cluster"])  # a path that this copy lacks
    listed = json.loads(kraftlab(tmp_path, "list", "--json").stdout)
    assert [(path["id"], [step["id"] for step in path["steps"]]) for path in listed["paths"]] == [("service", ["08"])]
    assert position_of(tmp_path) == ("service", "08")
    mark_passed(tmp_path, "08")
    assert kraftlab(tmp_path, "list").stdout.endswith("Next: ./lab start 77: t\n")
    (tmp_path / "root/labs/chapters.toml").write_text("[[chapters]\n")
    assert "chapters.toml, line 1" in kraftlab(tmp_path, "list").stderr


@pytest.mark.parametrize("command", ["grade", "hint", "watch", "solution"])
def test_without_a_begun_lab_a_command_names_the_one_to_begin(tmp_path, command):
    mark_passed(tmp_path, "01")
    refused = kraftlab(tmp_path, command)
    assert (refused.returncode, refused.stderr) == (1, "lab: no lab is begun; try ./lab start 02\n")


def test_a_command_without_a_number_means_the_lab_last_named_saved_or_entered(tmp_path):
    kraftlab(tmp_path, "start", "04")
    kraftlab(tmp_path, "start", "02")
    assert hinted_lab(tmp_path) == "02"
    kraftlab(tmp_path, "hint", "keys")
    assert hinted_lab(tmp_path) == "04"
    saved = tmp_path / "work/02-first-program/main.py"
    now = time.time_ns()
    os.utime(saved, ns=(now, now))
    assert hinted_lab(tmp_path) == "02"
    (tmp_path / "work/04-keys/below").mkdir()
    os.utime(tmp_path / "work/04-keys/below", (0, 0))
    assert hinted_lab(tmp_path, tmp_path / "work/04-keys/below") == "04"
    os.utime(saved, (time.time() + 3600,) * 2)  # by another machine's clock
    assert hinted_lab(tmp_path) == "04"


def test_a_pass_names_the_next_step_of_the_path_that_is_not_done(tmp_path):
    mark_passed(tmp_path, "02", "04")
    kraftlab(tmp_path, "start", "01")
    shutil.copy(ROOT / "labs/01_first_message/author/reference_console/run", tmp_path / "work/01-first-message")
    graded = kraftlab(tmp_path, "grade")
    assert graded.returncode == 0, graded.stdout
    said = " ".join(graded.stdout.split())
    assert "in the browser (./lab console): Can an order be lost or doubled? · ./lab start 10: Consumer groups" in said
    assert "./lab solution 01" in said


def test_a_pass_offers_the_references_only_if_they_can_be_read(tmp_path):
    reference = ROOT / "labs/01_first_message/author/reference_console"
    for is_passed in (False, True):  # a pass with --solution is not recorded
        if is_passed:
            mark_passed(tmp_path, "01")
        graded = kraftlab(tmp_path, "grade", "01", "--solution", reference)
        assert graded.returncode == 0 and "./lab start 02" in graded.stdout, graded
        assert ("./lab solution 01" in graded.stdout) == is_passed, graded.stdout
        assert (kraftlab(tmp_path, "solution", "01").returncode == 0) == is_passed


class Terminal:
    def __init__(self, pid, descriptor):
        self.pid, self.descriptor = pid, descriptor

    def press(self, key):
        os.write(self.descriptor, key.encode())

    def until_prompt(self):
        text = b""
        while b"q quit" not in text:
            assert select.select([self.descriptor], [], [], 120)[0], text
            text += os.read(self.descriptor, 1)
        return text.decode()

    def echoes(self):
        return bool(termios.tcgetattr(self.descriptor)[3] & termios.ECHO)

    def exit_code(self):
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])


@contextlib.contextmanager
def watching(state):
    """./lab watch in a terminal of its own, on a program in Python that ends at once."""
    kraftlab(state, "start", "01", "--in", "python")
    (state / "work/01-first-message/main.py").write_text("raise SystemExit(1)\n")
    environment = environment_of(state)
    pid, descriptor = pty.fork()
    if pid == 0:
        os.execve(BUILD / "kraftlab", ["kraftlab", "watch"], environment)
    try:
        yield Terminal(pid, descriptor)
    finally:
        os.close(descriptor)  # hangs up


def test_watch_has_keys_for_hint_list_next_lab_and_quit(tmp_path):
    with watching(tmp_path) as terminal:
        assert "FAIL" in terminal.until_prompt()
        terminal.press("h")
        assert "Hint 1 of" in terminal.until_prompt()
        terminal.press("xр")  # a key without a meaning, and h on a Russian keyboard
        assert "Hint 2 of" in terminal.until_prompt()
        terminal.press("l")
        assert "Then: ./lab start 01" in terminal.until_prompt()
        terminal.press("r")
        assert "FAIL" in terminal.until_prompt()
        terminal.press("n")
        assert "02 · A producer and a consumer" in terminal.until_prompt()
        assert (tmp_path / "work/02-first-program/main.py").exists()
        (tmp_path / "work/02-first-program/run").write_text("#!/bin/sh\nexit 1\n")
        assert "02 first-program" in terminal.until_prompt()
        terminal.press("q")
        assert terminal.exit_code() == 0
        assert terminal.echoes()


def test_ctrl_c_ends_watch_and_leaves_the_terminal_as_it_was(tmp_path):
    with watching(tmp_path) as terminal:
        terminal.until_prompt()
        assert not terminal.echoes()
        terminal.press("\x03")
        assert terminal.exit_code() == -signal.SIGINT
        assert terminal.echoes()
