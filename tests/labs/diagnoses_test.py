"""The diagnoses of a running broker. stored_diagnoses_test.py judges the recordings of the same scenarios.

The long run repeats those that need only requests on Apache Kafka, through the tap, and behind a relay."""

import contextlib
import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from tap_test import Tap

from labs.diagnoses.catalog import SCENARIOS
from labs.diagnoses.scenario import Scenario
from labs.diagnoses.scene import BROKER_SETTINGS, Scene
from labs.two_clients import GROUP, LIBRARIES, TOPIC
from support import nodes
from support.clusters import wait_until
from support.diagnoses import PROGRAM
from support.forking_relay import relayed_broker
from support.grading import kraftlab
from support.lab_script import Lab

# These ask the cluster for its topics and settings, or run a suggested command.
IN_EACH_RUN = {
    "misspelled_topic.librdkafka",
    "rejections.librdkafka",
    "missing_acl.librdkafka",
    "commit_after_a_start_at_the_end.librdkafka",
}
NEED_ONLY_REQUESTS = {
    "start_at_the_end",
    "misspelled_topic",
    "more_members_than_partitions",
    "open_transaction",
    "missing_commits",
    "slow_poll",
    "deleted_records",
    "exit_without_a_flush",
    "rejections",
    "two_acknowledgments",
    "uneven_and_wasteful_producers",
    "killed_member",
}
with_detours = pytest.mark.parametrize(
    "scenario", [one for one in SCENARIOS if one.run.__name__ in NEED_ONLY_REQUESTS], ids=str
)


def follow(scenario: Scenario, scene: Scene) -> None:
    with contextlib.closing(scenario.run(scene)) as steps:
        for step in steps:

            def is_as_declared(step: str = step) -> bool:
                differences = scenario.differences(step, scene.current())
                print(*differences, sep="\n")
                return not differences

            wait_until(is_as_declared, f"the diagnoses of step {step}", interval=0.5)


@pytest.mark.parametrize(
    "scenario",
    [pytest.param(one, marks=[] if str(one) in IN_EACH_RUN else [pytest.mark.serial]) for one in SCENARIOS],
    ids=str,
)
def test_a_live_scenario(scenario: Scenario, tmp_path: Path) -> None:
    with scenario.setup(scenario.library, tmp_path) as scene:
        follow(scenario, scene)


@pytest.fixture(scope="module")
def apache_kafka(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with nodes.ApacheKafka(tmp_path_factory.mktemp("kafka"), BROKER_SETTINGS) as node:
        yield node


@pytest.mark.long
@with_detours
def test_a_scenario_through_the_tap(scenario: Scenario, apache_kafka: Any, tmp_path: Path) -> None:
    try:
        with Tap(tmp_path, apache_kafka.bootstrap) as tap:
            follow(scenario, Scene(scenario.library, tap.bootstrap, tap.live))
    finally:
        nodes.tool(
            "kafka-topics.sh",
            "--bootstrap-server",
            apache_kafka.bootstrap,
            "--delete",
            "--topic",
            "ord.*|clock",
            check=True,
        )


@pytest.fixture
def relay(tmp_path: Path) -> Iterator[str]:
    with relayed_broker(tmp_path, BROKER_SETTINGS | {"kraftlab.live.path": tmp_path / "live"}) as address:
        yield address


@pytest.mark.long
@with_detours
def test_a_scenario_behind_a_relay(scenario: Scenario, relay: str, tmp_path: Path) -> None:
    follow(scenario, Scene(scenario.library, relay, tmp_path / "live"))


def test_a_consumer_and_a_producer_with_one_client_id_behind_a_relay(relay: str, tmp_path: Path) -> None:
    s = Scene("librdkafka", relay, tmp_path / "live")
    s.write()
    with s.polling(auto_offset_reset="latest"):
        s.appears("started-at-end", level="problem", group=GROUP)
        assert len(s.current()) == 1
        with s.process("p = c.make('Producer'); c.look_up(p, 'other'); import os; os._exit(0)"):
            s.appears("closed-without-produce", topic="other")


@pytest.mark.parametrize("library", LIBRARIES)
def test_a_retry_without_idempotence(library: str, tmp_path: Path) -> None:
    for idempotence, codes in ((False, ["retry-duplicate"]), (True, [])):
        code = (
            f"import os, sys; sys.path.append({str(Path(__file__).parent)!r}); from two_clients import *\n"
            f"Clients({library!r}, os.environ['BOOTSTRAP']).write(retries=5, enable_idempotence={idempotence})"
        )
        file = tmp_path / str(idempotence)
        options = ["--topic", TOPIC, "--fault", "lose Produce at request 1", "--record", file]
        assert kraftlab(tmp_path, "run", *options, "--", sys.executable, "-c", code).returncode == 0
        found = json.loads(kraftlab(tmp_path, "diagnose", file, "--json").stdout)["diagnoses"]
        assert [one["code"] for one in found] == codes
        entries = map(json.loads, kraftlab(tmp_path, "evidence", file, "--json").stdout.splitlines())
        produces = [entry["frame"] for entry in entries if entry.get("api") == "Produce"]
        assert all([request["frame"] for request in one["requests"]] == produces for one in found)


def test_a_replication_factor_is_blamed_from_the_settings_of_the_broker(tmp_path: Path) -> None:
    settings = {"kraftlab.live.path": tmp_path / "live", "offsets.topic.replication.factor": "3"}
    with nodes.Kraftlab(tmp_path, settings) as node:
        s = Scene("librdkafka", node.bootstrap, tmp_path / "live")
        with s.polling():
            assert "`offsets.topic.replication.factor=3`, and the cluster has 1 broker" in s.appears("persistent-error")


@pytest.mark.long
def test_a_client_that_retries_a_wrong_advertised_address_in_silence(tmp_path: Path) -> None:
    nowhere = f"127.0.0.1:{nodes.free_ports(1)[0]}"
    settings = {"kraftlab.live.path": tmp_path / "live", "advertised.listeners": f"PLAINTEXT://{nowhere}"}
    with nodes.Kraftlab(tmp_path, settings) as node:
        s = Scene("kafka-python", node.bootstrap, tmp_path / "live")
        with s.process("c.send(c.make('Producer'), [None])"):
            wait_until(lambda: f"told it to connect to `{nowhere}`" in s.summaries(), "the summary", interval=0.5)


def test_the_command(tmp_path: Path) -> None:
    lab = Lab(tmp_path)
    assert "./lab up" in json.loads(lab("diagnose", "--json").stdout)["error"]
    refused = lab("diagnose", str(PROGRAM))
    assert refused.returncode == 1 and "is not a recording" in refused.stderr
    try:
        s = Scene("librdkafka", lab.up(), lab.state / "broker/live")
        s.write(2)
        wait_until(lambda: "All were acknowledged" in s.summaries(), "the broker has recorded it", interval=0.5)
        s.tool("kafka-topics.sh --list")
        s.tool("kafka-broker-api-versions.sh")
        text = lab("diagnose").stdout
        assert text.startswith("Found no known problem. Examined ") and "It sent 2 records" in text
        assert [one["client"] for one in json.loads(lab("diagnose", "--json").stdout)["clients"]] == ["rdkafka"]
        with s.polling(auto_offset_reset="latest", group_id="a\x1b[2J"):
            s.appears("started-at-end")
        done = lab("diagnose")
        assert done.returncode == 0 and done.stdout.startswith("problem: started-at-end") and "\x1b" not in done.stdout
    finally:
        lab("down")
