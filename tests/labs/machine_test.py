"""A lab leaves the user's settings alone, and blames no learner for what the machine lacks."""

import json
import shutil
import subprocess
import sys

import pytest

from support.folders import BUILD, ROOT
from support.grading import grade, kraftlab, skip_without, skip_without_sandbox
from support.learner import environment_of

REFERENCE = ROOT / "labs/01_first_message/author/reference_console"


def solution_in(folder, script, files=None):
    solution = folder / "solution"
    solution.mkdir()
    for name, text in {"run": f"#!/bin/sh\n{script}\n", **(files or {})}.items():
        (solution / name).write_text(text)
    (solution / "run").chmod(0o755)
    return solution


def log_of(state, verdict):
    return (state / "runs" / verdict["run"] / "program.log").read_text()


@pytest.mark.parametrize("lab", ["01", pytest.param("03", marks=pytest.mark.long)])
def test_a_program_inherits_nothing_that_points_elsewhere(lab, tmp_path, monkeypatch):
    for name in ("BOOTSTRAP", "KAFKA_OPTS", "KCAT_CONFIG", "KAFKACAT_CONFIG", "PGSERVICE", "PSQLRC"):
        monkeypatch.setenv(name, "of-the-user")
    monkeypatch.setenv("EDITOR", "stays")
    compose = next(ROOT.glob("labs/03_*/author/reference*/compose.yml")).read_text()
    log = log_of(tmp_path, grade(tmp_path, lab, solution_in(tmp_path, "env", {"compose.yml": compose}))[1])
    assert [line for line in log.splitlines() if "of-the-user" in line] == []
    assert {"EDITOR=stays", "PSQLRC=/dev/null"} - set(log.splitlines()) == set()


def test_kcat_does_not_read_the_users_file(tmp_path, monkeypatch):
    skip_without("kcat")
    (tmp_path / ".config").mkdir()
    (tmp_path / ".config/kcat.conf").write_text("security.protocol=ssl\n")
    monkeypatch.setenv("HOME", str(tmp_path))
    _, verdict = grade(tmp_path, "01", solution_in(tmp_path, 'kcat -b "$BOOTSTRAP" -L'))
    assert "1 brokers" in log_of(tmp_path, verdict)


@pytest.mark.parametrize("options", [[], ["--sandbox"]], ids=["plain", "sandbox"])
def test_a_missing_client_is_inconclusive(options, tmp_path, monkeypatch):
    if options:
        skip_without_sandbox()
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", tmp_path / "bare"], check=True)
    monkeypatch.setattr(sys, "executable", str(tmp_path / "bare/bin/python"))  # it becomes LAB_PYTHON
    solution = solution_in(tmp_path, "exec lab-python main.py", {"main.py": "import os, kafka\n"})
    done = kraftlab(tmp_path, "grade", "01", "--json", "--solution", solution, *options)
    verdict = json.loads(done.stdout)
    assert done.returncode == 2 and "pip install kafka-python" in verdict["trouble"], verdict
    assert "problem of this machine" in kraftlab(tmp_path, "replay", verdict["run"]).stdout


@pytest.mark.parametrize(
    ("script", "package"),
    [
        ("p=$(lab-cpp run)", "g++"),
        ("p=$(lab-go run)", "golang"),
        ("kcat -V | cat", "kcat"),
        ("python3 -V", "python3"),
    ],
)
def test_a_missing_tool_is_inconclusive(script, package, tmp_path):
    tools = tmp_path / "bin"
    tools.mkdir()
    for tool in ("grep", "cat", "cut", "mkdir", "sha256sum", "readlink", "dirname"):
        (tools / tool).symlink_to(shutil.which(tool))
    done = subprocess.run(
        [BUILD / "kraftlab", "grade", "01", "--json", "--solution", solution_in(tmp_path, script)],
        env=dict(environment_of(tmp_path), PATH=str(tools), CXX=""),
        capture_output=True,
        text=True,
        timeout=180,
    )
    assert done.returncode == 2 and f"apt-get install {package}" in done.stdout, done.stdout


@pytest.mark.parametrize(
    ("script", "files"),
    [
        ("lab-python main.py", {"main.py": "import confluent_kafak"}),
        ("lab-python main.py", {"main.py": "import confluent_kafka, json", "json.py": "("}),
        ("lab-cpp main.cc", {"main.cc": "#include <rdkafka/misspelled.h>"}),
        ("echo 'missing kcat: apt-get install kcat'; kact", {}),
    ],
)
def test_a_mistake_that_keeps_the_program_from_starting_fails(script, files, tmp_path):
    status, verdict = grade(tmp_path, "01", solution_in(tmp_path, script, files))
    assert status == 1 and verdict["outcome"] == "FAIL", verdict


@pytest.mark.parametrize("lab", ["01", *(pytest.param(lab, marks=pytest.mark.long) for lab in ("13", "16"))])
def test_a_run_in_a_path_of_any_script_is_private(lab, tmp_path):
    skip_without("postgresql" if lab == "16" else "")
    state = tmp_path / "Мои курсы" / "learner's ল্যাব 1"
    solution = shutil.copytree(next(ROOT.glob(f"labs/{lab}_*/author/reference_python")), state / "my work")
    status, verdict = grade(state, lab, solution)
    assert status == 0, verdict
    assert {file.stat().st_mode & 0o777 for file in state.glob("runs/*/evidence*")} == {0o600}


def test_no_data_is_written_beside_a_path_with_a_comma(tmp_path):
    status, verdict = grade(tmp_path / "kafka, fall", "01", REFERENCE)
    assert status == 2 and "KRAFTLAB_STATE" in verdict["trouble"]
    assert not (tmp_path / "kafka").exists()
