"""A PostgreSQL server of the machine's own package, with a fresh folder and logical replication.

    with Postgres() as postgres:
        postgres.run("create table ...")        # the rows, as lists of text
"""

import os
import pathlib
import pwd
import shutil
import subprocess
import tempfile

from support.clusters import wait_until
from support.nodes import free_ports


def programs():
    """The folder of initdb and postgres, or None: Debian keeps them apart from the other programs."""
    found = shutil.which("initdb") or max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
    return found and pathlib.Path(found).resolve().parent


class Postgres:
    user = "kraftlab"

    def __init__(self):
        self.programs = programs()
        [self.port] = free_ports(1)
        # Not one of pytest's folders: root's are closed to others, and PostgreSQL does not run as root.
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="kraftlab-postgres-"))
        self.owner = {}
        if os.geteuid() == 0:
            account = pwd.getpwnam("postgres")
            os.chown(self.folder, account.pw_uid, account.pw_gid)
            self.owner = {"user": account.pw_uid, "group": account.pw_gid, "extra_groups": []}

    def __enter__(self):
        data = self.folder / "data"
        subprocess.run([self.programs / "initdb", "-D", data, "-U", self.user, "--auth=trust", "--no-sync", "-E", "UTF8",
                        "--no-locale"], check=True, capture_output=True, cwd=self.folder, **self.owner)
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(
                [self.programs / "postgres", "-D", data, "-p", str(self.port), "-k", self.folder, "-c", "wal_level=logical",
                 "-c", "fsync=off", "-c", "listen_addresses=127.0.0.1"],
                stdout=log, stderr=log, cwd=self.folder, **self.owner)
        ready = [self.programs / "pg_isready", "-h", "127.0.0.1", "-p", str(self.port), "-q"]
        wait_until(lambda: subprocess.run(ready).returncode == 0, "PostgreSQL does not start", timeout=60)
        return self

    def run(self, statements, database="postgres"):
        done = subprocess.run(
            [self.programs / "psql", "-h", "127.0.0.1", "-p", str(self.port), "-U", self.user, "-d", database, "-X", "-q", "-A",
             "-t", "-F", "\t", "-v", "ON_ERROR_STOP=1"], input=statements, text=True, capture_output=True, timeout=60)
        assert done.returncode == 0, done.stderr
        return [line.split("\t") for line in done.stdout.splitlines()]

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait(60)
        shutil.rmtree(self.folder)
