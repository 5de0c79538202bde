"""Which files are linted: their language, and whether they are exempt."""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
RELEASE = "fa9b8ab"
LANGUAGES = {
    **dict.fromkeys([".cc", ".cpp", ".h", ".hpp"], "c++"),
    **dict.fromkeys([".js", ".mjs", ".cjs"], "javascript"),
    **dict.fromkeys([".sh", ".bash"], "shell"),
    ".py": "python",
    ".go": "go",
}
# What git ignores, from the project's folder on.
IGNORED = re.compile(r"(build|build-[^/]*|work|\.lab|\.git)|(.*/)?(__pycache__|node_modules|\.venv)")


def language_of(file: Path) -> str | None:
    """By the end of its name; a script without one, by its first line."""
    if file.suffix:
        return LANGUAGES.get(file.suffix)
    with file.open("rb") as stream:
        first_line = stream.readline(200)
    if re.match(rb"#!.*\b(ba|da)?sh\b", first_line):
        return "shell"
    return "python" if re.match(rb"#!.*\bpython", first_line) else None


def is_source(name: str) -> bool:
    """Whether its types are checked. The linters' own code is source."""
    return not name.startswith("tests/") or bool(re.fullmatch(r"tests/lint/\w+(?<!_test)\.py", name))


def git(checkout: Path, *words: str) -> list[str]:
    done = subprocess.run(["git", "-c", "core.quotePath=false", *words], cwd=checkout, text=True, capture_output=True)
    if done.returncode != 0:
        sys.exit(f"{done.stderr}lint: git's history says which files are exempt: run ./lab lint in a clone")
    return done.stdout.splitlines()


def exempt_files(checkout: Path, release: str) -> set[str]:
    """The release's files, followed through their moves. A name that was given up belongs to a new file."""
    commits = git(checkout, "rev-list", "HEAD")
    if not any(commit.startswith(release) for commit in commits):
        print(f"lint: this clone lacks {release}, so the files of its oldest commit are exempt: git fetch --unshallow")
        release = commits[-1]
    exempt = set(git(checkout, "ls-tree", "-r", "--name-only", release))
    gone = ["--find-renames", "-l0", "--name-status", "--diff-filter=DR"]
    committed = git(checkout, "log", "--reverse", "--topo-order", "--format=", *gone, f"{release}..")
    for change in committed + git(checkout, "diff", *gone, "HEAD"):
        _, old_name, *new_name = change.split("\t")
        if old_name in exempt:
            exempt.remove(old_name)
            exempt.update(new_name)
    return exempt


def files_below(folder: Path, root: Path) -> Iterator[Path]:
    for parent, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if not IGNORED.fullmatch(str(Path(parent, name).relative_to(root)))]
        yield from (Path(parent, name) for name in names if Path(parent, name).is_file())


def new_files(paths: list[Path], root: Path) -> dict[str, list[str]]:
    """The files at or below these paths that are not exempt: by language, named from the root on."""
    exempt = exempt_files(HERE.parents[1], RELEASE)
    found: dict[str, list[str]] = {}
    for file in sorted({file for path in paths for file in (files_below(path, root) if path.is_dir() else [path])}):
        name = str(file.relative_to(root))
        if name not in exempt and (language := language_of(file)):
            found.setdefault(language, []).append(name)
    return found
