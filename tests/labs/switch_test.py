"""./lab switch keeps the options of what ran, and an interrupted start can be repeated."""

import contextlib
import json
import os
import signal
import subprocess
import urllib.request

import pytest

from support import nodes
from support.clusters import wait_until
from support.consoles import Requests
from support.folders import ROOT
from support.lab_script import Lab


@pytest.fixture
def lab(tmp_path):
    made = Lab(tmp_path)
    made.port = nodes.free_block(4)
    made.up_options = ["--port", str(made.port), "--registry-port", str(made.port + 3)]
    yield made
    made("down")
    made("cluster", "stop")


def succeed(lab, *words):
    done = lab(*words)
    assert done.returncode == 0, done
    return done.stdout


def status_of(lab):
    return json.loads(lab("status", "--json").stdout)


def running_nodes(lab):
    return [node["state"] for node in json.loads(lab("cluster", "status", "--json").stdout)["nodes"]].count("running")


def interrupt_after_node_1(lab, folder, *words):
    """A pipe in the place of node 2's next file holds the command there."""
    pipe = lab.state / folder / "2/format.log"
    for node in "123":
        (lab.state / folder / node).mkdir(parents=True)
    os.mkfifo(pipe)
    with subprocess.Popen([ROOT / "lab", *words], start_new_session=True, stdout=subprocess.PIPE, **lab.options) as one:
        try:
            wait_until((lab.state / folder / "1/pid").exists, "node 1 has started")
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(one.pid, signal.SIGTERM)  # a test in the background inherits that SIGINT is ignored
        one.communicate()
    pipe.unlink()


def subjects_at(registry):
    with urllib.request.urlopen(f"{registry}/subjects", timeout=60) as response:
        return json.load(response)


def test_an_interrupted_switch_is_finished_with_its_options(lab):
    succeed(lab, "up", *lab.up_options)
    before = status_of(lab)
    interrupt_after_node_1(lab, "two-brokers", "switch", "two-brokers")
    succeed(lab, "switch", "two-brokers")
    assert running_nodes(lab) == 3 and subjects_at(before["schema_registry"]) == []
    assert status_of(lab) == before | {"bootstrap": f"127.0.0.1:{lab.port},127.0.0.1:{lab.port + 1}"}
    assert "running already" in succeed(lab, "switch", "two-brokers")
    succeed(lab, "down")
    assert status_of(lab) == {"version": 1, "bootstrap": None, "console": None, "schema_registry": None}
    assert running_nodes(lab) == 0 and lab("status", "--json").returncode == 3


def test_down_stops_what_an_interrupted_switch_has_left(lab):
    succeed(lab, "up", "--port", str(lab.port))
    interrupt_after_node_1(lab, "two-brokers", "switch", "two-brokers")
    assert "cluster is running" not in succeed(lab, "down") and running_nodes(lab) == 0


@pytest.mark.parametrize("repeats", [True, False])
def test_an_interrupted_cluster_is_finished_or_stopped(repeats, lab):
    start = ["cluster", "3", "--port", str(lab.port)]
    interrupt_after_node_1(lab, "cluster", *start)
    succeed(lab, *(start if repeats else ["down"]))
    assert running_nodes(lab) == (3 if repeats else 0)


def test_a_switch_keeps_security_the_registry_and_a_read_only_console(lab):
    succeed(lab, "up", "--secure", *lab.up_options)
    before, logins = status_of(lab), lab.state / "broker/secure"
    succeed(lab, "console", "--read-only", "--bootstrap", before["bootstrap"])
    console = Requests(status_of(lab)["console"])
    create = ["kafka-topics.sh", "--bootstrap-server", before["bootstrap"], "--create", "--topic=a", "--command-config"]
    for layout in ("two-brokers", "single"):
        assert "Each layout has its own schemas" in succeed(lab, "switch", layout)
        denied = nodes.tool(*create, logins / "alice.properties")
        assert "Authorization" in denied.stdout + denied.stderr
        nodes.tool(*create, logins / "admin.properties", check=True)
        assert subjects_at(before["schema_registry"]) == []
        assert console.json("GET", "/api/cluster")["brokers"]
        console.json("POST", "/api/topics", {"name": "b"}, status=403)
