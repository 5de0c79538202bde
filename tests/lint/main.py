"""Runs the linters on every file that tests/lint/exempt.txt does not name."""

import argparse
import sys
import time
from pathlib import Path

from linters import LINTERS, Linter
from project_files import exempt_files, files_by_language, is_source
from workspace import PROJECT, Workspace


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./lab lint", description=__doc__)
    parser.add_argument("paths", nargs="*", type=Path, metavar="FILE", help="only these files or folders")
    parser.add_argument("--fix", action="store_true", help="format the files first")
    names = [linter.name for linter in LINTERS]
    parser.add_argument(
        "--skip", action="append", default=[], choices=names, metavar="LINTER", help="leave out: " + ", ".join(names)
    )
    parser.add_argument("--only", choices=names, metavar="LINTER", help="run no other linter")
    parser.add_argument("--root", type=Path, default=PROJECT, help="another checkout, to lint with this one's rules")
    parser.add_argument("--tools", type=Path, help=argparse.SUPPRESS)
    parsed = parser.parse_args()
    parsed.root = parsed.root.resolve()
    parsed.paths = [path.resolve() for path in parsed.paths]
    for path in parsed.paths or [parsed.root]:
        if not path.exists() or not path.is_relative_to(parsed.root):
            parser.error(f"{path} is not a file or folder in {parsed.root}")
    return parsed


def passes(linter: Linter, workspace: Workspace, files: list[str], fix: bool) -> bool:
    began = time.monotonic()
    try:
        findings = linter.fix(workspace, files) if fix and linter.fix else ""
        findings += linter.check(workspace, files)
    except FileNotFoundError as error:
        findings = f"{error.filename} is missing: install it, then run ./lab lint again\n"
    result = "FAILED" if findings else "ok"
    print(f"{findings}{linter.name}: {result} ({len(files)} files, {time.monotonic() - began:.0f} s)", flush=True)
    return not findings


def exempt_list_is_current() -> bool:
    """A name that stays in the list would exempt the next file of that name."""
    gone = [name for name in exempt_files() if not (PROJECT / name).exists()]
    for name in gone:
        print(f"tests/lint/exempt.txt: {name} does not exist: delete its line, or write 'NEW_NAME <- {name}'")
    return not gone


def main() -> int:
    options = arguments()
    workspace = Workspace(options.root, options.tools.resolve())
    every = files_by_language(options.paths or [options.root], options.root)
    exempt = exempt_files()
    found = {language: [name for name in names if name not in exempt] for language, names in every.items()}
    failed = [] if options.paths or exempt_list_is_current() else ["exempt.txt"]
    for linter in (each for each in LINTERS if options.only in (None, each.name)):
        names = (every if linter.includes_exempt else found).get(linter.language, [])
        files = [name for name in names if is_source(name) or not linter.source_only]
        if files and linter.name in options.skip:
            print(f"{linter.name}: skipped ({len(files)} files)")
        elif files and not passes(linter, workspace, files, options.fix):
            failed.append(linter.name)
    if failed:
        print(f"lint failed: {', '.join(failed)}. ./lab lint --fix corrects the formatting.")
        return 1
    print(f"lint passed: {sum(map(len, found.values()))} files that are not exempt")
    return 0


if __name__ == "__main__":
    sys.exit(main())
