"""The nights of lab 06, as its picture shows them."""

import json

from support.folders import ROOT
from support.grading import grade, kraftlab, skip_without


def test_each_days_compaction_is_over_before_the_clock_jumps(tmp_path):
    skip_without("python:confluent_kafka")
    _, verdict = grade(tmp_path, "06", ROOT / "labs/06_retention/author/reference_python")
    document = json.loads(kraftlab(tmp_path, "evidence", verdict["run"], "--document").stdout)
    [picture] = document["pictures"]
    [log] = [log for log in picture["logs"] if log["topic"] == "addresses"]
    starts_us = {day["day"]: day["time_us"] for day in picture["days"]}
    cleanings = [entry for entry in document["entries"] if entry.get("compacted_to")]
    for day, next_day in ((4, 7), (7, 9)):
        closed = sum(record["day"] < day for record in log["records"])
        done_us = min(entry["time_us"] for entry in cleanings if entry["compacted_to"] >= closed)
        assert starts_us[day] < done_us < starts_us[next_day]
