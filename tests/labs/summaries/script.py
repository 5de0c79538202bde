"""A seed draws the operations of clients on one broker. Each operation returns once its effect is visible."""

import contextlib
import random
import uuid
from collections.abc import Iterator, Sequence
from pathlib import Path

from kafka.record import MemoryRecords

from labs.diagnoses.scene import BROKER_SETTINGS
from labs.summaries import libraries
from labs.summaries.raw_client import LONG_MS, RawClient, outcome
from labs.summaries.truth import ABORTED, MARKER, OPEN, RECORD, ClientLog, Topic, Truth
from support import nodes
from support.clusters import wait_until
from support.producers import Identity, batch, fields_of

UNRECORDED = "kraftlab-console"  # a live recording leaves this client out
TOPICS = ["orders", "refunds"]
IN_PYTHON = [one for one in libraries.LIBRARIES if one != "java"]
SETTINGS = BROKER_SETTINGS | {"share.coordinator.state.topic.num.partitions": "1"}
SETTINGS |= {  # the scripted members send no heartbeats
    f"group.{kind}.{bound}session.timeout.ms": str(LONG_MS) for kind in ("consumer", "share") for bound in ("", "max.")
}


class Script:
    def __init__(self, node, seed: int, with_libraries: Sequence[str]) -> None:
        self.node, self.random, self.libraries = node, random.Random(seed), with_libraries
        self.truth = Truth(node.bootstrap)
        self.groups = [f"group{number}" for number in range(self.random.randint(1, 10))]
        self.joined: set[str] = set()
        self.open: list[RawClient] = []
        self.untouched: list[RawClient] = []  # open, too, but no operation picks them
        self.observer = RawClient(node, UNRECORDED)
        for name in [*TOPICS, "quiet"]:
            self.create(name, self.observer)
        self.await_coordinators()

    def step(self) -> None:
        weights = {self.produce: 6, self.transact: 3, self.read: 8, self.commit: 5, self.close: 3, self.wait: 1}
        weights |= {self.delete_topic: 1, self.delete_offsets: 1, self.use_library: 1, self.kill_broker: 0.15}
        self.random.choices(list(weights), list(weights.values()))[0]()

    def finish(self) -> None:
        for client in [*self.open, *self.untouched, self.observer]:
            client.wire.close()

    def until_success(self, api: str, version: int, **fields) -> dict:
        def answer() -> dict | None:
            found = self.observer.ask(api, version, **fields)
            return found if outcome(found) == "succeeded" else None

        return wait_until(answer, f"{api} succeeds")

    def await_coordinators(self) -> None:
        for key_type in (0, 1):
            self.until_success("FindCoordinator", 4, KeyType=key_type, CoordinatorKeys=["any"])
        self.until_success("OffsetFetch", 7, GroupId="any")
        self.until_success(
            "InitProducerId", 4, TransactionalId="any", TransactionTimeoutMs=1000, **fields_of(Identity())
        )

    def await_logs(self, topic: Topic) -> None:
        parts = [{"PartitionIndex": at, "CurrentLeaderEpoch": -1, "Timestamp": -1} for at in range(len(topic.logs))]

        def ends() -> list[int]:
            answer = self.until_success(
                "ListOffsets", 7, ReplicaId=-1, Topics=[{"Name": topic.name, "Partitions": parts}]
            )
            return [
                one["Offset"]
                for one in sorted(answer["Topics"][0]["Partitions"], key=lambda one: one["PartitionIndex"])
            ]

        wait_until(lambda: ends() == [len(log) for log in topic.logs], f"the ends of {topic.name}")

    def await_offsets(self) -> None:
        def stored(group: str) -> dict:
            topics = self.until_success("OffsetFetch", 7, GroupId=group)["Topics"]
            return {(t["Name"], p["PartitionIndex"]): p["CommittedOffset"] for t in topics for p in t["Partitions"]}

        wait_until(lambda: all(stored(group) == self.truth.offsets[group] for group in self.groups), "the offsets")

    def members_of(self, group: str) -> list[dict]:
        return self.until_success("DescribeGroups", 5, Groups=[group])["Groups"][0]["Members"]

    def await_markers(self, transactional_id: str) -> None:
        def state() -> str:
            answer = self.until_success("DescribeTransactions", 0, TransactionalIds=[transactional_id])
            return answer["TransactionStates"][0]["TransactionState"]

        wait_until(lambda: state().startswith("Complete"), "the transaction's markers")

    def await_recording(self) -> None:
        """The recording is written in order, so it has all earlier requests once it has this one."""
        last = RawClient(self.node, f"kraftlab-mark-{self.random.getrandbits(64):x}")
        last.ask("ListGroups", 4)
        last.close()
        parts = (self.node.folder / "live").glob
        wait_until(lambda: any(last.log.name.encode() in one.read_bytes() for one in parts("*-*-*")), "it is recorded")

    def flood(self, connections: int = 1) -> None:
        """All earlier requests become a sample. With 600 connections, the sample forgets the closed ones."""
        for _ in range(connections):
            filler = self.tool()
            for _ in range(max(220 // connections, 1)):
                filler.ask("ListGroups", 4, StatesFilter=["x" * 30_000])
            filler.close()
        for client in self.truth.clients:
            client.is_exact, client.is_sampled = False, True

    def create(self, name: str, admin: RawClient, partitions: int = 0) -> None:
        partitions = partitions or (self.random.choice([1, 2, 3, 3]) if name == "orders" else 1)
        topic = self.truth.topics[name] = Topic(name, [[] for _ in range(partitions)])
        wanted = {"Name": name, "NumPartitions": len(topic.logs), "ReplicationFactor": 1}
        assert outcome(admin.ask("CreateTopics", 7, Topics=[wanted], timeoutMs=60_000)) == "succeeded"
        self.await_logs(topic)

    def new_client(self, stem: str, group: str = "") -> RawClient:
        client = RawClient(self.node, f"{stem}-{len(self.truth.clients)}", group)
        self.truth.clients.append(client.log)
        self.open.append(client)
        return client

    def earlier_client(self, *stems: str) -> RawClient | None:
        known = [one for one in self.open if one.log.name.startswith(stems)]
        return self.random.choice(known) if known and self.random.random() < 0.6 else None

    def any_place(self) -> tuple[Topic, int]:
        topic = self.truth.topics[self.random.choice(TOPICS)]
        return topic, self.random.randrange(len(topic.logs))

    def produce(self) -> None:
        stems = ("shop", "schema-registry-sync")  # the second begins like the name of a tool
        client = self.earlier_client(*stems) or self.new_client(self.random.choice(stems))
        topic, first = self.any_place()
        size = self.random.choices([1, 3000, 30_000], [16, 3, 1])[0]
        acks = self.random.choices([-1, 1, 0, 2], [6, 2, 1 if size == 1 else 0, 1])[0]  # 2 is rejected
        counts = {at: self.random.randint(1, 5) for at in range(first, len(topic.logs))}
        parts = [{"Index": at, "Records": batch([b"x" * size] * count)} for at, count in counts.items()]
        fields = {"Acks": acks, "TimeoutMs": 60_000, "TopicData": [{"Name": topic.name, "PartitionData": parts}]}
        if acks == 0:
            client.send("Produce", 9, **fields)
            client.log.requests["Produce"][result := "without_acks"] += 1
        else:
            result = outcome(client.ask("Produce", 9, **fields))
            assert (result == "succeeded") == (acks != 2)
        client.log.is_exact &= size * sum(counts.values()) < 60_000 or len(counts) == 1
        for at, count in counts.items():
            client.log.note_batch(topic, at, count, result)
            topic.logs[at] += [RECORD] * count if acks != 2 else []
        self.await_logs(topic)

    def transact(self, end: str = "") -> tuple[Topic, int]:
        client = self.new_client("till")
        named = {"TransactionalId": client.log.name}
        answer = client.ask("InitProducerId", 5, **named, TransactionTimeoutMs=900_000, **fields_of(Identity()))
        producer = Identity(answer["ProducerId"], answer["ProducerEpoch"])
        (topic, at), count, group = self.any_place(), self.random.randint(1, 5), self.random.choice(self.groups)
        parts = [{"Index": at, "Records": batch([b"x"] * count, producer, transactional=True)}]
        data = [{"Name": topic.name, "PartitionData": parts}]
        assert outcome(client.ask("Produce", 12, **named, Acks=-1, TimeoutMs=60_000, TopicData=data)) == "succeeded"
        named |= fields_of(producer)
        offset = self.random.randint(0, len(topic.logs[at]))
        topics = [{"Name": topic.name, "Partitions": [{"PartitionIndex": at, "CommittedOffset": offset}]}]
        commit = {"GroupId": group, "GenerationIdOrMemberEpoch": -1, "Topics": topics}
        assert outcome(client.ask("TxnOffsetCommit", 5, **named, **commit)) == "succeeded"
        end = end or self.random.choices(["succeeded", "aborted", "unfinished"], [3, 3, 1])[0]
        client.log.note_batch(topic, at, count, "succeeded")
        client.log.in_transactions[end] += count
        self.truth.with_transactions.add(topic.name)
        client.log.commits[end] += 1
        topic.logs[at] += [{"succeeded": RECORD, "aborted": ABORTED, "unfinished": OPEN}[end]] * count
        if end == "succeeded":
            self.truth.offsets[group][topic.name, at] = offset
            client.log.committed.append(((topic.name, at), offset))
        if end != "unfinished":
            assert outcome(client.ask("EndTxn", 5, **named, Committed=end == "succeeded")) == "succeeded"
            topic.logs[at].append(MARKER)
            self.await_markers(client.log.name)
        self.await_logs(topic)
        return topic, at

    def consumer(self) -> RawClient:
        if client := self.earlier_client("reader"):
            return client
        group = self.random.choice(self.groups)
        client = self.new_client("reader", group)
        client.ask("FindCoordinator", 4, CoordinatorKeys=[group])
        if group not in self.joined and self.random.random() < 0.4:
            name = self.random.choice([*TOPICS, "odrers"])
            client.join([name], self.truth.topics.get(name), version=self.random.randint(0, 1))
            self.joined.add(group)
        return client

    def fetch_fields(self, topic: Topic, at: int, offset: int) -> dict:
        wanted = {"Partition": at, "FetchOffset": offset, "CurrentLeaderEpoch": -1, "LastFetchedEpoch": -1}
        topics = [{"Topic": topic.name, "Partitions": [wanted | {"PartitionMaxBytes": 1 << 24}]}]
        return {"ReplicaId": -1, "MaxBytes": 1 << 24, "SessionEpoch": -1, "Topics": topics}

    def read(self) -> None:
        client, (topic, at) = self.consumer(), self.any_place()
        start = self.random.choice([0, self.random.randint(0, len(topic.logs[at]))])
        self.read_from(client, topic, at, start, is_committed=self.random.random() < 0.5)

    def read_from(self, client: RawClient, topic: Topic, at: int, start: int, is_committed: bool = False) -> None:
        client.ask("OffsetFetch", 7, GroupId=client.log.group, Topics=[{"Name": topic.name, "PartitionIndexes": [at]}])
        offset = start
        while True:  # until a response is empty
            answer = client.ask("Fetch", 12, IsolationLevel=int(is_committed), **self.fetch_fields(topic, at, offset))
            data = answer["Responses"][0]["Partitions"][0]["Records"]
            if not data:
                break
            if len(data) > 8192:
                client.log.long_responses.add(topic.name)
            offset = list(iter(MemoryRecords(data).next_batch, None))[-1].next_offset
        got = topic.logs[at][start:offset]
        skipped = got.count(ABORTED) if is_committed else 0
        client.log.aborted[topic] += skipped
        client.log.note_fetch(topic, at, start, range(offset, offset + 1), len(got) - got.count(MARKER) - skipped)

    def commit(self) -> None:
        client, (topic, at) = self.consumer(), self.any_place()
        offset = self.random.choice([len(topic.logs[at]), self.random.randint(0, len(topic.logs[at]) + 1)])
        self.commit_at(client, topic, at, offset)

    def commit_at(self, client: RawClient, topic: Topic, at: int, offset: int) -> None:
        topics = [{"Name": topic.name, "Partitions": [{"PartitionIndex": at, "CommittedOffset": offset}]}]
        result = outcome(client.ask("OffsetCommit", 8, GroupId=client.log.group, **client.member, Topics=topics))
        client.log.commits[result] += 1
        if result == "succeeded":
            self.truth.offsets[client.log.group][topic.name, at] = offset
            client.log.committed.append(((topic.name, at), offset))

    def wait(self) -> None:
        self.wait_at(self.new_client("waiter"))

    def wait_at(self, client: RawClient) -> None:
        topic, client.log.wait_ms = self.truth.topics["quiet"], 3_600_000
        client.ask("Fetch", 12, **self.fetch_fields(topic, 0, 0))
        client.send("Fetch", 12, MaxWaitMs=client.log.wait_ms, MinBytes=1, **self.fetch_fields(topic, 0, 0))
        client.log.note_pending("Fetch")
        client.log.note_fetch(topic, 0, 0, range(1))
        client.log.is_waiting = True
        self.await_recording()

    def close(self) -> None:
        if not self.open:
            return
        client, is_killed = self.open.pop(self.random.randrange(len(self.open))), self.random.random() < 0.5
        if client.log.group in self.joined and "MemberId" in client.member and not is_killed:
            client.leave()
            self.joined.remove(client.log.group)
        client.close(is_killed)

    def admin(self) -> RawClient:
        name = self.random.choices(["adminclient-1", UNRECORDED], [4, 1])[0]
        self.truth.has_unrecorded_change |= name == UNRECORDED
        return RawClient(self.node, name)

    def tool(self) -> RawClient:
        return RawClient(self.node, "adminclient-1")

    def delete_topic(self, admin: RawClient | None = None, name: str = "", partitions: int = 0) -> None:
        admin, name = admin or self.admin(), name or self.random.choice(TOPICS)
        assert outcome(admin.ask("DeleteTopics", 5, TopicNames=[name], TimeoutMs=60_000)) == "succeeded"
        self.truth.topics[name].is_deleted = True
        self.truth.deleted.add(name)
        for group, offsets in self.truth.offsets.items():
            self.truth.offsets[group] = {place: offset for place, offset in offsets.items() if place[0] != name}
        self.await_offsets()
        wait_until(
            lambda: (
                outcome(self.observer.ask("Metadata", 12, Topics=[{"Name": name, "TopicId": uuid.UUID(int=0)}]))
                != "succeeded"
            ),
            "it is gone",
        )
        self.create(name, admin, partitions)
        admin.close()

    def delete_offsets(self) -> None:
        admin, group, (topic, at) = self.admin(), self.random.choice(self.groups), self.any_place()
        if self.random.random() < 0.5:
            if admin.delete_offset(group, topic.name, at):
                self.truth.offsets[group].pop((topic.name, at), None)
        elif outcome(admin.ask("DeleteGroups", 2, GroupsNames=[group])) == "succeeded":
            self.truth.offsets[group].clear()
        admin.close()

    def use_library(self) -> None:
        library, topic = self.random.choice(self.libraries), self.truth.topics["refunds"]
        log, count = topic.logs[0], self.random.randint(1, 20)
        writer = ClientLog(f"writer-{len(self.truth.clients)}", is_connected=False)
        libraries.write(library, self.node.bootstrap, writer.name, topic.name, count)
        log += [RECORD] * count
        writer.sent[topic], writer.written[topic] = count, {0}
        self.truth.clients.append(writer)
        self.await_logs(topic)
        if OPEN not in log:
            # It may close before its next Fetch, which would show where a long response ended.
            reader = ClientLog(f"loader-{len(self.truth.clients)}", is_connected=False, is_exact=False)
            reader.group = reader.name if library == "librdkafka" else ""
            reader.note_fetch(topic, 0, 0, range(len(log), len(log) + 1), log.count(RECORD))
            reader.aborted[topic] = log.count(ABORTED)
            libraries.read(library, self.node.bootstrap, reader.name, topic.name, log.count(RECORD))
            self.truth.clients.append(reader)

    def kill_broker(self) -> None:
        self.await_recording()
        self.node.kill()
        for client in self.truth.clients:
            client.is_exact = False
        for client in [*self.open, *self.untouched]:
            client.close()
        self.open, self.untouched = [], []
        self.observer.close()
        self.node.start()
        self.observer = RawClient(self.node, UNRECORDED)
        self.await_coordinators()
        for topic in self.truth.topics.values():
            self.await_logs(topic)


@contextlib.contextmanager
def scripted(folder: Path, seed: int, with_libraries: Sequence[str] = IN_PYTHON) -> Iterator[Script]:
    node = nodes.Kraftlab(folder, SETTINGS | {"kraftlab.live.path": folder / "live"})
    with node, contextlib.ExitStack() as stack:
        script = Script(node, seed, with_libraries)
        stack.callback(script.finish)
        yield script
