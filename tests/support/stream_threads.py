"""StreamsGroupHeartbeat (KIP-1071) over a raw connection: stream threads that do exactly what a test says.

    thread = RawThread(wire, "g", "m1")
    thread.join(word_count("g", "t")).statuses
    thread.beat().tasks          # (active, standby, warmup), each {subtopology: [partitions]}; None: nothing new
"""

import dataclasses
import struct

from support.clusters import wait_until
from support.heartbeats import Reader, array, text

HEARTBEAT, DESCRIBE, UPDATE_DESCRIPTION = 88, 89, 93
NO_TASKS = ({}, {}, {})
NULL, PRESENT, NO_TAGS = b"\xff", b"\1", b"\0"


def numbers(layout, items):
    return array(items, struct.Struct(">" + layout).pack)


def pairs(items):
    return array(items and list(items.items()), lambda pair: text(pair[0]) + text(pair[1]) + NO_TAGS)


def internal(name, partitions=0, replicas=0, configs=None):
    return text(name) + struct.pack(">ih", partitions, replicas) + pairs(configs or {}) + NO_TAGS


def subtopology(name, sources=(), patterns=(), changelogs=(), writes=(), reads=(), joined=()):
    """`changelogs` and `reads` are internal() topics. `joined`: (indexes of sources, indexes of reads)."""
    groups = array(joined, lambda group: numbers("h", group[0]) + numbers("h", []) + numbers("h", group[1]) + NO_TAGS)
    return (text(name) + array(sources, text) + array(patterns, text) + array(changelogs, bytes)
            + array(writes, text) + array(reads, bytes) + groups + NO_TAGS)


def topology(*subtopologies, epoch=0):
    return struct.pack(">i", epoch) + array(subtopologies, bytes) + NO_TAGS


def word_count(group, source, replicas=0, epoch=0):
    changelog = internal(f"{group}-counts-changelog", 0, replicas, {"cleanup.policy": "compact"})
    words = f"{group}-words-repartition"
    return topology(subtopology("0", [source], writes=[words]),
                    subtopology("1", reads=[internal(words, 0, replicas)], changelogs=[changelog]), epoch=epoch)


@dataclasses.dataclass
class Answer:
    error: int
    message: str | None
    member_id: str
    epoch: int
    intervals: list
    statuses: list
    tasks: tuple | None
    endpoint_epoch: int
    endpoints: list | None


class AnswerReader(Reader):
    def structs(self, read):
        count = self.count()
        return None if count < 0 else [(read(), self.take("B"))[0] for _ in range(count)]

    def partitions(self):
        found = self.structs(lambda: (self.text(), [self.take("i") for _ in range(self.count())]))
        return None if found is None else dict(found)

    def tasks(self):
        lists = tuple(self.partitions() for _ in range(3))
        return None if lists == (None, None, None) else lists

    def endpoint(self):
        host, port, _ = self.text(), self.take("H"), self.take("B")
        return host, port, self.partitions(), self.partitions()

    def answer(self):
        self.take("i")  # throttle time
        return Answer(self.take("h"), self.text(), self.text(), self.take("i"), [self.take("i") for _ in range(3)],
                      self.structs(lambda: (self.take("b"), self.text())), self.tasks(), self.take("i"),
                      self.structs(self.endpoint))


def heartbeat(wire, group, member, epoch, endpoint_epoch=0, instance=None, rack=None, rebalance_ms=-1, topology=None,
              tasks=(None, None, None), process=None, endpoint=None, tags=None, offsets=None, shutdown=False):
    lists = (array(of_role and list(of_role.items()), lambda task: text(task[0]) + numbers("i", task[1]) + NO_TAGS)
             for of_role in tasks)
    body = (text(group) + text(member) + struct.pack(">ii", epoch, endpoint_epoch) + text(instance) + text(rack)
            + struct.pack(">i", rebalance_ms) + (PRESENT + topology if topology else NULL) + b"".join(lists)
            + text(process) + (PRESENT + text(endpoint) + struct.pack(">H", 7070) + NO_TAGS if endpoint else NULL)
            + pairs(tags) + 2 * array(offsets, bytes) + bytes([shutdown]) + NO_TAGS)
    return AnswerReader(wire.ask_bytes(HEARTBEAT, 0, body)).answer()


def described(wire, *groups, version=0):
    """The bytes of the response. Version 1 asks for the topology's description, too."""
    return wire.ask_bytes(DESCRIBE, version, array(groups, text) + b"\1" * (1 + version) + NO_TAGS)


def upload_empty_description(wire, group, member):
    """The bytes of the response."""
    description = 2 * array([], bytes) + NO_TAGS
    return wire.ask_bytes(UPDATE_DESCRIPTION, 0, text(group) + text(member) + bytes(4) + description + NO_TAGS)


class RawThread:
    """Keeps its epochs and its tasks. It is the only thread of its process."""

    def __init__(self, wire, group, member, **options):
        self.wire, self.group, self.id, self.options = wire, group, member, options
        self.epoch, self.endpoint_epoch, self.tasks = 0, 0, NO_TASKS

    def beat(self, **more):
        answer = heartbeat(self.wire, **{"group": self.group, "member": self.id, "epoch": self.epoch,
                                         "endpoint_epoch": self.endpoint_epoch, "tasks": self.tasks, **more})
        if answer.error == 0:
            self.epoch, self.endpoint_epoch = answer.epoch, answer.endpoint_epoch
            self.tasks = answer.tasks or self.tasks
        return answer

    def join(self, topology, **more):
        return self.beat(**{"epoch": 0, "rebalance_ms": 60_000, "topology": topology, "tasks": NO_TASKS,
                            "process": f"process-{self.id}", **self.options, **more})


def settle(threads, active, standby):
    """Sends heartbeats until the threads have so many tasks, and the same epoch."""
    def settled():
        answers = [thread.beat() for thread in threads]
        assert not any(answer.error for answer in answers), answers
        counts = [sum(len(found) for thread in threads for found in thread.tasks[role].values()) for role in (0, 1)]
        return counts == [active, standby] and len({thread.epoch for thread in threads}) == 1
    wait_until(settled, "the streams group is stable")
