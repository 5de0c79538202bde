"""ConsumerGroupHeartbeat v1 (KIP-848) over a raw connection: members that do exactly what a test says.

    member = RawMember(Wire(node), "g", "m1")
    member.join("t").assignment        # {topic id: [partitions]}, None: nothing new
    member.beat()                      # confirms what it was told
    member.beat(owned=None)            # or says nothing of it
"""

import dataclasses
import struct
import time
import uuid

from kafka.protocol.metadata import FindCoordinatorRequest

from support.wire import Wire

KEY, VERSION = 68, 1
BECOMES_COORDINATOR = (14, 15, 16)  # errors of a broker that loads the group, or will


def text(value):
    """A compact nullable string."""
    return b"\0" if value is None else length(len(value.encode())) + value.encode()


def length(count):
    """A varint, one more than the count: 0 stands for null."""
    count += 1
    encoded = b""
    while count > 127:
        encoded, count = encoded + bytes([count & 127 | 128]), count >> 7
    return encoded + bytes([count])


def array(items, encode):
    return b"\0" if items is None else length(len(items)) + b"".join(map(encode, items))


def topic_partitions(item):
    topic, partitions = item
    return topic.bytes + array(partitions, lambda p: struct.pack(">i", p)) + b"\0"


@dataclasses.dataclass
class Answer:
    error: int
    message: str | None
    member_id: str | None
    epoch: int
    interval_ms: int
    assignment: dict | None


class Reader:
    def __init__(self, data):
        self.data, self.at = data, 0

    def take(self, layout):
        value, = struct.unpack_from(">" + layout, self.data, self.at)
        self.at += struct.calcsize(">" + layout)
        return value

    def count(self):
        value = shift = 0
        while True:
            byte = self.take("B")
            value, shift = value | (byte & 127) << shift, shift + 7
            if byte < 128:
                return value - 1

    def text(self):
        size = self.count()
        return None if size < 0 else self.take(f"{size}s").decode()

    def assignment(self):
        if self.take("b") < 0:
            return None
        found = {}
        for _ in range(self.count()):
            topic = uuid.UUID(bytes=self.take("16s"))
            found[topic] = [self.take("i") for _ in range(self.count())]
            self.take("B")
        return found


def heartbeat(wire, group, member_id, epoch, instance=None, rack=None, rebalance_ms=-1, topics=None,
              pattern=None, assignor=None, owned=None):
    """Sends one and returns its Answer. `owned` is like an assignment."""
    body = (text(group) + text(member_id) + struct.pack(">i", epoch) + text(instance) + text(rack)
            + struct.pack(">i", rebalance_ms) + array(topics, text) + text(pattern) + text(assignor)
            + array(None if owned is None else list(owned.items()), topic_partitions) + b"\0")
    answer = Reader(wire.ask_bytes(KEY, VERSION, body))
    answer.take("i")  # throttle time
    return Answer(answer.take("h"), answer.text(), answer.text(), answer.take("i"), answer.take("i"),
                  answer.assignment())


class RawMember:
    """Keeps its epoch and what it was told to read. Nothing is sent by itself."""

    def __init__(self, wire, group, member_id, **options):
        self.wire, self.group, self.id, self.options = wire, group, member_id, options
        self.epoch = 0
        self.owned = {}

    def note(self, answer):
        if answer.error == 0:
            self.epoch = answer.epoch
            self.owned = self.owned if answer.assignment is None else answer.assignment
        return answer

    def join(self, *topics, **more):
        self.owned = {}
        return self.note(heartbeat(self.wire, self.group, self.id, 0, rebalance_ms=60_000, topics=list(topics),
                                   owned={}, **self.options, **more))

    def beat(self, **more):
        return self.note(heartbeat(self.wire, self.group, self.id, self.epoch,
                                   **{"owned": self.owned, "instance": self.options.get("instance"), **more}))

    def leave(self, epoch=-1):
        return heartbeat(self.wire, self.group, self.id, epoch, instance=self.options.get("instance"))


def coordinator_of(node, group):
    """A connection to the node, as soon as it coordinates the group. The first question makes __consumer_offsets."""
    wire = Wire(node)
    deadline = time.monotonic() + 60
    while True:
        found = wire.ask(FindCoordinatorRequest(key_type=0, coordinator_keys=[group]), 4).coordinators[0]
        if found.error_code == 0 and heartbeat(wire, group, "nobody", 5).error not in BECOMES_COORDINATOR:
            return wire
        assert time.monotonic() < deadline, f"{group} has no coordinator"
        time.sleep(0.02)
