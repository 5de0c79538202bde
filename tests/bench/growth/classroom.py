"""./lab verify of a class whose programs have many passages in common."""

import random
from pathlib import Path

from growth.cost import Cost, of_command
from growth.row import Bench, Row
from growth.runs import ROOT, labs_program, passed_runs


def hand_in(folder: Path, learners: int) -> Path:
    """Each program consists of three of the labs' references, without a tenth of their lines."""
    references = [file.read_text() for file in sorted(ROOT.glob("labs/*/author/reference_python/main.py"))]
    for learner in range(learners):
        chance = random.Random(learner)
        lines = "".join(chance.sample(references, 3)).splitlines(keepends=True)
        program = folder / f"learner-{learner}/02-first-program"
        program.mkdir(parents=True)
        (program / "run").write_text("#!/bin/sh\nexec lab-python main.py\n")
        (program / "main.py").write_text("".join(line for line in lines if chance.random() > 0.1))
        program.with_suffix(".evidence").write_bytes(passed_runs(frozenset({"02"}))["02"])
    return folder


def verify(bench: Bench, learners: int) -> Cost:
    folder = bench.new_folder("class")
    command = ["env", f"KRAFTLAB_ROOT={ROOT}", str(labs_program()), "verify"]
    return of_command([*command, hand_in(folder / "all", learners + 1)], [*command, hand_in(folder / "one", 1)])


ROWS = [Row("learners", "learners of a class", 30, verify)]
