"""Every solution of every lab, graded for real: starters fail, references pass, and each wrong solution
fails on its own rule (support/solutions.py). Each verdict is then given again by replay.

Where the cache has the recording of a run (support/recordings.py), only the replay takes place."""

import gettext
import json
import os
import subprocess

import pytest
from timed_rules import marks_for

from support import cache, recordings
from support.folders import BUILD
from support.grading import LABS, check_verdict, kraftlab, languages_of, skip_without, solutions, verdicts_in

RUNS = int(os.environ.get("KRAFTLAB_RUNS") or 1)
NEEDS = {lab["id"]: lab.get("needs", "") for _, lab in LABS}
ALWAYS_LIVE = {lab["id"]: next(one for one in lab["solutions"] if one["expect"] == "pass") for _, lab in LABS}
STATUS = {"pass": 0, "fail": 1}


def cases():
    for case in solutions():
        _, _, solution, _ = case.values
        yield pytest.param(*case.values, id=case.id, marks=[*case.marks, *marks_for(solution.get("rule"))])


def grade_live(lab, folder, solution, state):
    runs = RUNS if solution["expect"] == "pass" else max(min(RUNS, 5), RUNS // 5)
    options = ["--json", "--runs", str(runs), "--solution", str(folder / solution["path"])]
    done = kraftlab(state, "grade", lab, *options, timeout=240 + 20 * runs)
    verdicts = list(verdicts_in(done.stdout))
    assert len(verdicts) == runs, done.stderr
    for verdict in verdicts:
        check_verdict(verdict, solution)
    assert done.returncode == STATUS[solution["expect"]]
    return verdicts


@pytest.mark.timeout(300 + 20 * RUNS)
@pytest.mark.parametrize("lab, folder, solution, seed", list(cases()), indirect=["seed"])
def test_solution_is_judged_as_its_lab_says(lab, folder, solution, tmp_path, compiled, seed, request):
    skip_without(NEEDS[lab])
    skip_without(solution.get("needs", ""))
    (tmp_path / "compiled").symlink_to(compiled)
    entry = recordings.entry_of(folder, solution, seed) if RUNS == 1 and solution != ALWAYS_LIVE[lab] else None
    if entry and entry.exists():
        cache.count_as_cached(request.node, "recordings that were judged again")
        verdicts = [recordings.restore(entry, tmp_path)]
    else:
        verdicts = grade_live(lab, folder, solution, tmp_path)
    for verdict in verdicts:
        again = kraftlab(tmp_path, "replay", verdict["run"], "--json")
        assert again.returncode == STATUS[solution["expect"]]
        assert json.loads(again.stdout) == verdict
    english = kraftlab(tmp_path, "replay", verdicts[-1]["run"]).stdout
    check_fits(english, verdicts[-1])
    if solution["expect"] == "pass":
        check_mutants(tmp_path, verdicts[-1])
    for language in languages_of(folder):
        check_translation(tmp_path, verdicts[-1], language, english)
    if entry and not entry.exists() and entry == recordings.entry_of(folder, solution, seed):
        recordings.store(entry, tmp_path, verdicts[0])


def check_mutants(state, verdict):
    """The same run fails with a wrong, surplus or missing output."""
    evidence = state / "runs" / verdict["run"] / "evidence"
    judged = subprocess.check_output([BUILD / "model-probe", "mutants", evidence], text=True)
    assert "caught" in judged and "missed" not in judged, judged


def check_fits(english, verdict):
    """A verdict fits a terminal of 80 by 24, and the last line of a PASS says so."""
    shown = english.rpartition("\n\n")[2].splitlines()
    assert len(shown) <= 23 and max(map(len, shown)) <= 80, "\n".join(shown)
    assert shown[-1 if verdict["outcome"] == "PASS" else 0].startswith(verdict["outcome"])


def check_translation(state, verdict, language, english):
    """Not one sentence of the verdict is left in English."""
    shown = kraftlab(state, "replay", verdict["run"], "--lang", language).stdout
    assert verdict["outcome"] in shown and shown != english, shown
    [folder] = [folder for folder, lab in LABS if lab["id"] == verdict["lab"]]
    catalog = gettext.translation(folder.name, BUILD / "locale", [language])
    catalog.add_fallback(gettext.translation("language", BUILD / "locale", [language]))
    failed_rules = [f for f in verdict["findings"] if f["outcome"] == "FAIL"]
    for finding in [] if failed_rules else verdict["findings"]:
        assert "".join(catalog.gettext(finding["sentence"]).split()) in "".join(shown.split()), shown
    for finding in verdict["findings"]:
        assert finding["sentence"] not in " ".join(shown.split())
    if verdict["outcome"] == "PASS":
        assert "".join(catalog.gettext(verdict["proved"]).split()) in "".join(shown.split()), shown
        assert verdict["proved"] not in " ".join(shown.split())
    if verdict["outcome"] == "FAIL":
        assert verdict["headline"] in " ".join(english.split()), english
        failed = next(f for f in verdict["findings"] if f["outcome"] == "FAIL")
        for text in filter(failed.get, ("headline", "expected", "saw", "advice")):
            assert failed[text] not in " ".join(shown.split()), f"not translated: {failed[text]}"
