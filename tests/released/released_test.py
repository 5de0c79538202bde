"""What each released commit stored opens."""

import json
import re

from confluent_kafka import Consumer, TopicPartition

from released.make_files import COMMITTED_OFFSET, DRILL, EXPERIMENT, PAYMENTS, RECORDS, broker_in, shown_checks
from support import nodes
from support.course_paths import STEPS
from support.heartbeats import coordinator_of
from support.traffic import QUIET


def test_the_data_folder_has_its_records_and_offsets(release):
    with broker_in(release.folder) as node:
        coordinator_of(node, "readers").close()
        consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "readers", **QUIET})
        [committed] = consumer.committed([TopicPartition("orders", 0)], timeout=60)
        consumer.assign([TopicPartition("orders", 0, 0)])
        read = [(message.key(), message.value()) for message in consumer.consume(len(RECORDS), 60)]
        consumer.close()
    assert (read, committed.offset) == (RECORDS, COMMITTED_OFFSET)


def test_the_data_folder_has_its_transactions(unpack):
    committed = [value for value, is_committed in PAYMENTS.items() if is_committed]
    with broker_in(unpack("fa9b8ab").folder) as node:
        options = {"group.id": "auditors", "isolation.level": "read_committed"}
        consumer = Consumer({"bootstrap.servers": node.bootstrap, **options, **QUIET})
        consumer.assign([TopicPartition("payments", 0, 0)])
        read = [message.value() for message in consumer.consume(len(committed), 60)]
        consumer.close()
        described = nodes.tool("kafka-transactions.sh", "--bootstrap-server", node.bootstrap, "list", check=True)
    assert read == committed
    assert re.search(r"(?m)^till\s.*CompleteCommit", described.stdout), described.stdout


def test_a_lab_that_was_passed_stays_passed(release):
    labs = json.loads(release.checkout.lab("export").stdout)["labs"]
    passed = {run for run, verdict in release.verdicts.items() if verdict["outcome"] == "PASS"}
    assert {lab["run"] for lab in labs if lab["state"] == "passed"} == passed
    assert labs[0]["hints_read"] == 1


def test_earlier_passes_appear_on_their_paths(release):
    passed = {run[:2] for run, verdict in release.verdicts.items() if verdict["outcome"] == "PASS"}
    paths = json.loads(release.checkout.lab("list", "--json").stdout)["paths"]
    done = {path["id"]: [one["id"] for one in path["steps"] if one["kind"] == "lab" and one["done"]] for path in paths}
    assert done == {path: [step for step in steps if step in passed] for path, steps in STEPS.items()}
    assert all(done.values())


def test_the_checks_of_steps_are_shown_as_they_were(unpack):
    folder = unpack("51e2eab6").folder  # the first that stores them
    then = json.loads((folder / "checks.json").read_text())
    for sample in (" met ", "ru .* not-met .*[а-я]", "Finish step 2 first", "writes_with_one_broker"):
        assert any(re.search(sample, line) for line in then), sample
    # These labs have gained a step since. A passed lab has all its steps done.
    for lab, steps in (("03", 2), ("15", 3), ("19", 3)):
        then = [re.sub(rf"^(state {lab} \w+ steps_done) {steps}$", rf"\1 {steps + 1}", line) for line in then]
    today = shown_checks(folder)
    still_exist = {tuple(line.split()[:4]) for line in today}  # a lab may drop a check
    due = {line for line in then if tuple(line.split()[:4]) in still_exist or " not-met " in line}
    assert sorted(due - set(today)) == []


def test_a_live_recording_opens(unpack):
    release = unpack("fa9b8ab")  # the first that makes one
    with release.checkout.console("127.0.0.1:1", "--live", release.folder / "live") as console:
        entries = console.json("GET", "/api/live/history")["entries"]
    assert sum(entry.get("api") == "Produce" for entry in entries) == len(RECORDS) + len(PAYMENTS)


def test_a_passed_drill_and_a_finished_experiment_stay_done(unpack):
    checkout = unpack("1984dbc0").checkout  # the first that stores them
    drills = json.loads(checkout.lab("drill", "list", "--json").stdout)["drills"]
    assert [drill["name"] for drill in drills if drill["passed"]] == [DRILL]
    with checkout.console("127.0.0.1:1") as console:
        paths = console.json("GET", "/api/path")["paths"]
    done = {step["id"] for path in paths for step in path["steps"] if step["kind"] != "lab" and step["done"]}
    assert done == {f"drill-{DRILL}", EXPERIMENT}
