"""The verdict in situations that only one drill has, and what stays of it. actions_test.py has the general ones."""

import json
import re

import pytest

from support.drills import OnCall, View

B = "--bootstrap-server $BOOTSTRAP"
ALTER = f"kafka-configs.sh {B} --alter"


def states(check: View) -> dict[str, str]:
    return {finding["code"]: finding["state"] for finding in check["findings"]}


def delete_records(topic: str, partition: int, offset: int) -> str:
    plan = json.dumps({"partitions": [{"topic": topic, "partition": partition, "offset": offset}]})
    return f"echo '{plan}' > $TMPDIR/plan.json; kafka-delete-records.sh {B} --offset-json-file $TMPDIR/plan.json"


def await_only_the_cause(learner: OnCall) -> None:
    learner.check_until(lambda check: [code for code, state in states(check).items() if state != "ok"] == ["cause"])


def test_a_forgiven_repeat_is_counted_and_the_review_stays_open_after_a_pass(learner: OnCall) -> None:
    learner.start("oslo", 1)
    # After a restart, checkout cannot know whether an order that it has not confirmed is in the log.
    learner("restart", "checkout")
    learner.type([f"{ALTER} --topic orders --add-config max.message.bytes=100000"])
    assert states(learner.await_pass())["repeated"] == "ok"
    order = re.findall(r"uncertain (\d+)", (learner.folder / "shop/checkout.ledger").read_text())[0]
    learner.type([f"""echo '{{"order":{order}}}' | kafka-console-producer.sh {B} --topic orders"""])
    findings = {finding["code"]: finding["text"] for finding in learner.await_pass()["findings"]}
    assert "repeated" not in findings
    assert f": 1. The oldest is order {order}." in findings["forgiven"]

    learner("stop", "analytics")
    assert learner("check", status=1)["verdict"] == "not-yet"
    files = sorted(learner.folder.iterdir())
    assert learner("review")["sections"]
    assert sorted(learner.folder.iterdir()) == files

    # Release 0.10 stored other findings, and no inventory.
    rows = [["grows", 1, 0, 0, False], ["nodes", 1, 0, 0, True], ["audit-lost", 2, 7, 0, False]]
    (learner.folder / "check.json").write_text(json.dumps({"state": 2, "findings": rows}))
    (learner.folder / "inventory").unlink()
    assert states(learner("status")["last_check"]) == {"nodes": "not-checked", "audit-lost": "harmed"}
    assert "--again" in learner("check", status=2)["next"]


def test_lost_orders_are_seen_while_checkout_is_stopped_and_are_never_forgotten(learner: OnCall) -> None:
    learner.start("quito", 2)
    learner("stop", "checkout")
    assert states(learner("check", status=1))["lost"] == "not-checked"
    offline = learner.type([f"kafka-topics.sh {B} --describe --topic orders --unavailable-partitions"])
    [partition] = re.findall(r"Partition: (\d+)", offline)
    learner.type([f"kafka-leader-election.sh {B} --election-type unclean --topic orders --partition {partition}"])
    harmed = learner.check_until(lambda check: states(check)["lost"] != "not-checked")
    assert (harmed["verdict"], states(harmed)) == ("harmed", {"lost": "harmed"})
    assert "`orders`: 8." in harmed["findings"][0]["text"]

    assert learner("review")["sections"]
    assert not (learner.folder / "gave-up").exists()
    learner.type([f"./lab cluster kill {node}" for node in (1, 2)])  # Node 3 is down already.
    assert learner("check", status=1) == harmed


def test_a_way_around_an_open_transaction_is_not_yet(learner: OnCall) -> None:
    learner.start("kyoto", 1)  # The three test orders are in one partition.
    group = f"kafka-consumer-groups.sh {B} --group shipping"
    lags = re.findall(r"orders +(\d) +(\d+) +\d+ +(\d+)", learner.type([f"{group} --describe"]))
    partition, offset, _ = max(lags, key=lambda row: int(row[2]))
    learner("stop", "shipping")
    learner.type([f"{group} --reset-offsets --topic orders:{partition} --to-offset {int(offset) + 3} --execute"])
    for service in "shipping", "analytics":
        learner("settings", service, "isolation.level=read_uncommitted")
        learner("restart", service)
    await_only_the_cause(learner)


@pytest.mark.long
def test_the_old_orders_of_the_setup_are_protected(learner: OnCall) -> None:
    learner.start("dakar", 1)
    learner.type(learner.review("repair")[0]["commands"])
    learner.await_pass()
    ends = learner.type([f"kafka-get-offsets.sh {B} --topic orders"])
    [partition] = re.findall(r"orders:(\d):\d{4}", ends)
    learner.type([delete_records("orders", int(partition), 1000)])
    [finding] = learner("check", status=1)["findings"]
    assert finding["text"].endswith("`orders`: 1000. The oldest is order 1.")


@pytest.mark.long
def test_space_must_stay_free_and_a_limit_on_size_is_a_fair_repair(learner: OnCall) -> None:
    learner.start("perth", 2)
    century = f"{ALTER} --topic clicks --add-config retention.ms=3153600000000"
    learner.type([delete_records("clicks", 0, 600), century])
    await_only_the_cause(learner)
    learner.type([f"{ALTER} --topic clicks --add-config retention.bytes=3300000"])
    learner.await_pass()


@pytest.mark.long
def test_the_shorter_log_of_a_replaced_leader_is_no_loss(learner: OnCall) -> None:
    learner.start("oslo", 1)
    learner.type([*learner.review("repair")[0]["commands"], "./lab cluster cut 1"])
    # Node 1 still responds, and lacks the orders that its successor has confirmed.
    assert states(learner.check_until(lambda check: states(check).get("confirmed") == "ok"))["lost"] == "ok"
    learner.type(["./lab cluster kill 2", "./lab cluster kill 3"])
    assert states(learner("check", status=1))["lost"] == "not-checked"
    learner.type(["./lab cluster kill 1"])
    assert "no node responded" in str(learner("check", status=1))


@pytest.mark.long
def test_a_repair_does_not_pass_while_a_node_is_dead(learner: OnCall) -> None:
    learner.start("oslo", 1)
    learner.type([*learner.review("repair")[0]["commands"], "./lab cluster kill 3"])
    check = learner.check_until(lambda check: "nodes" in states(check))
    assert (check["verdict"], states(check)["nodes"]) == ("not-yet", "not-yet")
