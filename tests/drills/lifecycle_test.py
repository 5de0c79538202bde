"""./lab drill beside the learner's own brokers: its start and its end, its errors, crashes, and the progress."""

import json
import os
import signal
import socket
import subprocess
from typing import Any

import pytest
from confluent_kafka import Producer

from support import nodes
from support.clusters import wait_until
from support.consoles import UPGRADE, Requests
from support.drills import DRILLS, OnCall, failed, kill_all
from support.folders import ROOT

TOPICS = "kafka-topics.sh"


def start_own_broker(learner: OnCall) -> str:
    address: str = learner.lab.up()
    nodes.tool(TOPICS, "--bootstrap-server", address, "--create", "--topic", "mine", check=True)
    return address


def topics_at(address: str) -> list[str]:
    return nodes.tool(TOPICS, "--bootstrap-server", address, "--list", "--exclude-internal", check=True).stdout.split()


def succeed(learner: OnCall, *words: str) -> str:
    done = learner.lab(*words)
    assert done.returncode == 0, done
    return done.stdout


def own_status(learner: OnCall) -> dict[str, Any]:
    return json.loads(learner.lab("status", "--json").stdout)


def console_of(learner: OnCall) -> Requests:
    return Requests(own_status(learner)["console"])


def shown(learner: OnCall) -> tuple[str, str]:
    """The brokers of ./lab env, and those of the console."""
    [bootstrap] = [line for line in succeed(learner, "env").splitlines() if "BOOTSTRAP=" in line]
    return bootstrap.split("=")[1].replace("\\", ""), console_of(learner).json("GET", "/api/console")["bootstrap"]


def topics_in_console(learner: OnCall) -> set[str]:
    topics = console_of(learner).json("GET", "/api/topics?names")["topics"]
    return {topic["name"] for topic in topics if not topic["name"].startswith("_")}


def node_states(learner: OnCall) -> list[str]:
    return [node["state"] for node in json.loads(succeed(learner, "cluster", "status", "--json"))["nodes"]]


def states(learner: OnCall) -> dict[str, str]:
    return {service["name"]: service["state"] for service in learner("status")["services"]}


def test_a_drill_runs_beside_the_learners_broker_and_is_shown_until_it_ends(learner: OnCall) -> None:
    address = start_own_broker(learner)
    own_processes = learner.processes()
    status = learner.start("porto", 3)
    assert status["numbers"]["failing"] >= 9
    for node in 1, 2, 3:
        lines = (learner.folder / f"{node}/server.properties").read_text().splitlines()
        assert [line for line in lines if "metrics.port" in line] == [
            f"kraftlab.metrics.port={learner.port + 2 + node}"
        ]
    assert "/drill/porto" in learner.lab("drill").stdout
    assert "mine" not in topics_at(status["bootstrap"])
    assert topics_at(address) == ["mine"]
    assert shown(learner) == (status["bootstrap"], status["bootstrap"])
    assert "orders" in topics_in_console(learner)
    console = console_of(learner)
    assert console.ask("GET", "/api/live", Origin=console.address, **UPGRADE).status == 101
    assert (own_status(learner)["bootstrap"], own_status(learner)["drill"]) == (address, status["bootstrap"])
    assert learner("start", "lima", status=2)["code"] == "already-running"
    assert learner("start", "--again=false", status=2)["code"] == "already-running"
    assert learner("start", "--again", "--port", address.split(":")[1], status=2)["code"] == "port-of-learner"
    for words in ["cluster", "reset", "--yes"], ["cluster", "2"]:
        refused = learner.lab(*words)
        assert refused.returncode == 1, refused
        assert "./lab drill end" in refused.stderr, refused

    assert learner("review", "--give-up=false", status=2)["code"] == "review-locked"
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
    assert learner.processes() == own_processes
    assert shown(learner) == (address, address)
    assert topics_in_console(learner) == {"mine"}
    assert not learner.folder.exists()
    assert [drill["name"] for drill in learner("list")["drills"] if drill["passed"]] == ["porto"]


def test_a_running_producer_loses_no_record_to_a_drill(learner: OnCall) -> None:
    address = learner.lab.up()
    producer, sent = Producer({"bootstrap.servers": address}), []

    def send() -> None:
        sent.append(f"mine-{len(sent)}")
        producer.produce("orders", sent[-1])
        assert producer.flush(60) == 0

    send()
    for words in ["start", "oslo"], ["end"]:  # on the drill's default ports
        with subprocess.Popen([ROOT / "lab", "drill", *words], **learner.lab.options) as command:
            wait_until(lambda: send() or command.poll() is not None, "the command ends", timeout=180, interval=0.1)
        assert command.returncode == 0
    topic = ["--bootstrap-server", address, "--topic", "orders"]
    assert nodes.tool("kafka-get-offsets.sh", *topic).stdout == f"orders:0:{len(sent)}\n"
    read = nodes.tool("kafka-console-consumer.sh", *topic, "--from-beginning", "--max-messages", str(len(sent)))
    assert read.stdout.split() == sent


def test_a_drill_outlives_the_stop_of_all_its_nodes(learner: OnCall) -> None:
    address = start_own_broker(learner)
    bootstrap = learner.start("porto", 1)["bootstrap"]
    console = (learner.lab.state / "console/pid").read_text()
    assert "./lab cluster 3 starts them again" in succeed(learner, "cluster", "stop")
    assert node_states(learner) == ["killed"] * 3
    assert learner("status")["state"] == "running"
    assert shown(learner) == (bootstrap, bootstrap)
    assert topics_at(address) == ["mine"]
    succeed(learner, "cluster", "3")
    assert node_states(learner) == ["running"] * 3
    assert (learner.lab.state / "console/pid").read_text() == console
    learner.type(learner.review("repair")[0]["commands"])
    learner.await_pass()


def test_the_learners_layouts_start_and_stop_beside_a_drill(learner: OnCall) -> None:
    bootstrap = learner.start("oslo", 1)["bootstrap"]
    of_drill = learner.processes()
    assert "A drill is running" in learner.lab("up", "--port", str(learner.port)).stderr
    succeed(learner, "console")
    port = nodes.free_block(3)
    assert "A drill is running" in succeed(learner, "up", "--port", str(port))
    succeed(learner, "reset-broker", "--yes")
    assert shown(learner) == (bootstrap, bootstrap)
    succeed(learner, "switch", "two-brokers")
    assert shown(learner) == (bootstrap, bootstrap)
    assert of_drill.items() <= learner.processes().items()
    assert learner("end")["layout"] == "two-brokers"
    assert shown(learner) == (f"127.0.0.1:{port},127.0.0.1:{port + 1}",) * 2


def test_a_console_from_before_the_broker_shows_it_after_up(learner: OnCall) -> None:
    succeed(learner, "console")
    address = learner.lab.up()
    assert shown(learner) == (address, address)
    assert console_of(learner).json("GET", "/api/console")["live"]


def test_the_console_of_a_secured_broker_starts_and_shows_a_drill(learner: OnCall) -> None:
    port = nodes.free_block(3)
    succeed(learner, "up", "--secure", "--port", str(port), "--registry-port", str(port + 2))
    console, own_processes = console_of(learner), learner.processes()
    console.create_topic("mine")
    console.json("POST", "/api/layout", {"layout": "two-brokers"}, status=403)
    console.json("POST", "/api/drill/start", {"name": "oslo"})
    assert "orders" in topics_in_console(learner)
    assert "LeaderId" in succeed(learner, "cluster", "status")
    assert "checkout" in learner.lab("diagnose").stdout
    console.json("POST", "/api/drill/end", {})
    assert topics_in_console(learner) == {"mine"}
    assert learner.processes() == own_processes


def test_a_passed_drill_does_not_count_as_a_lab(learner: OnCall) -> None:
    def outputs() -> list[object]:
        listed = json.loads(learner.lab("list", "--json").stdout)
        del listed["paths"]  # A drill of the learner's choice is a step of "Run a cluster".
        return [learner.lab("export", "--format", "csv").stdout, listed]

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
        (["start", "--again=perhaps"], "usage"),
        (["start", "--port", "9090"], "port-of-learner"),
        (["check"], "not-running"),
        (["stop", "shipping"], "not-running"),
    ]:
        error = learner(*words, status=2)
        assert (error["code"], "./lab drill" in error["next"]) == (code, True), error
    assert "there is no drill or complaint 'paris'" in learner.lab("drill", "start", "paris").stderr
    assert learner.processes() == {}


def test_a_start_that_fails_changes_nothing(learner: OnCall) -> None:
    address = start_own_broker(learner)
    own_processes = learner.processes()
    start = ["start", "oslo", "--port", str(learner.port)]
    with socket.create_server(("127.0.0.1", learner.port + 2)):
        error = learner(*start, status=2)
    assert error["code"] == "port-in-use"
    assert str(learner.port + 2) in error["error"]
    for kib in 0, 2:  # As on a full disk, the first write fails, or a later one.
        limited = ["bash", "-c", f'trap "" XFSZ; ulimit -f {kib}; exec "$@"', "bash", ROOT / "lab", "drill", *start]
        done = subprocess.run(limited, capture_output=True, **learner.lab.options)
        assert done.returncode == 2, done
        assert not learner.folder.exists()
        assert learner.processes() == own_processes
    assert shown(learner) == (address, address)
    assert topics_at(address) == ["mine"]
    assert learner("status", status=3)["state"] == "none"


def test_services_crash_and_restart_and_down_leaves_no_process(learner: OnCall) -> None:
    seed = learner("start", "lima", "--port", str(learner.port))["seed"]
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
    assert not learner.folder.exists()
    assert learner("status", status=3)["state"] == "none"
    again = learner("start", "--again", "--port", str(learner.port))
    assert (again["name"], again["seed"]) == ("lima", seed)


def test_after_a_reboot_the_learners_broker_is_shown_and_the_drill_starts_again(learner: OnCall) -> None:
    first = learner("start", "oslo", "--port", str(learner.port))
    kill_all(learner)
    address = learner.lab.up()
    assert shown(learner) == (address, address)
    assert learner("status", status=3)["state"] == "interrupted"
    assert learner("check", status=2)["code"] == "interrupted"
    again = learner("start", "--again")
    assert [again[key] for key in ("name", "seed", "bootstrap")] == [
        first[key] for key in ("name", "seed", "bootstrap")
    ]


def test_ctrl_c_in_a_start_or_an_end_leaves_the_learners_broker_shown(learner: OnCall) -> None:
    address = start_own_broker(learner)
    own_processes = learner.processes()
    # The setup calls this tool after the shop has started, and cannot end before the signal.
    learner.replace_scripts({"kafka-reassign-partitions.sh": "touch reassigning; exec sleep infinity"})
    for words, has_begun in [
        (["start", "quito", "--port", str(learner.port)], (learner.folder / "reassigning").exists),
        (["end"], lambda: not (learner.folder / "links.pid").exists()),
    ]:
        with subprocess.Popen([ROOT / "lab", "drill", *words], start_new_session=True, **learner.lab.options) as one:
            wait_until(has_begun, f"{words[0]} has begun", timeout=180, interval=0.002)
            os.killpg(one.pid, signal.SIGINT)
        assert learner("status", status=3)["state"] == ("none" if words == ["end"] else "interrupted")
        assert shown(learner) == (address, address)
        assert console_of(learner).json("GET", "/api/console")["live"]
    assert not learner.folder.exists()
    assert learner.processes() == own_processes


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
