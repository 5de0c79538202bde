"""Lab 03's container network, in folders whose path LD_PRELOAD cannot name."""

import json
import shutil
import subprocess

import pytest

from support.fixed_ports import fixed_ports
from support.folders import BUILD, ROOT
from support.grading import skip_without
from support.learner import environment_of


@pytest.fixture
def checkout(tmp_path):
    root = tmp_path / "мой курс ল্যাব"
    for part in ("labs/03_listeners", "labs/runtime"):
        shutil.copytree(ROOT / part, root / part)
    (root / "build").mkdir()
    for name in ("kraftlab", "libkraftlab-names.so"):
        shutil.copy(BUILD / name, root / "build")
    (root / "build/kafka").symlink_to(BUILD / "kafka")
    return root


def grade_in(root, reference):
    solution = root / "labs/03_listeners/author" / reference
    places = {"KRAFTLAB_ROOT": str(root), "KRAFTLAB_DIST": str(root / "build/kafka")}
    with fixed_ports():
        return subprocess.run(
            [root / "build/kraftlab", "grade", "03", "--json", "--solution", solution],
            env=environment_of(root / "my state") | places,
            text=True,
            capture_output=True,
            timeout=180,
        )


@pytest.mark.parametrize(
    "reference, needs",
    [
        ("reference_aiokafka", "python:aiokafka"),  # connects to 127.0.0.1 without a lookup
        pytest.param("reference_cpp", "", marks=pytest.mark.long),
        pytest.param("reference_go", "go", marks=pytest.mark.long),
    ],
)
def test_a_path_may_have_spaces_and_other_scripts(checkout, reference, needs):
    skip_without(needs)
    done = grade_in(checkout, reference)
    assert json.loads(done.stdout).get("outcome") == "PASS", done


def test_no_program_starts_without_the_library(checkout):
    (checkout / "build/libkraftlab-names.so").unlink()
    solution = checkout / "labs/03_listeners/author/reference_cpp"
    (solution / "run").write_text("#!/bin/sh\ntouch started\n")
    done = grade_in(checkout, solution.name)
    assert done.returncode == 2 and "libkraftlab-names.so" in done.stdout, done
    assert not (solution / "started").exists()
