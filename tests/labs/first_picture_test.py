"""The first picture of a lab's result agrees with the result's sentence, for each stored run of the labs on a path.

first_picture.mjs draws the page's views in Node, so the test needs neither a broker nor a browser.
"""

import json
import lzma
import os
import re
import subprocess
import tomllib

import pytest

from support import stored_runs
from support.folders import ROOT
from support.grading import kraftlab

PAGE = os.environ.get("KRAFTLAB_PAGE", ROOT / "labs/console/page")
COURSE = tomllib.loads((ROOT / "labs/chapters.toml").read_text())
LABS = [step for path in COURSE["paths"] for part in path["parts"] for step in part["steps"] if step.isdigit()]

GRADERS_OWN = r"kraftlab-grader|shutting down|resigns|0 committed · 0 aborted · 0 open|rdkafka"
PROTOCOL_WORDS = r"\b(Produce|Fetch(es)?|\w*OffsetCommit|EndTxn|[Ff]rame \d+)\b"
TROUBLE = r"lacks|is dead|not in sync|no leader|Nobody leads|\blag [1-9]|missing"


def results_of(lab, folder):
    return shown_for({name: stored_runs.evidence(lab, name) for name in stored_runs.names(lab)}, folder)


def shown_for(evidence, folder):
    """Returns what the page shows for each named run, with the run's description."""
    names, runs = list(evidence), []
    for name in names:
        (folder / "evidence").write_bytes(evidence[name])
        done = kraftlab(folder, "evidence", folder / "evidence", "--document", "--packed")
        assert done.returncode == 0, done.stderr
        (folder / name).write_text(done.stdout)
        runs.append(json.loads(done.stdout)["run"])
    script = ROOT / "tests/labs/first_picture.mjs"
    drawn = subprocess.check_output(["node", script, PAGE, *names], cwd=folder, text=True, timeout=240)
    results = map(json.loads, drawn.splitlines())
    return {name: {"run": run, **result} for name, run, result in zip(names, runs, results, strict=True)}


def has_word(text, word):
    return re.search(rf"(?<![\w-]){re.escape(word)}(?![\w.]\w|-[a-z])", text)


def topics_named_by(finding, result):
    """The topics of the finding's records, or else the run's topics that its sentence names outside of a value."""
    sentence = re.sub(r'"[^"]* [^"]*"', "", f"{finding['headline']}; {finding['saw']}")
    known = {topic["name"] for topic in result["run"]["topics"]} | set(result["topics"])
    return {record["topic"] for record in finding["records"]} or {topic for topic in known if has_word(sentence, topic)}


def contradictions_of_failure(finding, result):
    first, saw = result["drawings"][0], finding["saw"]
    whole = " ".join(drawing["text"] for drawing in result["drawings"])
    topics = topics_named_by(finding, result) & set(result["topics"])
    marks_quote = any(value in first["marked"] for value in re.findall(r'"([^"]+)"', saw))
    if topics and not marks_quote and not topics & set(first["heading"]):
        yield f"the first picture is not about {topics}"
    for record in finding["records"]:
        is_in_rows = first["is_row"] and record["offset"] >= 0 and f'"{record["value"]}"' in saw
        if is_in_rows and re.search(rf"offsets? (\d+ and )?{record['offset']}\b", saw):
            if not any(record["offset"] in drawing["marked_offsets"] for drawing in result["drawings"]):
                yield f"offset {record['offset']} is not in view"
    if (day := re.search(r"(?:on|when) (day \d+)", saw)) and first["day"] not in ("", day[1]):
        yield f"the picture shows {first['day']}"
    if "was aborted" in saw and not re.search(r"(?<! 0) aborted", whole):
        yield "nothing is aborted in the picture"
    if re.search("no leader|nobody leads|controllers were dead", f"{finding['headline']} {saw}") and not re.search(
        "no leader|Nobody leads", whole
    ):
        yield "the picture has a leader"
    if (lag := re.search(r"lag is (\d+)", saw)) and not re.search(rf"Lag of \S+ {lag[1]} offset", first["text"]):
        yield "the picture has another lag"


def contradictions_of_pass(result):
    for drawing in result["drawings"]:
        if trouble := re.search(TROUBLE, drawing["text"]):
            yield f"a pass shows '{trouble[0]}': {drawing['text'][:200]}"
    if ".spare-nodes" in result["run"].get("lists", {}) and "partitions at first" not in result["drawings"][0]["text"]:
        yield "the first picture does not show the move"


def contradictions_in(result):
    for sentence in result["with_frames"]:
        yield f"a frame is part of the sentence '{sentence}'"
    for value in result["stray"]:
        yield f"a log shows '{value}', which no transaction has stored"
    for drawing in result["drawings"]:
        if word := re.search(f"{GRADERS_OWN}|{PROTOCOL_WORDS}", drawing["text"]):
            yield f"the picture says '{word[0]}'"
        if "calendar" in drawing["heading"] and "calendar" not in result.get("finding", {}).get("saw", ""):
            yield "the picture shows the grader's calendar"
    if result["drawings"] and "finding" in result:
        yield from contradictions_of_failure(result["finding"], result)
    elif result["verdict"]["outcome"] == "PASS":
        yield from contradictions_of_pass(result)


@pytest.mark.parametrize("lab", LABS)
def test_the_first_picture_agrees_with_the_sentence(lab, tmp_path):
    results = results_of(lab, tmp_path)
    passes = [result for result in results.values() if result["verdict"]["outcome"] == "PASS"]
    assert passes and all(result["drawings"] for result in passes)
    found = [f"{name}: {problem}" for name, result in results.items() for problem in contradictions_in(result)]
    assert not found, "\n".join(found)


def test_a_report_just_before_the_end_is_shown_before_the_nodes_stop(tmp_path):
    """In this run of lab 15's starter, nothing happens between the report and the grader's stop of the nodes."""
    evidence = lzma.decompress((ROOT / "tests/labs/report_before_shutdown.xz").read_bytes())
    report, quorum = shown_for({"run": evidence}, tmp_path)["run"]["drawings"]
    assert "healthy leader=1" in report["text"]
    assert quorum["text"].startswith("Controller 1 leads in epoch 1.")


def test_the_records_of_the_grader_are_named_below_a_log_of_segments(tmp_path):
    drawings = shown_for({"run": stored_runs.evidence("06", "step_4")}, tmp_path)["run"]["drawings"]
    assert any("7 in gray written by the grader" in drawing["text"] for drawing in drawings)


def test_a_sentence_about_the_morning_is_shown_before_that_day_is_compacted(tmp_path):
    result = shown_for({"run": stored_runs.evidence("06", "mistake_compact_only")}, tmp_path)["run"]
    first = result["drawings"][0]
    assert "no record has been compacted" in result["finding"]["saw"]
    assert first["day"] == "day 9" and "addresses" in first["heading"] and "compaction" not in first["text"]
