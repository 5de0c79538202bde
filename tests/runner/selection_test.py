"""Which tests run. Only their marks decide that, and the folder that a contributor names."""

import re

import pytest

from support.folders import ROOT
from support.subjects import SUBJECTS, concerns

TESTS = ROOT / "tests"
TEST_FILES = [str(file.relative_to(TESTS)) for file in TESTS.glob("**/*_test.py")]
HISTORY = re.compile(r"""\bgit\b.{0,40}\b(log|diff|rev-list|rev-parse)\b|\bdate\.today\b|\bdate \+%[a-rt-zA-Z]""")


def test_nothing_that_selects_tests_reads_the_history_or_the_date():
    files = [ROOT / ".ci/run", TESTS / "run", *TESTS.glob("runner/*.sh"), *TESTS.glob("support/*.py")]
    files += [*TESTS.glob("**/conftest.py"), TESTS / "labs/solutions_test.py", TESTS / "labs/mutants_test.py"]
    assert [file for file in files if HISTORY.search(file.read_text())] == []


def test_each_subject_exists_and_has_tests():
    for path, tests in SUBJECTS.items():
        assert (ROOT / path).is_dir() and any(re.match(tests, name) for name in TEST_FILES), path


@pytest.mark.parametrize(
    ("test", "concerned", "other"),
    [
        ("conformance/boot_test.py::test_a", "broker/core/log", "broker/core/txn"),
        ("conformance/boot_test.py::test_a", "broker", "labs"),
        ("console/editor_test.py::test_a", "labs/console/page", "labs/cli"),
        ("twin/cluster/three_nodes_test.py::test_a", "tests/twin", "tests/twin/setups"),
        ("labs/solutions_test.py::test_a[08-reference_cpp]", "labs/08_idempotence", "labs/09_batching"),
        ("labs/engine_test.py::test_a[08_idempotence-pass]", "labs/08_idempotence/app", "labs/18_own_broker"),
    ],
)
def test_a_folder_concerns_its_tests_and_no_others(test, concerned, other):
    assert concerns(test, concerned) and not concerns(test, other)
