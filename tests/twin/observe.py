"""What a broker shows of a history's logs, transactions and groups, when it is quiet."""

import struct
import zlib

from twin import batches
from twin.history import AGES_MS, JITTER_MS_MAX
from twin.session import EARLIEST, LATEST

SPECIAL_TIMESTAMPS = {
    "latest": LATEST,
    "earliest": EARLIEST,
    "max timestamp": -3,
    "earliest local": -4,
    "latest tiered": -5,
    "earliest pending upload": -6,
}
FETCH_BYTES_MAX = 50 << 20
PARTITIONS_READ_MAX = 3  # of the others, only the offsets are compared


def fetch_many(session, places, of_each, wait_ms=0, committed=False, min_bytes=0, max_bytes=FETCH_BYTES_MAX):
    """{(topic, partition): its answer}. A place is a topic, a partition and an offset."""
    common = {"PartitionMaxBytes": FETCH_BYTES_MAX, "CurrentLeaderEpoch": -1, "LastFetchedEpoch": -1}
    common |= {"LogStartOffset": -1} | of_each
    topics = [
        {"Topic": session.name(topic), "Partitions": [{"Partition": partition, "FetchOffset": offset, **common}]}
        for topic, partition, offset in places
    ]
    limits = {"MaxWaitMs": wait_ms, "MinBytes": min_bytes, "MaxBytes": max_bytes}
    answer = session.ask("Fetch", 12, ReplicaId=-1, IsolationLevel=committed, SessionEpoch=-1, Topics=topics, **limits)
    results = {
        (topic["Topic"].removeprefix(session.prefix), one["PartitionIndex"]): one
        for topic in answer["Responses"]
        for one in topic["Partitions"]
    }
    for topic, partition, offset in places:
        result = results[topic, partition]
        result |= {"Offset": offset, "Batches": batches.split(result["Records"])}
    return results


def fetch(session, topic, partition, offset, committed, **fields):
    return fetch_many(session, [(topic, partition, offset)], fields, committed=committed)[topic, partition]


def fetch_all(session, topic, partition, offset, committed):
    """The answers that a consumer gets from this offset on, up to the first without batches."""
    answers = [fetch(session, topic, partition, offset, committed)]
    while answers[-1]["Batches"]:
        offset = max(answers[-1]["Batches"][-1].last_offset, offset) + 1
        answers.append(fetch(session, topic, partition, offset, committed))
    return answers


def is_abort_marker(batch):
    return "control" in batch.flags and any(record.key[3] == 0 for record in batch.records())


def visible_offsets(answers):
    """Of the records that a consumer hands to its application."""
    offsets = []
    for answer in answers:
        aborted = {(one["ProducerId"], one["FirstOffset"]) for one in answer["AbortedTransactions"]}
        for batch in answer["Batches"]:
            begun = {one for one in aborted if one[0] == batch.producer_id and one[1] <= batch.last_offset}
            if is_abort_marker(batch):
                aborted -= begun
            elif "control" not in batch.flags and not (begun and "transactional" in batch.flags):
                offsets += [record.offset for record in batch.records() if record.offset >= answer["Offset"]]
    return offsets


def describe_record(session, batch, record):
    if "control" in batch.flags:
        content = f"{'commit' if record.key[3] else 'abort'} {struct.unpack('>hi', record.value)}"
    else:
        value = None if record.value is None else f"{len(record.value)}B:{zlib.crc32(record.value):x}"
        content = f"{record.key}={value} {list(record.headers) or ''}".strip()
    return f"{record.offset} @{session.time(record.timestamp)} {content}"


def describe_batch(session, batch):
    return {
        "last_offset": batch.last_offset,
        "records": [describe_record(session, batch, record) for record in batch.records()],
        "flags": batch.flags,
        "codec": batch.codec,
        "leader_epoch": batch.leader_epoch,
        "base_timestamp": session.time(batch.base_timestamp),
        "max_timestamp": session.time(batch.max_timestamp),
        "producer": session.producer(batch.producer_id),
        "producer_epoch": batch.producer_epoch,
        "base_sequence": batch.base_sequence,
        "valid": batch.magic == 2 and batch.has_valid_crc(),
    }


def observe_fetch(session, subject, answer):
    session.observe(
        "Fetch",
        f"{subject} from {answer['Offset']}",
        error=answer["ErrorCode"],
        high_watermark=answer["HighWatermark"],
        last_stable=answer["LastStableOffset"],
        log_start=answer["LogStartOffset"],
        batches=[batch.base_offset for batch in answer["Batches"]],
        aborted=[(session.producer(one["ProducerId"]), one["FirstOffset"]) for one in answer["AbortedTransactions"]],
        diverging_epoch=answer.get("DivergingEpoch"),
        current_leader=answer.get("CurrentLeader"),
    )


def observe_batches(session, topic, partition):
    log = f"{topic}-{partition}"
    start, end = session.offset(topic, partition, EARLIEST), session.offset(topic, partition, LATEST)
    answers = fetch_all(session, topic, partition, start, committed=False)
    for batch in (batch for answer in answers for batch in answer["Batches"]):
        session.observe("batch", f"{log} at {batch.base_offset}", **describe_batch(session, batch))
    answers += [fetch(session, topic, partition, offset, False) for offset in (start - 1, end + 1) if offset >= 0]
    for answer in answers:
        observe_fetch(session, f"{log} read_uncommitted", answer)
    middle = fetch(session, topic, partition, (start + end) // 2, committed=True)
    for answer in [*fetch_all(session, topic, partition, start, committed=True), middle]:
        observe_fetch(session, f"{log} read_committed", answer)


def observe_special_fetches(session, topic, partition):
    """Of a consumer with little room, and of one that has missed a change of the leader."""
    start, end = session.offset(topic, partition, EARLIEST), session.offset(topic, partition, LATEST)
    for name, value in (("PartitionMaxBytes", 1), ("CurrentLeaderEpoch", 1), ("LastFetchedEpoch", 0)):
        answer = fetch(session, topic, partition, (start + 2 * end) // 3, False, **{name: value})
        observe_fetch(session, f"{topic}-{partition} {name}={value}", answer)


def observe_offsets(session, topic, partition):
    times = {f"time {age}": session.start_ms + age_ms + JITTER_MS_MAX // 3 for age, age_ms in AGES_MS.items()}
    times |= {"time 0": 0, "time of the start": session.start_ms}
    log_start = session.list_offsets(topic, partition, EARLIEST, False)["Offset"]
    for name, timestamp in (SPECIAL_TIMESTAMPS | times).items():
        for committed in (False, True) if name in ("latest", "max timestamp", "time -1m") else (False,):
            found = session.list_offsets(topic, partition, timestamp, committed)
            time = session.time(found["Timestamp"])
            may_be_tied = session.has_pipelined and (name, time) == ("max timestamp", "clock")
            session.observe(
                "ListOffsets",
                f"{topic}-{partition} {name}{' read_committed' * committed}",
                error=found["ErrorCode"],
                offset=None if may_be_tied else found["Offset"],
                timestamp=time,
                log_start=log_start,
                leader_epoch=found["LeaderEpoch"],
            )


def observe_epochs(session, topic, partition):
    for epoch in range(session.list_offsets(topic, partition, LATEST)["LeaderEpoch"] + 2):
        wanted = [{"Partition": partition, "CurrentLeaderEpoch": -1, "LeaderEpoch": epoch}]
        topics = [{"Topic": session.name(topic), "Partitions": wanted}]
        found = session.ask("OffsetForLeaderEpoch", 4, ReplicaId=-1, Topics=topics)["Topics"][0]["Partitions"][0]
        fields = {"error": found["ErrorCode"], "leader_epoch": found["LeaderEpoch"], "end_offset": found["EndOffset"]}
        session.observe("OffsetForLeaderEpoch", f"{topic}-{partition} epoch {epoch}", **fields)


def observe_producers(session, topic, partition):
    answer = session.ask(
        "DescribeProducers", 0, Topics=[{"Name": session.name(topic), "PartitionIndexes": [partition]}]
    )
    for one in answer["Topics"][0]["Partitions"][0]["ActiveProducers"]:
        session.observe(
            "DescribeProducers",
            f"{topic}-{partition} {session.producer(one['ProducerId'])}",
            epoch=one["ProducerEpoch"],
            last_sequence=one["LastSequence"],
            last_timestamp=session.time(one["LastTimestamp"]),
            coordinator_epoch=one["CoordinatorEpoch"],
            transaction_start=one["CurrentTxnStartOffset"],
        )


def observe_topic(session, topic, partitions):
    for partition in range(min(partitions, PARTITIONS_READ_MAX)):
        for observe in (observe_batches, observe_special_fetches, observe_offsets, observe_epochs, observe_producers):
            observe(session, topic, partition)


def observe_bounds(session, topic, partitions):
    for name, timestamp in (("earliest", EARLIEST), ("latest", LATEST)):
        offsets = [session.offset(topic, partition, timestamp) for partition in range(partitions)]
        session.observe("ListOffsets", f"{topic} {name}", offsets=offsets)


def observe_members(session, group):
    for api, version, field in (("DescribeGroups", 6, "Groups"), ("ConsumerGroupDescribe", 1, "GroupIds")):
        session.observe_answer(api, group, session.ask(api, version, **{field: [session.name(group)]})["Groups"][0])


def observe_transaction(session, transactional_id, found):
    partitions = [f"{one['Topic']}-{partition}" for one in found["Topics"] for partition in one["Partitions"]]
    session.observe(
        "DescribeTransactions",
        transactional_id,
        error=found["ErrorCode"],
        state=found["TransactionState"],
        producer=session.producer(found["ProducerId"]),
        epoch=found["ProducerEpoch"],
        timeout_ms=found["TransactionTimeoutMs"],
        start_time=session.time(found["TransactionStartTimeMs"]),
        partitions=sorted(name.removeprefix(session.prefix) for name in partitions),
    )


def observe_group(session, group, partitions):
    """`partitions`: how many each topic has."""
    named = [{"Name": session.name(topic), "PartitionIndexes": list(range(n))} for topic, n in partitions.items()]
    for how, topics, stable in (("all", None, False), ("all stable", None, True), ("stable", named, True)):
        groups = [{"GroupId": session.name(group), "MemberEpoch": -1, "Topics": topics}]
        found = session.ask("OffsetFetch", 9, Groups=groups, RequireStable=stable)["Groups"][0]
        offsets = {
            f"{topic['Name'].removeprefix(session.prefix)}-{one.pop('PartitionIndex')}": one
            for topic in found["Topics"]
            for one in topic["Partitions"]
        }
        session.observe("OffsetFetch", f"{group} {how}", error=found["ErrorCode"], offsets=offsets)
