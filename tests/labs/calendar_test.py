"""The nights of lab 06, as its picture shows them."""

import json
import shutil

import pytest

from support.folders import ROOT
from support.grading import grade, kraftlab, skip_without

# A cleaning then takes seconds, as it does on a busy disk.
THROTTLE_THE_CLEANER = """
from confluent_kafka.admin import AlterConfigOpType, ConfigEntry, ConfigResource

if DAY == "1":
    limit = ConfigEntry("log.cleaner.io.max.bytes.per.second", "300", incremental_operation=AlterConfigOpType.SET)
    admin = AdminClient({"bootstrap.servers": BOOTSTRAP})
    broker = ConfigResource("broker", "1", incremental_configs=[limit])
    admin.incremental_alter_configs([broker])[broker].result()
"""


@pytest.mark.parametrize(("addition", "least_us"), [("", 0), (THROTTLE_THE_CLEANER, 2_500_000)], ids=["usual", "slow"])
def test_each_days_compaction_is_over_before_the_clock_jumps(tmp_path, addition, least_us):
    skip_without("python:confluent_kafka")
    program = shutil.copytree(ROOT / "labs/06_retention/author/reference_python", tmp_path / "program")
    with (program / "main.py").open("a") as source:
        source.write(addition)
    _, verdict = grade(tmp_path, "06", program)
    document = json.loads(kraftlab(tmp_path, "evidence", verdict["run"], "--document").stdout)
    [picture] = document["pictures"]
    [log] = [log for log in picture["logs"] if log["topic"] == "addresses"]
    starts_us = {day["day"]: day["time_us"] for day in picture["days"]}
    cleanings = [entry for entry in document["entries"] if entry.get("compacted_to")]
    for day, next_day in ((4, 7), (7, 9)):
        closed = sum(record["day"] < day for record in log["records"])
        done_us = min(entry["time_us"] for entry in cleanings if entry["compacted_to"] >= closed)
        assert starts_us[day] + least_us < done_us < starts_us[next_day]
