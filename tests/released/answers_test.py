"""Each answer that a release could store still belongs to the question and the choice that the learner saw."""

import json
import tarfile
import tomllib

import pytest

from support.folders import ROOT
from support.grading import kraftlab

with tarfile.open(ROOT / "tests/released/140a740f/questions.tar.xz") as archive:
    THEN = {file.name.split("/")[0]: tomllib.load(archive.extractfile(file))["questions"] for file in archive}


def one_line(text):
    return " ".join(text.split())


def assert_answers_survive(state, folder, answers):
    """`answers` has the text of the choice in 0.6, by question."""
    files = (ROOT / "labs" / folder).glob("questions*.toml")
    today = [one for file in files for one in tomllib.loads(file.read_text())["questions"]]
    reworded = {(one["id"], choice.get("was")): choice["text"] for one in today for choice in one["choices"]}
    quiz = json.loads(kraftlab(state, "quiz", folder[:2], "--json").stdout)
    answered = {one["id"]: one for one in quiz["questions"] if one["chosen"] is not None}
    assert answered.keys() == answers.keys() and quiz["count"] == len(quiz["questions"])
    for then in THEN[folder]:
        now, text = answered[then["id"]], answers[then["id"]]
        assert (now["text"], now["kind"]) == (one_line(then["text"]), then["kind"])
        [taken] = [choice for choice in then["choices"] if one_line(choice["text"]) == text]
        chosen = now["choices"][now["chosen"]]
        assert chosen["text"] == reworded.get((then["id"], text), text)
        assert chosen["correct"] == taken.get("correct", False)


def test_the_answers_that_the_release_wrote_survive(unpack):
    release = unpack("140a740f")
    answers = json.loads((release.folder / "answers.json").read_text())
    assert sum(len(answers[folder[:2]]) for folder in THEN) == 64
    for folder in THEN:
        assert_answers_survive(release.folder / "state", folder, answers[folder[:2]])


def test_the_answers_that_were_stored_by_id_survive(unpack):
    release = unpack("51e2eab6")
    state, answers = release.folder / "state", json.loads((release.folder / "answers.json").read_text())
    rows = [line.split("\t") for line in (state / "progress.tsv").read_text().splitlines()]
    stored, shown = {(row[1], row[2]): row[3] for row in rows if row[0] == "answer"}, {}
    for lab in filter(answers.get, answers):
        files = [*ROOT.glob(f"labs/{lab}_*/questions*.toml"), *state.glob(f"my-labs/{lab}_*/questions.toml")]
        today = {one["id"]: one["choices"] for file in files for one in tomllib.loads(file.read_text())["questions"]}
        for one in json.loads(release.checkout.lab("quiz", lab, "--json").stdout)["questions"]:
            if one["chosen"] is not None:
                shown[lab, one["id"]] = today[one["id"]][one["chosen"]]["id"]
    assert shown == stored and len(stored) == sum(map(len, answers.values())) > 64


@pytest.mark.parametrize("index", range(3))
def test_every_possible_answer_survives(index, tmp_path):
    for folder, questions in THEN.items():
        answers = {one["id"]: one_line(one["choices"][index]["text"]) for one in questions}
        rows = "".join(f"answer\t{folder[:2]}\t{question}\t{text}\n" for question, text in answers.items())
        (tmp_path / "progress.tsv").write_text(f"passed\t{folder[:2]}\t2026-01-01T00:00:00Z\trun\n{rows}")
        assert_answers_survive(tmp_path, folder, answers)
