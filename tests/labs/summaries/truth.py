"""What the scripted clients did, by their own log, and where a report says something else."""

import dataclasses
import re
from collections import Counter, defaultdict
from collections.abc import Iterator

MARKER, RECORD, ABORTED, OPEN = "marker", "record", "aborted", "open"


@dataclasses.dataclass(eq=False)
class Topic:
    name: str
    logs: list[list[str]]  # what each offset of each partition holds
    is_deleted: bool = False


@dataclasses.dataclass
class ClientLog:
    name: str
    group: str = ""
    is_connected: bool = True
    is_exact: bool = True  # otherwise, the recording may lack a part of what it did
    long_responses: set[str] = dataclasses.field(default_factory=set)  # of which it has only the beginning
    subscription: list[str] | None = None
    is_waiting: bool = False
    sent: Counter[Topic] = dataclasses.field(default_factory=Counter)
    fetched: Counter[Topic] = dataclasses.field(default_factory=Counter)
    in_transactions: Counter[str] = dataclasses.field(default_factory=Counter)
    commits: Counter[str] = dataclasses.field(default_factory=Counter)
    requests: dict[str, Counter[str]] | None = None  # a library does not tell


@dataclasses.dataclass
class Truth:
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


def number(text: str) -> int:
    return 1 if text == "once" else int(text.split()[0].replace(",", ""))


def false_sentences_about(client: ClientLog, text: str) -> Iterator[str]:
    commits = re.search(r"It committed (?:at least )?(once|[\d,]+ time)", text)
    if (number(commits[1]) if commits else 0) != client.commits["succeeded"]:
        yield f"commits: {client.commits['succeeded']} succeeded"
    for verb, counts in (("fetched", client.fetched), ("sent", client.sent)):
        said = sum(number(one) for one in re.findall(rf"It {verb} ([\d,]+) record", text))
        is_vague = re.search(rf"It {verb} (at least|between|up to|an unknown|[\d,]+ offset)|more topic", text)
        if said > counts.total() or (said < counts.total() and not is_vague):
            yield f"{verb}: {counts.total()} records"
    if any(topic.is_deleted for topic in client.sent + client.fetched) and not re.search("deleted|more topic", text):
        yield "deletion: it is not named"
    if client.subscription and f"It subscribed to `{client.subscription[0]}`" not in text:
        yield f"subscription: {client.subscription}"
    if client.is_waiting and ("did not fetch" in text or "It waits at the end, offset 0" not in text):
        yield "waiting: its Fetch is at the broker"
    if re.search(r" -\d| 0 ms|\b1 time", text):
        yield "wording: an odd number"


def false_sentences(report: dict, truth: Truth) -> Iterator[str]:
    """Reads only the titles and texts."""
    for client in truth.clients:
        if (summary := summary_of(report, client)) is None:
            yield f"omission: {client.name} has no summary"
        elif summary["client"] == client.name:
            for one in false_sentences_about(client, summary["text"]):
                yield f"{one}, but {summary['title']}: {summary['text']}"
    texts = {one["group"]: one["text"] for one in report["groups"]}
    for group in {client.group for client in truth.clients} - {""} - set(texts):
        yield f"group: {group} has no summary"
    for group, text in texts.items():
        for topic, at_least, lag in re.findall(r"Its lag in `(\w+)` is (at least )?([\d,]+)", text):
            lags = truth.lags(group, topic)
            known = sum(filter(None, lags))
            if number(lag) > known or (not at_least and (number(lag) != known or None in lags)):
                yield f"lag: {group} has {lags} in {topic}, but: {text}"
        for topic, markers in re.findall(r"Its lag in `(\w+)` [^.]* (\d+) transaction marker", text):
            logs = enumerate(truth.topics[topic].logs)
            held = sum(log[truth.offsets[group].get((topic, at), len(log)) :].count(MARKER) for at, log in logs)
            if int(markers) > held:
                yield f"markers: {group} has {held} in {topic}, but: {text}"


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
