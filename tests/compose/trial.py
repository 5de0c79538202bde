"""Runs other people's compose files on kraftlab's image, and counts those whose cluster works.

    .lab/venv/bin/python tests/compose/trial.py [--modernize] [--jobs N] FOLDER...

Each FOLDER has a docker-compose.yml and the files that it mounts. closed_file.py says what is run of it.
A file works if its health checks pass, its init services end well, and a group reads back a record.
Run `./lab build` first."""

import argparse
import concurrent.futures
import contextlib
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from compose.stack import Stack, StoppedError  # noqa: E402
from support.engine import Engine  # noqa: E402
from support.folders import BUILD  # noqa: E402


def modernized(file):
    program = BUILD / "kraftlab"
    ended = subprocess.run(
        [program, "modernize", file.name], cwd=file.parent, capture_output=True, timeout=60, check=False
    )
    if not ended.stdout:
        raise StoppedError(f"modernize: {ended.stderr.decode()}")
    return ended.stdout


def attempt(engine, source, modernize):
    """(outcome, message)"""
    with tempfile.TemporaryDirectory() as scratch:
        folder = shutil.copytree(source, pathlib.Path(scratch) / "files", symlinks=True)
        file = folder / "docker-compose.yml"
        try:
            with contextlib.closing(
                Stack(engine, folder, modernized(file) if modernize else file.read_bytes())
            ) as stack:
                stack.up()
                stack.await_working(60)
        except StoppedError as error:
            return "security" if re.search("SASL|SSL|TLS|(?i:authorizer)", str(error)) else "stops", str(error)
        except TimeoutError as error:
            return "hangs", str(error)
    return "works", ""


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folders", nargs="+", type=pathlib.Path, metavar="FOLDER")
    parser.add_argument("--modernize", action="store_true", help="run what `./lab modernize` makes of each file")
    parser.add_argument("--jobs", type=int, default=3, help="how many files run at the same time")
    options = parser.parse_args()
    for folder in options.folders:
        if not (folder / "docker-compose.yml").is_file():
            parser.error(f"{folder} has no docker-compose.yml")
    outcomes = []
    with contextlib.closing(Engine()) as engine, tempfile.TemporaryDirectory() as context:
        engine.have_base()
        engine.build(pathlib.Path(context))
        with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
            results = pool.map(lambda folder: attempt(engine, folder, options.modernize), options.folders)
            for folder, (outcome, message) in zip(options.folders, results, strict=True):
                print(f"{folder.name}\t{outcome}\t{' '.join(message.split())}", flush=True)
                outcomes.append(outcome)
    working, security = outcomes.count("works"), outcomes.count("security")
    print(f"{working} of {len(outcomes) - security} files work; {security} more need SASL, TLS or an authorizer")


if __name__ == "__main__":
    main()
