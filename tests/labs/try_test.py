"""./lab try, the checklist, and programs of several files."""

import json
import re
import shutil
import signal
import subprocess

import pytest

from support.course_console import REFERENCE
from support.folders import BUILD, ROOT
from support.grading import kraftlab, skip_without
from support.learner import environment_of


def begin(state, language, lab="01"):
    skip_without({"go": "go", "java": "java"}.get(language, ""))
    assert kraftlab(state, "start", lab, "--in", language).returncode == 0
    return next((state / "work").iterdir())


def test_a_try_shows_output_files_and_topics_and_records_nothing(tmp_path):
    (begin(tmp_path, "sh") / "run").write_text(REFERENCE + "echo my own words\n")
    done = kraftlab(tmp_path, "try")
    assert done.returncode == 0 and "my own words" in done.stdout, done
    assert "input file $LAB_DATA/cities.txt" in done.stdout and "PASS" not in done.stdout
    assert re.search(r"topic cities \(records: (\d\d), from your program: \1\)", done.stdout)
    assert not list(tmp_path.glob("runs/*"))


def test_the_console_gets_the_ending_and_picture_of_the_latest_try(tmp_path):
    run = begin(tmp_path, "sh") / "run"

    def tried(script):
        run.write_text(f"#!/bin/sh\n{script}\n")
        done = kraftlab(tmp_path, "_grade", json.dumps({"lab": "01", "lang": "en", "watch": False, "try": True}))
        return json.loads(done.stdout.split("\x1ekraftlab ")[-1])["trial"]

    assert tried("true")["ending"] == "exited"
    trial = tried("fi")
    assert (trial["ending"], trial["first_error"]["line"]) == ("did-not-compile", 2)
    assert {file.name for file in tmp_path.glob("tries/*")} == {trial["run"], trial["run"] + ".files.json"}
    assert json.loads(kraftlab(tmp_path, "evidence", trial["run"], "--document").stdout)["verdict"] is None
    assert json.loads(kraftlab(tmp_path, "grade", "--json").stdout)["ending_text"] == trial["ending_text"]


def try_reference(state, lab, old="", new=""):
    folder = shutil.copytree(next(ROOT.glob(f"labs/{lab}_*/author/reference_python")), state / "program")
    (folder / "main.py").write_text((folder / "main.py").read_text().replace(old, new))
    done = kraftlab(state, "try", lab, "--solution", folder)
    assert done.returncode == 0, done
    return " ".join(done.stdout.split())


@pytest.mark.long
def test_a_try_starts_the_reader_of_lab_14_and_sees_it_finish(tmp_path):
    shown = try_reference(tmp_path, "14")
    assert re.search(r"topic seen \(records: [1-9]", shown) and "finished its work" in shown, shown


@pytest.mark.long
def test_a_try_says_what_a_stuck_service_has_left(tmp_path):
    shown = try_reference(tmp_path, "21", "+ pause_ms", "+ 1000 * pause_ms")
    assert "was stuck" in shown and "unfinished records in retry" in shown, shown


def test_a_try_lists_no_deleted_record(tmp_path):
    visits = try_reference(tmp_path, "06").split("topic visits ")[1]
    assert re.search(r"offset ([1-9]\d*):.* \1 deleted", visits) and "offset 0:" not in visits, visits


def test_a_try_has_no_faults(tmp_path):
    begin(tmp_path, "python", "08")
    done = kraftlab(tmp_path, "try")
    assert done.returncode == 0 and "Disconnected" not in done.stderr, done
    assert "Disconnected" in kraftlab(tmp_path, "grade").stderr


@pytest.mark.parametrize(
    "lab, solution, topic", [("01", "reference_python", "cities"), ("13", "reference_python", "payments")]
)
def test_a_held_broker_serves_a_program_that_the_learner_starts(lab, solution, topic, tmp_path):
    folder = next(ROOT.glob(f"labs/{lab}_*/author/{solution}"))
    options = {"env": environment_of(tmp_path), "text": True}
    command = [BUILD / "kraftlab", "try", lab, "--hold", "--solution", folder]
    with subprocess.Popen(command, stdout=subprocess.PIPE, **options) as held:
        try:
            exports = ""
            for line in held.stdout:
                exports += line
                if "Ctrl-C" in line:
                    break
            subprocess.run(
                ["sh", "-ec", exports + "./run"], cwd=folder, check=True, stdin=subprocess.DEVNULL, **options
            )
        finally:
            held.send_signal(signal.SIGINT)
        assert re.search(rf"topic {topic} \(records: [1-9]", held.stdout.read())


def test_the_checklist_follows_the_steps(tmp_path):
    run = begin(tmp_path, "sh") / "run"

    def marks():
        return "".join(re.findall(r"(?m)^(.) \d\. ", kraftlab(tmp_path, "grade").stdout)).replace("?", "✓")

    assert marks() == "→   "
    run.write_text(REFERENCE.replace("--from-beginning", "--timeout-ms 1000"))
    assert marks() == "✓✓→ "
    run.write_text(REFERENCE)
    assert marks() == "✓✓✓✓"


PROGRAMS = {
    "cpp": {
        "main.cc": "void say();\nint main() { say(); }",
        "say.cc": '#include <cstdio>\n#include "word.h"\nvoid say() { puts(word); }',
        "word.h": 'const char* word = "WORD";',
    },
    "go": {"main.go": "package main\nfunc main() { println(word) }", "word.go": 'package main\nconst word = "WORD"'},
    "java": {
        "Main.java": "class Main { public static void main(String[] a) { System.out.println(Word.word); } }",
        "Word.java": 'class Word { static String word = "WORD"; }',
    },
    "python": {"main.py": "import word", "word.py": "print('WORD')"},
}


@pytest.mark.long
@pytest.mark.parametrize("language", PROGRAMS)
def test_a_change_to_any_source_file_takes_effect(language, tmp_path):
    folder = begin(tmp_path, language)
    for word in ("apple", "peach"):
        for name, text in PROGRAMS[language].items():
            (folder / name).write_text(text.replace("WORD", word) + "\n")
        done = kraftlab(tmp_path, "try")
        assert done.returncode == 0 and word in done.stdout + done.stderr, done
