"""Commands that write to a path of the user's choice."""

import shutil

import pytest

from support.grading import kraftlab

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
