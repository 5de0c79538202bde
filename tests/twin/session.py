"""One history's connection to one broker: requests, what was observed, and names for what must differ.

Two brokers give out different producer ids and read their clocks at different moments. An observation holds
"P0" for the first id that its history saw, and "clock" for a time that the broker took during the play.
"""

import contextlib
import re
import struct
import uuid

from support import schemas
from support.clusters import wait_until
from support.heartbeats import Reader
from support.wire import Wire
from twin.history import AGES_MS, DAY_MS, HOUR_MS, JITTER_MS_MAX, PLAY_MS_MAX

PATIENCE_S = 120
NOT_LEADER, LOADING, NO_COORDINATOR, NOT_COORDINATOR, CONCURRENT_TRANSACTIONS = 6, 14, 15, 16, 51
NOT_YET = {NOT_LEADER, LOADING, NO_COORDINATOR, NOT_COORDINATOR, CONCURRENT_TRANSACTIONS}
CLOCKS_MS = {"clock": 0, "clock+1h": HOUR_MS, "clock+1d": DAY_MS, "clock-1d": -DAY_MS}
EARLIEST, LATEST = -2, -1
PREPARATIONS = {"ListOffsets", "AddPartitionsToTxn", "AddOffsetsToTxn"}  # a step may ask these before its request


class Codec(schemas.Codec.__wrapped__):
    """Also for fields of bytes, which the classic group protocol has."""

    def encode(self, field, kind, value):
        return super().encode(field, "records" if kind == "bytes" else kind, value)

    def decode(self, field, kind, reader):
        return super().decode(field, "records" if kind == "bytes" else kind, reader)


class Intercepted(Exception):
    """Ends a step at its request, which is not sent. The argument is the request's frame."""


def says_not_yet(struct):
    """Whether any error code in an answer does, at any depth."""
    for name, value in struct.items():
        if isinstance(value, list):
            if value and isinstance(value[0], dict) and any(map(says_not_yet, value)):
                return True
        elif name.endswith("ErrorCode") and value in NOT_YET:
            return True
    return False


def wait(condition, what, interval=0.05):
    return wait_until(condition, what, PATIENCE_S, interval)


class Session:
    def __init__(self, node, prefix, start_ms):
        self.node, self.prefix, self.start_ms = node, prefix, start_ms
        self.wire = None
        self.step = 0
        self.observations = {}  # (step, kind, subject): {field: value}
        self.producer_names = {-1: None}
        self.aliases = {}  # the ids of members and topics: their names
        self.intercepting = False
        self.has_pipelined = False  # several requests were sent at once

    def close(self):
        if self.wire:
            self.wire.close()
        self.wire = None

    def ask(self, api, version, **fields):
        """Asks again while the answer only says "not yet", as every client does."""
        request, response = Codec(f"{api}Request", version), Codec(f"{api}Response", version)
        key, body = request.schema["apiKey"], request.encode(request.schema, api, fields)
        if self.intercepting and api not in PREPARATIONS:
            header = struct.pack(">hhihB", key, version, 0, -1, 0)
            raise Intercepted(struct.pack(">i", len(header) + len(body)) + header + body)
        if not self.wire:
            self.wire = Wire(self.node)
            self.wire.socket.settimeout(PATIENCE_S)

        def final_answer():
            answer = response.decode(response.schema, api, Reader(self.wire.ask_bytes(key, version, body)))
            return None if says_not_yet(answer) else answer

        return wait(final_answer, f"a final answer to {api}")

    def ask_alone(self, api, version, **fields):
        """On a connection of its own: for a request that waits for others."""
        with contextlib.closing(Session(self.node, self.prefix, self.start_ms)) as session:
            return session.ask(api, version, **fields)

    def list_offsets(self, topic, partition, timestamp, committed=False):
        wanted = {"PartitionIndex": partition, "CurrentLeaderEpoch": -1, "Timestamp": timestamp}
        topics = [{"Name": self.name(topic), "Partitions": [wanted]}]
        answer = self.ask("ListOffsets", 11, ReplicaId=-1, IsolationLevel=committed, Topics=topics, TimeoutMs=60_000)
        return answer["Topics"][0]["Partitions"][0]

    def offset(self, topic, partition, timestamp, committed=False):
        return self.list_offsets(topic, partition, timestamp, committed)["Offset"]

    def observe(self, kind, subject, **fields):
        self.observations[self.step, kind, subject] = fields

    def observe_answer(self, api, subject, answer):
        """All of its fields."""
        fields = self.comparable(answer)
        error, message = fields.pop("ErrorCode"), self.message(fields.pop("ErrorMessage", None))
        self.observe(api, subject, error=error, message=message, **fields)

    def comparable(self, value):
        """With names for ids, and with sorted lists: Apache Kafka's have the order of hash maps."""
        if isinstance(value, dict):
            return {name: self.comparable(one) for name, one in value.items()}
        if isinstance(value, list):
            return sorted(map(self.comparable, value), key=repr)
        if isinstance(value, str | bytes | uuid.UUID):
            value = value.decode("latin-1") if isinstance(value, bytes) else str(value)
            for long, alias in self.aliases.items():
                value = value.replace(long, alias)
            return value.replace(self.prefix, "")
        return value

    def name(self, short):
        """Of a topic, group or transactional id on the broker, which other histories use, too."""
        return short if short.startswith("__") else self.prefix + short

    def producer(self, producer_id):
        return self.producer_names.setdefault(producer_id, f"P{len(self.producer_names) - 1}")

    def time(self, timestamp):
        since_start = timestamp - self.start_ms
        for name, age_ms in AGES_MS.items():
            if 0 <= since_start - age_ms < JITTER_MS_MAX:
                return f"{name}+{since_start - age_ms}"
        for name, shift_ms in CLOCKS_MS.items():
            if 0 <= since_start - shift_ms < PLAY_MS_MAX:
                return name
        return "clock+never" if abs(timestamp) > 2**62 else timestamp

    def message(self, text):
        """An error message, with the same names. What stands for a fact is in angle brackets."""
        if not text:
            return None
        text = re.sub(re.escape(self.prefix) + r"(\w)", r"<\1>", text)
        text = re.sub(r"-?\d{13,}", lambda found: f"<{self.time(int(found[0]))}>", text)

        def producer(found):
            return f"{found[1]}<{self.producer_names.get(int(found[2]), found[2])}>"

        return re.sub(r"(?i)(producer(?: ?id)?[ =:]+)(\d+)", producer, text)
