"""The seconds of a passing `./lab grade` for each lab on a path, as a table."""

import argparse
import contextlib
import shutil
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).parents[1]))
from support.course_paths import STEPS, TITLES
from support.fixed_ports import fixed_ports
from support.grading import LABS
from support.lab_script import Lab

SEED = 1
BY_ID = {lab["id"]: (folder, lab) for folder, lab in LABS}
PATH_OF = {step: TITLES[path] for path, steps in STEPS.items() for step in steps if step in BY_ID}
# A lab is graded with the first of these references that it has.
REFERENCES = ("python", "confluent_kafka", "sh")


def reference_of(folder: Path) -> Path:
    return next(one for name in REFERENCES if (one := folder / f"author/reference_{name}").exists())


def seconds_to_pass(lab: dict[str, Any], reference: Path) -> float:
    with tempfile.TemporaryDirectory() as scratch:
        learner = Lab(Path(scratch))
        shutil.copytree(reference, learner.state / "work" / f"{lab['id']}-{lab['name']}")
        began = time.monotonic()
        done = learner("grade", lab["id"], "--seed", str(SEED))
        seconds = time.monotonic() - began
    if done.returncode != 0:
        sys.exit(f"{reference} did not pass:\n{done.stdout}{done.stderr}")
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lab", action="append", choices=PATH_OF, help="only this lab; may be repeated")
    wanted = parser.parse_args().lab or PATH_OF
    print("| path | lab | reference | a passing grade |\n| --- | --- | --- | --- |")
    for number in wanted:
        folder, lab = BY_ID[number]
        reference = reference_of(folder)
        with fixed_ports() if number == "03" else contextlib.nullcontext():
            seconds = seconds_to_pass(lab, reference)
        cells = PATH_OF[number], f"{number} {lab['name']}", reference.name.removeprefix("reference_")
        print(f"| {' | '.join(cells)} | {seconds:.1f} s |", flush=True)


if __name__ == "__main__":
    main()
