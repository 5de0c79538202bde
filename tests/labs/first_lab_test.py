"""Lab 01 can be read and graded before the other labs are built."""

import json
import os
import shutil
import subprocess

import pytest

from support.first_build import stand_in_for_the_build
from support.folders import BUILD, ROOT
from support.lab_script import Lab


@pytest.fixture
def lab(tmp_path):
    made = Lab(tmp_path)
    (made.build / "kraftlab").unlink()
    os.rename(made.build / ".built-kraftlab", made.build / ".built-first-lab")
    shutil.copy(BUILD / "kraftlab-first-lab", made.build)
    stand_in_for_the_build(made.build, "kraftlab")
    return made


def page(lab, number):
    question = json.dumps({"what": "lab", "lab": number})
    done = subprocess.run([lab.build / "kraftlab-first-lab", "_page", question], capture_output=True, **lab.options)
    return json.loads(done.stdout)


def test_lab_01_needs_no_later_stage(lab):
    assert "01.1" in page(lab, "01")["explanations"]
    assert lab("start", "01").returncode == 0
    assert "FAIL  01" in lab("grade", "01").stdout
    shutil.copy(ROOT / "labs/01_first_message/author/reference_console/run", lab.state / "work/01-first-message")
    assert "PASS  01" in lab("grade", "01").stdout
    assert not (lab.build / "kraftlab").exists()


def test_another_lab_completes_the_build_and_the_running_console_gets_it(lab):
    assert page(lab, "02")["status"] == 503
    done = lab("grade", "02", "--json", "--solution", ROOT / "labs/02_first_program/author/reference_python")
    assert json.loads(done.stdout)["outcome"] == "PASS" and "lab build\n" in done.stderr
    assert "02.1" in page(lab, "02")["explanations"]
