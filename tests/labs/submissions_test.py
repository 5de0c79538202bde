"""Submissions as learners send them."""

import shutil
import tarfile
import tomllib
import zipfile

from support.course_console import REFERENCE
from support.folders import ROOT
from support.grading import kraftlab, skip_without_sandbox

RUN = "01-first-message/run"


def write(file, text):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def zipped(file, entries):
    file.parent.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for name, text in entries.items():
            archive.writestr(name, text)


def verify(state, *options):
    """The grid, and all that was printed."""
    done = kraftlab(state, "verify", state / "class", *options)
    assert done.returncode == 0, done
    grid = dict(line.split(maxsplit=1) for line in done.stdout.split("\n\n")[1].splitlines()[1:])
    return grid, " ".join(done.stdout.split())


def test_the_grid_has_only_what_ran_on_the_secret_seed(tmp_path):
    skip_without_sandbox()
    folder = tmp_path / "class"
    kraftlab(tmp_path, "start", "01")
    write(tmp_path / "work" / RUN, REFERENCE)
    assert kraftlab(tmp_path, "grade", "01").returncode == 0
    kraftlab(tmp_path, "export", "--to", folder / "unstartable")
    write(folder / "unstartable" / RUN, "exit 1\n")
    shutil.copy(folder / "unstartable/01-first-message.evidence", folder / "alone.evidence")
    write(folder / "windows" / RUN, "\ufeff" + REFERENCE.replace("\n", "\r\n"))
    zipped(folder / "zipped.ZIP", {f"работа/{RUN}": REFERENCE})
    zipped(folder / "inside/01-first-message.zip", {"run": REFERENCE})
    with tarfile.open(folder / "tarred.tar.gz", "w:gz") as archive:
        archive.add(folder / "inside", "work")
    before = {file: (file.stat().st_mode, file.stat().st_mtime_ns) for file in folder.rglob("*")}
    grid, said = verify(tmp_path, "--secret-seed", "7")
    passed = dict.fromkeys(["windows", "zipped", "inside", "tarred"], "PASS")
    assert grid == passed | {"unstartable": "NOT RUN", "alone": "NOT RUN"}, said
    assert "repaired in a copy of: run" in said
    assert before == {file: (file.stat().st_mode, file.stat().st_mtime_ns) for file in folder.rglob("*")}


def test_what_is_ignored_or_past_a_limit_is_named(tmp_path):
    folder, outside = tmp_path / "class", tmp_path / "outside"
    zipped(folder / "paths.zip", {RUN: REFERENCE, "essay.pdf": "", f"../../../../..{outside}": "", str(outside): ""})
    zipped(folder / "large.zip", {RUN: REFERENCE} | dict.fromkeys(map(str, range(33)), bytes(8 << 20)))
    write(folder / "damaged.zip", "not an archive")
    write(folder / "other.rar", "")
    grid, said = verify(tmp_path)
    assert grid == {"paths": "NOT RUN", "large": "-", "damaged": "-"} and not outside.exists()
    for part in ("paths.zip/essay.pdf", "paths.zip/../", "256 MiB", "damaged.zip cannot be", "Ignored: other.rar"):
        assert part in said


def test_dictated_edits_are_no_copy(tmp_path):
    lab = ROOT / "labs/13_two_brokers"
    steps = tomllib.loads((lab / "author/steps.toml").read_text())["steps"]
    for learner in ("one", "two"):
        for file in filter(lambda file: file.is_file(), (lab / "app/python").iterdir()):
            text = file.read_text()
            for old, new in (edit for step in steps for edit in step.get("edits", ())):
                text = text.replace(old, new)
            write(tmp_path / "class" / learner / "13-two-brokers" / file.name, text)
    assert "same program" not in verify(tmp_path)[1]
    for file in tmp_path.glob("class/*/*/main.py"):
        file.write_text(file.read_text() + "quirky, zebra = divmod(len('marmalade'), 2)\n")
    assert "IDENTICAL: the same program as two" in verify(tmp_path)[1]
