"""The counts of a run, and its report in JUnit's format."""

from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

from apache.expectations import PASSED, UNEXPECTED, Verdict

COUNTED = {
    PASSED: "passed",
    "cannot_judge": "cannot be judged",
    "differs": "meet a documented difference",
    UNEXPECTED: "unexpected",
}


def summary(verdicts: list[Verdict], not_run: list[str]) -> str:
    counted = [verdict for verdict in verdicts if verdict.kind in COUNTED]
    kinds = Counter(verdict.kind for verdict in counted)
    methods = {verdict.test for verdict in counted}
    classes = {test.partition("#")[0] for test in methods}
    whole_classes = {test.partition("#")[0] for test in not_run} - classes
    return (
        f"{len(classes)} classes, {len(methods)} methods, {len(counted)} runs: "
        + ", ".join(f"{kinds[kind]} {words}" for kind, words in COUNTED.items())
        + f"\nnot run: {len(not_run)} methods, which include {len(whole_classes)} whole classes"
    )


def write_junit(verdicts: list[Verdict], file: Path) -> None:
    """A run that fails as it is listed counts as a passed test."""
    suite = ElementTree.Element("testsuite")
    for verdict in verdicts:
        if verdict.kind in COUNTED:
            class_name, _, method = verdict.test.partition("#")
            name = verdict.run.name if verdict.run.name.startswith(method) else f"{method} {verdict.run.name}"
            seconds = f"{verdict.run.seconds:.2f}"
            case = ElementTree.SubElement(suite, "testcase", classname=class_name, name=name, time=seconds)
            if verdict.kind == UNEXPECTED:
                ElementTree.SubElement(case, "failure", message=verdict.problem)
    ElementTree.ElementTree(suite).write(file, encoding="utf-8")
