"""A solution that a learner wrote with 0.10 still builds and passes."""

import json
import os
import shutil
import subprocess
import tarfile

import pytest

from support.folders import ROOT
from support.grading import grade, kraftlab, skip_without, skip_without_sandbox

NEEDS = {"cpp": "", "go": "go", "java": "java", "spring": "java"}


def unpack(name, folder):
    skip_without(NEEDS[name.partition("-")[2]])
    with tarfile.open(ROOT / "tests/released/solutions.tar.xz") as archive:
        archive.extractall(folder / "stored")
    return folder / "stored" / name


def files_in(folder):
    return {file.name: file.read_bytes() for file in folder.iterdir()}


@pytest.mark.parametrize(
    "name",
    [
        "02-cpp",
        "02-java",
        *(pytest.param(name, marks=pytest.mark.long) for name in ("02-go", "10-spring", "20-go")),
    ],
)
def test_a_solution_passes(name, tmp_path, compiled):
    _, verdict = grade(tmp_path, name[:2], unpack(name, tmp_path), cache=compiled)
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.long
def test_a_solution_of_lab_19_lacks_only_the_new_step(tmp_path, compiled):
    _, verdict = grade(tmp_path, "19", unpack("19-go", tmp_path), cache=compiled)
    assert [one["rule"] for one in verdict["findings"] if one["outcome"] != "PASS"] == ["19.7"], verdict


def test_start_keeps_the_program_and_its_modules(tmp_path):
    stored = unpack("20-go", tmp_path)
    work = shutil.copytree(stored, tmp_path / "work/20-security")
    done = kraftlab(tmp_path, "start", "20")
    assert done.returncode == 0, done.stderr
    assert files_in(stored).items() <= files_in(work).items()


@pytest.mark.parametrize("name", ["19-go", "20-go"])
def test_a_program_with_its_own_modules_builds_with_those_of_the_sandbox(name, tmp_path):
    program = subprocess.check_output(
        [ROOT / "labs/runtime/bin/lab-go", "main.go"],
        cwd=unpack(name, tmp_path),
        env=os.environ | {"LAB_CACHE": str(tmp_path), "LAB_GO_SHARED": "1"},
        text=True,
    )
    modules = subprocess.check_output(["go", "version", "-m", program.strip()], text=True)
    [client] = [line.split()[2] for line in modules.splitlines() if "/franz-go\t" in line]
    assert f"franz-go {client}\n" in (ROOT / "labs/runtime/go/go.mod").read_text()


@pytest.mark.long
@pytest.mark.timeout(500)
def test_a_program_with_its_own_modules_passes_in_a_sandbox_that_0_10_prepared(tmp_path):
    skip_without_sandbox()
    (tmp_path / "sandbox/go").mkdir(parents=True)
    (tmp_path / "sandbox/go/ready").touch()
    solution = unpack("02-go", tmp_path)
    done = kraftlab(tmp_path, "grade", "02", "--sandbox", "--json", "--solution", solution, timeout=480)
    assert json.loads(done.stdout)["outcome"] == "PASS", done.stdout
