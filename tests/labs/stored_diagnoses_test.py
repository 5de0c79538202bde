"""Judges the stored recordings of real clients. See diagnoses/README.md."""

import os
import re
import subprocess
import tarfile
from pathlib import Path

import pytest

from labs.diagnoses.catalog import SCENARIOS
from labs.diagnoses.meanings import MEANINGS_BY_SYMPTOM
from labs.diagnoses.scenario import RECORDINGS, Scenario
from labs.summaries.totals import recorded_totals, reported_totals
from support import stored_runs
from support.course_paths import STEPS
from support.diagnoses import PROGRAM, report_on
from support.folders import ROOT

RECORDINGS_BYTES_MAX = 500_000
PAGE = ROOT / "notes/manual/diagnoses.md"
GENERATED_MARK = "<!-- Generated from tests/labs/diagnoses by: KRAFTLAB_REWRITE=1 ./lab test -k page_of_codes -->\n"


def extract(file: Path, folder: Path) -> None:
    with tarfile.open(file) as archive:
        archive.extractall(folder)


def report_at(recording: str, folder: Path) -> dict:
    name, step = recording.split("/")
    extract(RECORDINGS / f"{name}.tar.xz", folder)
    return report_on(folder / step)


@pytest.mark.parametrize("scenario", SCENARIOS, ids=str)
def test_each_step_has_exactly_its_declared_diagnoses_and_loses_nothing(scenario: Scenario, tmp_path: Path) -> None:
    extract(scenario.archive, tmp_path)
    assert {step.name for step in tmp_path.iterdir()} == set(scenario.steps)
    for step in scenario.steps:
        report = report_on(tmp_path / step)
        assert report["examined"]["requests"] > 0
        assert scenario.differences(step, report["diagnoses"]) == []
        for one in report["diagnoses"] + report["past"]:
            assert not re.search(r"\b([Ee]ither|probably|seems)\b", one["text"]), "a diagnosis does not guess"
        reported, recorded = reported_totals(report), recorded_totals(tmp_path / step)
        assert (reported.client_ids, reported.records) == (recorded.client_ids, recorded.records)
        assert reported.groups >= recorded.groups
        assert not re.search(r" -\d| 0 ms|\b1 time\b", " ".join(one["text"] for one in report["clients"]))


@pytest.mark.parametrize(
    "recording, fact",
    [
        ("single_poll.librdkafka/closed", r"It sent no Fetch\. It stopped while it was still joining after \d"),
        ("member_that_stays_silent.librdkafka/removed", r"connected .* the coordinator had removed it"),
        ("second_subscription.librdkafka/replaced", r"Its subscription to `refunds` replaced one to `orders`"),
        ("missing_commits.kafka-python/too_low", r"It committed 3 times, last offset 2"),
        ("fixed_partition.librdkafka/uneven", r"120 records in 12 batches to `orders` \(partition 1 of 3\)"),
        ("open_transaction.librdkafka/read", r"Its lag in `orders` is 1, which is only 1 transaction marker"),
        ("killed_member.librdkafka/waiting", r"Its lag in `orders` is 1\. Partition 0 is committed at 1 \(end 2\)"),
        (
            "quiet_partition_in_a_fetch_session.kafka-python/waiting",
            r"0 records of `orders`, from offset 0\. It reached",
        ),
        ("share_consumer.tools/acknowledged", r"group `billing` It is a share group"),
        ("lost_response.librdkafka/repeated", r"It sent 2 records in 2 batches to `orders`\. 1 batch got no response"),
        ("aborted_transaction.librdkafka/read", r"\d records belonged to an aborted transaction"),
        ("missing_codec.kafkajs/crashed", r"compressed with snappy\..* It sent no commit"),
        ("uneven_and_wasteful_producers.kafka-python/wasteful", r"and \d more like it It sent 1 record"),
        ("commits_that_wait_for_a_follower.librdkafka/cut", r"commits? got COORDINATOR_NOT_AVAILABLE"),
        (
            "consumer_of_a_missing_partition.kafka-python/exited",
            r"Metadata\. It looked up `orders`, whose last partition is 2",
        ),
    ],
)
def test_a_summary_has_the_fact(recording: str, fact: str, tmp_path: Path) -> None:
    report = report_at(recording, tmp_path)
    text = "\n".join(f"{one['title']} {one['text']}" for one in report["clients"] + report["groups"])
    assert re.search(fact, text), text


@pytest.mark.parametrize(
    "recording, guess",
    [
        ("consumer_of_a_missing_partition.kafka-python/exited", "too early"),
        ("producer_to_a_missing_partition.librdkafka/exited", "flush"),
        ("member_that_never_commits.librdkafka/waiting", "auto"),
        ("compaction_with_a_long_lag.librdkafka/read", "segment.ms"),
        ("fixed_partition_without_keys.librdkafka/uneven", "normal"),
        ("commits_that_wait_for_a_follower.librdkafka/cut", "replication.factor"),
        ("offsets_topic_with_too_many_replicas.librdkafka/waiting", "replication.factor"),  # no broker can be asked
    ],
)
def test_a_diagnosis_names_no_cause_without_evidence(recording: str, guess: str, tmp_path: Path) -> None:
    [found] = report_at(recording, tmp_path)["diagnoses"]
    assert guess not in found["text"]


def test_the_first_advice_after_a_loss_is_the_one_that_prevents_it(tmp_path: Path) -> None:
    """In the scenario's next step, the same producer has only `acks=all`, and its write is rejected instead of lost."""
    [found] = report_at("lost_leader.librdkafka/lost", tmp_path)["diagnoses"]
    assert found["text"].endswith("has the record. To wait for all in-sync replicas, use `acks=all`.")


def test_a_group_that_has_caught_up_gets_a_command_that_changes_nothing(tmp_path: Path) -> None:
    [found] = report_at("start_at_the_end.librdkafka/resumed", tmp_path)["diagnoses"]
    assert found["command"] == "kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group billing --describe"


@pytest.mark.parametrize("lab", [step for step in STEPS["first"] if step.isdigit()])
def test_the_solution_of_a_lab_on_the_first_path_gets_no_diagnosis(lab: str, tmp_path: Path) -> None:
    last_step = max(name for name in stored_runs.names(lab) if re.fullmatch(r"step_\d", name))
    (tmp_path / "run").write_bytes(stored_runs.evidence(lab, last_step))
    report = report_on(tmp_path / "run")
    assert report["examined"]["requests"] > 0 and report["diagnoses"] == []


def test_the_pages_of_errors_can_be_printed() -> None:
    pages = [(ROOT / "notes" / name).read_text() for name in ("manual/diagnoses.md", "client_errors.md")]
    assert subprocess.check_output([PROGRAM, "--errors"], text=True) == "".join(pages)


def test_the_page_of_codes_is_current(tmp_path: Path) -> None:
    def example_of(code: str) -> dict:
        recording = next(
            f"{scenario}/{step}"
            for scenario in SCENARIOS
            for step, declared in scenario.steps.items()
            if any(one.fields["code"] == code for one in declared)
        )
        return next(one for one in report_at(recording, tmp_path / code)["diagnoses"] if one["code"] == code)

    text = "".join(PAGE.read_text().partition(GENERATED_MARK)[:2])
    for symptom, meanings in MEANINGS_BY_SYMPTOM.items():
        text += f"\n### {symptom}\n\n| code | meaning |\n| --- | --- |\n"
        for code, meaning in meanings.items():
            note = example_of(code)["note"].removeprefix("notes/")
            text += f"| [`{code}`](../{note}) | {meaning} |\n"
    if os.environ.get("KRAFTLAB_REWRITE"):
        PAGE.write_text(text)
    assert PAGE.read_text() == text, "To accept it: KRAFTLAB_REWRITE=1 ./lab test -k page_of_codes"


def test_each_code_has_a_recording_and_is_in_the_manual() -> None:
    sources = "".join(file.read_text() for file in (ROOT / "labs/grader/diagnoses").rglob("*.cc"))
    values = "".join(re.findall(r"\b(?:code =|Diagnosis\(|Fatal,|Routine,|Contextual,)[^,;]*", sources))
    in_sources = set(re.findall(r'"([a-z-]+)"', values))
    recorded = {one.fields["code"] for scenario in SCENARIOS for step in scenario.steps.values() for one in step}
    assert in_sources == recorded
    assert {code for meanings in MEANINGS_BY_SYMPTOM.values() for code in meanings} == recorded


def test_the_recordings_are_small_and_each_has_a_scenario() -> None:
    assert set(RECORDINGS.iterdir()) == {scenario.archive for scenario in SCENARIOS}
    assert sum(file.stat().st_size for file in RECORDINGS.iterdir()) < RECORDINGS_BYTES_MAX
