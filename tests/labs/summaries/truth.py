"""What the scripted clients did, by their own log, and where a report omits something or has another number."""

import dataclasses
import time
from collections import Counter, defaultdict
from collections.abc import Iterator

MARKER, RECORD, ABORTED, OPEN = "marker", "record", "aborted", "open"


@dataclasses.dataclass(eq=False)
class Topic:
    name: str
    logs: list[list[str]]  # what each offset of each partition holds
    is_deleted: bool = False
    start: int = 0
    codecs: set[str] = dataclasses.field(default_factory=set)


@dataclasses.dataclass
class ClientLog:
    name: str
    group: str = ""
    is_connected: bool = True
    is_exact: bool = True  # otherwise, the recording may lack a part of what it did
    long_responses: set[str] = dataclasses.field(default_factory=set)  # of which it has only the beginning
    is_sampled: bool = False  # the recording may lack all of it
    runs: int = 1  # processes, each of which did all of this
    began_s: float = dataclasses.field(default_factory=time.time)
    subscription: list[str] | None = None
    replaced: list[str] | None = None
    pattern: str = ""
    assignment: dict[Topic, set[int]] | None = None
    membership: str = ""  # such as "joining", "member", "expired" or "left REASON"
    members: int = 0
    joins: int = 0  # of the latest member
    is_waiting: bool = False
    wait_ms: int = 0
    given_up: int = 0
    overdue: str = ""  # a request that a working cluster would have answered
    looked_up: list[str] = dataclasses.field(default_factory=list)
    time_lookup: tuple[str, int] | None = None
    batches: dict[Topic, Counter[str]] = dataclasses.field(default_factory=lambda: defaultdict(Counter))
    written: dict[Topic, set[int]] = dataclasses.field(default_factory=lambda: defaultdict(set))
    starts: dict[Topic, int] = dataclasses.field(default_factory=dict)
    delivered: set[Topic] = dataclasses.field(default_factory=set)
    # A range has the offsets at which a library may be. It is empty after an error.
    positions: dict[Topic, dict[int, range]] = dataclasses.field(default_factory=lambda: defaultdict(dict))
    aborted: dict[Topic, int | range] = dataclasses.field(default_factory=lambda: defaultdict(int))
    committed: list[tuple[tuple[str, int], int]] = dataclasses.field(default_factory=list)
    sent: Counter[Topic] = dataclasses.field(default_factory=Counter)
    fetched: Counter[Topic] = dataclasses.field(default_factory=Counter)
    in_transactions: Counter[str] = dataclasses.field(default_factory=Counter)
    commits: Counter[str] = dataclasses.field(default_factory=Counter)
    requests: dict[str, Counter[str]] | None = None  # a library does not tell

    def note_batch(self, topic: Topic, at: int, count: int, outcome: str) -> None:
        self.sent[topic] += count
        self.batches[topic][outcome] += 1
        self.written[topic].add(at)

    def note_fetch(self, topic: Topic, at: int, start: int, position: range, records: int = 0) -> None:
        self.fetched[topic] += records
        self.positions[topic][at] = position
        if topic not in self.delivered:
            self.starts[topic] = start
        if position and position[0] > start:
            self.delivered.add(topic)

    def note_join(self, topics: list[str] | None, assignment: dict[Topic, set[int]] | None) -> None:
        if self.membership == "member":
            self.replaced = self.subscription
        else:
            self.members, self.joins, self.replaced = self.members + 1, 0, None
        self.subscription, self.assignment, self.membership, self.joins = topics, assignment, "member", self.joins + 1

    def note_pending(self, api: str) -> None:
        assert self.requests is not None
        self.requests[api]["pending"] += 1


@dataclasses.dataclass
class Truth:
    address: str
    has_majority: bool = True
    deleted: set[str] = dataclasses.field(default_factory=set)
    share_groups: set[str] = dataclasses.field(default_factory=set)
    topics: dict[str, Topic] = dataclasses.field(default_factory=dict)
    clients: list[ClientLog] = dataclasses.field(default_factory=list)
    offsets: dict[str, dict[tuple[str, int], int]] = dataclasses.field(default_factory=lambda: defaultdict(dict))
    with_transactions: set[str] = dataclasses.field(default_factory=set)
    has_unrecorded_change: bool = False

    def lags(self, group: str, topic: str) -> list[int | None]:
        logs = self.topics[topic].logs if topic in self.topics else []
        offsets = [self.offsets[group].get((topic, partition)) for partition in range(len(logs))]
        return [
            max(len(log) - offset, 0) if offset is not None else None if log else 0
            for log, offset in zip(logs, offsets, strict=True)
        ]


def summary_of(report: dict, client: ClientLog) -> dict | None:
    return next((one for one in report["clients"] if client.name in one.get("clients", [one["client"]])), None)


def omissions(report: dict, truth: Truth) -> Iterator[str]:
    """What the texts must say. sentences.py checks that what they say is true."""
    for client in truth.clients:
        text = (summary_of(report, client) or {"text": ""})["text"]
        is_cut = "more topic" in text
        wanted = {
            "It committed": client.commits["succeeded"],
            "It fetched": client.fetched,
            "It sent": client.sent,
            "deleted": any(topic.is_deleted for topic in client.sent + client.fetched) and not is_cut,
            "subscri": client.subscription,
            "It reached the end of `quiet`": client.is_waiting and client.is_exact,
            "got no response before": client.given_up and client.is_exact,
            "timestamp": client.time_lookup,
        }
        for words in (words for words, is_wanted in wanted.items() if is_wanted and words not in text):
            yield f"the summary of {client.name} lacks '{words}': {text}"
    for group in {client.group for client in truth.clients} - {""} - {one["group"] for one in report["groups"]}:
        yield f"the group {group} has no summary"


def false_client_numbers(client: ClientLog, summary: dict, truth: Truth) -> Iterator[str]:
    said = {"commits": summary["commits"], "group": summary["group"], "connected": summary["connected"]}
    true = {"commits": dict(+client.commits), "group": client.group, "connected": client.is_connected}
    said["in_transactions"] = sum((Counter(one["in_transactions"]) for one in summary["sent"]), Counter())
    true["in_transactions"] = +client.in_transactions
    if client.requests is not None and summary["client"] == client.name:
        said["requests"], true["requests"] = summary["requests"], {api: +one for api, one in client.requests.items()}
    for kind, counts in (("sent", client.sent), ("fetched", client.fetched)):
        topics = sorted(counts, key=lambda topic: topic.name)  # the older one of a name was used first
        said[kind] = [(one["topic"], one["deleted_us"] is not None) for one in summary[kind]]
        true[kind] = [(topic.name, topic.is_deleted) for topic in topics]
        for one, topic in zip(summary[kind], topics, strict=False):
            is_exact = client.is_exact and topic.name not in client.long_responses & truth.with_transactions
            is_unknown = one["records"] is None and not is_exact and one["records_at_least"] <= counts[topic]
            if one["records"] != counts[topic] and not is_unknown:
                yield f"{kind} {counts[topic]}, not {one}"
    yield from (f"{name} {true[name]}, not {said[name]}" for name in true if said[name] != true[name])


def false_numbers(report: dict, truth: Truth, source: str) -> Iterator[str]:
    """Only the recording may leave an offset unknown."""
    for client in truth.clients:
        if summary := summary_of(report, client):
            yield from (f"{client.name}: {one}" for one in false_client_numbers(client, summary, truth))
    for group in report["groups"]:
        name = group["group"]
        said = {(one["topic"], part["partition"]): part for one in group["topics"] for part in one["partitions"]}
        if group["source"] != source or (source == "broker" and not set(truth.offsets[name]) <= set(said)):
            yield f"{name} has {truth.offsets[name]} at the {source}, not {group}"
        for (topic, partition), part in said.items():
            true = {"committed": truth.offsets[name].get((topic, partition))}
            true["end"] = len(truth.topics[topic].logs[partition])
            if any(part[field] != true[field] and (source == "broker" or part[field] is not None) for field in true):
                yield f"{name} has {true} in {topic}, not {part}"
