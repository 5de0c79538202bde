"""A compose file that runs in a closed network, and the check that its cluster works."""

import itertools
import json
import os
import re
import time

from compose.closed_file import HOST, closed_file

numbers = itertools.count()

# Prints the first bootstrap address through which a group reads back a record.
READ_BACK = """
for address in "$@"; do
  topic=check-$RANDOM$RANDOM
  { timeout 12 kafka-topics --bootstrap-server $address --create --topic $topic &&
    echo hello | timeout 12 kafka-console-producer --bootstrap-server $address --topic $topic &&
    timeout 20 kafka-console-consumer --bootstrap-server $address --topic $topic --group $topic --from-beginning \\
      --max-messages 1 | grep -x hello; } >/dev/null 2>&1 && echo $address &
done | { read -r first; echo $first; pkill -x timeout || true; }
"""


class StoppedError(Exception):
    """The file was refused, or a container ended with an error; the text is the message."""


class Stack:
    def __init__(self, engine, folder, text):
        """`folder` has the files that the text mounts; it is written to."""
        self.engine, self.folder = engine, folder
        self.project = f"closed{os.getpid()}n{next(numbers)}"
        folder.chmod(0o755)
        try:
            self.file = closed_file(text, folder, self.project)
        except ValueError as error:
            raise StoppedError(str(error)) from error
        (folder / "closed.json").write_text(json.dumps(self.file, ensure_ascii=False))

    def compose(self, *arguments, check=True):
        return self.engine.compose(self.folder, "-p", self.project, "-f", "closed.json", *arguments, check=check)

    def up(self, *services):
        ended = self.compose("up", "-d", "--no-build", *services, check=False)
        if ended.returncode != 0:
            self.raise_if_stopped()
            raise StoppedError(ended.stderr.strip().splitlines()[-1])

    def close(self):
        if containers := [one["Id"] for one in self.containers().values()]:
            self.engine.docker("rm", "-f", "-v", *containers)
        for kind in ("network", "volume"):
            if names := self.engine.docker(kind, "ls", "-q", "--filter", self.label()).stdout.split():
                self.engine.docker(kind, "rm", *names)

    def label(self):
        return f"label=com.docker.compose.project={self.project}"

    def containers(self):
        """What `docker inspect` says, by service."""
        ids = self.engine.docker("ps", "-aq", "--filter", self.label()).stdout.split()
        found = json.loads(self.engine.docker("inspect", *ids).stdout) if ids else []
        return {one["Config"]["Labels"]["com.docker.compose.service"]: one for one in found}

    def id(self, service):
        return self.containers()[service]["Id"]

    def run(self, service, script, *arguments, check=True):
        return self.engine.docker("exec", self.id(service), "bash", "-c", script, "-", *arguments, check=check).stdout

    def logs(self, service):
        logs = self.engine.docker("logs", self.id(service))
        return logs.stdout + logs.stderr

    def raise_if_stopped(self):
        failed = [
            (one["State"]["FinishedAt"], name) for name, one in self.containers().items() if one["State"]["ExitCode"]
        ]
        if failed:
            name = min(failed)[1]
            logs = self.engine.docker("logs", self.id(name))
            raise StoppedError(f"{name}: {(logs.stderr or logs.stdout).strip()[-900:]}")

    def listening(self):
        """The ports that each running service listens on, without those of Docker's DNS server."""
        ports = {}
        for name, one in self.containers().items():
            if one["State"]["Running"]:
                sockets = self.engine.docker("exec", one["Id"], "netstat", "-lnt", check=False).stdout
                ports[name] = {port for at, port in re.findall(r"(\S+):(\d+) .*LISTEN", sockets) if at != "127.0.0.11"}
        return ports

    def reads_back(self):
        ports = self.listening()
        addresses = [f"{'localhost' if name == HOST else name}:{port}" for name in ports for port in ports[name]]
        return bool(self.run(HOST, READ_BACK, *addresses).strip())

    def unhealthy(self):
        states = {name: one["State"] for name, one in self.containers().items() if one["State"]["Running"]}
        return [name for name, state in states.items() if state.get("Health", {}).get("Status", "healthy") != "healthy"]

    def at_work(self):
        """Services that neither serve a port nor have ended: init services, and nodes that still start."""
        return [name for name, ports in self.listening().items() if not ports and name != HOST]

    def await_working(self, seconds=90):
        """Raises StoppedError, or TimeoutError with what is missing."""
        deadline = time.monotonic() + seconds

        def await_none(find, text):
            while found := find():
                self.raise_if_stopped()
                if time.monotonic() > deadline:
                    raise TimeoutError(text.format(found))
                time.sleep(0.3)

        await_none(self.at_work, "{} neither serve a port nor end")
        await_none(lambda: self.raise_if_stopped() or not self.reads_back(), "no group reads back a record")
        await_none(self.unhealthy, "the health check of {} does not pass")
        self.raise_if_stopped()
