"""A failure says what happened, and the help that is offered belongs to it."""

import json
import re

import pytest

from support.folders import ROOT
from support.grading import LABS, kraftlab, skip_without

FIRST = ROOT / "labs/01_first_message"
LEARNING_ORDER = re.findall(r"(?m)^\| \d+ \|.*", (ROOT / "notes/README.md").read_text())
NOTES_FOR_LEARNERS = {f"notes/{name}" for name in re.findall(r"\((\w+\.md)\)", "".join(LEARNING_ORDER))}


def begin(state, lab, language):
    assert kraftlab(state, "start", lab, "--in", language).returncode == 0
    [work] = (state / "work").iterdir()
    return work


@pytest.mark.parametrize(
    "lab, language, file, line, headline",
    [
        ("01", "sh", "run", "kafka-topic.sh --list", "ended before its first request"),
        ("02", "python", "main.py", "def broken(:", "does not compile"),
        ("02", "python", "main.py", "misspelt_name", "ended before its first request"),
        ("02", "cpp", "main.cc", "int broken = ;", "does not compile"),
        pytest.param("02", "go", "main.go", "broken broken", "does not compile", marks=pytest.mark.long),
        pytest.param("02", "java", "Main.java", "broken broken", "does not compile", marks=pytest.mark.long),
        ("13", "python", "main.py", "def broken(:", "does not compile"),
        ("18", "python", "main.py", "def broken(:", "does not compile"),
        ("20", "python", "main.py", "def broken(:", "does not compile"),
    ],
)
def test_a_program_that_never_begins_gets_its_own_error_and_nothing_else(lab, language, file, line, headline, tmp_path):
    skip_without({"go": "go", "java": "java"}.get(language, ""))
    source = begin(tmp_path, lab, language) / file
    lines = source.read_text().splitlines()
    place = 1 + next(
        at for at, text in enumerate(lines) if re.match(r"import [\w.]+;?$|#include|set -e|package ", text)
    )
    source.write_text("\n".join([*lines[:place], line, *lines[place:]]) + "\n")
    done = kraftlab(tmp_path, "grade", lab)
    shown = done.stdout[done.stdout.index("FAIL") :]
    assert done.returncode == 1 and headline in shown.splitlines()[0], shown
    assert re.search(rf"(?m)^error +{file}, line {place + 1}: \S", shown), shown
    assert not re.search(r"rule|expected  |look at|hint", shown), shown
    assert str(place + 1) in done.stderr, "the whole error is still printed"
    assert json.loads(kraftlab(tmp_path, "replay", lab, "--json").stdout)["first_error"]["line"] == place + 1


def test_a_consumer_that_waits_at_the_end_for_ever_is_not_waited_for(tmp_path):
    reference = (FIRST / "author/reference_console/run").read_text()
    (begin(tmp_path, "01", "sh") / "run").write_text(
        reference.replace("--from-beginning", "").replace("20000", "30000")
    )
    verdict = json.loads(kraftlab(tmp_path, "grade", "01", "--json").stdout)
    assert verdict["headline"] == "the consumer started at the end of more-cities, and got nothing"
    assert verdict["ending"] == "stuck", "the grader stops it before the usual idle limit"


def test_a_misspelled_setting_is_not_blamed_on_the_topic(tmp_path):
    work = begin(tmp_path, "13", "python")
    (work / "cluster.properties").write_text("default.replication.factor=2\nmin.in.sync.replicas=2\n")
    verdict = json.loads(kraftlab(tmp_path, "grade", "13", "--json").stdout)
    assert verdict["headline"] == "the grader cannot use cluster.properties"


def test_the_hints_are_those_of_the_rule_that_failed(tmp_path):
    work = begin(tmp_path, "13", "python")
    (work / "cluster.properties").write_text("default.replication.factor=2\n")
    (work / "main.py").write_text((work / "main.py").read_text().replace('"acks": "1"', '"acks": "all"'))
    shown = " ".join(kraftlab(tmp_path, "grade", "13").stdout.split())
    assert re.search(r"rule 3: \d+ acknowledged payments had only one copy when the leader died", shown), shown
    first, second, again = (kraftlab(tmp_path, "hint", "13").stdout for _ in range(3))
    assert first.startswith("Hint 1 of 2 · 13 two-brokers · rule 13.3") and "the ISR can shrink" in first
    assert second == again and "min.insync.replicas=2" in second
    assert "Read on: notes/isr.md" in kraftlab(tmp_path, "explain", "13.3").stdout


@pytest.mark.parametrize("folder, lab", LABS, ids=[lab["id"] for _, lab in LABS])
def test_each_rule_has_a_text_for_learners_and_each_hint_a_rule(folder, lab):
    if "task" in lab:
        own_rules = [f"{lab['id']}.{stage + 1}" for stage in range(len(lab["stages"]))]
    else:
        own_rules = re.findall(r'\{"(\d\d\.\d+)",\s+msgid', (folder / "rules.cc").read_text())
    assert list(lab["rules"]) == own_rules
    for entry in lab["rules"].values():
        assert entry["read"][0] in NOTES_FOR_LEARNERS or entry["read"][0].startswith("stages/")
        assert all((ROOT / path).exists() or (folder / path).exists() for path in entry["read"])
    hints = {number for entry in lab["rules"].values() for number in entry.get("hints", ())}
    assert hints == {int(file.stem) for file in folder.glob("hints/?.md")}
    assert len(re.findall(r"\.(?: |$)", lab["proved"])) == 2
