"""Commands that write to a path of the user's choice."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from support.folders import ROOT
from support.grading import kraftlab
from support.lab_script import Lab

LAB = "01-first-message"
MINE = "#!/bin/sh\n# my only copy\n"


@pytest.fixture
def run(tmp_path):
    assert kraftlab(tmp_path, "start", "01", "--in", "sh").returncode == 0
    file = tmp_path / "work" / LAB / "run"
    file.write_text(MINE)
    return file


@pytest.mark.parametrize("target", ["work", "link", "link/../work/", "new/../link", f"work/{LAB}", f"link/{LAB}/a/b"])
def test_an_export_into_the_work_is_refused(target, run, tmp_path):
    (tmp_path / "link").symlink_to("work")
    before = sorted(run.parent.parent.rglob("*"))
    done = kraftlab(tmp_path, "export", "--to", f"{tmp_path}/{target}")
    assert done.returncode == 1 and "Choose another folder" in " ".join(done.stderr.split()), done
    assert run.read_text() == MINE and sorted(run.parent.parent.rglob("*")) == before


@pytest.mark.parametrize("linked", [LAB, f"{LAB}/run"])
def test_an_export_to_where_the_work_links_is_refused(linked, run, tmp_path):
    real = tmp_path / "out" / linked
    real.parent.mkdir(parents=True)
    (tmp_path / "work" / linked).rename(real)
    (tmp_path / "work" / linked).symlink_to(real)
    assert kraftlab(tmp_path, "export", "--to", tmp_path / "out").returncode == 1
    assert run.read_text() == MINE


def test_an_export_keeps_what_it_replaces(run, tmp_path):
    out = tmp_path / "out"
    (out / LAB).mkdir(parents=True)
    (out / LAB / "notes.txt").write_text("notes")
    (out / f"{LAB}.evidence").symlink_to(run)
    kraftlab(tmp_path, "grade", "01")
    assert "before-export" in kraftlab(tmp_path, "export", "--to", out).stdout
    assert [file.read_text() for file in tmp_path.rglob("notes.txt")] == ["notes"]
    assert run.read_text() == MINE and not (out / LAB / "notes.txt").exists()
    shutil.rmtree(run.parent)
    assert kraftlab(tmp_path, "export", "--to", out).returncode == 0
    assert (out / LAB / "run").read_text() == MINE


def test_each_reset_has_its_own_backup(run, tmp_path):
    for text in "abc":
        run.write_text(text)
        assert kraftlab(tmp_path, "reset", "01", "--yes").returncode == 0
    assert sorted(file.read_text() for file in tmp_path.glob("before-reset/*/run")) == list("abc")


def test_a_table_or_a_recording_overwrites_no_program(run, tmp_path):
    link, verify = tmp_path / "table.csv", ["verify", tmp_path / "work"]
    link.symlink_to(run)
    for words in ([*verify, "--csv", link], [*verify, "--html", run], ["run", "--record", run, "--", "true"]):
        done = kraftlab(tmp_path, *words)
        assert done.returncode == 1 and "holds something else" in " ".join(done.stderr.split()), done
    assert run.read_text() == MINE
    for _ in range(2):
        assert kraftlab(tmp_path, *verify, "--csv", tmp_path / "table").returncode == 0


@pytest.mark.parametrize("name", [f"{LAB}.evidence", "renamed.recording"])
def test_a_recording_overwrites_no_evidence(name, run, tmp_path):
    kraftlab(tmp_path, "grade", "01")
    assert kraftlab(tmp_path, "export", "--to", tmp_path / "out").returncode == 0
    evidence = (tmp_path / f"out/{LAB}.evidence").rename(tmp_path / name)
    before = evidence.read_bytes()
    done = kraftlab(tmp_path, "run", "--record", evidence, "--", "true")
    assert done.returncode == 1 and "evidence of a graded run" in " ".join(done.stderr.split()), done
    assert evidence.read_bytes() == before
    for _ in range(2):
        assert kraftlab(tmp_path, "run", "--record", tmp_path / "own.evidence", "--", "true").returncode == 0


def with_room_for(kib, lab, *words):
    """A longer file cannot be written, as on a full disk."""
    command = ["bash", "-c", f'trap "" XFSZ; ulimit -f {kib}; exec "$@"', "bash", ROOT / "lab", *words]
    return subprocess.run(command, capture_output=True, **lab.options)


def files_in(folder):
    return {file.relative_to(folder): file.read_bytes() for file in folder.rglob("*") if file.is_file()}


@pytest.fixture
def far_work(disk_path):
    """./lab, and its folder of lab 01, which is on another file system than the backups."""
    with tempfile.TemporaryDirectory(dir="/dev/shm") as work:
        if os.stat(work).st_dev == disk_path.stat().st_dev:
            pytest.skip("there is no second file system")
        lab = Lab(disk_path)
        lab.options["env"]["KRAFTLAB_WORK"] = work
        assert lab("start", "01", "--in", "sh").returncode == 0
        folder = Path(work, LAB)
        for name in ("a", "cache", "z"):
            (folder / name).mkdir()
            (folder / name / "notes.txt").write_text(name)
        yield lab, folder


def test_a_reset_without_room_for_the_backup_changes_nothing(far_work):
    lab, folder = far_work
    (folder / "large").write_bytes(bytes(200_000))
    before = files_in(folder)
    done = with_room_for(100, lab, "reset", "01", "--yes")
    assert done.returncode == 1 and f"Your files are in {folder}." in done.stderr, done
    assert files_in(folder) == before and list(folder.parent.iterdir()) == [folder]
    assert not list(lab.state.glob("before-reset/*"))
    assert lab("reset", "01", "--yes").returncode == 0
    [backup] = lab.state.glob("before-reset/*")
    assert files_in(backup) == before and list(folder.parent.iterdir()) == [folder]


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can make another user's folder")
def test_a_reset_that_cannot_delete_an_old_file_finishes_and_names_the_backup(far_work):
    lab, folder = far_work
    os.chown(folder / "cache", 65534, 65534)  # as a container leaves it
    before = files_in(folder)
    as_a_user = ["setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"]
    done = subprocess.run([*as_a_user, ROOT / "lab", "reset", "01", "--yes"], capture_output=True, **lab.options)
    [backup] = lab.state.glob("before-reset/*")
    assert done.returncode == 0 and backup.name in done.stdout and files_in(backup) == before, done
    assert (folder / "run").exists() and not (folder / "cache").exists()
    [rest] = folder.parent.glob("*.old-*")
    assert f"cannot delete {rest}" in done.stderr


def test_a_new_lab_on_a_full_disk_blocks_no_lab(tmp_path):
    lab = Lab(tmp_path)
    done = with_room_for(0, lab, "author", "new", "capitals")
    assert done.returncode == 1 and "Nothing was changed" in done.stderr, done
    assert not list((lab.state / "my-labs").iterdir()) and lab("list").returncode == 0
    assert lab("author", "new", "capitals").returncode == 0 and "capitals" in lab("list").stdout
