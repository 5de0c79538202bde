"""What a teacher does with a class: collects work, judges it in one table, and finds copies."""
import csv
import io
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
import yaml

from support import nodes
from support.folders import BUILD, DIST, ROOT
from support.grading import kraftlab, why_no_sandbox

CONSOLE = ROOT / "labs/01_first_message/author/reference_console"
LATEST = ROOT / "labs/01_first_message/author/wrong_reads_latest"


def graded(state, solution, seed):
    """A learner's own machine: lab 01 begun, solved like this, and graded."""
    assert kraftlab(state, "start", "01").returncode == 0
    shutil.copy(solution / "run", state / "work/01-first-message/run")
    return json.loads(kraftlab(state, "grade", "01", "--json", "--seed", str(seed)).stdout)


@pytest.fixture(scope="module")
def handed_in(tmp_path_factory):
    folder = tmp_path_factory.mktemp("class")
    for number, (name, solution) in enumerate({"anna": CONSOLE, "ben": LATEST}.items()):
        state = tmp_path_factory.mktemp(name)
        graded(state, solution, 100 + number)
        exported = kraftlab(state, "export", "--to", str(folder / name))
        assert exported.returncode == 0, exported.stderr
    evidence = (folder / "anna/01-first-message.evidence").read_bytes()
    (folder / "carla.evidence").write_bytes(evidence)
    (folder / "dora.evidence").write_bytes(evidence[:len(evidence) // 2])
    (folder / "emil.evidence").write_bytes(evidence.replace(b'"exit_code":0', b'"exit_code":1'))
    (folder / "fritz.evidence").write_bytes(b"PASS, honestly")
    return folder


def rows_of(text):
    return {row["learner"]: row for row in csv.DictReader(io.StringIO(text))}


def test_a_class_is_judged_into_one_table(handed_in, tmp_path):
    done = kraftlab(tmp_path, "verify", str(handed_in), "--csv", str(tmp_path / "class.csv"),
                    "--html", str(tmp_path / "class.html"))
    assert done.returncode == 0, done.stderr
    assert max(map(len, done.stdout.splitlines())) <= 80
    rows = rows_of((tmp_path / "class.csv").read_text())
    assert {name: row["verdict"] for name, row in rows.items()} == {
        "anna": "PASS", "ben": "FAIL", "carla": "PASS", "dora": "CUT SHORT", "emil": "FORGED",
        "fritz": "FORGED"}
    assert rows["ben"]["rule"].startswith("01.")
    assert "the same run as carla" in rows["anna"]["notes"]
    assert "the same run as anna" in rows["carla"]["notes"]
    assert "the same" not in rows["ben"]["notes"]
    assert "fritz" in (tmp_path / "class.html").read_text()


def test_an_edited_file_is_refused_by_itself_too(handed_in, tmp_path):
    refused = kraftlab(tmp_path, "verify", str(handed_in / "emil.evidence"))
    assert refused.returncode == 1 and "edited after the run" in refused.stderr


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    """An archive with the layout of ./lab release, around the programs that are here."""
    folder = tmp_path_factory.mktemp("release") / "kraftlab-0"
    (folder / "build").mkdir(parents=True)
    for name in ("lab", "compose", "labs", "notes", "LICENSE", "NOTICE"):
        (folder / name).symlink_to(ROOT / name)
    shutil.copytree(DIST, folder / "build/kafka", symlinks=True)
    shutil.copytree(BUILD / "locale", folder / "build/locale")
    for name in ("kraftlab", "kraftlab-links", "kraftlab-proxy", "kraftlab-shop", "libkraftlab-names.so"):
        shutil.copy(BUILD / name, folder / "build")
    programs = [path for path in (folder / "build").rglob("*")
                if path.is_file() and path.read_bytes()[:4] == b"\x7fELF"]
    subprocess.run(["strip", *programs], check=True)
    archive = folder.parent / "kraftlab-0-linux.tar.gz"
    subprocess.run(["tar", "--dereference", "--use-compress-program=gzip -1", "-cf", archive, "-C",
                    folder.parent, folder.name], check=True)
    return archive


@pytest.mark.long
def test_a_template_serves_three_learners_and_their_teacher(release, tmp_path):
    course = tmp_path / "course"
    made = subprocess.run([ROOT / "lab", "class", "new", course, "--archive", release, "--labs", "01,02"],
                          text=True, capture_output=True, timeout=120)
    assert made.returncode == 0, made.stdout + made.stderr
    names = {str(path.relative_to(course)) for path in course.rglob("*") if path.is_file()}
    assert not [name for name in names if "author" in name or name.endswith((".cc", ".h")) and "app/" not in name
                and not name.startswith("labs/runtime/")]
    assert "wrong_" not in (course / "labs/01_first_message/lab.toml").read_text()
    assert {"LICENSE", "NOTICE"} <= names
    workflow = yaml.safe_load((course / ".github/workflows/classroom.yml").read_text())
    steps = workflow["jobs"]["grade"]["steps"]
    assert [(step["run"], step["if"]) for step in steps if step.get("name", "").startswith("lab ")] == [
        ("./lab grade 01", "${{ !cancelled() }}"), ("./lab grade 02", "${{ !cancelled() }}")]
    for name, solution in {"anna": CONSOLE, "ben": LATEST, "carla": None}.items():
        learner = dict(os.environ, KRAFTLAB_STATE=str(tmp_path / name), KRAFTLAB_WORK=str(tmp_path / name / "work"),
                       KRAFTLAB_BUILD=str(course / "build"))

        def lab(*words):
            return subprocess.run([course / "lab", *words], env=learner, text=True, capture_output=True, timeout=120)

        started = lab("start", "01")
        assert started.returncode == 0, started.stdout + started.stderr
        if solution:
            shutil.copy(solution / "run", tmp_path / name / "work/01-first-message/run")
            assert lab("grade", "01").returncode == (0 if solution == CONSOLE else 1)
        assert "ask your teacher" in lab("solution", "01").stderr or solution != CONSOLE
        assert lab("export", "--to", str(tmp_path / "handed-in" / name)).returncode == 0
    assert kraftlab(tmp_path, "verify", str(tmp_path / "handed-in"), "--csv", str(tmp_path / "class.csv")).returncode == 0
    rows = rows_of((tmp_path / "class.csv").read_text())
    assert {name: row["verdict"] for name, row in rows.items()} == {
        "anna": "PASS", "ben": "FAIL", "carla": "NOT RUN"}


@pytest.mark.long
def test_a_template_has_all_that_a_learner_gets_of_each_lab(release, tmp_path):
    subprocess.run([ROOT / "lab", "class", "new", tmp_path, "--archive", release], check=True, capture_output=True)
    for_teachers = {".cc", ".h", ".po"}
    for part in ROOT.glob("labs/[0-9]*/*"):
        is_handed_out = (tmp_path / part.relative_to(ROOT)).exists()
        assert is_handed_out == (part.name != "author" and part.suffix not in for_teachers), part
    assert (tmp_path / "labs/chapters.toml").exists()


@pytest.mark.long
def test_an_unpacked_release_makes_a_template_in_a_path_of_any_script(release, tmp_path):
    folder = tmp_path / "Мои курсы" / "teacher's ল্যাব"
    folder.mkdir(parents=True)
    subprocess.run(["tar", "-xzf", release, "--strip-components=1"], cwd=folder, check=True)
    own = {name: value for name, value in os.environ.items() if not name.startswith("KRAFTLAB_")}
    course = folder.parent / "the course"
    sandbox = [] if why_no_sandbox() else ["--sandbox"]
    for words in ([folder / "lab", "class", "new", course, "--labs", "01"],
                  [course / "lab", "grade", "01", "--solution", CONSOLE, *sandbox]):
        done = subprocess.run(words, env=own, text=True, capture_output=True, timeout=120)
        assert done.returncode == 0, done.stdout + done.stderr
    assert not list(course.rglob("author"))


def test_stray_files_change_no_line_of_the_grid(handed_in, tmp_path):
    def grid(folder):
        lines = kraftlab(tmp_path, "verify", str(folder)).stdout.split("\n\n")[1].splitlines()
        return [line.split() for line in lines]

    folder = shutil.copytree(handed_in, tmp_path / "class")
    before = grid(folder)
    assert before[:2] == [["LEARNER", "01", "?"], ["anna", "PASS", "-"]] and len(before) == 7
    for name in ("01-first-message.pdf", "01-first-message.evidence", "01-first-message/run", ".git/HEAD", "class.csv",
                 "._carla.evidence", "__MACOSX/anna/._run", "anna/._01-first-message.evidence", "anna/notes/a.txt"):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("stray")
    assert grid(folder) == before
    assert grid(folder / "anna") == [["LEARNER", "01"], ["anna", "PASS"]]
    assert "no learner's folder: 01-first-message.evidence" in kraftlab(tmp_path, "verify", str(folder)).stdout


@pytest.mark.long
def test_a_shared_server_has_the_chosen_labs_and_each_learners_own_python(release):
    own = {name: value for name, value in os.environ.items() if not name.startswith(("KRAFTLAB_", "LAB_"))}
    with tempfile.TemporaryDirectory() as server:  # pytest's folders are closed to other users
        os.chmod(server, 0o777)
        course = Path(server, "course")
        new = [ROOT / "lab", "class", "new", course, "--archive", release, "--labs"]
        assert "'77' names no lab" in subprocess.run([*new, "01,77"], text=True, capture_output=True).stderr
        subprocess.run([*new, "01,02,4"], check=True)
        assert sorted(lab.name[:2] for lab in course.glob("labs/[0-9]*")) == ["01", "02", "04"]
        assert "confluent-kafka[avro]" in (course / ".github/workflows/classroom.yml").read_text()
        subprocess.run([course / "lab", "list"], env=own, check=True)
        course.chmod(0o555)
        script = f"""export KRAFTLAB_STATE=~/.kraftlab KRAFTLAB_WORK=~/kafka KRAFTLAB_CONSOLE_PORT=0
            course/lab up --port {nodes.free_block(2)} && course/lab down && course/lab start 01 --in python &&
            mkdir -p ~/.kraftlab/venv/bin && ln -s /bin/echo ~/.kraftlab/venv/bin/python && course/lab grade 01"""
        done = subprocess.run(["bash", "-c", script], cwd=server, env=own | {"HOME": server}, text=True,
                              capture_output=True, user="nobody" if os.geteuid() == 0 else None)
        assert "→ 1. Create the topic" in done.stdout and "main.py" in done.stdout.splitlines(), done
