"""How long `./lab grade` takes for each reference solution, in one checkout or several.

    .lab/venv/bin/python tests/bench/grading.py [--rounds N] [--lab NN] [CHECKOUT]...

Each CHECKOUT must be built; the default is this one. A first round compiles the solutions and is not counted.
The timed runs follow one at a time, and the checkouts take turns, lab by lab."""

import argparse
import concurrent.futures
import dataclasses
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

ROOT = Path(__file__).resolve().parents[2]


@dataclasses.dataclass
class Reference:
    checkout: Path
    lab: str
    folder: Path
    state: Path
    seconds: list = dataclasses.field(default_factory=list)

    def grade(self):
        """The seconds until the verdict, which must be PASS."""
        build = self.checkout / "build"
        places = {"ROOT": self.checkout, "BUILD": build, "DIST": build / "kafka", "STATE": self.state}
        environment = os.environ | {f"KRAFTLAB_{name}": str(path) for name, path in places.items()}
        command = [build / "kraftlab", "grade", self.lab, "--solution", self.folder]
        began = time.monotonic()
        ended = subprocess.run(
            command, env=environment | {"LAB_PYTHON": sys.executable}, capture_output=True, text=True, check=False
        )
        if ended.returncode != 0:
            sys.exit(f"{self.folder} did not pass:\n{ended.stdout}{ended.stderr}")
        return time.monotonic() - began


def references_in(checkout, state):
    for folder in sorted(checkout.glob("labs/[0-9]*/author/reference_*")):
        yield Reference(checkout, folder.parents[1].name[:2], folder, state)


def summary(references):
    times = {one.folder.name: median(one.seconds) for one in references}
    slowest = max(times, key=times.get)
    return f"{median(times.values()):5.1f} s; slowest {times[slowest]:5.1f} s ({slowest})"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checkouts", nargs="*", type=Path, default=[ROOT], metavar="CHECKOUT")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("--lab", action="append", help="only this lab; may be repeated")
    options = parser.parse_args()
    checkouts = [checkout.resolve() for checkout in options.checkouts]
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch).chmod(0o755)  # lab 16's database runs as another user
        labs = {}
        for number, checkout in enumerate(checkouts):
            for reference in references_in(checkout, Path(scratch) / str(number)):
                if not options.lab or reference.lab in options.lab:
                    labs.setdefault(reference.lab, []).append(reference)
        with concurrent.futures.ThreadPoolExecutor(3) as pool:  # lab 03's solutions share their ports
            list(pool.map(lambda references: [one.grade() for one in references], labs.values()))
        for lab, references in labs.items():
            for reference in references * options.rounds:
                reference.seconds.append(reference.grade())
            for checkout in checkouts:
                if own := [one for one in references if one.checkout == checkout]:
                    print(f"lab {lab}  {checkout.name:12} median {summary(own)}", flush=True)
    for checkout in checkouts:
        times = [median(one.seconds) for references in labs.values() for one in references if one.checkout == checkout]
        print(f"{checkout.name}: {len(times)} references, median {median(times):.1f} s, slowest {max(times):.1f} s")


if __name__ == "__main__":
    main()
