"""Reads not_passing.toml, and judges the runs of a test by it."""

import re
import tomllib
from dataclasses import dataclass

from apache.results import Run

PASSED = "passed"
UNEXPECTED = "unexpected"
NOT_RUN = "not_run"
LISTED_FAILURES = ("cannot_judge", "differs")
NODE_FAILURE = re.compile(r"Node \d+ (crashed|exited by itself|did not stop)")  # No entry excuses these.


@dataclass(frozen=True)
class Entry:
    kind: str
    name: str  # PACKAGE, CLASS, CLASS#METHOD or CLASS#METHOD[PART OF THE RUN'S NAME]
    reason: str
    error: str

    def covers_test(self, test: str) -> bool:
        name = self.name.partition("[")[0]
        return test == name or test.startswith((f"{name}#", f"{name}."))

    def covers_run(self, test: str, run: Run) -> bool:
        return self.covers_test(test) and self.name.partition("[")[2].removesuffix("]") in run.name


@dataclass(frozen=True)
class Verdict:
    test: str
    run: Run
    kind: str  # PASSED, UNEXPECTED, one of LISTED_FAILURES, or the outcome of a run that says nothing about the broker
    problem: str = ""


class Expectations:
    def __init__(self, text: str) -> None:
        self.entries = []
        for kind, groups in tomllib.loads(text).items():
            if kind not in (NOT_RUN, *LISTED_FAILURES):
                raise ValueError(f"[[{kind}]] is no kind of entry")
            for group in groups:
                error = "" if kind == NOT_RUN else group["error"]
                self.entries += [Entry(kind, name, group["reason"], error) for name in group["tests"]]

    def unknown_names(self, catalog: list[str]) -> list[str]:
        return [entry.name for entry in self.entries if not any(map(entry.covers_test, catalog))]

    def is_run(self, test: str) -> bool:
        return not any(entry.kind == NOT_RUN and entry.covers_test(test) for entry in self.entries)

    def judge(self, test: str, runs: list[Run]) -> list[Verdict]:
        verdicts = [self.judge_run(test, run) for run in runs]
        for entry in self.entries:
            if entry.covers_test(test) and not any(entry.covers_run(test, run) for run in runs):
                problem = f"{entry.name} is listed, but the test has no such run"
                verdicts.append(Verdict(test, Run(entry.name, "missing"), UNEXPECTED, problem))
        return verdicts

    def judge_run(self, test: str, run: Run) -> Verdict:
        entries = [entry for entry in self.entries if entry.covers_run(test, run)]
        if run.outcome != "failed":
            if entries:
                return Verdict(test, run, UNEXPECTED, "it is listed in not_passing.toml, but did not fail")
            return Verdict(test, run, run.outcome)
        for entry in entries:
            if re.search(entry.error, run.message) and not NODE_FAILURE.search(run.message):
                return Verdict(test, run, entry.kind)
        return Verdict(test, run, UNEXPECTED, ("it is listed with another error: " if entries else "") + run.message)
