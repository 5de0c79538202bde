"""A lab that is started in Russian has Russian comments, and the same code."""

import json
import re
import shutil
import tomllib

import pytest

from support.course_paths import STEPS
from support.grading import LABS, kraftlab, skip_without

TRANSLATED = [(folder, lab["id"]) for folder, lab in LABS if (folder / "comments.ru.toml").exists()]
STARTERS = [(folder, lab, run.parent.name) for folder, lab in TRANSLATED for run in sorted(folder.glob("app/*/run"))]
COMMENT = re.compile(r'(?s:""".*?""")|(?s:/\*.*?\*/)|(?m:(?:^|\s)(?:#|//)(?: .*|$))')
ENGLISH = re.compile(r"\b(the|is|to|and|each|with)\s")


def todo_of(state, lab, step):
    (state / "progress.tsv").write_text(f"steps\t{lab}\t{'done ' * (step - 1)}todo\n")
    return json.loads(kraftlab(state, "_page", json.dumps({"what": "lab", "lab": lab, "equipped": "1"})).stdout)["todo"]


def test_each_lab_of_the_first_path_has_translated_comments():
    assert {step for step in STEPS["first"] if step.isdigit()} <= {lab for _, lab in TRANSLATED}


@pytest.mark.parametrize("folder, lab", TRANSLATED, ids=[lab for _, lab in TRANSLATED])
def test_each_translation_belongs_to_a_starter(folder, lab):
    sources = "".join(file.read_text() for file in folder.glob("app/*/*") if file.is_file())
    assert not [one for one in tomllib.loads((folder / "comments.ru.toml").read_text()) if one not in sources], lab


@pytest.mark.parametrize("folder, lab, starter", STARTERS, ids=[f"{lab}-{starter}" for _, lab, starter in STARTERS])
def test_a_russian_starter_has_the_same_code_and_the_same_marked_lines(folder, lab, starter, tmp_path):
    skip_without({"go": "go", "java": "java", "spring": "java"}.get(starter, ""))
    assert kraftlab(tmp_path, "start", lab, "--in", starter, "--lang", "ru").returncode == 0
    [work] = tmp_path.glob(f"work/{lab}-*")
    for file in (folder / "app" / starter).iterdir():
        russian = (work / file.name).read_text() if file.is_file() else ""
        if file.suffix == ".ipynb":
            assert json.loads(russian)["cells"]
        elif file.is_file():
            assert COMMENT.sub("", russian) == COMMENT.sub("", file.read_text())
            assert (work / file.name).stat().st_mode & 0o100 == file.stat().st_mode & 0o100
            assert lab not in STEPS["first"] or not [one for one in COMMENT.findall(russian) if ENGLISH.search(one)]

    steps = range(1, len(tomllib.loads((folder / "author/steps.toml").read_text())["steps"]) + 1)
    in_russian = [todo_of(tmp_path, lab, step) for step in steps]
    shutil.copytree(folder / "app" / starter, work, dirs_exist_ok=True)
    assert in_russian == [todo_of(tmp_path, lab, step) for step in steps]
