"""Which files are linted: their language, and whether exempt.txt names them."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
LANGUAGES = {
    **dict.fromkeys([".cc", ".cpp", ".h", ".hpp"], "c++"),
    **dict.fromkeys([".js", ".mjs", ".cjs"], "javascript"),
    **dict.fromkeys([".sh", ".bash"], "shell"),
    ".py": "python",
    ".go": "go",
    ".java": "java",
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


def exempt_files() -> dict[str, str]:
    """Each exempt file's name, and the name that it had in the release."""
    lines = (HERE / "exempt.txt").read_text().splitlines()
    entries = (line.partition(" <- ") for line in lines if line and not line.startswith("#"))
    return {name: released_name or name for name, _, released_name in entries}


def files_below(folder: Path, root: Path) -> Iterator[Path]:
    for parent, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if not IGNORED.fullmatch(str(Path(parent, name).relative_to(root)))]
        yield from (Path(parent, name) for name in names if Path(parent, name).is_file())


def files_by_language(paths: list[Path], root: Path) -> dict[str, list[str]]:
    """The files at or below these paths, named from the root on."""
    found: dict[str, list[str]] = {}
    for file in sorted({file for path in paths for file in (files_below(path, root) if path.is_dir() else [path])}):
        name = str(file.relative_to(root))
        if language := language_of(file):
            found.setdefault(language, []).append(name)
    return found
