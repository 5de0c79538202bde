"""The seconds of `./lab drill start` and of a passing `./lab drill check` for each drill, as a table."""

import argparse
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from statistics import median

sys.path.append(str(Path(__file__).parents[1]))
from support.drills import DRILLS, OnCall, on_call

SEED = 1
CHECKS = 3


def seconds_of(action: Callable[[], object]) -> float:
    began = time.monotonic()
    action()
    return time.monotonic() - began


def check(learner: OnCall) -> None:
    result = learner("check", status=None)
    if result["verdict"] != "passed":
        sys.exit(f"the repaired drill did not pass: {result}")


def measure(learner: OnCall, name: str) -> list[float]:
    start_s = seconds_of(lambda: learner.start(name, SEED))
    [repair] = learner.review("repair")
    learner.type(repair["commands"])
    recovery_s = seconds_of(learner.await_pass)
    return [start_s, recovery_s, median(seconds_of(lambda: check(learner)) for _ in range(CHECKS))]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--drill", action="append", choices=DRILLS, help="only this drill; may be repeated")
    wanted = parser.parse_args().drill or DRILLS
    print("| drill | start | from the repair to the first pass | a passing check |\n| --- | --- | --- | --- |")
    for name in wanted:
        with tempfile.TemporaryDirectory() as folder, on_call(Path(folder)) as learner:
            cells = " | ".join(f"{seconds:.1f} s" for seconds in measure(learner, name))
        print(f"| {name} | {cells} |", flush=True)


if __name__ == "__main__":
    main()
