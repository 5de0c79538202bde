"""A release's recording of a quorum keeps its steps, roles, votes and logs."""

import json
import tarfile
from pathlib import Path

import pytest

from released.make_quorum import shown_quorum

ARCHIVES = sorted(Path(__file__).parent.glob("*/quorum.tar.xz"))
WORDING = {"text", "why", "text_phrase", "why_phrase"}


@pytest.fixture(params=ARCHIVES, ids=lambda archive: archive.parent.name)
def folder(request, tmp_path):
    with tarfile.open(request.param) as archive:
        archive.extractall(tmp_path)
    return tmp_path


def facts_of(value, model):
    """The fields that `model` has, without the wording. A later release may reword a step, and add fields."""
    if isinstance(model, dict):
        return {key: facts_of(value[key], model[key]) for key in model.keys() - WORDING}
    if isinstance(model, list):
        return [facts_of(*pair) for pair in zip(value, model, strict=True)]
    return value


def test_each_step_has_the_picture_that_the_release_showed(folder):
    then, today = json.loads((folder / "shown.json").read_text()), shown_quorum(folder)
    kinds = {step["kind"] for step in then["steps"]}
    assert kinds >= {"start", "ask", "grant", "refuse", "candidate", "lead", "follow", "append", "commit", "truncate"}
    steps = [step for step in today["steps"] if step["kind"] in kinds]
    assert facts_of(steps, then["steps"]) == facts_of(then["steps"], then["steps"])
    assert facts_of(today["now"], then["now"]) == facts_of(then["now"], then["now"])


def test_the_leaders_votes_and_topics_are_those_of_the_nodes(folder):
    shown, leaders = shown_quorum(folder), json.loads((folder / "leaders.json").read_text())
    wins = [(step["node"], step["picture"]["nodes"]) for step in shown["steps"] if step["kind"] == "lead"]
    assert [[node, one["epoch"]] for node, members in wins for one in members if one["id"] == node] == leaders
    assert [member["id"] for member in shown["now"]["nodes"]] == [1, 2, 3]
    for member in shown["now"]["nodes"]:
        stored = json.loads((folder / f"{member['id']}/quorum-state").read_text())
        assert (member["epoch"], member["vote"]) == (stored["leaderEpoch"], stored["votedId"])
        assert member["role"] == ("leader" if member["id"] == leaders[-1][0] else "follower")
        topics = {(span["text"], span["state"]) for span in member["log"] if span["text"].startswith("create")}
        removed = {("create refunds", "removed")} if member["id"] == leaders[0][0] else set()
        assert topics == {("create orders", "committed"), *removed}
