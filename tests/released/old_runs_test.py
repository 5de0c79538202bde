"""Each run that a release stored opens with its verdict: judged again if its lab is the same, and else as stored."""

import csv
import functools
import json
import shutil
import struct

import pytest

from released.make_files import summary_of
from support import stored_runs

STATUS = {"PASS": 0, "FAIL": 1, "INCONCLUSIVE": 2}
FIRST_RELEASE, SECOND_RELEASE = "fa72465", "fa9b8ab"  # their evidence names no version, and has no outcome
NO_VERDICT = "an earlier version of the lab recorded this run, and stored no verdict with it"
# The changed labs of those two releases whose reference meets today's rules.
STILL_RIGHT = {
    FIRST_RELEASE: {"04", "07", "08", "09", "11", "13", "14", "15"},
    SECOND_RELEASE: {"02", "04", "07", "08", "09", "13", "14", "15", "19"},
}


def version_in(evidence: bytes) -> int:
    [length] = struct.unpack_from(">I", evidence, 8)
    return json.loads(evidence[13 : 12 + length]).get("lab_version", 1)


@functools.cache
def current_version(lab):
    names = stored_runs.names(lab)  # a teacher's lab has none, and its archive has the lab too
    return version_in(stored_runs.evidence(lab, names[0])) if names else 1


def recorded_version(release, run):
    return 0 if release.commit == FIRST_RELEASE else version_in(release.evidence(run).read_bytes())


def is_judged_again(release, run):
    if release.commit == FIRST_RELEASE:
        return run[:2] == "03"  # its version is still that of 0.1
    return recorded_version(release, run) == current_version(run[:2])


def passes_only_today(release, run):
    """This run stored no outcome. It failed only for a wrong prediction, which fails no lab today."""
    return release.commit == FIRST_RELEASE and release.verdicts[run].get("rule") == "15.3"


def outcome_today(release, run):
    outcome = "PASS" if passes_only_today(release, run) else release.verdicts[run]["outcome"]
    is_lost = release.commit == FIRST_RELEASE and outcome == "FAIL" and not is_judged_again(release, run)
    return "INCONCLUSIVE" if is_lost else outcome


def assert_is_stored_verdict(shown, release, run):
    if outcome_today(release, run) == "INCONCLUSIVE":
        assert (shown["trouble"], shown["findings"], shown["graded_by"]) == (NO_VERDICT, [], "")
        return
    if passes_only_today(release, run):
        assert shown["findings"] and shown["graded_by"] == ""
        return
    assert shown["graded_by"].startswith(f"graded by version {recorded_version(release, run)} of the lab")
    if release.commit == FIRST_RELEASE:
        assert shown["findings"] == [] and shown["graded_by"].endswith("only the outcome was stored")
        return
    stored = json.loads(release.evidence(run).with_name("verdict.json").read_text())
    for now, then in zip(shown["findings"], stored.pop("findings"), strict=True):
        assert {key: now[key] for key in then} == then, run
    stored.pop("ending_text", None)  # today's words for the stored ending
    assert {key: shown[key] for key in stored} == stored


def test_a_run_has_the_verdict_that_it_stored(release):
    assert len(release.verdicts) >= 26
    for run, then in release.verdicts.items():
        done = release.checkout.lab("verify", run, "--json")
        shown, outcome = json.loads(done.stdout), outcome_today(release, run)
        assert (done.returncode, shown["outcome"]) == (STATUS[outcome], outcome) and "edited" not in done.stderr, done
        assert shown["lab_version"] == recorded_version(release, run)
        if is_judged_again(release, run):
            assert (summary_of(shown), shown["graded_by"]) == (then, ""), done
        else:
            assert_is_stored_verdict(shown, release, run)


def test_a_run_with_the_data_of_arm64_keeps_its_outcome(unpack):
    """0.5 made these runs on x86, compiled with the branch of random_line.cc that it has for arm64."""
    release = unpack("33c8b48b", "arm64_order")
    for run, then in release.verdicts.items():
        done = release.checkout.lab("verify", run, "--json")
        assert done.returncode == STATUS[then["outcome"]] and json.loads(done.stdout)["outcome"] == then["outcome"], (
            done
        )


@pytest.mark.long  # the console's test also reads every run
def test_a_run_can_be_read(release):
    for run in release.verdicts:
        outcome, replayed = outcome_today(release, run), release.checkout.lab("replay", run)
        assert outcome in replayed.stdout and replayed.returncode == STATUS[outcome], replayed
        assert "edited" not in replayed.stderr
        shown = release.checkout.lab("evidence", run)
        assert shown.returncode == 0 and "the program ended" in shown.stdout, shown


def test_the_console_lists_and_shows_every_run(release):
    with release.checkout.console("127.0.0.1:1") as console:
        listed = {run["id"]: run["outcome"] for run in console.json("GET", "/api/runs")["runs"]}
        assert listed == {run: outcome_today(release, run) for run in release.verdicts}
        for run, outcome in listed.items():
            shown = console.json("GET", f"/api/runs/{run}")
            assert shown["verdict"]["outcome"] == outcome and shown["entries"], run
            if not is_judged_again(release, run):
                assert_is_stored_verdict(shown["verdict"], release, run)


def test_a_class_keeps_its_outcomes_and_has_no_forger(release):
    table = release.folder / "class.csv"
    assert release.checkout.lab("verify", release.folder / "class", "--csv", table).returncode == 0
    rows = {row["lab"]: row for row in csv.DictReader(table.read_text().splitlines())}
    runs = {run[:2]: run for run in release.verdicts}
    assert rows.keys() == runs.keys()
    for lab, row in rows.items():
        if is_judged_again(release, runs[lab]):
            assert row["verdict"] == "PASS" and "graded by" not in row["notes"], row
            assert ("without a seal" in row["notes"]) == (release.commit == FIRST_RELEASE), row
        elif lab in STILL_RIGHT.get(release.commit, ()):
            assert row["verdict"] == "PASS" and "it meets today's rules" in row["notes"], row
        elif release.commit in STILL_RIGHT:
            assert row["verdict"] == "INCONCLUSIVE" and NO_VERDICT in row["notes"], row
        else:
            graded_by = f"graded by version {recorded_version(release, runs[lab])} of the lab"
            assert row["verdict"] == "PASS" and row["notes"].startswith(graded_by), row


@pytest.mark.parametrize("commit", STILL_RIGHT)
def test_one_file_gets_the_verdict_that_it_has_in_a_class(commit, unpack):
    release = unpack(commit)
    files = {file.name[:2]: file for file in (release.folder / "class").rglob("*.evidence")}
    for lab in STILL_RIGHT[commit]:
        done = release.checkout.lab("verify", files[lab], "--json")
        assert (done.returncode, json.loads(done.stdout)["outcome"]) == (0, "PASS"), done
        assert "it meets today's rules, but nothing checks its data" in done.stderr


@pytest.mark.parametrize("commit", STILL_RIGHT)
def test_a_failed_run_without_an_outcome_does_not_pass_when_it_is_handed_in_alone(commit, unpack):
    release = unpack(commit)
    failed = [run for run, then in release.verdicts.items() if then["outcome"] == "FAIL"]
    folder, table = release.folder / "failed", release.folder / "failed.csv"
    folder.mkdir()
    for run in failed:
        shutil.copy(release.evidence(run), folder / f"{run}.evidence")
    release.checkout.lab("verify", folder, "--csv", table)
    verdicts = {row["lab"]: row["verdict"] for row in csv.DictReader(table.read_text().splitlines())}
    assert len(verdicts) == len(failed) >= 13
    # Lab 15's run failed only for a wrong prediction, which fails no lab today.
    assert release.verdicts[failed_run_of(release, "15")]["rule"] == "15.3" and verdicts.pop("15") == "PASS"
    assert set(verdicts.values()) == {"FAIL", "INCONCLUSIVE"}


def failed_run_of(release, lab):
    return next(run for run, then in release.verdicts.items() if run.startswith(lab) and then["outcome"] == "FAIL")


def test_the_terminal_marks_a_stored_verdict_in_the_learners_language(unpack):
    release = unpack(SECOND_RELEASE)
    run = failed_run_of(release, "11")
    english, russian = (
        " ".join(release.checkout.lab("replay", run, "--lang", to).stdout.split()) for to in ("en", "ru")
    )
    assert "graded by version 1 of the lab" in english and "the same data and faults" not in english
    assert "оценено версией 1" in russian and "остаётся пройденной" in russian
    for shown in (english, russian):
        assert "FAIL 11 delivery" in shown and "no OffsetCommit names invoices" in shown


@pytest.mark.parametrize(
    "text", ['{"outcome": "PASS", "findings": []}', '{"outcome": "FAIL", "findings": [7]}', "[", ""]
)
def test_a_wrong_file_beside_the_evidence_leaves_the_sealed_outcome(text, unpack):
    release = unpack("46df1b70")
    run = failed_run_of(release, "11")
    release.evidence(run).with_name("verdict.json").write_text(text)
    done = release.checkout.lab("replay", run)
    shown = " ".join(done.stdout.split())
    assert done.returncode == 1 and "FAIL 11 delivery" in shown and "only the outcome was stored" in shown, done


def test_a_teachers_folder_of_earlier_versions_is_ignored(unpack):
    release = unpack("b3864004")
    lab = release.folder / "state/my-labs/50_capitals"
    (lab / "earlier/1").mkdir(parents=True)
    for name in ("lab.toml", "generate"):
        shutil.copy(lab / name, lab / "earlier/1")
    (lab / "lab.toml").write_text((lab / "lab.toml").read_text().replace("version = 1", "version = 2"))
    run = failed_run_of(release, "50")
    assert_is_stored_verdict(json.loads(release.checkout.lab("replay", run, "--json").stdout), release, run)
