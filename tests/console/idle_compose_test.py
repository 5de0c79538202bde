"""The nodes and health checks of each compose file, without Docker: what the console shows while nobody uses them."""

import concurrent.futures
import contextlib
import os
import re
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from support import nodes
from support.clusters import wait_until
from support.consoles import Console
from support.folders import ROOT
from support.zookeeper import ZooKeeper

FILES = sorted(file.parent.name for file in ROOT.glob("compose/*/docker-compose.yml"))
Json = dict[str, Any]


def services_of(name: str) -> Json:
    return dict(yaml.safe_load((ROOT / f"compose/{name}/docker-compose.yml").read_text())["services"])


class ComposeNodes:
    """Each address of the file becomes a free port on this machine."""

    def __init__(self, name: str, folder: Path) -> None:
        self.folder, self.services = folder, services_of(name)
        self.ports: dict[tuple[str, str], int] = {}
        self.nodes: dict[str, nodes.Node] = {}
        if "zookeeper" in self.services:
            self.nodes["zookeeper"] = zookeeper = ZooKeeper(folder / "zookeeper")
            self.ports["zookeeper", "2181"] = zookeeper.port
        self.recording = [
            each for each, service in self.services.items() if "KAFKA_LOG_DIRS" in service.get("environment", {})
        ]
        for each in self.recording:
            self.nodes[each] = self.node_of(each)

    def here(self, service: str, text: str) -> str:
        def address(found: re.Match[str]) -> str:
            host = found[1].split(".")[0]
            key = (host if host in self.services else service, found[2])
            return f"127.0.0.1:{self.ports.setdefault(key, nodes.free_ports(1)[0])}"

        return re.sub(r"([a-z0-9.]*):(\d+)", address, text)

    def node_of(self, service: str) -> nodes.Node:
        variables = {name: str(value) for name, value in self.services[service]["environment"].items()}
        # Docker publishes the listener for this machine under another port; here it is not needed.
        for name in {"KAFKA_LISTENERS", "KAFKA_ADVERTISED_LISTENERS"} & set(variables):
            variables[name] = re.sub(r",PLAINTEXT_HOST://[^,]*", "", variables[name])
        file = self.folder / f"{service}.properties"
        subprocess.run(
            [ROOT / "compose/image/configure", file], env={"PATH": os.environ["PATH"], **variables}, check=True
        )
        lines = self.here(service, file.read_text()).splitlines()
        settings = dict(line.split("=", 1) for line in lines if "=" in line and not line.startswith("#"))
        own = {"log.dirs": self.folder / service / "data", "kraftlab.live.path": self.folder / "live"}
        return ComposeNode(self.folder / service, settings | own)

    def check_health(self, service: str) -> None:
        command = self.here(service, self.services[service]["healthcheck"]["test"])
        subprocess.run(command.replace("/opt/kafka", str(nodes.dist())), shell=True, check=True, timeout=120)

    def console(self) -> Console:
        bootstrap = re.findall(r"--bootstrap (\S+)", self.services["console"]["command"])[0]
        return Console("--live", str(self.folder / "live"), bootstrap=self.here("console", bootstrap))


class ComposeNode(nodes.Kraftlab):
    """It has only these settings. With ZooKeeper, it formats its directory itself."""

    def __init__(self, folder: Path, settings: Json) -> None:
        super().__init__(folder)
        self.properties = settings

    def format(self) -> None:
        if "zookeeper.connect" not in self.properties:
            super().format()


@contextlib.contextmanager
def running(name: str, folder: Path) -> Iterator[ComposeNodes]:
    made = ComposeNodes(name, folder)
    with contextlib.ExitStack() as started:
        for node in made.nodes.values():
            started.callback(node.kill)
        with concurrent.futures.ThreadPoolExecutor() as pool:  # a node is ready only with a quorum
            list(pool.map(lambda node: node.start(), made.nodes.values()))
        yield made


def rows_of(history: Json, client_id: str) -> list[Json]:
    frames = {entry["frame"] for entry in history["entries"] if entry.get("client_id") == client_id}
    return [row for row in history["rows"] if frames & set(row.get("frames", []))]


def await_rows(console: Console, client_id: str, api: str, count: int) -> Json:
    """The history, once it has so many responses."""

    def history() -> Json | None:
        found = console.json("GET", "/api/live/history")
        asked = [each for each in found["entries"] if (each.get("client_id"), each.get("api")) == (client_id, api)]
        told = {frame for row in found["rows"] if not row.get("is_unanswered") for frame in row.get("frames", [])}
        return dict(found) if sum(each["frame"] in told for each in asked) >= count else None

    return dict(wait_until(history, f"the console has {count} of {api}", interval=0.2))


@pytest.mark.parametrize("name", FILES)
def test_health_checks_are_hidden_requests_of_a_client(name: str, tmp_path: Path) -> None:
    with running(name, tmp_path) as stack, stack.console() as console:
        for service in stack.recording:
            stack.check_health(service)
        controllers = stack.recording.count("controller")
        await_rows(console, "adminclient-1", "DescribeQuorum", controllers)
        history = await_rows(console, "adminclient-1", "Metadata", len(stack.recording) - controllers)
    checks = rows_of(history, "adminclient-1")
    assert checks
    assert [
        row for row in history["rows"] if row.get("error") == "FENCED_LEADER_EPOCH" and not row.get("is_routine")
    ] == []
    assert [row for row in checks if not (row.get("is_routine") and row["who"].startswith("c:"))] == []
    assert [row for row in history["rows"] if row.get("who", "").startswith("c:") and row not in checks] == []


def test_a_client_id_makes_no_node_and_the_banner_causes_no_traffic(tmp_path: Path) -> None:
    looks = 6
    with running("two-brokers", tmp_path) as stack, stack.console() as console:
        wait_until(lambda: console.json("GET", "/api/cluster?nodes")["quorum"], "the console knows the voters")
        begin_us = time.time() * 1e6
        for _ in range(looks):
            assert [each["id"] for each in console.json("GET", "/api/cluster?nodes")["brokers"]] == [1, 2]

        (tmp_path / "client").write_text("client.id=2")
        controller, broker = stack.here("controller", ":9093"), stack.here("kafka1", ":9092")
        options = ["--bootstrap-controller", controller, "--command-config", str(tmp_path / "client")]
        nodes.tool("kafka-metadata-quorum.sh", *options, "describe", "--status", check=True)
        (tmp_path / "client").write_text("client.id=broker-2-fetcher-0")
        options = ["--bootstrap-server", broker, "--command-config", str(tmp_path / "client")]
        nodes.tool("kafka-topics.sh", *options, "--create", "--topic", "orders", check=True)
        await_rows(console, "2", "DescribeQuorum", 1)
        history = await_rows(console, "broker-2-fetcher-0", "CreateTopics", 1)
        senders = {row["object"]: row["who"] for row in history["rows"] if row.get("verb") in ("Ask", "Create")}
        assert (senders["who leads the quorum"], senders["orders"]) == ("c:2", "c:broker-2-fetcher-0")
        assert {"n1", "n2"} <= {row["who"] for row in history["rows"] if row.get("verb") == "BrokerHeartbeat"}
        assert sum(each.get("api") == "Envelope" and each["time_us"] > begin_us for each in history["entries"]) < looks

        stack.nodes["controller"].kill()
        wait_until(lambda: console.json("GET", "/api/cluster?nodes")["quorum"] is None, "the controller is missed")


@pytest.mark.parametrize("name", FILES)
def test_no_service_gets_an_anonymous_volume(name: str) -> None:
    declared = set(yaml.safe_load(re.findall(r"(?m)^VOLUME (.*)", (ROOT / "compose/Dockerfile").read_text())[0]))
    for service in services_of(name).values():
        if service["image"].startswith("kraftlab:") and service.get("scale") != 0:
            assert declared <= {volume.split(":")[1] for volume in service["volumes"]}
