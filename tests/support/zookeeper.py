"""Servers of ZooKeeper's time: ours, and ZooKeeper 3.5.9 with Kafka 2.8.2. They start and stop as in nodes.py.

with ZooKeeper(folder) as zookeeper, OldBroker(other_folder, zookeeper.address, {"broker.id": 1}) as broker:
"""

import contextlib
import os
import socket

import pytest
from kazoo.client import KazooClient

from support import nodes
from support.grading import skip_without_sandbox


def old_jars():
    """Those of Kafka 2.8.2; the test is skipped where they are not to be had."""
    jars = nodes.libs() and nodes.libs().parent / "kafka-2.8.2"
    if not jars or not jars.is_dir():
        pytest.skip("the jars of Kafka 2.8.2 are not here")
    return jars


def shell_on_a_new_machine():
    """The command line of a shell in /tmp/kafka, with its own ports, processes and /tmp. They end with it."""
    skip_without_sandbox()
    command = ["bwrap", *([] if os.geteuid() == 0 else ["--unshare-user"]), "--unshare-pid", "--unshare-net"]
    command += ["--die-with-parent", "--ro-bind", "/", "/", "--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp"]
    for folder in ("bin", "libs", "config"):
        command += ["--ro-bind", nodes.dist() / folder, f"/tmp/kafka/{folder}"]
    return [*command, "--chdir", "/tmp/kafka", "bash"]


class Unformatted(nodes.Node):
    def format(self):
        """Nothing was formatted then."""

    def refusal(self):
        """All that it prints before it ends with status 1."""
        self.write_properties()
        ended = nodes.run(self.start_command())
        assert ended.returncode == 1, ended.stdout + ended.stderr
        return ended.stdout + ended.stderr


class ZooKeeper(Unformatted):
    def __init__(self, folder, properties=None):
        super().__init__(folder)
        self.address = self.bootstrap
        self.properties = {
            "dataDir": self.data,
            "clientPort": self.port,
            "clientPortAddress": "127.0.0.1",
            "admin.enableServer": "false",
            **(properties or {}),
        }

    def start_command(self):
        return [nodes.dist() / "bin/zookeeper-server-start.sh", self.file]

    def exchange(self, request):
        """All that the server sends before it closes the connection."""
        with socket.create_connection(("127.0.0.1", self.port), timeout=60) as connection:
            connection.sendall(request)
            return connection.makefile("rb").read()

    @contextlib.contextmanager
    def client(self, chroot=""):
        client = KazooClient(self.address + chroot, timeout=30)
        client.start(60)
        try:
            yield client
        finally:
            client.stop()
            client.close()


class RealZooKeeper(ZooKeeper):
    ready_line = "Using checkIntervalMs"

    def start_command(self):
        command = nodes.java("org.apache.zookeeper.server.ZooKeeperServerMain", self.file, jars=old_jars())
        return [word for word in command if not word.endswith("defaultLogLevel=warn")]


class OldBroker(Unformatted):
    ready_line = "] started (kafka.server.KafkaServer)"

    def __init__(self, folder, zookeeper_connect, properties=None):
        super().__init__(folder)
        self.properties = {
            "zookeeper.connect": zookeeper_connect,
            "listeners": f"PLAINTEXT://{self.bootstrap}",
            "log.dirs": self.data,
            "offsets.topic.replication.factor": 1,
            "group.initial.rebalance.delay.ms": 0,
            **(properties or {}),
        }
        self.properties = {name: value for name, value in self.properties.items() if value is not None}

    def start_command(self):
        return [nodes.dist() / "bin/kafka-server-start.sh", self.file]


class RealOldBroker(OldBroker):
    ready_line = "] started"

    def start_command(self):
        return nodes.java("kafka.Kafka", self.file, jars=old_jars())
