"""./lab drill beside the learner's own brokers: its start and its end, its errors, crashes, and the progress."""

import json
import os
import signal
import socket
import subprocess

import pytest

from support import nodes
from support.clusters import wait_until
from support.drills import DRILLS, OnCall, failed, kill_all
from support.folders import ROOT

TOPICS = "kafka-topics.sh"


def start_own_broker(learner: OnCall) -> str:
    address = f"127.0.0.1:{learner.port}"
    assert learner.lab("up", "--port", str(learner.port)).returncode == 0
    nodes.tool(TOPICS, "--bootstrap-server", address, "--create", "--topic", "mine", check=True)
    return address


def topics_at(address: str) -> list[str]:
    return nodes.tool(TOPICS, "--bootstrap-server", address, "--list", "--exclude-internal", check=True).stdout.split()


def console_command(learner: OnCall) -> str:
    [command] = [command for command in learner.processes().values() if "kraftlab-console" in command]
    return command


def states(learner: OnCall) -> dict[str, str]:
    return {service["name"]: service["state"] for service in learner("status")["services"]}


def test_a_drill_replaces_the_learners_broker_until_it_ends(learner: OnCall) -> None:
    address = start_own_broker(learner)
    status = learner("start", "porto", "--seed", "3")
    assert status["bootstrap"].startswith(address + ",")
    assert status["numbers"]["failing"] >= 9
    for node in 1, 2, 3:
        lines = (learner.folder / f"{node}/server.properties").read_text().splitlines()
        assert [line for line in lines if "metrics.port" in line] == [
            f"kraftlab.metrics.port={learner.port + 2 + node}"
        ]
    assert "/drill/porto" in learner.lab("drill").stdout
    assert "mine" not in topics_at(status["bootstrap"])
    assert "--layout drill" in console_command(learner)
    assert learner("start", "lima", status=2)["code"] == "already-running"
    for words in ["up"], ["switch", "single"], ["reset-broker", "--yes"], ["cluster", "reset"]:
        refused = learner.lab(*words)
        assert refused.returncode == 1, refused
        assert "./lab drill end" in refused.stderr, refused

    assert learner("review", status=2)["code"] == "review-locked"
    assert [len(learner("hint")["hints"]) for _ in range(4)] == [1, 2, 3, 3]
    learner.type(
        [
            "kafka-configs.sh --bootstrap-server $BOOTSTRAP --alter --topic orders --add-config min.insync.replicas=2",
            "./lab cluster restart 1",
        ]
    )
    learner.await_pass()
    assert learner("status")["last_check"]["verdict"] == "passed"
    assert learner("review")["sections"]

    assert learner("end")["layout"] == "single"
    assert topics_at(address) == ["mine"]
    assert "--layout single" in console_command(learner)
    assert not learner.folder.exists()
    assert [drill["name"] for drill in learner("list")["drills"] if drill["passed"]] == ["porto"]


def test_a_passed_drill_does_not_count_as_a_lab(learner: OnCall) -> None:
    def outputs() -> list[str]:
        return [learner.lab(*words).stdout for words in (["export", "--format", "csv"], ["list", "--json"])]

    learner.lab.state.mkdir()
    before = outputs()
    (learner.lab.state / "progress.tsv").write_text("passed\tdrill-lima\t2026-11-21T20:15:00Z\t7\n")
    assert all(before)
    assert outputs() == before
    assert learner.lab("progress").returncode == 0


def test_bad_input_gets_an_error_with_the_next_step(learner: OnCall) -> None:
    assert learner("status", status=3)["state"] == "none"
    assert learner("end")["ended"] is False
    for words, code in [
        (["start", "paris"], "unknown-drill"),
        (["start", "../shop"], "unknown-drill"),
        (["start", "--seed", "-1"], "usage"),
        (["start", "--port", "70000"], "usage"),
        (["start", "oslo", "lima"], "usage"),
        (["check", "--seed", "1"], "usage"),
        (["repair"], "usage"),
        (["logs"], "usage"),
        (["check"], "not-running"),
        (["stop", "shipping"], "not-running"),
    ]:
        error = learner(*words, status=2)
        assert (error["code"], "./lab drill" in error["next"]) == (code, True), error
    assert "there is no drill or complaint 'paris'" in learner.lab("drill", "start", "paris").stderr
    assert learner.processes() == {}


def test_after_a_port_in_use_the_learners_broker_runs_again(learner: OnCall) -> None:
    address = start_own_broker(learner)
    with socket.create_server(("127.0.0.1", learner.port + 2)):
        error = learner("start", "oslo", status=2)
    assert error["code"] == "port-in-use"
    assert str(learner.port + 2) in error["error"]
    assert topics_at(address) == ["mine"]
    assert learner("status", status=3)["state"] == "none"


def test_services_crash_and_restart_and_down_leaves_no_process(learner: OnCall) -> None:
    address = start_own_broker(learner)
    learner("start", "lima")
    assert learner("logs", "warehouse", status=2)["code"] == "unknown-service"
    for change in "acks=0", "acks=many", "colour=red", "client.id=a\nacks=1":
        assert learner("settings", "checkout", change, status=2)["code"] == "bad-setting"
    assert learner("settings", "checkout", "client.id=till")["needs_restart"]

    os.kill(int((learner.folder / "shop/checkout.pid").read_text()), signal.SIGKILL)
    assert "placed" in failed(learner("check", status=1))
    assert states(learner)["checkout"] == "crashed"
    assert learner("start", "checkout")["service"]["state"] == "running"
    assert not learner("settings", "checkout")["needs_restart"]
    assert learner("stop", "analytics")["service"]["state"] == "stopped"
    assert "Stopped" in learner("logs", "analytics")["lines"][-1]

    assert "The drill has ended" in learner.lab("down").stdout
    assert learner.processes() == {}
    assert learner("status", status=3)["state"] == "none"
    assert learner.lab("up", "--port", str(learner.port)).returncode == 0
    assert topics_at(address) == ["mine"]


@pytest.mark.parametrize("way_back", ["end", pytest.param("up", marks=pytest.mark.long)])
def test_after_a_reboot_the_learners_data_comes_back(learner: OnCall, way_back: str) -> None:
    address = start_own_broker(learner)
    seed = learner("start", "oslo")["seed"]
    kill_all(learner)
    assert learner("status", status=3)["state"] == "interrupted"
    assert learner("check", status=2)["code"] == "interrupted"
    again = learner("start", "--again")
    assert (again["name"], again["seed"]) == ("oslo", seed)
    kill_all(learner)

    back = learner.lab("drill", "end") if way_back == "end" else learner.lab("up", "--port", str(learner.port))
    assert back.returncode == 0, back
    assert topics_at(address) == ["mine"]
    assert learner("status", status=3)["state"] == "none"


@pytest.mark.long
def test_after_an_interrupted_start_the_learners_broker_comes_back(learner: OnCall) -> None:
    address = start_own_broker(learner)
    # The setup calls this tool after the shop has started, and cannot end before the signal.
    learner.replace_scripts({"kafka-reassign-partitions.sh": "touch reassigning; exec sleep infinity"})
    command = [ROOT / "lab", "drill", "start", "quito"]
    with subprocess.Popen(command, start_new_session=True, **learner.lab.options) as starting:
        wait_until((learner.folder / "reassigning").exists, "the setup reassigns a partition")
        os.killpg(starting.pid, signal.SIGINT)
    assert learner("status", status=3)["state"] == "interrupted"
    assert learner("end")["layout"] == "single"
    assert topics_at(address) == ["mine"]
    assert learner.lab("down").returncode == 0
    assert learner.processes() == {}


@pytest.mark.long
def test_a_cluster_and_a_secured_broker_beside_it_come_back(learner: OnCall) -> None:
    def layout() -> tuple[str, list[dict[str, object]]]:
        broker = json.loads(learner.lab("status", "--json").stdout)["bootstrap"]
        return broker, json.loads(learner.lab("cluster", "status", "--json").stdout)["nodes"]

    assert learner.lab("cluster", "2", "--port", str(learner.port)).returncode == 0
    assert learner.lab("up", "--secure", "--port", str(nodes.free_block(2))).returncode == 0
    before = layout()
    learner("start", "oslo")
    assert learner("end")["layout"] == "2"
    assert layout() == before
    assert "with TLS" in learner.lab("status").stdout


@pytest.mark.long
def test_a_seed_repeats_a_drill_that_was_started_by_its_complaint(learner: OnCall) -> None:
    first = learner("start", "not-shipped", "--port", str(learner.port))
    review = learner("review", "--give-up")
    again = learner.start("not-shipped", first["seed"])
    assert (first["complaint"], first["name"]) == ("not-shipped", again["name"])
    assert learner("review", "--give-up") == review


@pytest.mark.long
def test_a_pass_after_giving_up_is_stored_only_in_a_new_attempt(learner: OnCall) -> None:
    learner.start("oslo", 1)
    repair = learner.review("repair")[0]["commands"]
    learner.type(repair)
    learner.await_pass()
    drills = learner("list")["drills"]
    assert sorted(drill["name"] for drill in drills if not drill["passed"]) == DRILLS
    learner("start", "--again")
    learner.type(repair)
    learner.await_pass()
    assert [drill["name"] for drill in learner("list")["drills"] if drill["passed"]] == ["oslo"]
