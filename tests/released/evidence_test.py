"""Evidence files in the form that commit fa72465 wrote, and files that lack something.

They are made from today's runs. That commit wrote no seal and fewer keys, and its lab 01 had one list and no topic.
"""

import csv
import json
import struct

import pytest

from client.labs_test import LABS, grade, kraftlab

EARLIER = "an earlier version of the lab recorded this run"
MAGIC = b"KLEVID01"
RUN, REQUEST, END = 1, 3, 6


def entries_of(file):
    """Each entry is its type and its body."""
    data, entries, at = file.read_bytes(), [], len(MAGIC)
    while at < len(data):
        [length] = struct.unpack_from(">I", data, at)
        entries.append(data[at + 4 : at + 4 + length])
        at += 4 + length
    return entries


def write(file, entries):
    file.write_bytes(MAGIC + b"".join(struct.pack(">I", len(entry)) + entry for entry in entries))
    return file


def changed(entry, without="", **values):
    described = {key: value for key, value in json.loads(entry[1:]).items() if key != without} | values
    return entry[:1] + json.dumps(described, separators=(",", ":")).encode()


def as_in_fa72465(entries, **values):
    run, *middle, end = entries
    keys = ("name", "partitions", "fill", "keyed", "replicas")
    topics = [{key: topic[key] for key in keys} for topic in json.loads(run[1:])["topics"]]
    return [changed(run, without="sealed", **{"topics": topics} | values), *middle, changed(end, without="seal")]


@pytest.fixture(scope="module")
def passed_run(tmp_path_factory):
    """The entries of a run of a lab's reference solution; in Python, if there is one: it needs no compiler."""
    state, runs = tmp_path_factory.mktemp("state"), {}

    def of(lab):
        if lab not in runs:
            [(folder, solutions)] = [(folder, each["solutions"]) for folder, each in LABS if each["id"] == lab]
            references = [each for each in solutions if each["expect"] == "pass"]
            reference = min(references, key=lambda each: not each.get("needs", "").startswith("python:"))
            status, verdict = grade(state, lab, folder / reference["path"])
            assert status == 0, verdict
            runs[lab] = entries_of(state / "runs" / verdict["run"] / "evidence")
        return runs[lab]

    return of


@pytest.fixture
def old_run(passed_run, tmp_path):
    """The id of a run of lab 01 with its earlier task."""
    entries = passed_run("01")
    cities = json.loads(entries[0][1:])["lists"]["cities"]
    folder = tmp_path / "runs/01-20261121-201500-5"
    folder.mkdir(parents=True)
    write(folder / "evidence", as_in_fa72465(entries, lists={"cities": cities}, topics=[]))
    return folder.name


def class_rows(state, folder):
    done = kraftlab(state, "verify", str(folder), "--csv", str(state / "class.csv"))
    assert done.returncode == 0, done
    return list(csv.DictReader((state / "class.csv").read_text().splitlines()))


def test_a_run_of_an_earlier_task_opens_and_is_inconclusive(old_run, tmp_path):
    for command in ("replay", "verify"):
        done = kraftlab(tmp_path, command, old_run)
        assert done.returncode == 2 and EARLIER in " ".join(done.stdout.split()), done
        assert "./lab grade 01" in done.stdout and "edited" not in done.stderr
    shown = kraftlab(tmp_path, "evidence", old_run)
    assert shown.returncode == 0 and "record  cities-0  offset 0" in shown.stdout
    verdict = json.loads(kraftlab(tmp_path, "evidence", old_run, "--document").stdout)["verdict"]
    assert (verdict["outcome"], verdict["recorded_outcome"]) == ("INCONCLUSIVE", "")


def test_a_run_that_passed_then_says_so(old_run, tmp_path):
    (tmp_path / "progress.tsv").write_text(f"# kraftlab progress 1\npassed\t01\t2026-11-21T20:15:00Z\t{old_run}\n")
    verdict = json.loads(kraftlab(tmp_path, "replay", old_run, "--json").stdout)
    assert verdict["trouble"].endswith("its verdict was PASS") and verdict["recorded_outcome"] == "PASS"
    assert json.loads(kraftlab(tmp_path, "export").stdout)["labs"][0]["state"] == "passed"
    shown = " ".join(kraftlab(tmp_path, "replay", old_run, "--lang", "ru").stdout.split())
    assert all(words in shown for words in ("прежняя версия", "вердикт был PASS", "остаётся пройденной")), shown

    learner = tmp_path / "class/anna/.lab"
    learner.mkdir(parents=True)
    for name in ("runs", "progress.tsv"):
        (tmp_path / name).rename(learner / name)
    [row] = class_rows(tmp_path, tmp_path / "class")
    assert row["verdict"] == "INCONCLUSIVE" and row["notes"].endswith("its verdict was PASS"), row


def test_a_run_from_before_the_seals_is_judged_with_a_note(passed_run, tmp_path):
    (tmp_path / "class").mkdir()
    file = write(tmp_path / "class/anna.evidence", as_in_fa72465(passed_run("07")))
    done = kraftlab(tmp_path, "verify", str(file))
    assert done.returncode == 0 and "without a seal" in done.stderr, done
    [row] = class_rows(tmp_path, file.parent)
    assert row["verdict"] == "PASS" and "without a seal" in row["notes"], row


def test_removing_the_seal_is_an_edit(passed_run, tmp_path):
    run, *middle, end = passed_run("07")
    # Commit fa9b8ab made seals, but did not say so in the run's description.
    for description in (changed(run, topics=[]), changed(run, without="sealed")):
        file = write(tmp_path / "run.evidence", [description, *middle, changed(end, without="seal")])
        done = kraftlab(tmp_path, "verify", str(file))
        assert done.returncode == 1 and "was edited after the run" in done.stderr


def with_something_missing(entries):
    run, *middle, end = entries
    assert (run[0], end[0]) == (RUN, END)
    for key, empty in (("lists", {}), ("topics", []), ("acts", []), ("faults", [])):
        yield f"no {key}", [changed(run, **{key: empty}), *middle, end]
    yield "no starts", [run, *middle, changed(end, starts=[])]
    for kind in {entry[0] for entry in middle}:
        yield f"no entries of type {kind}", [run, *(entry for entry in middle if entry[0] != kind), end]
    requests = [entry for entry in middle if entry[0] == REQUEST]
    for api in {request[29:31] for request in requests}:
        kept = [entry for entry in middle if entry[0] != REQUEST or entry[29:31] != api]
        yield f"no requests of API {api.hex()}", [run, *kept, end]
    yield "no first half", [run, *middle[len(middle) // 2 :], end]
    yield "no second half", [run, *middle[: len(middle) // 2], end]
    yield "every third entry is missing", [run, *(entry for at, entry in enumerate(middle) if at % 3), end]


@pytest.mark.parametrize(
    "lab",
    [pytest.param(lab["id"], marks=[] if lab["id"] in ("01", "07") else [pytest.mark.long]) for _, lab in LABS],
)
def test_no_rule_crashes_whatever_a_file_lacks(lab, passed_run, tmp_path):
    for what, entries in with_something_missing(passed_run(lab)):
        done = kraftlab(tmp_path, "replay", str(write(tmp_path / "run.evidence", entries)))
        verdict = {0: "PASS", 1: "FAIL", 2: "INCONCLUSIVE"}.get(done.returncode)
        assert verdict and verdict in done.stdout, f"{what}: {done}"
