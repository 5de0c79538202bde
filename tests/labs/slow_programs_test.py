"""Slow is not wrong: right programs that start late, as a JVM on an old laptop does, or that outlast the time limit."""

import re
import shutil

import pytest

from support.folders import ROOT
from support.grading import LABS, grade, skip_without

IN_CI = ("16",)


def labs():
    for folder, lab in LABS:
        if lab["id"] != "18":  # its program is the broker, and each stage starts it anew
            yield pytest.param(folder, lab, id=lab["id"], marks=[] if lab["id"] in IN_CI else [pytest.mark.long])


@pytest.mark.timeout(900)
@pytest.mark.parametrize(("folder", "lab"), list(labs()))
def test_a_reference_passes_with_twelve_seconds_before_each_start(folder, lab, tmp_path):
    skip_without(lab.get("needs", ""))
    reference = next(name for name in ("python", "confluent_kafka") if (folder / f"author/reference_{name}").exists())
    run = shutil.copytree(folder / f"author/reference_{reference}", tmp_path / "program") / "run"
    run.write_text(run.read_text().replace("\n", "\nsleep 12\n", 1))
    _, verdict = grade(tmp_path, lab["id"], run.parent, timeout=800)
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.timing
def test_a_run_that_still_advances_at_the_time_limit_is_inconclusive(tmp_path, monkeypatch):
    toml = shutil.copytree(ROOT / "labs", tmp_path / "course/labs", symlinks=True) / "01_first_message/lab.toml"
    toml.write_text(re.sub(r"time_limit_s = \d+", "time_limit_s = 3", toml.read_text()))
    monkeypatch.setenv("KRAFTLAB_ROOT", str(tmp_path / "course"))
    run = tmp_path / "program/run"
    run.parent.mkdir()
    run.write_text("""#!/bin/sh
kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic cities --partitions 1
while read -r city; do echo "$city"; sleep 1.5; done < "$LAB_DATA/cities.txt" |
  kafka-console-producer.sh --bootstrap-server "$BOOTSTRAP" --topic cities --sync
""")
    run.chmod(0o755)
    status, verdict = grade(tmp_path, "01", run.parent)
    assert (status, verdict["outcome"], verdict["findings"]) == (2, "INCONCLUSIVE", [])
    assert "still making progress" in verdict["trouble"]
