"""Makes the history of a seed: a pure function.

Each seed first draws its own mix of actions, ages and codecs, so that some histories go deep in one direction.
The generator does not know what the brokers will answer. A step that is refused is as good as any other.
"""

import dataclasses
import random

from twin import tools
from twin.batches import CODECS
from twin.groups import CLASSIC, CONSUMER
from twin.history import AGES_MS, DAY_MS, HOUR_MS, JITTER_MS_MAX, History, Record, step
from twin.mixed_group import MixedGroup

SEEDS_OF_A_RESTART_PLAN = 75
RESTART_PLANS = (("clean", "hard"), ("hard", "clean"), ("hard", "hard"))
POLICIES = ("compact", "compact,delete", "delete")
GROUPS = ("g", "g", CLASSIC, CONSUMER)
TIMEOUTS_MAX = 3  # each one is seconds of waiting
LONG_MAX = 2**63 - 1
MANY_BYTES, MANY_PARTITIONS = 50 << 20, 150
# The actions that are one request, whose answer needs no other client.
REQUESTS = {"create", "delete_topic", "alter", "add_partitions", "delete_records", "fetch", "init", "bump", "produce"}
REQUESTS |= {"retry", "commit_offset", "end", "heartbeat", "leave", "delete_group"}


@dataclasses.dataclass
class Topic:
    """Two compressors write different bytes. So a topic that recompresses gets no limit in bytes, and one that
    may be compacted gets none on its whole log."""

    name: str
    partitions: int
    compacts: bool
    recompresses: bool
    large: bool  # segments of a megabyte, and values to fill them


class Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.transaction_version = seed % 3
        self.steps, self.topics = [], []
        self.idempotent, self.transactional = [], {}  # names; name: transactional id
        self.members, self.present = {CLASSIC: [], CONSUMER: []}, {CLASSIC: [], CONSUMER: []}
        self.timeouts = 0
        self.keys = [f"k{number}" for number in range(self.pick(2, 4, 8, 30))]
        self.ages = [*self.random.sample(list(AGES_MS), self.pick(1, 2, 4)), "-1m"]
        self.codecs = self.random.sample(CODECS, self.pick(1, 2, 5))
        self.tombstones = self.pick(0.05, 0.2, 0.5)
        self.disconnects = self.pick(0.03, 0.1, 0.3)
        self.weights = {action: weight * self.pick(0.3, 1, 1, 3) for action, weight in WEIGHTS.items()}

    def pick(self, *choices):
        return self.random.choice(choices)

    def chance(self, probability):
        return self.random.random() < probability

    def add(self, action, **arguments):
        self.steps.append(step(action, **arguments))

    def place(self):
        topic = self.pick(*self.topics)
        return topic, self.pick(0, self.random.randrange(topic.partitions))

    # ---- Topics ----

    def settings(self, topic):
        """A value for each setting that the topic may have."""
        choices = {
            "segment.ms": (HOUR_MS, 7 * DAY_MS),
            "message.timestamp.type": ("CreateTime", "CreateTime", "LogAppendTime"),
            "message.timestamp.after.max.ms": (HOUR_MS, LONG_MAX),
            "message.timestamp.before.max.ms": (DAY_MS, LONG_MAX, LONG_MAX),
            "min.insync.replicas": (1, 2),
        }
        if topic.compacts:
            choices["cleanup.policy"] = (*POLICIES[:2], *POLICIES)
            choices["delete.retention.ms"] = (0, 0, 0, 0, DAY_MS, DAY_MS, LONG_MAX)
        if topic.recompresses:
            choices["compression.type"] = ("uncompressed", *CODECS[1:], "producer")
        elif not topic.large:
            choices["internal.segment.bytes"] = (400, 700, 1500, 5000)
            choices["max.message.bytes"] = (300, 1_000_000, 1_000_000)
            choices["index.interval.bytes"] = (0, 200, 4096)
        return {name: self.pick(*values) for name, values in choices.items()}

    def create_topic(self, name):
        size = self.pick(*["small"] * 10, "recompresses", "recompresses", "large", "large")
        topic = Topic(name, self.pick(1, 1, 2), self.chance(0.75), size == "recompresses", size == "large")
        always = ("internal.segment.bytes", "compression.type", "delete.retention.ms")
        settings = {name: value for name, value in self.settings(topic).items() if name in always or self.chance(0.15)}
        if topic.compacts:
            settings["cleanup.policy"] = self.pick(*POLICIES[:2])
        if topic.recompresses:
            settings["segment.ms"] = HOUR_MS
        if topic.large:
            settings["segment.bytes"] = 1 << 20
        self.topics.append(topic)
        self.add("create", topic=topic.name, partitions=topic.partitions, settings=settings)

    def delete_topic(self):
        """A few steps meet the gap, and then a new topic has the name. The settings go first: at its next start,
        Apache Kafka may give those of a deleted topic to the new one."""
        topic = self.pick(*self.topics)
        self.add("alter", topic=topic.name, settings=dict.fromkeys([*self.settings(topic), "segment.bytes"]))
        self.add("delete_topic", topic=topic.name)
        self.sometimes_disconnect()
        self.draw(self.pick(0, 1, 3))
        if any(other is topic for other in self.topics):  # unless one of those steps has replaced it
            self.topics.remove(topic)
            self.create_topic(topic.name)

    def alter(self):
        topic = self.pick(*self.topics)
        name, value = self.pick(*self.settings(topic).items())
        wrong = "many" if name.startswith("internal.") else -7  # that one has no lower limit
        self.add("alter", topic=topic.name, settings={name: self.pick(*[value] * 8, None, wrong)})

    def add_partitions(self):
        topic = self.pick(*self.topics)
        count = min(topic.partitions + self.pick(1, 1, 1, 0, -1), 3)
        topic.partitions = max(topic.partitions, count)
        self.add("add_partitions", topic=topic.name, count=count)

    def clean(self):
        topic = self.pick(*self.topics)
        if topic.compacts:
            lag = {"lag_ms": self.pick(HOUR_MS, DAY_MS)} if self.chance(0.15) else {}
            self.add("clean", topic=topic.name, merge=self.chance(0.4), **lag)

    def retain(self):
        topic = self.pick(*self.topics)
        if self.chance(0.4) and not (topic.compacts or topic.recompresses):
            self.add("retain", topic=topic.name, size=self.pick(0, 500, 2000, 5000) * (500 if topic.large else 1))
        else:
            self.add("retain", topic=topic.name, ms=self.pick(HOUR_MS, DAY_MS, 20 * DAY_MS))

    def delete_records(self):
        topic, partition = self.place()
        percent = self.pick(*[self.random.randrange(70)] * 5, 100, 150)
        self.add("delete_records", topic=topic.name, partition=partition, percent=percent)

    def look(self):
        self.add("look")

    def fetch(self):
        """Only where both brokers have the same bytes can a limit lie between nothing and everything."""
        places = {(topic.name, partition): topic for topic, partition in (self.place() for _ in range(self.pick(1, 3)))}
        exact = not any(topic.recompresses or (topic.compacts and self.codecs != ["none"]) for topic in places.values())
        sizes = (0, 1, 2, MANY_BYTES, MANY_BYTES, *((100, 300, 1000, 100_000) if exact else ()))
        self.add(
            "fetch",
            places=[(*place, self.pick(0, 0, self.random.randrange(100), 100, 100, 150)) for place in places],
            committed=self.chance(0.4),
            min_bytes=self.pick(*sizes),
            max_bytes=self.pick(MANY_BYTES, self.pick(*sizes)),
            partition_max_bytes=self.pick(MANY_BYTES, self.pick(*sizes)),
            max_wait_ms=self.pick(0, 50, 200, 200, 200),
        )

    # ---- Producers ----

    def records(self, topic):
        age = None if self.chance(0.02) else self.pick(*self.ages)
        records = []
        for _ in range(self.pick(1, 1, 2, 3, 6)):
            key = self.pick(*self.keys)
            if self.chance(0.02 if topic.compacts else 0.3):
                key = self.pick(None, None, "")
            size = self.pick(0, 8, 20, 60) * (2500 if topic.large else 1)
            if age is not None and self.chance(0.1):
                age = self.pick(*self.ages)
            jitter_ms = self.pick(0, self.random.randrange(JITTER_MS_MAX))
            size = None if self.chance(self.tombstones) else size
            records.append(Record(key, size, age, jitter_ms, self.pick(0, 0, 0, 2)))
        return records

    def produce(self, producer=None, place=None):
        topic, partition = place or self.place()
        arguments = {"producer": producer} if producer else {}
        arguments |= {"topic": topic.name, "partition": partition, "codec": self.pick(*self.codecs)}
        arguments |= {"acks": 1} if self.chance(0.15) else {}
        if producer and self.chance(0.06):
            arguments["mistake"] = self.pick("gap", "old sequence", "old epoch", "not added", "not transactional")
        self.add("produce", **arguments, records=self.records(topic))

    def produce_plainly(self):
        for _ in range(self.pick(1, 2, 4)):
            self.produce()

    def produce_idempotently(self):
        if not self.idempotent or self.chance(0.15):
            self.idempotent.append(f"i{len(self.idempotent)}")
            self.add("init", producer=self.idempotent[-1])
        producer = self.pick(*self.idempotent[-3:])
        for _ in range(self.pick(1, 2, 4)):
            self.produce(producer)

    def any_producer(self):
        return self.pick(*self.idempotent[-3:], self.transactional_producer())

    def retry(self):
        self.add("retry", producer=self.any_producer(), back=self.pick(1, 1, 1, 2, 3, 5, 6))

    def bump(self):
        self.add("bump", producer=self.any_producer(), **({"twice": True} if self.chance(0.2) else {}))

    # ---- Transactions ----

    def start_transactional(self, **options):
        """With an id that is in use, it fences the producer that has it."""
        name, transactional_id = f"t{len(self.transactional)}", self.pick("x", "y", "z")
        protocols = ("v2", "v2", "v2", "v1", "v0") if self.transaction_version == 2 else ("v1", "v0")
        self.transactional[name] = transactional_id
        self.add("init", producer=name, transactional_id=transactional_id, protocol=self.pick(*protocols), **options)
        return name

    def transactional_producer(self):
        """Mostly the newest one of its id; sometimes one that was fenced."""
        if not self.transactional:
            return self.start_transactional()
        newest = {transactional_id: name for name, transactional_id in self.transactional.items()}
        return self.pick(*(self.transactional if self.chance(0.12) else newest.values()))

    def commit_offset(self, producer=None, sender=None):
        topic, partition = self.place()
        arguments = {"producer": producer} if producer else {}
        arguments |= sender or (self.member() if self.chance(0.3) else {"group": self.pick(*GROUPS)})
        arguments |= {"topic": topic.name, "partition": partition}
        self.add("commit_offset", **arguments, offset=self.random.randrange(100))

    def work(self, producer):
        for _ in range(self.pick(1, 1, 2, 3)):
            (self.commit_offset if self.chance(0.2) else self.produce)(producer)

    def end(self, producer=None):
        producer = producer or self.transactional_producer()
        self.add("end", producer=producer, commit=self.chance(0.55))
        if self.chance(0.1):
            self.add("end", producer=producer, commit=self.chance(0.55), same_epoch=True)

    def transaction(self):
        producer = self.transactional_producer()
        self.work(producer)
        if self.chance(0.8):
            self.end(producer)

    def time_out(self):
        """A producer pauses for longer than its timeout, and then tries to go on."""
        if self.timeouts == TIMEOUTS_MAX:
            return
        self.timeouts += 1
        producer = self.start_transactional(timeout="short")
        self.work(producer)
        self.add("pause")
        for _ in range(self.pick(1, 2, 3, 4)):
            action = self.pick("work", "end", "end", "bump")
            if action == "bump":
                self.add("bump", producer=producer)
            else:
                getattr(self, action)(producer)
        self.add("bump", producer=producer, timeout="long")

    # ---- Groups ----

    def subscription(self):
        return sorted({self.pick(*self.topics).name for _ in range(2)})

    def member(self, group=None):
        """Mostly one that has not left."""
        group = group or self.pick(CLASSIC, CONSUMER)
        members, present = self.members[group], self.present[group]
        if self.chance({0: 1, 1: 0.4}.get(len(present), 0.08)):
            members.append(f"{group}{len(members)}")
            present.append(members[-1])
            options = {"instance": self.pick("s", "s", "z")} if self.chance(0.3) else {}
            if group == CLASSIC:
                options["protocols"] = self.pick(*[("range", "sticky")] * 4, ("range",), ("sticky",))
            self.add("start_member", member=members[-1], **options)
            self.add("join", group=group, member=members[-1], topics=self.subscription())
        return {"group": group, "member": self.pick(*(members if self.chance(0.1) else present))}

    def leave(self, group, member):
        self.present[group] = [other for other in self.present[group] if other != member]
        options = {"for_a_while": True} if group == CONSUMER and self.chance(0.3) else {}
        self.add("leave", group=group, member=member, **options)

    def take_part(self):
        group = self.pick(CLASSIC, CONSUMER)
        for _ in range(self.pick(2, 4, 6)):
            sender = self.member(group)
            stale = {"stale": True} if self.chance(0.15) else {}
            action = self.pick("join", "leave", "heartbeat", "heartbeat", "commit", "commit", "sync", "sync", "sync")
            if action == "join":
                self.add("join", **sender, topics=self.subscription())
            elif action == "leave":
                self.leave(**sender)
            elif action == "commit":
                self.commit_offset(sender=sender | stale)
            elif action == "sync" and group == CONSUMER:
                self.add("heartbeat", **sender, **({"topics": self.subscription()} if self.chance(0.4) else {}))
            else:
                self.add(action, **sender, **stale)

    def delete_group(self):
        group = self.pick(*GROUPS)
        for member in self.present.get(group, ()) if self.chance(0.6) else ():
            self.leave(group, member)
        self.add("delete_group", group=group)

    # ---- Connections that close ----

    def disconnect(self, how, last):
        """Other requests may come before `last`. Before a full close, they are those that get no answer."""
        requests = []
        for _ in range(self.pick(0, 0, 1, 3)):
            if how == "half" and self.chance(0.25):
                self.fetch()
            else:
                self.produce(self.pick(None, None, self.any_producer()))
                self.steps[-1].arguments["acks"] = 0 if how == "full" else self.pick(0, 1, -1)
            requests.append(self.steps.pop())
        self.add("disconnect", how=how, requests=[*requests, last])

    def sometimes_disconnect(self):
        """The client of the last step closes its connection at the first try, and then tries again."""
        last = self.steps[-1]
        is_request = last.action in REQUESTS or (last.action, last.arguments.get("group")) == ("join", CONSUMER)
        if is_request and self.chance(self.disconnects):
            self.disconnect(self.pick("half", "full"), self.steps.pop())
            self.steps.append(last)

    def produce_and_disconnect(self):
        wide = self.chance(0.06)
        if wide:
            self.add("create", topic="w", partitions=MANY_PARTITIONS, settings={})
        self.produce(place=(Topic("w", MANY_PARTITIONS, False, False, False), 0) if wide else None)
        last = self.steps.pop()
        last.arguments.update(acks=self.pick(0, 0, 1, -1), **({"partitions": MANY_PARTITIONS} if wide else {}))
        self.disconnect(self.pick("half", "full"), last)
        if wide:
            self.add("delete_topic", topic="w")

    # ---- Tools ----

    def tool(self):
        """A consumer always finds records: none waits for a timeout."""
        topic = {"topic": tools.TOPIC, "partition": 0}
        if not any(one.action == "tool" for one in self.steps):
            settings = {"compression.type": self.pick("producer", "zstd")}
            self.add("create", topic=tools.TOPIC, partitions=1, settings=settings)
            self.add("create", topic=tools.SPARE_TOPIC, partitions=1, settings={})
            records = [Record(f"k{number}", 0, "-1m") for number in range(tools.RECORDS)]
            self.add("produce", **topic, codec="none", records=records)
        for group in tools.GROUPS:
            # Offset 2 would come with leader epoch 1, and the Java consumer waits until the partition has it.
            self.add("commit_offset", group=group, **topic, offset=self.pick(0, 1, 3))
        self.add("tool", topic=tools.TOPIC, **tools.draw(self.random))

    # ---- The whole ----

    def draw(self, count):
        for action in self.random.choices(list(self.weights), list(self.weights.values()), k=count):
            action(self)
            self.sometimes_disconnect()

    def finish(self):
        """Most logs end in a record outside any transaction, so that a client has to read all that is before it."""
        if self.chance(0.8):
            for name in {transactional_id: name for name, transactional_id in self.transactional.items()}.values():
                self.end(name)
            for topic in self.topics:
                for partition in range(topic.partitions):
                    last = [Record("last", 8, "-1m")]
                    self.add("produce", topic=topic.name, partition=partition, codec="none", records=last)
        if self.chance(0.7):
            self.clean()

    def history(self, seed):
        for name in self.pick("a", "a", "ab"):
            self.create_topic(name)
        mixed_group = MixedGroup(seed)
        for restart in (*RESTART_PLANS[seed // SEEDS_OF_A_RESTART_PLAN % len(RESTART_PLANS)], None):
            self.draw(self.pick(12, 20, 30))
            self.steps += mixed_group.draw()
            if restart:
                self.add("restart", how=restart)
        self.finish()
        return History(seed, self.transaction_version, tuple(self.steps))


WEIGHTS = {
    Generator.produce_plainly: 8,
    Generator.produce_idempotently: 8,
    Generator.transaction: 14,
    Generator.end: 2,
    Generator.start_transactional: 2,
    Generator.time_out: 1,
    Generator.retry: 3,
    Generator.bump: 1.5,
    Generator.commit_offset: 1,
    Generator.clean: 7,
    Generator.retain: 1.5,
    Generator.delete_records: 1.5,
    Generator.alter: 2,
    Generator.add_partitions: 0.5,
    Generator.look: 1,
    Generator.fetch: 6,
    Generator.take_part: 7,
    Generator.delete_group: 1,
    Generator.delete_topic: 0.8,
    Generator.produce_and_disconnect: 3,
    Generator.tool: 3,
}


def generate(seed):
    return Generator(seed).history(seed)
