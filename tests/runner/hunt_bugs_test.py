"""tests/sim/hunt_bugs, with scripts in place of the compiler's work and of the simulation."""

import os
import shutil
import subprocess

import pytest

from support.folders import ROOT

# Each patch replaces the simulation's exit status: 1 means that a seed broke a rule, and 0 that none did.
PATCH = "It is wrong.\n\n{reason}--- a/broker/sim\n+++ b/broker/sim\n@@ -1 +1 @@\n-exit 3\n+exit {status}\n"
REASON = "Not caught: it is rare.\n\n"
BUGS = {"found": (1, ""), "lucky": (1, REASON), "rare": (0, REASON), "missed": (0, ""), "crashed": (134, REASON)}


@pytest.mark.parametrize(
    ("names", "status", "summary"),
    [
        ("found,lucky", 0, "2 bugs, 0 not caught; a patch gives a reason for 0 of those"),
        ("found,rare", 0, "2 bugs, 1 not caught; a patch gives a reason for 1 of those"),
        ("found,missed,rare", 1, "3 bugs, 2 not caught; a patch gives a reason for 1 of those"),
        ("crashed,found", 1, "2 bugs, 1 not caught; a patch gives a reason for 0 of those"),
    ],
)
def test_the_summary_counts_what_the_simulation_caught(tmp_path, names, status, summary):
    for folder in ("protocol", "broker", "labs", "compose", "notes", "tests/sim/bugs", "bin"):
        (tmp_path / folder).mkdir(parents=True)
    (tmp_path / "CMakeLists.txt").touch()
    (tmp_path / "broker/sim").write_text("exit 3\n")
    for name, (exit_status, reason) in BUGS.items():
        (tmp_path / f"tests/sim/bugs/{name}.patch").write_text(PATCH.format(status=exit_status, reason=reason))
    scripts = {"lab": "echo 1", "bin/cmake": "", "bin/ninja": "install -D broker/sim build/kraftlab-sim"}
    for name, text in scripts.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    hunt = shutil.copy(ROOT / "tests/sim/hunt_bugs", tmp_path / "tests/sim")
    variables = os.environ | {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}", "KRAFTLAB_BUILD": str(tmp_path / "build")}
    done = subprocess.run([hunt, "--bugs", names], env=variables, text=True, capture_output=True)
    assert (done.returncode, done.stdout.splitlines()[-1]) == (status, summary), done.stderr


def test_the_copy_of_the_sources_can_be_configured(tmp_path):
    ninja = tmp_path / "bin/ninja"
    ninja.parent.mkdir()
    ninja.write_text(f"""#!/bin/sh
case $* in
  *kraftlab-sim) ln -sf /bin/false build/kraftlab-sim ;;
  *) exec {shutil.which("ninja")} "$@" ;;
esac
""")
    ninja.chmod(0o755)
    variables = os.environ | {"PATH": f"{ninja.parent}:{os.environ['PATH']}", "KRAFTLAB_BUILD": str(tmp_path / "build")}
    command = [ROOT / "tests/sim/hunt_bugs", "--bugs", "votes-twice"]
    done = subprocess.run(command, env=variables, text=True, capture_output=True)
    assert done.returncode == 0, done.stderr
    assert done.stdout.splitlines()[-1].startswith("1 bugs, 0 not caught")
