"""Each sentence and number in a summary equals what the clients did, and what Apache Kafka's tools say."""

import re
import uuid
from pathlib import Path

import pytest

from labs.summaries import unusual
from labs.summaries.libraries import LIBRARIES
from labs.summaries.raw_client import RawClient, outcome
from labs.summaries.script import UNRECORDED, Script, scripted
from labs.summaries.sentences import false_sentences
from labs.summaries.truth import Topic, Truth, false_numbers, omissions
from support import nodes
from support.clusters import Cluster, combined, wait_until
from support.diagnoses import report_on
from support.folders import ROOT
from support.java_tools import JavaTools
from support.producers import Identity, batch, fields_of

STEPS = 40
NEED_A_CLUSTER = {"had no response yet", "got no response", "last seen at"}
OF_SHARED_SUMMARIES = {"more like it", "The same is true of the other clients"}  # report.cc adds these.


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
    assert list(false_sentences(report, truth)) == []
    if report["examined"]["whole"]:
        assert [*omissions(report, truth), *false_numbers(report, truth, source)] == []
    return report


def printed(*reports: dict) -> str:
    return " ".join(
        f"{one['title']} {one['text']}" for report in reports for one in report["clients"] + report["groups"]
    )


def phrases_in_the_sources() -> set[str]:
    """The words between the placeholders of each text that a summary can be made of."""
    code = "".join(file.read_text() for file in (ROOT / "labs/grader/diagnoses").glob("*_summaries.cc"))
    code = re.sub(r'"\n\s*"', "", re.sub(r"(?m)(//|#include) .*", "", code))
    parts = (part for text in re.findall(r'"([^"]*)"', code) if " " in text for part in re.split(r"{.*?}", text))
    return {part.strip(" .,") for part in parts}


@pytest.mark.parametrize(
    "number", [one if one < 4 else pytest.param(one, marks=pytest.mark.long) for one in range(100)]
)
def test_each_fact_equals_the_log_of_the_scripted_clients(number: int, tmp_path: Path) -> None:
    with scripted(tmp_path, number) as script:
        for step in range(STEPS):
            script.step()
            if step % 10 == 0:
                script.random.choice(unusual.OPERATIONS)(script)
        true_report(script)
        if not script.truth.has_unrecorded_change:
            true_report(script, "recording")
        script.flood()
        for _ in range(STEPS // 8):
            script.step()
        true_report(script)


def test_the_scripted_clients_reach_each_sentence(tmp_path: Path) -> None:
    with scripted(tmp_path, 0) as script:
        script.delete_topic(script.tool(), "orders", partitions=3)
        for operation in unusual.OPERATIONS:
            operation(script)

        reports = [true_report(script), true_report(script, "recording")]
        script.delete_topic(script.tool(), "refunds")
        script.flood()
        text = printed(*reports, true_report(script))
    assert {phrase for phrase in phrases_in_the_sources() | OF_SHARED_SUMMARIES if phrase not in text} <= NEED_A_CLUSTER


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
        script.flood()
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
        topic, shop, till = Topic("orders", [[]]), RawClient(cluster[1], "shop"), RawClient(cluster[1], "till")
        options = ["--bootstrap-server", cluster[1].bootstrap, "--create", "--topic", topic.name]
        nodes.tool("kafka-topics.sh", *options, "--replica-assignment", "1:2:3", check=True)
        browser, fields = RawClient(cluster[2], "browser"), {"Name": topic.name, "TopicId": uuid.UUID(int=0)}
        browser.log.looked_up = [topic.name]
        wait_until(lambda: outcome(browser.ask("Metadata", 12, Topics=[fields])) == "succeeded", "node 2 has the topic")
        data = [{"Name": topic.name, "PartitionData": [{"Records": batch([b"x"])}]}]
        writing = {"Acks": -1, "TimeoutMs": 600_000, "TopicData": data}
        probe = RawClient(cluster[1], UNRECORDED)
        wait_until(lambda: outcome(probe.ask("Produce", 9, **writing)) == "succeeded", "node 1 leads it")
        asked = browser.log.requests["Metadata"]
        wait_until(lambda: any(one["requests"] == {"Metadata": asked} for one in report()["clients"]), "recorded")
        cluster[2].kill()
        cluster[3].kill()
        wait_until(lambda: [one["leader"] for one in report()["quorum"]] == [None], "no leader", interval=0.5)
        browser.close()
        browser.log.is_exact = False
        till.send("InitProducerId", 4, ProducerId=-1, ProducerEpoch=-1)
        till.log.note_pending("InitProducerId")
        till.log.overdue = "InitProducerId"
        shop.send("Produce", 9, **writing)
        shop.log.note_batch(topic, 0, 1, "pending")
        truth = Truth(
            cluster[1].bootstrap, False, topics={topic.name: topic}, clients=[browser.log, shop.log, till.log]
        )

        def says(*phrases: str) -> None:
            def with_phrases() -> dict | None:
                found = report()
                return found if found["quorum"] and all(phrase in printed(found) for phrase in phrases) else None

            assert list(false_sentences(wait_until(with_phrases, f"{phrases}", interval=0.5), truth)) == []

        says("had no response yet", "last seen at", "has no response after", "no leader of the controller quorum")
        shop.close()
        till.close()
        says("got no response", "had no response after")
