"""Each number in a summary equals what the clients did, and what Apache Kafka's tools say. See diagnoses/README.md."""

import contextlib
import re
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from labs.diagnoses.scene import BROKER_SETTINGS
from labs.summaries.libraries import LIBRARIES
from labs.summaries.raw_client import RawClient, outcome
from labs.summaries.script import Script
from labs.summaries.truth import false_numbers, false_sentences
from support import nodes
from support.clusters import Cluster, combined, wait_until
from support.diagnoses import report_on
from support.java_tools import JavaTools
from support.producers import Identity, batch, fields_of

STEPS = 40
IN_PYTHON = [one for one in LIBRARIES if one != "java"]


@contextlib.contextmanager
def scripted(folder: Path, seed: int, libraries: Sequence[str] = IN_PYTHON) -> Iterator[Script]:
    node = nodes.Kraftlab(folder, BROKER_SETTINGS | {"kraftlab.live.path": folder / "live"})
    with node, contextlib.ExitStack() as stack:
        script = Script(node, seed, libraries)
        stack.callback(script.finish)
        yield script


def true_report(script: Script, source: str = "broker") -> dict:
    """The broker notices a closed connection in its own time, so this waits for the clients' state first."""
    truth, node = script.truth, script.node
    options = ["--bootstrap", node.bootstrap] if source == "broker" else []
    connected = {one.name for one in truth.clients if one.is_connected}
    script.await_recording()

    def settled() -> dict | None:
        report = report_on("--live", node.folder / "live", *options)
        said = {name for one in report["clients"] if one["connected"] for name in one["clients"]}
        has_offsets = source != "broker" or report["quorum"]  # a busy broker may not respond in time
        return report if said == connected and has_offsets else None

    report = wait_until(settled, f"only {connected} are connected", interval=0.3)
    assert [*false_sentences(report, truth), *false_numbers(report, truth, source)] == []
    return report


@pytest.mark.parametrize(
    "number", [one if one < 4 else pytest.param(one, marks=pytest.mark.long) for one in range(100)]
)
def test_each_fact_equals_the_log_of_the_scripted_clients(number: int, tmp_path: Path) -> None:
    with scripted(tmp_path, number) as script:
        for _ in range(STEPS):
            script.step()
        true_report(script)
        if not script.truth.has_unrecorded_change:
            true_report(script, "recording")


@pytest.mark.parametrize("library", LIBRARIES)
def test_each_library_takes_part(library: str, tmp_path: Path) -> None:
    with scripted(tmp_path, 0, [library]) as script:
        script.use_library()
        script.use_library()
        loaders = [one for one in true_report(script)["clients"] if one["client"].startswith("loader")]
        assert len(loaders) == 2 and all(one["fetched"][0]["records"] for one in loaders)


def test_offsets_and_lag_equal_those_of_kafka_consumer_groups(tmp_path: Path) -> None:
    with scripted(tmp_path, 1) as script:
        compared = 0
        operations = [script.produce, script.commit, script.transact, script.commit]
        for operation in [*operations, script.delete_offsets, script.delete_topic, *operations]:
            operation()
            said = {
                (group["group"], topic["topic"], part["partition"], part["committed"], part["end"], part["lag"])
                for group in true_report(script)["groups"]
                for topic in group["topics"]
                for part in topic["partitions"]
                if part["committed"] is not None
            }
            options = ["--bootstrap-server", script.node.bootstrap, "--describe", "--all-groups", "--timeout", "60000"]
            text = JavaTools.shared().check("kafka-consumer-groups", *options, timeout=120)
            rows = re.findall(r"(?m)^(group\d) +(\w+) +(\d+) +(\d+) +(\d+) +(-?\d+)", text)
            assert said == {(*row[:2], *map(int, row[2:])) for row in rows}, text
            compared += len(rows)
        assert compared > 0


def test_a_fetch_that_waits_for_long_is_no_silence(tmp_path: Path) -> None:
    with scripted(tmp_path, 0) as script:
        script.wait()
        time.sleep(5.5)  # after which a summary reports a silence
        [waiter] = true_report(script)["clients"]
        assert waiter["requests"] == {"Fetch": {"succeeded": 1, "pending": 1}}


def test_a_subscription_that_matches_no_topic(tmp_path: Path) -> None:
    with scripted(tmp_path, 0) as script:
        script.new_client("classic", "billing").join("odrers", version=1)
        fields = {"GroupId": "audit", "MemberId": "a", "RebalanceTimeoutMs": 60_000, "TopicPartitions": []}
        script.new_client("regex", "audit").ask("ConsumerGroupHeartbeat", 1, **fields, SubscribedTopicRegex="odr.*")
        texts = {one["client"]: one["text"] for one in true_report(script)["clients"]}
        assert "`odrers` matches no topic" in texts["classic-0"]
        assert "the pattern `odr.*`, which matches no topic" in texts["regex-1"]


def test_a_sample_of_old_requests_gives_lower_bounds(tmp_path: Path) -> None:
    """The sample has the only write to `refunds`, but not the end of its transaction."""
    with scripted(tmp_path, 0) as script:
        client, named = script.new_client("till"), {"TransactionalId": "till"}
        answer = client.ask("InitProducerId", 5, **named, TransactionTimeoutMs=900_000, **fields_of(Identity()))

        def transact(topic: str) -> None:
            nonlocal answer
            producer = Identity(answer["ProducerId"], answer["ProducerEpoch"])
            data = [{"Name": topic, "PartitionData": [{"Records": batch([b"x"], producer, transactional=True)}]}]
            assert outcome(client.ask("Produce", 12, **named, Acks=-1, TimeoutMs=60_000, TopicData=data)) == "succeeded"
            answer = client.ask("EndTxn", 5, **named, **fields_of(producer), Committed=True)
            script.await_markers("till")

        for topic in ["orders"] * 4 + ["refunds"] + ["orders"] * 8:
            transact(topic)
        filler = RawClient(script.node, "adminclient-1")
        for _ in range(220):
            filler.ask("ListGroups", 4, StatesFilter=["x" * 30_000])
        filler.close()
        transact("orders")
        script.await_recording()
        [summary] = report_on("--live", tmp_path / "live")["clients"]
        orders, refunds = summary["sent"]
        assert not summary["complete"] and "It sent at least 7 records in at least 7 batches" in summary["text"]
        assert (orders["records"], orders["in_transactions"]) == (None, {"succeeded": 1, "unfinished": 6})
        assert refunds["in_transactions"] == {"unfinished": 1}


def test_a_request_that_waits_for_a_majority(tmp_path: Path) -> None:
    parts = {number: combined(nodes.Kraftlab) for number in (1, 2, 3)}
    with Cluster(tmp_path, parts, properties={"kraftlab.live.path": tmp_path / "live"}) as cluster:

        def report() -> dict:
            return report_on("--live", tmp_path / "live", "--bootstrap", cluster[1].bootstrap)

        def agrees_with_the_tool() -> bool:
            options = ["--bootstrap-server", cluster[1].bootstrap, "describe", "--status"]
            text = JavaTools.shared().check("kafka-metadata-quorum", *options, timeout=120)
            leader, epoch = (int(one) for one in re.findall(r"Leader(?:Id|Epoch):\s+(\d+)", text))
            return report()["quorum"] == [{"node": node, "leader": leader, "epoch": epoch} for node in parts]

        wait_until(agrees_with_the_tool, "each node has recorded the quorum's leader", interval=0.5)
        cluster[2].kill()
        cluster[3].kill()
        wait_until(lambda: [one["leader"] for one in report()["quorum"]] == [None], "no leader", interval=0.5)
        producer = RawClient(cluster[1], "shop")
        producer.send("InitProducerId", 4, ProducerId=-1, ProducerEpoch=-1)
        [summary] = wait_until(lambda: report()["clients"], "the request is recorded", interval=0.2)
        producer.close()
        assert summary["requests"] == {"InitProducerId": {"pending": 1}}
        assert re.search(
            "InitProducerId request has no response .* no leader of the controller quorum", summary["text"]
        )
