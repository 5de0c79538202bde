"""A producer's requests one by one, with any id, epoch and version.

client = RawProducer(node)
error, producer = client.init("app")
client.produce("t", batch([b"v"], producer, transactional=True), "app")
client.end("app", producer, commit=True)
"""

import time
from typing import NamedTuple

from kafka.record import MemoryRecords
from kafka.record.default_records import DefaultRecordBatchBuilder
from kafka.record.util import encode_varint

from support.clusters import wait_until
from support.schemas import ask
from support.wire import Wire

GROUP_KEY, TRANSACTION_KEY = 0, 1
UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER = 3, 6
COORDINATOR_NOT_READY = (14, 15, 16)


class Identity(NamedTuple):
    id: int = -1
    epoch: int = -1


NOBODY = Identity()


def now_ms():
    return int(time.time() * 1000)


def varint(number):
    encoded = bytearray()
    encode_varint(number, encoded.append)
    return bytes(encoded)


def batch(values, producer=NOBODY, sequence=0, transactional=False, timestamp=None, keys=None):
    first = -1 if producer == NOBODY else sequence
    builder = DefaultRecordBatchBuilder(2, 0, transactional, *producer, first, 1 << 20)
    for index, value in enumerate(values):
        builder.append(index, timestamp or now_ms(), keys[index] if keys else None, value, [])
    return bytes(builder.build())


def error_codes(answer):
    """All error codes in an answer, however deep."""
    if isinstance(answer, list):
        return [code for item in answer for code in error_codes(item)]
    if not isinstance(answer, dict):
        return []
    own = [code for name, code in answer.items() if name.endswith("ErrorCode")]
    return own + error_codes(list(answer.values()))


class AdminWire(Wire):
    """Under this client id, brokers accept records for their internal topics."""

    def ask_bytes(self, key, version, body):
        name = b"__admin_client"
        header = key.to_bytes(2) + version.to_bytes(2) + bytes(4) + len(name).to_bytes(2) + name + b"\0"
        self.socket.sendall((len(header) + len(body)).to_bytes(4) + header + body)
        self.asked.append((key, version))
        return self.frame()[5:]


class RawProducer:
    def __init__(self, node):
        self.wire = AdminWire(node)

    def ask(self, api, version, patient_with=COORDINATOR_NOT_READY, **fields):
        """Asks again while the broker is getting ready."""

        def answer():
            found = ask(self.wire, api, version, **fields)
            return set(error_codes(found)).isdisjoint(patient_with) and found

        return wait_until(answer, f"an answer to {api} {fields}", timeout=60)

    def create(self, topic, **configs):
        named = [{"Name": name.replace("_", "."), "Value": str(value)} for name, value in configs.items()]
        wanted = {"Name": topic, "NumPartitions": 1, "ReplicationFactor": 1, "Configs": named}
        assert self.ask("CreateTopics", 7, Topics=[wanted], timeoutMs=60_000)["Topics"][0]["ErrorCode"] == 0
        self.start_offset(topic)

    def start_offset(self, topic):
        wanted = {"Name": topic, "Partitions": [{"CurrentLeaderEpoch": -1, "Timestamp": -2}]}
        not_yet = (UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER)
        answer = self.ask("ListOffsets", 7, not_yet, ReplicaId=-1, Topics=[wanted])
        return answer["Topics"][0]["Partitions"][0]["Offset"]

    def find_coordinator(self, key_type, key):
        """The first question creates the internal topic."""
        self.ask("FindCoordinator", 6, KeyType=key_type, CoordinatorKeys=[key])

    def init(self, transactional_id, producer=NOBODY, timeout_ms=600_000, version=5):
        answer = self.ask(
            "InitProducerId",
            version,
            TransactionalId=transactional_id,
            TransactionTimeoutMs=timeout_ms,
            **fields_of(producer),
        )
        return answer["ErrorCode"], Identity(answer["ProducerId"], answer["ProducerEpoch"])

    def add(self, transactional_id, producer, topic, version=3, verify_only=False):
        """Clients send version 3; partition leaders send the later ones."""
        asked = {"TransactionalId": transactional_id, "Topics": [{"Name": topic, "Partitions": [0]}]}
        asked |= fields_of(producer)
        if version > 3:
            fields = {"Transactions": [asked | {"VerifyOnly": verify_only}]}
        else:
            fields = {"V3AndBelow" + name: value for name, value in asked.items()}
        return error_codes(self.ask("AddPartitionsToTxn", version, **fields))[-1]

    def add_offsets(self, transactional_id, producer, group):
        fields = fields_of(producer)
        return self.ask("AddOffsetsToTxn", 4, TransactionalId=transactional_id, GroupId=group, **fields)["ErrorCode"]

    def commit_offset(self, transactional_id, producer, group, topic, offset, version=5):
        topics = [{"Name": topic, "Partitions": [{"CommittedOffset": offset, "CommittedLeaderEpoch": -1}]}]
        fields = {"TransactionalId": transactional_id, "GroupId": group, "Topics": topics}
        fields["GenerationIdOrMemberEpoch"] = -1
        [error] = error_codes(self.ask("TxnOffsetCommit", version, **fields, **fields_of(producer)))
        return error

    def end(self, transactional_id, producer, commit, version=5):
        answer = self.ask("EndTxn", version, TransactionalId=transactional_id, Committed=commit, **fields_of(producer))
        return answer["ErrorCode"], Identity(answer.get("ProducerId", -1), answer.get("ProducerEpoch", -1))

    def produce(self, topic, records, transactional_id=None, version=12):
        data = [{"Name": topic, "PartitionData": [{"Records": records}]}]
        answer = self.ask(
            "Produce", version, TransactionalId=transactional_id, Acks=-1, TimeoutMs=60_000, TopicData=data
        )
        return answer["Responses"][0]["PartitionResponses"][0]

    def describe(self, transactional_id):
        return self.ask("DescribeTransactions", 0, TransactionalIds=[transactional_id])["TransactionStates"][0]

    def producers(self, topic):
        """The ids that the partition remembers."""
        answer = self.ask("DescribeProducers", 0, Topics=[{"Name": topic, "PartitionIndexes": [0]}])
        [partition] = answer["Topics"][0]["Partitions"]
        assert partition["ErrorCode"] == 0, partition
        return {producer["ProducerId"] for producer in partition["ActiveProducers"]}

    def batches(self, topic, offset=0):
        """All batches of partition 0 from this offset on."""
        while True:
            wanted = {"CurrentLeaderEpoch": -1, "FetchOffset": offset, "LastFetchedEpoch": -1}
            topics = [{"Topic": topic, "Partitions": [wanted | {"PartitionMaxBytes": 1 << 24}]}]
            answer = self.ask("Fetch", 12, ReplicaId=-1, MaxBytes=1 << 24, SessionEpoch=-1, Topics=topics)
            [partition] = answer["Responses"][0]["Partitions"]
            assert partition["ErrorCode"] == 0, partition
            if offset == partition["HighWatermark"]:
                return
            records = MemoryRecords(partition["Records"])
            while found := records.next_batch():
                offset = found.next_offset
                yield found


def fields_of(producer):
    return {"ProducerId": producer.id, "ProducerEpoch": producer.epoch}
