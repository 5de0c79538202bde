"""Operations of the scripted clients that are rarer than reading and writing. Each has a client of its own."""

import subprocess
import time
import uuid
from collections.abc import Callable

from kafka.record.default_records import DefaultRecordBatchBuilder

from labs.summaries.raw_client import LONG_MS, RawClient, outcome
from labs.summaries.script import TOPICS, Script
from labs.summaries.truth import RECORD, ClientLog, Topic
from support.clusters import wait_until
from support.producers import batch, now_ms


def write(script: Script, client: RawClient, topic: Topic, at: int, records: bytes, acks: int = -1) -> None:
    """`records` is a batch of one record."""
    data = [{"Name": topic.name, "PartitionData": [{"Index": at, "Records": records}]}]
    result = outcome(client.ask("Produce", 9, Acks=acks, TimeoutMs=60_000, TopicData=data))
    client.log.note_batch(topic, at, 1, result)
    topic.logs[at] += [RECORD] * (result == "succeeded")
    script.await_logs(topic)


def new_member(script: Script, stem: str) -> RawClient:
    client = script.new_client(stem, f"own{len(script.truth.clients)}")
    client.ask("FindCoordinator", 4, CoordinatorKeys=[client.log.group])
    return client


def many_similar_producers(script: Script) -> None:
    topic = script.truth.topics["orders"]
    for number in range(8):
        write(script, script.new_client("twin"), topic, number % len(topic.logs), batch([b"x"]))
        script.open.pop().close()


def repeated_requests(script: Script) -> None:
    """A sample keeps only the first and last three of each kind."""
    producer, consumer, (topic, at) = script.new_client("repeater"), new_member(script, "repeater"), script.any_place()
    for _ in range(8):
        write(script, producer, topic, at, batch([b"x"]))
        write(script, producer, topic, at, batch([b"x"]), acks=2)
        script.read_from(consumer, topic, at, len(topic.logs[at]) - 1)
        script.commit_at(consumer, topic, at, len(topic.logs[at]))


def short_processes(script: Script) -> None:
    topic, log = script.truth.topics["refunds"], ClientLog(f"kcat-{len(script.truth.clients)}", is_connected=False)
    line = f"echo x | kcat -b {script.node.bootstrap} -P -t {topic.name} -p 0 -X client.id={log.name}"
    log.runs = 3
    subprocess.run(["sh", "-ec", "; ".join([line] * log.runs)], check=True, timeout=120)
    log.note_batch(topic, 0, 1, "succeeded")
    topic.logs[0] += [RECORD] * log.runs
    script.truth.clients.append(log)


def many_topics(script: Script) -> None:
    producer, consumer, browser = script.new_client("fan"), new_member(script, "fan"), script.new_client("browser")
    names = [*TOPICS, "clicks", "views"]
    for name in names:
        if name not in script.truth.topics:
            script.create(name, script.observer)
        write(script, producer, script.truth.topics[name], 0, batch([b"x"]))
        script.commit_at(consumer, script.truth.topics[name], 0, 0)
    browser.log.looked_up = ["absent", *names]
    browser.ask("Metadata", 12, Topics=[{"Name": name, "TopicId": uuid.UUID(int=0)} for name in browser.log.looked_up])


def compressed_batch(script: Script) -> None:
    topic, builder = script.truth.topics["refunds"], DefaultRecordBatchBuilder(2, 1, False, -1, -1, -1, 1 << 20)
    builder.append(0, now_ms(), None, b"x" * 1000, [])
    write(script, script.new_client("zipper"), topic, 0, bytes(builder.build()))
    topic.codecs.add("gzip")
    script.read_from(new_member(script, "unzipper"), topic, 0, len(topic.logs[0]) - 1)


def deleted_records(script: Script) -> None:
    name, reader = f"trimmed{len(script.truth.clients)}", new_member(script, "late")
    script.create(name, script.observer)
    topic = script.truth.topics[name]
    write(script, script.new_client("shop"), topic, 0, batch([b"x"]))
    script.commit_at(reader, topic, 0, 0)
    wanted = [{"Name": name, "Partitions": [{"PartitionIndex": 0, "Offset": 1}]}]
    script.until_success("DeleteRecords", 2, Topics=wanted, TimeoutMs=60_000)
    topic.start = 1
    reader.ask("Fetch", 12, **script.fetch_fields(topic, 0, 0))
    reader.log.note_fetch(topic, 0, 0, range(0))


def lookup_by_time(script: Script) -> None:
    client, (topic, at) = new_member(script, "historian"), script.any_place()
    client.log.time_lookup = (topic.name, int(time.time()))  # seconds in place of milliseconds
    parts = [{"PartitionIndex": at, "CurrentLeaderEpoch": -1, "Timestamp": client.log.time_lookup[1]}]
    client.ask("ListOffsets", 7, ReplicaId=-1, Topics=[{"Name": topic.name, "Partitions": parts}])
    script.read_from(client, topic, at, 0)


def fetches_that_are_given_up(script: Script) -> None:
    client = script.new_client("impatient")
    for _ in range(2):
        script.wait_at(client)
        client.reconnect(script.node)
        client.log.given_up += 1
    script.wait_at(client)


def classic_members(script: Script) -> None:
    quiet = script.truth.topics["quiet"]
    again, twice, nothing, silent, removed = (new_member(script, "classic") for _ in range(5))
    again.join(["odrers"])
    again.join([quiet.name], quiet)
    twice.join([quiet.name], quiet)
    twice.leave()
    twice.join(["odrers", "refnuds"])
    twice.leave("the work is done")
    nothing.join([])
    script.open.remove(nothing)
    nothing.close(is_killed=True)
    silent.join([quiet.name], quiet)
    silent.shorten_session()
    wait_until(lambda: not script.members_of(silent.log.group), "its session has expired", interval=0.2)
    silent.log.membership = "expired"
    removed.join([quiet.name], quiet)
    admin = script.tool()
    admin.ask("LeaveGroup", 5, GroupId=removed.log.group, Members=[{"MemberId": removed.member["MemberId"]}])
    admin.close()
    removed.log.membership = "removed by adminclient-1"


def blocked_rebalance(script: Script) -> None:
    busy = new_member(script, "busy")
    busy.join(["quiet"], script.truth.topics["quiet"])
    for _ in range(2):
        script.new_client("blocked", busy.log.group).begin_to_join(["quiet"])
    wait_until(lambda: len(script.members_of(busy.log.group)) == 3, "both have asked to join")
    script.open.pop().close()
    script.open.remove(busy)  # the rebalance would end if it left
    script.untouched.append(busy)


def heartbeat(client: RawClient, api: str, epoch: int, **fields) -> dict:
    if api == "ConsumerGroupHeartbeat":
        fields.setdefault("RebalanceTimeoutMs", -1)  # unchanged
    answer = client.ask(api, 1, GroupId=client.log.group, MemberId=client.log.name, MemberEpoch=epoch, **fields)
    assert outcome(answer) == "succeeded", answer
    return answer


def consumer_protocol_members(script: Script) -> None:
    api, joining = "ConsumerGroupHeartbeat", {"RebalanceTimeoutMs": LONG_MS, "TopicPartitions": []}
    closing, matching = new_member(script, "modern"), new_member(script, "regex")
    topic = script.truth.topics["orders"]
    await_assignment(closing, api, heartbeat(closing, api, 0, **joining, SubscribedTopicNames=[topic.name]))
    heartbeat(closing, api, -1, SubscribedTopicNames=[])  # as Java does
    closing.log.note_join([topic.name], {topic: set(range(len(topic.logs)))})
    closing.log.membership = "left "
    heartbeat(matching, api, 0, **joining, SubscribedTopicRegex="odr.*")
    matching.log.note_join(None, {})
    matching.log.pattern = "odr.*"


def await_assignment(client: RawClient, api: str, answer: dict) -> dict:
    """Returns the first response with a partition."""

    def assigned() -> dict | None:
        nonlocal answer
        if (answer["Assignment"] or {}).get("TopicPartitions"):
            return answer
        answer = heartbeat(client, api, answer["MemberEpoch"])
        return None

    return wait_until(assigned, "it has its partition", interval=0.1)


def assignment_among_many_heartbeats(script: Script) -> None:
    client, api = new_member(script, "patient"), "ConsumerGroupHeartbeat"
    name = f"late{len(script.truth.clients)}"
    answer = heartbeat(client, api, 0, RebalanceTimeoutMs=LONG_MS, TopicPartitions=[], SubscribedTopicNames=[name])
    for _ in range(4):
        answer = heartbeat(client, api, answer["MemberEpoch"])
    script.create(name, script.observer)
    answer = await_assignment(client, api, answer)
    for _ in range(4):
        heartbeat(client, api, answer["MemberEpoch"])
    client.log.note_join([name], {script.truth.topics[name]: {0}})


def share_consumer(script: Script) -> None:
    client, api = new_member(script, "sharer"), "ShareGroupHeartbeat"
    script.truth.share_groups.add(client.log.group)
    answer = await_assignment(client, api, heartbeat(client, api, 0, SubscribedTopicNames=["quiet"]))
    [owned] = answer["Assignment"]["TopicPartitions"]
    topics = [{"TopicId": owned["TopicId"], "Partitions": [{"PartitionIndex": 0}]}]
    fields = {"GroupId": client.log.group, "MemberId": client.log.name, "MinBytes": 1, "MaxBytes": 1 << 20}
    client.send("ShareFetch", 1, **fields, MaxWaitMs=LONG_MS, MaxRecords=9, BatchSize=9, Topics=topics)
    client.log.note_pending("ShareFetch")


def transactions_of_each_kind(script: Script) -> None:
    topic, at = script.transact("aborted")
    reader = new_member(script, "careful")
    script.read_from(reader, topic, at, 0, is_committed=True)
    script.transact("unfinished")
    topic, with_marker = script.transact("succeeded")
    for at, log in enumerate(topic.logs):
        script.commit_at(reader, topic, at, len(log) - (at == with_marker))


def idle_consumer(script: Script) -> None:
    new_member(script, "idler")


def write_without_acknowledgment(script: Script) -> None:
    client, (topic, at) = script.new_client("hasty"), script.any_place()
    data = [{"Name": topic.name, "PartitionData": [{"Index": at, "Records": batch([b"x"])}]}]
    client.send("Produce", 9, Acks=0, TopicData=data)
    client.log.requests["Produce"]["without_acks"] += 1
    client.log.note_batch(topic, at, 1, "without_acks")
    topic.logs[at].append(RECORD)
    script.await_logs(topic)


OPERATIONS: list[Callable[[Script], None]] = [
    many_similar_producers,
    repeated_requests,
    short_processes,
    many_topics,
    compressed_batch,
    deleted_records,
    lookup_by_time,
    fetches_that_are_given_up,
    classic_members,
    blocked_rebalance,
    consumer_protocol_members,
    assignment_among_many_heartbeats,
    share_consumer,
    idle_consumer,
    write_without_acknowledgment,
    transactions_of_each_kind,
]
