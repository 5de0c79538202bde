"""Slow is not wrong: right programs that start late, as a JVM on an old laptop does, that are often suspended, or that
outlast the time limit."""

import re
import shutil

import pytest

from support.folders import ROOT
from support.grading import LABS, grade, has_timed_rule, skip_without

SUSPEND = """import os, subprocess
subprocess.Popen(["sh", "-c", "while kill -STOP $0; do sleep 0.4; kill -CONT $0; sleep 0.1; done", str(os.getpid())])
"""
SUSPEND_ALL = """setsid sh -c 'while kill -STOP -$0; do sleep 0.4; kill -CONT -$0; sleep 0.1; done' $$ &\n"""
COMPUTE = """import concurrent.futures, time
def compute(end):
    while time.monotonic() < end:
        pass
concurrent.futures.ThreadPoolExecutor().submit(compute, time.monotonic() + 45).result()
"""


def labs(in_ci=None):
    for folder, lab in LABS:
        yield pytest.param(folder, lab, id=lab["id"], marks=[] if lab["id"] == in_ci else [pytest.mark.long])


def copy_of_reference(folder, lab, place):
    skip_without(lab.get("needs", ""))
    references = (folder / f"author/reference_{name}" for name in ("python", "confluent_kafka", "sh"))
    return shutil.copytree(next(one for one in references if one.exists()), place / "program")


@pytest.mark.timeout(900)
@pytest.mark.parametrize(("folder", "lab"), list(labs()))
def test_a_reference_passes_with_twelve_seconds_before_each_start(folder, lab, tmp_path):
    run = copy_of_reference(folder, lab, tmp_path) / "run"
    run.write_text(run.read_text().replace("\n", "\nsleep 12\n", 1))
    _, verdict = grade(tmp_path, lab["id"], run.parent, timeout=800)
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.timeout(900)
@pytest.mark.parametrize(("folder", "lab"), list(labs("09")))
def test_a_reference_that_is_suspended_four_fifths_of_the_time_does_not_fail(folder, lab, tmp_path):
    main = copy_of_reference(folder, lab, tmp_path) / "main.py"
    if main.exists():
        main.write_text(SUSPEND + main.read_text())
    else:
        run = main.with_name("run")
        run.write_text(run.read_text().replace("\n", "\n" + SUSPEND_ALL, 1))
    _, verdict = grade(tmp_path, lab["id"], main.parent, timeout=800)
    assert verdict["outcome"] == "PASS" or (has_timed_rule(lab["id"]) and "could not run" in verdict["trouble"]), (
        verdict
    )


def test_a_late_reading_is_not_held_against_a_program_that_was_suspended(tmp_path):
    folder, lab = next((folder, lab) for folder, lab in LABS if lab["id"] == "09")
    main = copy_of_reference(folder, lab, tmp_path) / "main.py"
    produce = """    producer.produce("readings", reading)\n"""
    begin_a_batch = "    if reading is readings[250]:\n        producer.flush()\n"
    stop = "    if reading is readings[250]:\n        os.system('kill -STOP $PPID; sleep 3; kill -CONT $PPID')\n"
    main.write_text(main.read_text().replace(produce, begin_a_batch + produce + stop))
    status, verdict = grade(tmp_path, "09", main.parent)
    assert status == 2 and "could not run" in verdict["trouble"], verdict


@pytest.mark.serial  # the broker keeps its idle priority, so on a busy machine it cannot end its evidence
def test_a_broker_that_gets_no_processor_is_not_held_against_the_program(tmp_path):
    """For longer than lab 22's limit of idleness, while the programs run on another processor."""
    folder, lab = next((folder, lab) for folder, lab in LABS if lab["id"] == "22")
    main = copy_of_reference(folder, lab, tmp_path) / "main.py"
    starve = f"""broker=$(pgrep -f "^[^ ]*kafka-server {tmp_path}") &&
        taskset -cp 0 $broker && chrt --idle -p 0 $broker &&
        for n in $(seq 30); do env -i setsid timeout 16 taskset -c 0 sh -c "while :; do :; done" & done"""
    main.write_text(
        main.read_text().replace(
            "    for line in", f"    producer.list_topics()\n    os.system({starve!r})\n    for line in"
        )
    )
    _, verdict = grade(tmp_path, "22", main.parent)
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.long
def test_a_start_that_computes_in_a_second_thread_is_awaited(tmp_path):
    """As a JVM does, whose first thread only waits; for longer than a sleeping start may take."""
    folder, lab = next((folder, lab) for folder, lab in LABS if lab["id"] == "02")
    main = copy_of_reference(folder, lab, tmp_path) / "main.py"
    main.write_text(COMPUTE + main.read_text())
    _, verdict = grade(tmp_path, "02", main.parent, timeout=280)
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.long
def test_a_program_that_hangs_before_its_first_request_fails_long_before_the_time_limit(tmp_path):
    run = tmp_path / "program/run"
    run.parent.mkdir()
    run.write_text("#!/bin/sh\nexec sleep 999\n")
    run.chmod(0o755)
    status, verdict = grade(tmp_path, "21", run.parent)
    assert status == 1 and "made no more progress" in verdict["program"], verdict


def test_a_run_that_still_advances_at_the_time_limit_is_inconclusive(tmp_path, monkeypatch, limit):
    toml = shutil.copytree(ROOT / "labs", tmp_path / "course/labs", symlinks=True) / "01_first_message/lab.toml"
    seconds = limit(3, generous=15)  # a stall of the machine extends it, so the program must never end
    toml.write_text(re.sub(r"time_limit_s = \d+", f"time_limit_s = {seconds}", toml.read_text()))
    monkeypatch.setenv("KRAFTLAB_ROOT", str(tmp_path / "course"))
    run = tmp_path / "program/run"
    run.parent.mkdir()
    run.write_text("""#!/bin/sh
kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic cities --partitions 1
while read -r city; do echo "$city"; sleep 0.5; done < "$LAB_DATA/cities.txt" |
  kafka-console-producer.sh --bootstrap-server "$BOOTSTRAP" --topic cities --sync
exec lab-python -c 'import itertools, os, time, confluent_kafka as kafka
consumer = kafka.Consumer({"bootstrap.servers": os.environ["BOOTSTRAP"], "group.id": "endless"})
for offset in itertools.count():
    consumer.commit(offsets=[kafka.TopicPartition("cities", 0, offset)], asynchronous=False)
    time.sleep(0.2)'
""")
    run.chmod(0o755)
    status, verdict = grade(tmp_path, "01", run.parent)
    assert (status, verdict["outcome"], verdict["findings"]) == (2, "INCONCLUSIVE", [])
    assert "still making progress" in verdict["trouble"]
