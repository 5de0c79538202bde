"""A new Debian system in a chroot."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from support.folders import ROOT

ROOTS = Path(os.environ.get("KRAFTLAB_STATE", ROOT / ".lab")) / "roots"
APART = ["unshare", "--mount", "--pid", "--fork", "--kill-child"]  # no process and no mount outlives a step


def skip_without_debootstrap():
    if os.geteuid() != 0 or not shutil.which("debootstrap"):
        pytest.skip("a new root needs debootstrap, run by root")


class System:
    """A copy of a root that debootstrap made, with the user `learner`."""

    def __init__(self, suite, folder):
        if not (ROOTS / suite).exists():
            making = ROOTS / f"{suite}.new"
            shutil.rmtree(making, ignore_errors=True)
            making.mkdir(parents=True)
            subprocess.run([*APART, "debootstrap", "--variant=minbase", suite, making], check=True)
            making.rename(ROOTS / suite)
        self.root = folder / suite
        subprocess.run(["cp", "-a", ROOTS / suite, self.root], check=True)
        for name in ("hosts", "resolv.conf"):
            shutil.copy(f"/etc/{name}", self.root / "etc")
        self.as_root("useradd --create-home --uid 1000 learner")

    def as_root(self, script):
        return self.run([], "", [], script)

    def as_learner(self, script, has_network=False):
        """Without a network, the usual ports are free and nothing can be fetched."""
        at_home = f"export HOME=/home/learner; cd\n{script}"
        if has_network:
            return self.run([], "", ["--userspec=1000:1000"], at_home)
        return self.run(["--net"], "ip link set lo up;", ["--userspec=1000:1000"], at_home)

    def run(self, namespaces, setup, user, script):
        mounts = 'mount -t proc proc "$0/proc"; mount -t devpts -o ptmxmode=666 devpts "$0/dev/pts";'
        enter = ["sh", "-ec", f'{setup} {mounts} "$@"', self.root, "chroot", *user, self.root]
        done = subprocess.run(
            [*APART, *namespaces, *enter, "bash", "-eo", "pipefail", "-c", script],
            env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND": "noninteractive"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def receive(self, file):
        shutil.copy(file, self.root / "tmp")
        return f"/tmp/{file.name}"
