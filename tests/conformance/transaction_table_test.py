"""Every transition of a transactional id, on Apache Kafka and on this broker.

A row of the table is: transaction.version, the id's state, whether its epochs have run out, a request, and the
producer id and epoch that the request names. The request is sent twice, as after a lost answer. Both brokers must
give the same answers, describe the same states, store the same records and write the same markers.
"""

import itertools
import struct

import pytest
from kafka.protocol.metadata import ApiVersionsRequest

from support.clusters import wait_until
from support.heartbeats import Reader
from support.producers import GROUP_KEY, NOBODY, TRANSACTION_KEY, Identity, RawProducer, batch, now_ms
from support.schemas import Codec

STATE_TOPIC, OFFSETS_TOPIC, TOPIC, GROUP = "__transaction_state", "__consumer_offsets", "ledger", "readers"
SETTINGS = {
    "transaction.state.log.num.partitions": "1",
    "offsets.topic.num.partitions": "1",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": "5",
    "producer.id.expiration.check.interval.ms": "200",
    "log.cleaner.backoff.ms": "3600000",
}
LAST_EPOCH = 32766
WORN_IDS, FIRST_WORN_PRODUCER, STRANGER = 1500, 1_000_000, 999_999
AT_ONCE_MS, LONG_MS = 1, 600_000
SAFE_DOWNGRADE = 2


def store_worn_ids(client):
    """Ids whose next InitProducerId gets the last epoch. A coordinator finds them when it starts."""
    names = [f"worn-{number}".encode() for number in range(WORN_IDS)]
    values = [
        struct.pack(">hqhibiqq", 0, FIRST_WORN_PRODUCER + number, LAST_EPOCH - 1, LONG_MS, 0, -1, now_ms(), -1)
        for number in range(WORN_IDS)
    ]
    keys = [struct.pack(">hh", 0, len(name)) + name for name in names]
    client.start_offset(STATE_TOPIC)
    assert client.produce(STATE_TOPIC, batch(values, keys=keys))["ErrorCode"] == 0


class Broker:
    """A node, and the transactional ids that are still unused on it."""

    def __init__(self, node):
        self.node = node
        client = RawProducer(node)
        client.create(TOPIC)
        client.find_coordinator(TRANSACTION_KEY, "any")
        client.find_coordinator(GROUP_KEY, GROUP)
        store_worn_ids(client)
        node.restart()
        self.client = RawProducer(node)
        self.client.start_offset(TOPIC)
        self.client.ask("OffsetFetch", 7, GroupId=GROUP, Topics=[])
        self.unused = {"new": itertools.count(), "worn": iter(range(WORN_IDS))}

    def set_version(self, level):
        update = {"Feature": "transaction.version", "MaxVersionLevel": level}
        if level < self.version():
            update["UpgradeType"] = SAFE_DOWNGRADE
        answer = self.client.ask("UpdateFeatures", 2, timeoutMs=60_000, FeatureUpdates=[{"UpgradeType": 1} | update])
        assert answer["ErrorCode"] == 0, answer
        wait_until(lambda: self.version() == level, f"transaction.version {level}")

    def version(self):
        request = ApiVersionsRequest(client_software_name="test", client_software_version="1")
        levels = {one.name: one.max_version_level for one in self.client.wire.ask(request, 4).finalized_features}
        return levels.get("transaction.version", 0)


@pytest.fixture(scope="module")
def broker(either_kind, tmp_path_factory):
    with either_kind(tmp_path_factory.mktemp("node"), SETTINGS) as node:
        yield Broker(node)
        node.kill()


class Subject:
    """One transactional id, brought into a state. `first` is what its first producer got."""

    def __init__(self, broker, kind, state):
        self.client, self.id = broker.client, f"{kind}-{next(broker.unused[kind])}"
        self.times_out = state.startswith("timed out")
        error, self.first = self.client.init(self.id, timeout_ms=AT_ONCE_MS if self.times_out else LONG_MS)
        assert error == 0
        self.producer_ids = {NOBODY.id: "none", STRANGER: "stranger"}
        self.name_of(self.first.id)
        for request in STATES[state]:
            self.send(request, self.first)
        self.state = self.settled()
        self.claims = self.possible_claims()

    def name_of(self, producer_id):
        """Producer ids are numbered as they appear: the brokers need not choose the same ones."""
        return self.producer_ids.setdefault(producer_id, f"id {len(self.producer_ids) - 1}")

    def settled(self):
        def described():
            found = self.client.describe(self.id)
            state = found["TransactionState"]
            ends = state.startswith("Prepare") or (state == "Ongoing" and found["TransactionTimeoutMs"] == AT_ONCE_MS)
            return not ends and found

        found = wait_until(described, f"the end of the transaction of {self.id}", interval=0.001)
        self.current = Identity(found["ProducerId"], found["ProducerEpoch"])
        topics = sorted(topic["Topic"] for topic in found["Topics"])
        started = found["TransactionStartTimeMs"] >= 0
        return found["TransactionState"], self.name_of(self.current.id), self.current.epoch, topics, started

    def send(self, request, producer):
        """The answer, and the state that it leads to."""
        answer = REQUESTS[request](self.client, self.id, producer)
        if isinstance(answer, tuple):
            error, given = answer
            answer = error, self.name_of(given.id), given.epoch
        return answer, self.settled()

    def possible_claims(self):
        """Who a request may claim to be."""
        current = self.current
        near = [Identity(current.id, current.epoch + step) for step in (0, -1, -2, 1)]
        claims = [*near, self.first, Identity(STRANGER, current.epoch)]
        return [claim for claim in dict.fromkeys(claims) if 0 <= claim.epoch <= LAST_EPOCH]


def produce(version):
    def request(client, name, producer):
        answer = client.produce(TOPIC, batch([b"v"], producer, transactional=True), name, version)
        return [answer["ErrorCode"], answer["ErrorMessage"], answer["LogStartOffset"]]

    return request


REQUESTS = {
    "init": lambda client, name, _: client.init(name),
    "init to continue": lambda client, name, producer: client.init(name, producer),
    "add v3": lambda client, name, producer: client.add(name, producer, TOPIC),
    "add v5": lambda client, name, producer: client.add(name, producer, TOPIC, 5),
    "add an internal topic": lambda client, name, producer: client.add(name, producer, OFFSETS_TOPIC),
    "verify": lambda client, name, producer: client.add(name, producer, TOPIC, 5, verify_only=True),
    "add offsets": lambda client, name, producer: client.add_offsets(name, producer, GROUP),
    "commit v4": lambda client, name, producer: client.end(name, producer, True, 4),
    "abort v4": lambda client, name, producer: client.end(name, producer, False, 4),
    "commit v5": lambda client, name, producer: client.end(name, producer, True, 5),
    "abort v5": lambda client, name, producer: client.end(name, producer, False, 5),
    "produce v10": produce(10),
    "produce v11": produce(11),
    "produce v12": produce(12),
    "offsets v3": lambda client, name, producer: client.commit_offset(name, producer, GROUP, TOPIC, 1, 3),
    "offsets v5": lambda client, name, producer: client.commit_offset(name, producer, GROUP, TOPIC, 1, 5),
}
# Each opens a transaction and then writes to it. With a timeout of 1 ms, the abort may come in between.
OPEN_AND_WRITE = ("produce v12", "offsets v5")
# Clients send these only at transaction.version 2. At level 0 Apache Kafka cannot store their outcome: it answers
# UNSUPPORTED_VERSION, and CONCURRENT_TRANSACTIONS from then on. This broker serves them.
NOT_AT_LEVEL_0 = ("add v5", "commit v5", "abort v5", *OPEN_AND_WRITE)

# The requests that lead to each state.
STATES = {
    "empty": [],
    "continued": ["init to continue"],
    "replaced": ["init"],
    "open, old client": ["add v3", "produce v11"],
    "open": ["produce v12"],
    "committed, old client": ["add v3", "produce v11", "commit v4"],
    "aborted, old client": ["add v3", "abort v4"],
    "committed": ["produce v12", "commit v5"],
    "aborted": ["produce v12", "abort v5"],
    "timed out, old client": ["add v3"],
    "timed out": ["add v5"],
    "fenced": ["add v3", "produce v11", "init"],
}


# The cluster's level decides how records are stored and how the coordinator aborts; all else follows the request.
LEVELS = {2: list(STATES), 1: ["timed out, old client", "fenced"], 0: ["open, old client", "timed out, old client"]}


def is_commit_after_abort(subject, request, claim):
    """Apache Kafka 4.4.0 returns INVALID_TXN_STATE for these (KAFKA-20785). differences_test.py has the case."""
    before_new_id = (claim.epoch, subject.current.epoch) == (LAST_EPOCH, 0)
    is_behind = before_new_id or claim == Identity(subject.current.id, subject.current.epoch - 1)
    return request == "commit v5" and subject.state[0] == "CompleteAbort" and is_behind


def play(broker, requests, kind, state):
    """What each row of one state shows, and the ids that it used."""
    rows, subjects = {}, [Subject(broker, kind, state)]
    claim_count = len(subjects[0].claims)
    for request in requests:
        for index in range(1 if request == "init" else claim_count):
            subject = subjects[-1]
            claim = subject.claims[index]
            if subject.times_out and request in OPEN_AND_WRITE and claim == subject.current:
                continue
            if is_commit_after_abort(subject, request, claim):
                continue
            row = f"{request} as {subject.name_of(claim.id)}, epoch {claim.epoch}"
            rows[row] = [subject.state, subject.send(request, claim)]
            if rows[row][-1][1] != subject.state or request == "init to continue":
                rows[row].append(subject.send(request, claim))
                subjects.append(Subject(broker, kind, state))
    return rows, subjects


def stored_value(value, subject):
    version = int.from_bytes(value[:2])
    if version == 0:  # producer id, epoch, timeout and state come first
        producer_id, *others = struct.unpack_from(">qhib", value, 2)
        return version, subject.name_of(producer_id), *others
    codec = Codec("TransactionLogValue", version)
    fields = codec.decode(codec.schema, "value", Reader(value[2:]))
    ids = [subject.name_of(fields.get(name, -1)) for name in ("ProducerId", "PreviousProducerId", "NextProducerId")]
    topics = sorted(topic["Topic"] for topic in fields["TransactionPartitions"])
    numbers = ("ProducerEpoch", "TransactionTimeoutMs", "TransactionStatus", "ClientTransactionVersion")
    return version, *ids, topics, *(fields.get(name) for name in numbers)


def logs_of(broker, subjects, starts):
    """For each subject, its records in __transaction_state, and its batches and markers in the other logs."""
    by_id = {subject.id: subject for subject in subjects}
    logs = {subject.id: [] for subject in subjects}
    for found in broker.client.batches(STATE_TOPIC, starts[STATE_TOPIC]):
        starts[STATE_TOPIC] = found.next_offset
        for record in found:
            name = record.key[4:].decode()
            if name not in by_id:
                continue
            # Repeats count once: this broker stores an unchanged state before it judges an EndTxn by it (rules.cc).
            value = stored_value(record.value, by_id[name])
            if logs[name][-1:] != [value]:
                logs[name].append(value)
    by_producer = {producer_id: subject for subject in subjects for producer_id in subject.producer_ids}
    for topic in (TOPIC, OFFSETS_TOPIC):
        for found in broker.client.batches(topic, starts[topic]):
            starts[topic] = found.next_offset
            subject = by_producer[found.producer_id]
            marker = next(found).key if found.is_control_batch else None
            logs[subject.id].append((topic, subject.name_of(found.producer_id), found.producer_epoch, marker))
    return list(logs.values())


def play_level(broker, level):
    broker.set_version(level)
    starts = {
        topic: max((found.next_offset for found in broker.client.batches(topic)), default=0)
        for topic in (STATE_TOPIC, OFFSETS_TOPIC, TOPIC)
    }
    requests = [request for request in REQUESTS if level > 0 or request not in NOT_AT_LEVEL_0]
    table = {}
    for state, kind in itertools.product(LEVELS[level], ("new", "worn")):
        rows, subjects = play(broker, requests, kind, state)
        table |= {f"{kind} id, {state}: {row}": shown for row, shown in rows.items()}
        for index, log in enumerate(logs_of(broker, subjects, starts)):
            table[f"{kind} id, {state}: the logs of id {index}"] = log
    return table


@pytest.mark.timeout(600)
@pytest.mark.parametrize("level", LEVELS)
def test_every_transition_is_apache_kafkas(broker, level, stored):
    table = play_level(broker, level)
    assert len(table) > 50 * len(LEVELS[level])
    stored.check(table, SETTINGS, list(REQUESTS), STATES, LEVELS[level], Subject, play, name=f"level {level}")


def test_the_java_producer_goes_on_after_its_transaction_timed_out(broker, java_tools):
    broker.set_version(2)
    broker.client.create("paused")
    program = java_tools.program("conformance/java/PausedTransaction.java")
    printed = java_tools.check(program, broker.node.bootstrap, timeout=120)
    assert printed.splitlines() == ["refused: InvalidProducerEpochException", "committed"]
    wait_until(lambda: broker.client.describe("paused")["TransactionState"] == "CompleteCommit", "the commit")
    written = [(found.producer_epoch, found.is_control_batch) for found in broker.client.batches("paused")]
    assert written == [(0, False), (1, True), (1, False), (2, True)]


def test_the_regular_check_forgets_expired_producers_only(broker):
    client = broker.client
    client.create("backfill")
    (_, recent), (_, old) = client.init(None), client.init(None)
    assert client.produce("backfill", batch([b"v"], recent))["ErrorCode"] == 0
    assert client.produce("backfill", batch([b"v"], old, timestamp=now_ms() - 25 * 3_600_000))["ErrorCode"] == 0
    wait_until(lambda: client.producers("backfill") == {recent.id}, "the old producer is forgotten")
