"""The time of the first ./lab up, in a new clone with an empty compiler cache.

usage: PYTHON tests/bench/first_lab.py [COMMIT...]

Several commits are built side by side, so that only their CPU times are comparable. The default is HEAD.
"""

import os
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FIRST_PORT = 19092
STAGES = {"The broker is ready": "the broker runs", "Lab 01 is ready": "lab 01 can be graded"}


def cpu_s(pid):
    """Returns the CPU time of the process and of the children that it has waited for."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def measure(commit, clone, port):
    subprocess.run(["git", "clone", "-q", "--no-checkout", ROOT, clone], check=True)
    full_name = subprocess.check_output(["git", "rev-parse", commit], cwd=ROOT, text=True).strip()
    subprocess.run(["git", "checkout", "-q", "--detach", full_name], cwd=clone, check=True)
    variables = {name: value for name, value in os.environ.items() if not name.startswith("KRAFTLAB_")}
    options = {"cwd": clone, "env": variables | {"CCACHE_DIR": f"{clone}-cache"}, "stdin": subprocess.DEVNULL}
    times = {}
    began = time.monotonic()
    try:
        with subprocess.Popen(["./lab", "up", "--port", str(port)], stdout=subprocess.PIPE, text=True, **options) as up:
            for line in up.stdout:
                if stage := STAGES.get(line.partition(".")[0]):
                    times[stage] = time.monotonic() - began, cpu_s(up.pid)
            times["it exits"] = time.monotonic() - began, cpu_s(up.pid)
    finally:
        subprocess.run(["./lab", "down"], stdout=subprocess.DEVNULL, check=True, **options)
    if up.returncode != 0 or len(times) <= len(STAGES):
        sys.exit(f"./lab up of {commit} exited with status {up.returncode}, after the stages {list(times)}")
    return times


def main(commits):
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(len(commits)) as pool:
        runs = [pool.submit(measure, one, f"{folder}/{i}", FIRST_PORT + 10 * i) for i, one in enumerate(commits)]
        for commit, run in zip(commits, runs, strict=True):
            print(commit)
            for stage, (wall, cpu) in run.result().items():
                ratio = cpu / runs[0].result()[stage][1]
                print(f"  until {stage:21}{wall:5.0f} s, CPU {cpu:6.1f} s ({ratio:.3f} of {commits[0]})")


if __name__ == "__main__":
    main(sys.argv[1:] or ["HEAD"])
