"""Cluster: starts `kraftlab run`, and sends it orders (labs/cli/run_socket.h).

The command that it wraps only waits for its standard input, which is a pipe from this process. So the
nodes and their folder go when this process ends, however it ends.
"""

import json
import os
import socket
import subprocess
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import TypedDict

from kraftlab.program import KraftlabError, find_program
from kraftlab.recording import Record, Request

Settings = Mapping[str, str | int | float | bool]

_WAIT_FOR_PIPE = (
    'trap "" PIPE; printf "%s\\n" "$BOOTSTRAP $KRAFTLAB_RUN $SCHEMA_REGISTRY_URL $LOGINS"; read -r _; exit 0'
)


class ServiceFailedError(KraftlabError, TimeoutError):
    """A wait ended early, because the supervisor of a service has given up."""


@dataclass(frozen=True)
class Topic:
    name: str
    partitions: int = 1
    replication_factor: int | None = None
    """None means one replica on each node, but at most 3."""
    settings: Settings = field(default_factory=dict)

    def __str__(self) -> str:
        """Returns the topic in the form that `kraftlab run --topic` takes."""
        replicas = [] if self.replication_factor is None else [str(self.replication_factor)]
        parts = [self.name, str(self.partitions), *replicas, *_assignments(self.settings)]
        if any(":" in part for part in parts):
            raise KraftlabError(f"the name and the settings of the topic {self.name} must have no colon")
        return ":".join(parts)


class ClusterOptions(TypedDict, total=False):
    """The arguments of Cluster."""

    nodes: int
    topics: Iterable[str | Topic]
    settings: Settings
    faults: Iterable[str]
    port: int | None
    secure: bool
    registry: bool


class Cluster:
    """Nodes on free ports of 127.0.0.1, numbered from 1. They are ready at once, and run until stop()."""

    def __init__(
        self,
        *,
        nodes: int = 1,
        topics: Iterable[str | Topic] = (),
        settings: Settings | None = None,
        faults: Iterable[str] = (),
        port: int | None = None,
        secure: bool = False,
        registry: bool = False,
    ) -> None:
        if isinstance(topics, str) or isinstance(faults, str):
            raise TypeError("topics and faults are lists: put the string in brackets")
        self.faults = tuple(faults)
        self._services: dict[int, str] = {}  # The command of each supervisor, by its process id.
        self._finished: list[int] = []  # The supervisors whose service had exited with status 0 at the last check.
        self._has_excused_commit = False
        self.program = find_program()
        options = [f"--nodes={nodes}", *(f"--topic={topic}" for topic in topics)]
        options += [f"--set={setting}" for setting in _assignments(settings or {})]
        options += [f"--fault={fault}" for fault in self.faults]
        options += [f"--port={port}"] * (port is not None) + ["--secure"] * secure + ["--registry"] * registry
        self._process = subprocess.Popen(
            [self.program.path, "run", *options, "--", "/bin/sh", "-c", _WAIT_FOR_PIPE],
            env={**os.environ, **self.program.variables, "SCHEMA_REGISTRY_URL": "none"},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,  # Ctrl-C leaves the nodes to the test's teardown
        )
        _running.append(self)
        try:
            announced = (
                self._process.stdout.readline().decode().rstrip("\n").split(maxsplit=3) if self._process.stdout else []
            )
        except BaseException:
            self._end()
            raise
        if not announced:
            raise KraftlabError(self._end() or f"kraftlab run ended with status {self._process.returncode}")
        self.bootstrap: str = announced[0]
        """The value for a client's `bootstrap.servers`."""
        self._socket_name = announced[1]
        self.registry_url = announced[2] if registry else None
        """With `registry`: the address of the schema registry."""
        self.logins = Path(announced[3]) if secure else None
        """With `secure`: the folder of ca.crt, and of USER.properties and USER.conf for admin, alice and bob."""

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *exception: object) -> None:
        self.stop()

    def __repr__(self) -> str:
        return f"<kraftlab.Cluster {getattr(self, 'bootstrap', 'starting')}>"

    def stop(self) -> None:
        """Returns when the nodes and their data are gone. A second call does nothing."""
        if self in _running:
            said = self._end()
            if self._process.returncode != 0:
                raise KraftlabError(f"kraftlab run ended with status {self._process.returncode}\n{said}".strip())

    def address(self, node: int) -> str:
        addresses = self.bootstrap.split(",")
        if not 1 <= node <= len(addresses):
            raise KraftlabError(f"there is no node {node}; the nodes are 1 to {len(addresses)}")
        return addresses[node - 1]

    def login(self, user: str = "admin") -> dict[str, str]:
        """The settings of a librdkafka client, with its `bootstrap.servers`."""
        if self.logins is None or not (file := self.logins / f"{user}.conf").exists():
            raise KraftlabError(f"there is no user {user}: with secure=True, there are admin, alice and bob")
        return dict(line.split("=", 1) for line in file.read_text().splitlines() if not line.startswith("#"))

    def create_topic(self, topic: str | Topic) -> None:
        self._ask("create", topic)

    def leader(self, topic: str, partition: int = 0) -> int | None:
        """The leader in the highest epoch that a node knows. That is a killed node until another is elected."""
        node = int(self._ask("leader", topic, partition))
        return None if node < 0 else node

    def coordinator(self, group: str) -> int | None:
        """The same for a group's coordinator."""
        node = int(self._ask("coordinator", group))
        return None if node < 0 else node

    def log(self, node: int = 1) -> str:
        """What the node has logged since its latest start."""
        return self._ask("logs", node).decode(errors="replace")

    @contextmanager
    def supervise(self, command: Sequence[str | os.PathLike[str]]) -> Iterator[subprocess.Popen[bytes]]:
        """Runs a service with BOOTSTRAP, and again whenever it fails. It gets SIGTERM at the end."""
        variables = {"BOOTSTRAP": self.bootstrap, "KRAFTLAB_RUN": self._socket_name, "LOGINS": str(self.logins or "")}
        variables |= {"SCHEMA_REGISTRY_URL": self.registry_url} if self.registry_url else {}
        words = [self.program.path, "supervise", "--", *command]
        with subprocess.Popen(words, env={**os.environ, **self.program.variables, **variables}) as supervisor:
            self._services[supervisor.pid] = " ".join(map(str, command))
            try:
                yield supervisor
            finally:
                del self._services[supervisor.pid]
                supervisor.terminate()
                try:
                    supervisor.wait(30)
                finally:
                    supervisor.kill()

    def kill(self, node: int = 1) -> None:
        """Kills the node with SIGKILL. Its data stays for restart()."""
        self._ask("kill", node)

    def pause(self, node: int = 1) -> None:
        """Pauses the node with SIGSTOP until heal(). Its connections stay open."""
        self._ask("pause", node)

    def cut(self, node: int, other: int | None = None) -> None:
        """Cuts the network between the node and one or all other nodes. Clients still reach it."""
        self._ask("cut", node, other)

    def heal(self, node: int | None = None) -> None:
        """Ends the cuts and the pause of one node, or of all."""
        self._ask("heal", node)

    def restart(self, node: int = 1) -> None:
        """Stops the node if it runs, and starts it with its data. Waits until it is ready, if a quorum can exist."""
        self._ask("restart", node)

    def requests(self, api: str | None = None) -> list[Request]:
        """What clients have asked so far, in order: everything, or one API such as "Produce"."""
        return [Request.from_json(line) for line in self._ask("requests", api).splitlines()]

    def sent(self, topic: str) -> list[Record]:
        """Each record that clients sent, in order: also retries, and what was refused or aborted."""
        return [Record.from_json(line) for line in self._ask("records", topic).splitlines()]

    def records(self, topic: str) -> list[Record]:
        """The records that are stored, and in no open or aborted transaction, by partition and offset."""
        return [Record.from_json(line) for line in self._ask("stored", topic).splitlines()]

    def committed(self, group: str, topic: str, partition: int = 0) -> int | None:
        """Returns the group's committed offset, or None if it has none.

        If the fault search made the last commit fail and the service is idle, that commit counts.
        """
        return self._offset("committed", group, topic, partition)

    def wait_for_records(self, topic: str, count: int, timeout: float = 30) -> list[Record]:
        """Returns records() once there are at least that many, or raises TimeoutError."""
        for _ in self._looks(timeout):
            if len(records := self.records(topic)) >= count:
                return records
        raise TimeoutError(f"after {timeout} s, {topic} has {len(records)} of {count} records{self._exits()}")

    def wait_for_commit(self, group: str, topic: str, offset: int, partition: int = 0, timeout: float = 30) -> None:
        """Returns once the group has committed this offset or a later one, or raises TimeoutError.

        If the fault search made that commit fail and the service went on, it returns after the timeout instead.
        """
        for look, _ in enumerate(self._looks(timeout)):
            committed = self._offset("stored-offset", group, topic, partition)
            if committed is not None and committed >= offset:
                return
            # One commit covers many partitions, and the service has already had a whole timeout to repeat it.
            if look == 0 and self._has_excused_commit and self._excuses_commit(group, topic, offset, partition):
                return
        if self._excuses_commit(group, topic, offset, partition):
            return
        raise TimeoutError(
            f"after {timeout} s, the offset of {group} in {topic}[{partition}] is {committed}, not {offset}"
            f"{self._exits()}"
        )

    def add_fault(self, fault: str) -> None:
        """Plans one more fault, which counts requests from now on."""
        self._ask("add-fault", fault.replace("\n", ";"))
        self.faults += (fault,)

    def remove_fault(self, fault: str) -> None:
        """Removes the fault that was planned with this text. Its effects so far remain."""
        self._ask("remove-fault", fault.replace("\n", ";"))
        self.faults = tuple(one for one in self.faults if one != fault)

    def unfired_faults(self) -> list[str]:
        return self._ask("unfired").decode().splitlines()

    def save_recording(self, file: str | os.PathLike[str]) -> Path:
        """Writes the recording so far, for `kraftlab console FILE`."""
        recording = self._ask("recording")
        with open(file, "wb", opener=lambda path, flags: os.open(path, flags, 0o600)) as output:
            output.write(recording)
        return Path(file).absolute()

    def _offset(self, question: str, group: str, topic: str, partition: int) -> int | None:
        offset = int(self._ask(question, topic, partition, group))
        return None if offset < 0 else offset

    def _excuses_commit(self, group: str, topic: str, offset: int, partition: int) -> bool:
        if self._ask("excuse", topic, partition, offset, group) != b"yes\n":
            return False
        self._has_excused_commit = True
        return True

    def _looks(self, timeout: float) -> Iterator[None]:
        """Yields at least once, and once more after a supervisor has given up.

        Injected faults do not use up the timeout: an outage or a handover stops its clock, and a restart resets it.
        """
        left, before, starts = timeout, time.monotonic(), 0
        while True:
            state = json.loads(self._ask("supervision"))
            now = time.monotonic()
            left -= 0 if state["outage"] else now - before
            if state["starts"] != starts:
                left = timeout
            before, starts = now, state["starts"]
            self._finished = state.get("finished", [])
            yield
            if failed := [self._services[pid] for pid in state["gave_up"] if pid in self._services]:
                raise ServiceFailedError(f"the supervisor gave up on `{failed[0]}`; the service's output says why")
            if left <= 0:
                return
            time.sleep(0.05)

    def _exits(self) -> str:
        """For a timeout's message: the services that are gone although they did not fail."""
        commands = [self._services[pid] for pid in self._finished if pid in self._services]
        return "".join(f"; `{command}` exited with status 0, and was not restarted" for command in commands)

    def _ask(self, *words: object) -> bytes:
        order = " ".join(str(word) for word in words if word is not None)
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as answer:
            if connection.connect_ex("\0" + self._socket_name) != 0:
                raise KraftlabError("the nodes have been stopped")
            connection.sendall(order.replace("\n", " ").encode() + b"\n")
            status, output = answer.readline(), answer.read()
        if status != b"ok\n":
            raise KraftlabError(output.decode(errors="replace") or "kraftlab run ended before it answered")
        return output

    def _end(self) -> str:
        """Ends `kraftlab run`, and returns its error output."""
        _running.remove(self)
        said = self._process.communicate(b"\n")[1].decode(errors="replace").strip()
        return said.removeprefix("lab: ").removeprefix("kraftlab: ")


def running_clusters() -> list[Cluster]:
    """Returns the running clusters of this process, the oldest first."""
    return list(_running)


def _assignments(settings: Settings) -> list[str]:
    return [f"{name}={str(value).lower() if isinstance(value, bool) else value}" for name, value in settings.items()]


def _release_in_child() -> None:
    """A forked worker that outlives its parent must not keep the nodes, nor stop them."""
    while _running:
        if pipe := _running.pop()._process.stdin:
            pipe.close()


_running: list[Cluster] = []
os.register_at_fork(after_in_child=_release_in_child)
