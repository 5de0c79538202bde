"""The rules by which Apache Kafka's tests are judged, and what the adapter assumes about the broker."""

import re
from xml.etree import ElementTree

import pytest

from apache import report
from apache.expectations import Expectations
from apache.results import Run
from support.folders import ROOT

LIST = """
[[not_run]]
reason = "It needs tiered storage."
tests = ["tiered", "a.Remote"]

[[cannot_judge]]
reason = "It reads a JMX metric."
error = "no stand-in"
tests = ["a.Quota#exempt"]

[[differs]]
reason = "Only the logger root has a level."
error = "INVALID_CONFIG"
tests = ["a.Admin#loggers[Combined]"]
"""


def kinds(test, *runs):
    return [verdict.kind for verdict in Expectations(LIST).judge(test, [Run(*run) for run in runs])]


def test_a_failure_must_be_listed():
    assert kinds("a.Quota#other", ("1", "passed"), ("2", "failed", "no stand-in")) == ["passed", "unexpected"]
    assert kinds("a.Quota#exempt", ("1", "failed", "There is no stand-in")) == ["cannot_judge"]


@pytest.mark.parametrize(
    "run",
    [("1", "passed"), ("1", "disabled"), ("1", "failed", "Timeout"), ("1", "failed", "no stand-in\nNode 0 crashed")],
)
def test_a_listed_test_must_fail_with_the_listed_error(run):
    assert kinds("a.Quota#exempt", run) == ["unexpected"]


def test_an_entry_can_name_one_run_which_must_exist():
    isolated, combined = (("Raft-Isolated", "passed"), ("Raft-Combined", "failed", "INVALID_CONFIG"))
    assert kinds("a.Admin#loggers", isolated, combined) == ["passed", "differs"]
    assert kinds("a.Admin#loggers", isolated) == ["passed", "unexpected"]


def test_a_listed_test_must_exist():
    catalog = ["tiered.Offload#test", "a.RemoteCrud#test", "a.Quota#exemptTime", "a.Admin#loggers"]
    assert Expectations(LIST).unknown_names(catalog) == ["a.Remote", "a.Quota#exempt"]


def test_a_package_or_a_class_is_left_out_as_a_whole():
    tests = ["tiered.Offload#test", "a.Remote#test", "a.RemoteCrud#test", "a.Quota#exempt"]
    assert list(filter(Expectations(LIST).is_run, tests)) == ["a.RemoteCrud#test", "a.Quota#exempt"]


def test_the_report_counts_only_runs_that_started_a_node(tmp_path):
    runs = [Run("1", "passed"), Run("2", "no node"), Run("3", "disabled"), Run("4", "failed", "wrong")]
    verdicts = Expectations(LIST).judge("a.Fetch#test", runs)
    assert report.summary(verdicts, []).startswith("1 classes, 1 methods, 2 runs: 1 passed, 0 cannot be judged")
    report.write_junit(verdicts, tmp_path / "report.xml")
    assert [len(case) for case in ElementTree.parse(tmp_path / "report.xml").getroot()] == [0, 1]


def test_each_difference_names_a_page_that_has_its_words():
    """Its reason is the page and, in quotes, some words of its row."""
    entries = Expectations((ROOT / "tests/apache/not_passing.toml").read_text()).entries
    for reason in {entry.reason for entry in entries if entry.kind == "differs"}:
        page, words = re.fullmatch(r"(notes/\S+\.md): '(.+)'", reason).groups()
        assert words in (ROOT / page).read_text(), reason


def test_the_broker_has_the_log_lines_that_the_adapter_reads():
    adapter = "".join(file.read_text() for file in ROOT.glob("tests/apache/java/adapter/*.java"))
    counted = re.findall(r'LOGGED_\w+ = "(.*)";', adapter)
    sources = "".join(file.read_text() for file in ROOT.glob("broker/**/*.cc"))
    assert counted and [words for words in counted if words not in sources] == []
