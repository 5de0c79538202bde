"""./lab lint: each linter finds its fault in a new file, and only released files are exempt."""

import subprocess
from pathlib import Path

import pytest

from lint.project_files import exempt_files
from support.folders import ROOT

RELEASE = "fa9b8ab"
GO = 'package main\n\nimport "fmt"\n\nfunc main() {\n\tfmt.Printf("%d\\n", 1)\n}\n'
UNTYPED_PYTHON = "def twice(number):\n    return 2 * number\n"
UNTYPED_JAVASCRIPT = "export function twice(number) {\n  return 2 * number;\n}\n"
# For each linter, a file that only it rejects.
FAULTY = {
    "clang-format": ("broker/a.cc", "int  one() { return 1; }\n"),
    "clang-tidy": ("broker/b.h", "inline int* nothing() {\n  return 0;\n}\n"),
    "fmt-headers": ("broker/c.h", "#include <fmt/core.h>\n"),
    "ruff-check": ("tests/a_test.py", "import os\n"),
    "ruff-format": ("tests/b_test.py", "one  = 1\n"),
    "mypy": ("labs/a.py", UNTYPED_PYTHON),
    "shellcheck": ("labs/run", "#!/bin/sh\nrm $1\n"),
    "gofmt": ("labs/a/main.go", GO.replace("\t", "  ")),
    "go-vet": ("labs/b/main.go", GO.replace("%d", "%s")),
    "javac": ("labs/c/Main.java", "class Main {\n  java.util.List raw;\n}\n"),
    "prettier": ("tests/b.mjs", "export const one  = 1;\n"),
    "eslint": ("tests/a.mjs", "const unused = 1;\n"),
    "typescript": ("labs/a.mjs", UNTYPED_JAVASCRIPT),
}


def lint(root, files, *options):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return subprocess.run([ROOT / "lab", "lint", "--root", root, *options, root], text=True, capture_output=True)


@pytest.mark.parametrize("linter", FAULTY)
def test_a_new_faulty_file_fails(linter, tmp_path):
    name, text = FAULTY[linter]
    done = lint(tmp_path, {name: text})
    assert done.returncode == 1 and f"lint failed: {linter}." in done.stdout, done.stdout + done.stderr
    assert Path(name).name in done.stdout


def test_only_one_linter_can_be_run(tmp_path):
    done = lint(tmp_path, dict([FAULTY["shellcheck"], FAULTY["gofmt"]]), "--only", "shellcheck")
    assert "lint failed: shellcheck." in done.stdout
    assert "gofmt" not in done.stdout


def test_even_an_exempt_file_needs_the_header_of_fmt_join(tmp_path):
    use = 'auto all = fmt::join(names, ",");\n'
    done = lint(tmp_path, {"broker/main.cc": use})
    assert done.returncode == 1 and "broker/main.cc: include <fmt/ranges.h>" in done.stdout
    assert lint(tmp_path, {"broker/main.cc": "#include <fmt/ranges.h>\n" + use}).returncode == 0


def test_exempt_files_and_the_types_of_tests_are_not_checked(tmp_path):
    files = {
        "broker/main.cc": FAULTY["clang-format"][1],
        "labs/console/page/api.mjs": UNTYPED_JAVASCRIPT,
        "labs/console/page/new.mjs": "import { twice } from './api.mjs';\nexport const two = twice(1);\n",
        "labs/01_first_message/app/go/main.go": FAULTY["go-vet"][1],
        "labs/01_first_message/app/go/new.go": "package main\n",
        "tests/a_test.py": UNTYPED_PYTHON,
        "tests/a.mjs": UNTYPED_JAVASCRIPT,
    }
    done = lint(tmp_path, files)
    assert done.returncode == 0 and "lint passed: 4 files" in done.stdout, done.stdout + done.stderr


def test_a_file_that_passed_is_checked_again_when_its_header_changes(tmp_path):
    source = '#include "broker/base/check.h"\n\nResult zero() {\n  return 0;\n}\n'
    files = {"broker/a.cc": source, "broker/b.cc": source, "broker/base/check.h": "using Result = int;\n"}
    done = lint(tmp_path, files)  # the two define one function, as two programs may
    assert done.returncode == 0, done.stdout + done.stderr
    assert "modernize-use-nullptr" in lint(tmp_path, {"broker/base/check.h": "using Result = int*;\n"}).stdout


def test_fix_formats_a_file(tmp_path):
    formatters = ("clang-format", "ruff-format", "gofmt", "prettier")
    done = lint(tmp_path, dict(FAULTY[linter] for linter in formatters), "--fix")
    assert done.returncode == 0, done.stdout + done.stderr
    assert (tmp_path / "labs/a/main.go").read_text() == GO


def test_only_files_of_the_release_are_exempt():
    listed = subprocess.run(["git", "ls-tree", "-r", "--name-only", RELEASE], cwd=ROOT, text=True, capture_output=True)
    if listed.returncode != 0:
        pytest.skip(f"this checkout's history does not have {RELEASE}")
    released_names = list(exempt_files().values())
    assert len(released_names) > 1000
    assert set(released_names) - set(listed.stdout.splitlines()) == set()
    assert len(set(released_names)) == len(released_names), "a file moves to one place; a copy is a new file"
