"""The steps of producers: what a client would send, and the mistakes that a broken one makes."""

import contextlib
import dataclasses
import time

from twin import batches
from twin.history import HOUR_MS
from twin.session import LATEST, wait

# The request versions of three generations of clients. v1 knows TRANSACTION_ABORTABLE. v2 leaves it to the broker
# to add partitions, and gets a new epoch with each transaction (KIP-890).
VERSIONS = {
    "v0": {"Produce": 9, "InitProducerId": 3, "AddOffsetsToTxn": 3, "TxnOffsetCommit": 3, "EndTxn": 3},
    "v1": {"Produce": 11, "InitProducerId": 5, "AddOffsetsToTxn": 4, "TxnOffsetCommit": 4, "EndTxn": 4},
    "v2": {"Produce": 12, "InitProducerId": 5, "TxnOffsetCommit": 5, "EndTxn": 5},
}
LONG_TIMEOUT_MS = HOUR_MS


class TooSlowError(Exception):
    """A transaction may have timed out before its history said so. The play says nothing, and is repeated."""


@dataclasses.dataclass
class Producer:
    transactional_id: str | None = None
    protocol: str = "v2"
    timeout: str = "long"
    id: int = -1
    epoch: int = -1
    epoch_at_last_end: int = -1
    sequences: dict = dataclasses.field(default_factory=dict)  # (topic, partition): the next one
    sent: list = dataclasses.field(default_factory=list)  # (topic, partition, batch, restarts before it)

    def take(self, producer_id, epoch):
        if (producer_id, epoch) != (self.id, self.epoch):
            self.id, self.epoch, self.sequences = producer_id, epoch, {}


class Producers:
    """A step of a producer that no `init` has started does nothing: a shortened history may have such steps."""

    def __init__(self, session, groups, short_timeout_ms, verifying):
        """`verifying` is a lock of all histories on this broker. Apache Kafka verifies concurrent transactional
        writes in one request, and then picks the error codes for all of them by the version of the first."""
        self.session, self.short_timeout_ms, self.verifying = session, short_timeout_ms, verifying
        self.by_name = {None: Producer()}
        self.groups = groups
        self.restarts = 0
        self.timeouts_ms = {}  # transactional id: as the broker last described it

    def transactional_ids(self):
        return sorted({one.transactional_id for one in self.by_name.values()} - {None})

    def ask(self, producer, api, **fields):
        name = producer.transactional_id and self.session.name(producer.transactional_id)
        with self.verifying if name and api in ("Produce", "TxnOffsetCommit") else contextlib.nullcontext():
            return self.session.ask(api, VERSIONS[producer.protocol][api], TransactionalId=name, **fields)

    def describe(self, transactional_id):
        answer = self.session.ask("DescribeTransactions", 0, TransactionalIds=[self.session.name(transactional_id)])
        return answer["TransactionStates"][0]

    def settled(self, transactional_id, interval=0.02, ongoing=True):
        """The transaction's description, once its markers are written."""

        def description():
            found = self.describe(transactional_id)
            state, self.timeouts_ms[transactional_id] = found["TransactionState"], found["TransactionTimeoutMs"]
            return found if not state.startswith("Prepare") and (ongoing or state != "Ongoing") else None

        return wait(description, f"transaction {transactional_id} ends", interval)

    # ---- Timeouts ----

    def has_short_timeout(self, name):
        producer = self.by_name.get(name)
        return producer is not None and self.timeouts_ms.get(producer.transactional_id) == self.short_timeout_ms

    def may_time_out(self, name):
        return self.has_short_timeout(name) or (name in self.by_name and self.by_name[name].timeout == "short")

    def let_time_out(self, name, since):
        """Ends a series of steps of one producer with the short timeout. It began at the monotonic time `since`."""
        if (time.monotonic() - since) * 1000 >= self.short_timeout_ms:
            raise TooSlowError
        if self.has_short_timeout(name):
            self.settled(self.by_name[name].transactional_id, interval=0.3, ongoing=False)

    # ---- Steps ----

    def init(self, producer, **options):
        self.by_name[producer] = Producer(**options)
        self.init_producer_id(self.by_name[producer], "answer", -1, -1)

    def init_producer_id(self, producer, subject, producer_id, epoch, timeout=None):
        timeout_ms = self.short_timeout_ms if (timeout or producer.timeout) == "short" else LONG_TIMEOUT_MS
        answer = self.ask(
            producer, "InitProducerId", TransactionTimeoutMs=timeout_ms, ProducerId=producer_id, ProducerEpoch=epoch
        )
        self.take_epoch(producer, "InitProducerId", subject, answer)

    def take_epoch(self, producer, api, subject, answer):
        producer_id, epoch = answer.get("ProducerId", -1), answer.get("ProducerEpoch", -1)
        name = self.session.producer(producer_id)
        self.session.observe(api, subject, error=answer["ErrorCode"], producer=name, epoch=epoch)
        if answer["ErrorCode"] == 0 and producer_id >= 0:
            producer.take(producer_id, epoch)

    def bump(self, producer, twice=False, timeout=None):
        """A new epoch after an error (KIP-360). `twice`: the first answer is lost."""
        one = self.by_name[producer]
        if one.transactional_id is None:
            one.take(one.id, one.epoch + 1)
            return
        before = (one.id, one.epoch)
        for subject in ("answer", "second answer")[: 1 + twice]:
            self.init_producer_id(one, subject, *before, timeout)

    def produce(self, topic, partition, codec, records, producer=None, mistake=None, acks=-1, partitions=1):
        """`partitions`: the request has the batch for so many, from `partition` on."""
        one = self.by_name[producer]
        transactional = one.transactional_id is not None and mistake != "not transactional"
        if transactional and one.protocol != "v2" and mistake != "not added":
            self.add_partition(one, topic, partition)
        sequence = max(one.sequences.get((topic, partition), 0) + {"gap": 3, "old sequence": -1}.get(mistake, 0), 0)
        epoch = max(one.epoch - (mistake == "old epoch"), 0)
        header = (one.id, epoch, sequence) if one.id >= 0 else batches.NO_PRODUCER
        batch = batches.build(records, codec, self.session.start_ms, header, transactional)
        before_restart = {(*place, batches.numbers(old)) for *place, old, starts in one.sent if starts < self.restarts}
        if one.id >= 0 and (topic, partition, batches.numbers(batch)) in before_restart:
            return  # left to retry(), which knows that the brokers may answer differently
        ends = (self.session.offset(topic, partition + number, LATEST) for number in range(partitions))
        if one.id >= 0 and sequence > 0 and 0 in ends:
            return  # Apache Kafka 4.4.0 would store it (KAFKA-15591), and the logs would differ from here on
        one.sent.append((topic, partition, batch, self.restarts))
        if self.send(one, topic, partition, batch, acks=acks, partitions=partitions) == 0:
            one.sequences[topic, partition] = sequence + len(records)

    def retry(self, producer, back):
        one = self.by_name[producer]
        if one.sent:
            *sent, restarts = one.sent[-min(back, len(one.sent))]
            if restarts == self.restarts:
                self.send(one, *sent, subject="retry")
            elif not self.session.intercepting:  # a listed difference would decide about the requests behind it
                self.send(one, *sent, subject="retry after a restart")

    def send(self, producer, topic, partition, batch, subject="answer", acks=-1, partitions=1):
        session = self.session
        each = [{"Index": partition + number, "Records": batch} for number in range(partitions)]
        data = [{"Name": session.name(topic), "PartitionData": each}]
        answer = self.ask(producer, "Produce", Acks=acks, TimeoutMs=60_000, TopicData=data)
        result = answer["Responses"][0]["PartitionResponses"][0]
        refused = result["RecordErrors"]  # if there are any, a client shows their messages
        message = " ".join(one["BatchIndexErrorMessage"] or "" for one in refused) or result["ErrorMessage"]
        session.observe(
            "Produce",
            subject,
            error=result["ErrorCode"],
            offset=result["BaseOffset"],
            append_time=session.time(result["LogAppendTimeMs"]),
            log_start=result["LogStartOffset"],
            refused_records=[one["BatchIndex"] for one in refused],
            message=session.message(message),
        )
        return result["ErrorCode"]

    def add_partition(self, producer, topic, partition):
        answer = self.session.ask(
            "AddPartitionsToTxn",
            3,
            V3AndBelowTransactionalId=self.session.name(producer.transactional_id),
            V3AndBelowProducerId=producer.id,
            V3AndBelowProducerEpoch=producer.epoch,
            V3AndBelowTopics=[{"Name": self.session.name(topic), "Partitions": [partition]}],
        )
        error = answer["ResultsByTopicV3AndBelow"][0]["ResultsByPartition"][0]["PartitionErrorCode"]
        self.session.observe("AddPartitionsToTxn", "answer", error=error)

    def commit_offset(self, group, topic, partition, offset, producer=None, member=None, stale=False):
        session, one = self.session, self.by_name[producer]
        sender = self.groups.identity(group, member, stale)
        sender["GenerationIdOrMemberEpoch"] = sender.pop("GenerationId")
        committed = {
            "CommittedOffset": offset,
            "CommittedLeaderEpoch": offset % 3 - 1,
            "CommittedMetadata": f"{offset}",
        }
        topics = [{"Name": session.name(topic), "Partitions": [{"PartitionIndex": partition, **committed}]}]
        if producer is None:
            api = "OffsetCommit"
            answer = session.ask(api, 9, **sender, Topics=topics)
        else:
            api = "TxnOffsetCommit"
            fields = {"GroupId": session.name(group), "ProducerId": one.id, "ProducerEpoch": one.epoch}
            if one.protocol != "v2":
                error = self.ask(one, "AddOffsetsToTxn", **fields)["ErrorCode"]
                session.observe("AddOffsetsToTxn", "answer", error=error)
            answer = self.ask(one, api, **fields | sender, Topics=topics)
        session.observe(api, "answer", error=answer["Topics"][0]["Partitions"][0]["ErrorCode"])

    def end(self, producer, commit, same_epoch=False):
        """`same_epoch`: as if the answer to the last EndTxn was lost."""
        one = self.by_name[producer]
        if not same_epoch or one.epoch_at_last_end < 0:
            one.epoch_at_last_end = one.epoch
        answer = self.ask(one, "EndTxn", ProducerId=one.id, ProducerEpoch=one.epoch_at_last_end, Committed=commit)
        self.take_epoch(one, "EndTxn", "answer", answer)
