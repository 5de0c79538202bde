"""pytest --every-fault: runs `kraftlab run --every-fault` for each test, and reports each fault as a result."""

import json
import os
import re
import subprocess
import sys
from typing import Any, Literal

import pytest

from kraftlab.program import KraftlabError, find_program

_INCOMPLETE, _CANNOT_SEARCH = 2, 125  # exit statuses of `kraftlab run`

_FAULT = r"(?:error|lose|refuse|delay|mark|hold|crash|rebalance) (?:[A-Z]|reading |writing ).*"
_HANDOVER = r"handover \S+ at offsets \d+ and \d+"
_RESULT_ID = re.compile(rf"([^\[]+::[^\[]+(?:\[.*\])?)\[({_FAULT}|{_HANDOVER})\]")

Outcome = Literal["passed", "failed", "skipped"]


class FaultSearch:
    """A plugin that takes the place of pytest's own way to run a test."""

    def __init__(self, config: pytest.Config) -> None:
        try:
            self._program = find_program()
        except KraftlabError as error:
            raise pytest.UsageError(str(error)) from error
        self._config = config
        self._statuses: set[int] = set()
        self._summary: list[str] = []
        # pytest cannot collect the id of a fault's result, so it gets the id of the test.
        self._results = {
            word: match for word in config.args if (match := _RESULT_ID.fullmatch(word)) and not self._is_test(word)
        }
        self._whole_tests = [word for word in config.args if word not in self._results]
        config.args[:] = dict.fromkeys(map(self._without_fault, config.args))

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool | None:
        """Replaces the whole loop, so that a time limit for one test applies to each run, not to their sum."""
        option = self._config.option
        if option.collectonly or (session.testsfailed and not option.continue_on_collection_errors):
            return None
        for item in session.items:
            self._report_search(item, *self._search(item))
            if session.shouldfail or session.shouldstop:
                break
        return True

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        if self._summary:
            terminalreporter.section("fault search")
            terminalreporter.line("\n".join(self._summary))

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if self._summary and session.exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED):
            if not self._statuses or _CANNOT_SEARCH in self._statuses:
                session.exitstatus = _CANNOT_SEARCH
            elif _INCOMPLETE in self._statuses and not session.testsfailed:
                session.exitstatus = _INCOMPLETE

    def _is_test(self, word: str) -> bool:
        """Whether the id names a test. A parameter's id may look like a fault, so only a collection can tell."""
        invocation = self._config.invocation_params
        options = [one for one in invocation.args if one not in self._config.args]
        words = [sys.executable, "-m", "pytest", "--collect-only", f"--fault-test={word}", word, *options]
        done = subprocess.run(words, cwd=invocation.dir, capture_output=True, check=False)
        return done.returncode != pytest.ExitCode.USAGE_ERROR

    def _without_fault(self, word: str) -> str:
        return self._results[word][1] if word in self._results else word

    def _faults_of(self, item: pytest.Item) -> list[str]:
        """Returns the faults that the command line names in the ids of this test's results."""

        def is_meant(test: str) -> bool:
            path, _, name = test.partition("::")
            is_in_file = item.path == (self._config.invocation_params.dir / path).resolve()
            return is_in_file and name in ("", item.nodeid.partition("::")[2])

        if any(map(is_meant, self._whole_tests)):
            return []
        return [match[2] for match in self._results.values() if is_meant(match[1])]

    def _search(self, item: pytest.Item) -> tuple[int, dict[str, Any]]:
        words = [str(self._program.path), "run", "--every-fault", "--json"]
        for name in ("runs", "client", "only", "outage", "jobs"):
            given = self._config.getoption(f"fault_{name}")
            words += [f"--{name}={one}" for one in (given if isinstance(given, list) else [given]) if one is not None]
        words += [f"--only={fault}" for fault in self._faults_of(item)]
        invocation = self._config.invocation_params
        words += ["--", sys.executable, "-m", "pytest", f"--fault-test={item.nodeid}"]
        words += [self._without_fault(word) for word in invocation.args if word != "--every-fault"]
        sys.stderr.write(f"\n{item.nodeid}\n")
        variables = {**os.environ, **self._program.variables}
        done = subprocess.run(words, cwd=invocation.dir, env=variables, stdout=subprocess.PIPE, check=False)
        if not done.stdout:
            return _CANNOT_SEARCH, {"error": f"kraftlab run exited with status {done.returncode}; see its output above"}
        return done.returncode, json.loads(done.stdout)

    def _report_search(self, item: pytest.Item, status: int, found: dict[str, Any]) -> None:
        if not found.get("nothing_to_try"):
            self._statuses.add(status)
        if "error" in found:
            self._summary.append(f"{item.nodeid} was not searched: {found['error']}")
            _report(item, "", "skipped" if found.get("nothing_to_try") else "failed", found["error"])
            return
        runs = found["runs"]
        if named := self._faults_of(item):  # --only matches substrings, so keep only the exact names.
            runs = [run for run in runs if run["fault"] in ("", *named)]
            for fault in sorted(set(named) - {run["fault"] for run in runs}):
                _report(item, fault, "failed", "the search has not tried a fault with this name")
        item.session.testscollected += len(runs) - 1
        broken = sum(run["outcome"] == "broken" for run in runs)
        self._summary.append(f"{item.nodeid}: {broken} of {len(runs) - 1} faults broke the test.")
        self._summary += found["untested_handovers"]
        for run in runs:
            if run["outcome"] == "broken":
                _report(item, run["fault"], "failed", run["text"])
                continue
            self._summary += run["text"].splitlines()
            if run["outcome"] == "unfired":
                self._summary.append(f"This fault did not fire: {run['fault']}")
                _report(item, run["fault"], "skipped", "the fault did not fire")
            else:
                _report(item, run["fault"], "passed", "")
        self._summary += [f"NOTE     {note}" for note in found["notes"]]
        if found["untried"]:
            self._summary.append(f"{found['untried']} more were not tried. Raise --fault-runs.")


def _report(item: pytest.Item, fault: str, outcome: Outcome, text: str) -> None:
    suffix = f"[{fault}]" if fault else ""
    path, line, name = item.location
    nodeid, location = item.nodeid + suffix, (path, line, name + suffix)
    details = (str(item.path), (line or 0) + 1, text) if outcome == "skipped" else text or None
    item.ihook.pytest_runtest_logstart(nodeid=nodeid, location=location)
    for report in (
        pytest.TestReport(nodeid, location, {}, "passed", None, "setup"),
        pytest.TestReport(nodeid, location, {}, outcome, details, "call"),
        pytest.TestReport(nodeid, location, {}, "passed", None, "teardown"),
    ):
        item.ihook.pytest_runtest_logreport(report=report)
    item.ihook.pytest_runtest_logfinish(nodeid=nodeid, location=location)
