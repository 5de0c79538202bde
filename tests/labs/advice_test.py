"""A verdict gives only the advice that its run supports."""

import json
import subprocess
from pathlib import Path
from typing import Any

import pytest

from support.folders import BUILD, ROOT
from support.grading import kraftlab
from support.learner import environment_of


def edit(state: Path, lab: str, language: str, *changes: tuple[str, str]) -> None:
    """Makes the lab's reference, with these changes, the learner's program."""
    assert kraftlab(state, "start", lab, "--in", language).returncode == 0
    [source] = state.glob("work/*/main.*")
    [reference] = ROOT.glob(f"labs/{lab}_*/author/reference_{language}/{source.name}")
    text = reference.read_text()
    for old, new in changes:
        assert old in text
        text = text.replace(old, new)
    source.write_text(text)


def graded(state: Path, lab: str) -> dict[str, Any]:
    """The verdict, with the fields of the rule that failed."""
    verdict: dict[str, Any] = json.loads(kraftlab(state, "grade", lab, "--json").stdout)
    failed: dict[str, Any] = next((one for one in verdict["findings"] if one["outcome"] == "FAIL"), {})
    return failed | verdict


def write(state: Path, lab: str, text: str) -> None:
    assert kraftlab(state, "start", lab, "--in", "python").returncode == 0
    [source] = state.glob("work/*/main.py")
    source.write_text(
        f"import os\nfrom confluent_kafka import *\nbroker = {{'bootstrap.servers': os.environ['BOOTSTRAP']}}\n{text}"
    )


def test_an_error_after_the_first_request_is_the_headline(tmp_path: Path) -> None:
    consumer = "c = Consumer(broker | {'group.id': 'shop'}); c.subscribe(['paymnts'])\n"
    write(tmp_path, "02", consumer + "raise KafkaException(c.poll(60).error().name())")
    verdict = graded(tmp_path, "02")
    assert verdict["headline"].endswith("KafkaException: UNKNOWN_TOPIC_OR_PART") and verdict["is_own_error"]
    assert (verdict["rule"], verdict["advice"]) == ("02.3", "correct the topic's name: it is payments")
    assert "Did you mean `payments`?" in " ".join(kraftlab(tmp_path, "try", "02").stdout.split())


def test_a_wrong_request_before_a_crash_is_not_the_programs_own_error(tmp_path: Path) -> None:
    write(tmp_path, "01", "p = Producer(broker); p.produce('cities', 'x'); p.flush(); raise KeyError('late')")
    verdict = graded(tmp_path, "01")
    assert (verdict["ending"], verdict["rule"], verdict["is_own_error"]) == ("crashed", "01.1", False)


@pytest.mark.parametrize("stream", ["stdout", "stderr"])
def test_a_crash_is_named_after_a_megabyte_of_output(stream: str, tmp_path: Path) -> None:
    flood = f"import sys; print(('x' * 99 + '\\n') * 11_000, file=sys.{stream})\n"
    write(tmp_path, "01", flood + "Producer(broker).list_topics()\n{}['absent']")
    shown = kraftlab(tmp_path, "grade", "01").stdout
    assert "\nerror     main.py, line 6: KeyError: 'absent'\n" in shown, shown[-2000:]


def test_acks_2_is_a_rejection(tmp_path: Path) -> None:
    write(tmp_path, "07", "p = Producer(broker | {'acks': 2}); p.produce('orders', 'x'); p.flush()")
    assert graded(tmp_path, "07")["headline"] == "the broker rejected acks=2"


def test_a_missing_key_is_named(tmp_path: Path) -> None:
    edit(tmp_path, "28", "python", (".key()", ".key() and None"))
    assert "the value is correct, but the key is null" in graded(tmp_path, "28")["advice"]


def test_a_message_that_is_never_deleted_is_named(tmp_path: Path) -> None:
    edit(tmp_path, "01", "cpp", ("const std::unique_ptr<RdKafka::Message> record(", "auto record("))
    verdict = graded(tmp_path, "01")
    assert (verdict["outcome"], verdict["ending"]) == ("PASS", "finished")
    assert "unique_ptr" in verdict["program"] and "stop reading" not in verdict["program"]
    [source] = tmp_path.glob("work/*/main.cc")
    assert "auto record(" in source.read_text().splitlines()[verdict["first_error"]["line"] - 1]


def test_a_waiting_program_is_shown_its_checks_and_the_likely_cause(tmp_path: Path) -> None:
    edit(tmp_path, "02", "python", ('"earliest"', '"latest"'), ('partition.eof": True', 'partition.eof": False'))
    command = [BUILD / "kraftlab", "grade", "02"]
    environment = environment_of(tmp_path) | {"COLUMNS": "500"}
    with subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, text=True) as grader:
        shown = ""
        for line in grader.stderr or ():
            shown += line
            if "likely cause: the consumer started at the end" in line:
                break
        grader.terminate()
    assert "✓ every order is stored" in shown and "likely cause: the consumer started at the end" in shown, shown


@pytest.mark.long
@pytest.mark.parametrize("statement", ['set(*configuration(), "a", std::cout);', "create<int>(*configuration());"])
def test_a_compiler_error_is_at_the_learners_line(statement: str, tmp_path: Path) -> None:
    edit(tmp_path, "01", "cpp", ("int main() {", "int main() {" + statement))
    assert graded(tmp_path, "01")["first_error"]["file"] == "main.cc"


@pytest.mark.long
def test_a_setting_may_be_a_number_or_a_boolean(tmp_path: Path) -> None:
    sets = """auto c = configuration(); std::string a, b;
        set(*c, "retries", 0); set(*c, "enable.auto.commit", false);
        c->get("retries", a); c->get("enable.auto.commit", b); Caller().fail("got " + a + " " + b);"""
    edit(tmp_path, "01", "cpp", ("int main() {", "int main() {" + sets))
    assert graded(tmp_path, "01")["first_error"]["text"] == "got 0 false"
