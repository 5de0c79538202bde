"""The grader reads a learner's files as they were saved on Windows, or it names the cause."""

import shutil

import pytest

from support.folders import ROOT
from support.grading import grade, kraftlab, skip_without
from support.saved_files import SAMPLES, saved_as

LISTENERS = ROOT / "labs/03_listeners"


@pytest.fixture
def two_brokers(tmp_path):
    return shutil.copytree(ROOT / "labs/13_two_brokers/author/reference_cpp", tmp_path / "solution")


@pytest.mark.parametrize("answers", ["utf16-answers.txt", pytest.param("bom-answers.txt", marks=pytest.mark.long)])
def test_settings_and_answers(answers, two_brokers, tmp_path, compiled):
    for name, sample in {"ANSWERS.TXT": answers, "Cluster.Properties": "bom-cluster.properties"}.items():
        (two_brokers / name.lower()).unlink()
        shutil.copy(SAMPLES / sample, two_brokers / name)
    _, verdict = grade(tmp_path, "13", two_brokers, cache=compiled)
    assert verdict["outcome"] == "PASS", verdict


def test_answers_with_an_added_ending_are_refused_before_the_run(two_brokers, tmp_path):
    (two_brokers / "answers.txt").rename(two_brokers / "answers.txt.txt")
    status, verdict = grade(tmp_path, "13", two_brokers)
    assert status == 1
    assert "is named answers.txt.txt" in verdict["error"]
    assert not (tmp_path / "runs").exists()


@pytest.mark.parametrize(
    ("language", "needs"),
    [
        pytest.param("cpp", "", marks=pytest.mark.long),
        ("python", "python:confluent_kafka"),
        pytest.param("go", "go", marks=pytest.mark.long),
    ],
)
def test_the_listeners_starters_read_their_properties(language, needs, tmp_path, compiled):
    skip_without(needs)
    solution = shutil.copytree(LISTENERS / "app" / language, tmp_path / "solution")
    compose = (LISTENERS / "author/reference_cpp/compose.yml").read_text()
    (solution / "compose.yml").unlink()
    (solution / "Compose.YML").write_bytes(saved_as(compose.replace("9094:9094", "${PORT}:9094"), "utf16"))
    (solution / ".env").write_bytes(saved_as("PORT=9094\n", "mark"))
    (solution / "inside.properties").write_bytes(saved_as("bootstrap.servers=broker:9092\n", "utf16"))
    shutil.copy(SAMPLES / "bom-outside.properties", solution / "outside.properties")
    _, verdict = grade(tmp_path, "03", solution, cache=compiled)
    assert verdict["outcome"] == "PASS", verdict
    (solution / "outside.properties").rename(solution / "Outside.properties")
    assert "Rename it to outside.properties" in grade(tmp_path, "03", solution)[1]["error"]


@pytest.mark.parametrize(
    ("name", "content", "said"),
    [
        ("run", (SAMPLES / "bom-run").read_bytes(), "byte order mark"),
        ("run", saved_as("#!/bin/sh\necho hi\n", "utf16"), "is in UTF-16"),
        ("run", b"#!/bin/sh\recho hi", "CR as its line ending"),
        ("RUN", b"#!/bin/sh\n", "RUN has capitals in its name"),
        ("run.txt", b"#!/bin/sh\n", "is named run.txt"),
    ],
    ids=["mark", "utf16", "cr", "capitals", "ending"],
)
def test_a_run_that_cannot_start_is_refused_with_the_cause(name, content, said, tmp_path):
    (tmp_path / name).write_bytes(content)
    (tmp_path / name).chmod(0o755)
    done = kraftlab(tmp_path, "grade", "01", "--solution", str(tmp_path))
    assert done.returncode == 1
    assert said in done.stderr


def test_a_program_in_capitals_counts_as_handed_in(tmp_path):
    work = tmp_path / "class/anna/01-first-message"
    work.mkdir(parents=True)
    (work / "RUN").write_text("#!/bin/sh\n")
    assert "NOT RUN" in kraftlab(tmp_path, "verify", str(tmp_path / "class")).stdout
