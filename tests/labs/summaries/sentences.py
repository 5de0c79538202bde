"""The truth of each sentence that a summary can print. A sentence that is not here counts as false."""

import dataclasses
import datetime
import re
import time
from collections.abc import Callable, Iterator

from labs.summaries.truth import MARKER, ClientLog, Topic, Truth

COUNT = r"((?:[Aa]t least )?(?:\d[\d,]*|once)|[Aa]n unknown number of|unknown)"
NAMES = r"(`[^`]*`(?:(?:, | and )`[^`]*`)*)(?: and \d+ more)?"
PART = r"(?:the new )?`(\w+)`(?: \(([^)]*)\))?"
DURATION = r"(less than 1 ms|\d+ ms|[\d.]+ s)"
OUTCOMES = {
    "had no response yet": "pending",
    "got no response": "abandoned",
    "asked for no response (`acks=0`)": "without_acks",
    "belonged to an aborted transaction": "aborted",
    "belonged to a transaction with no recorded end": "unfinished",
}


@dataclasses.dataclass
class Subject:
    """What a summary is about. A sentence that names a topic sets `topic` for the following ones."""

    truth: Truth
    summary: dict
    log: ClientLog
    topic: Topic = dataclasses.field(default_factory=lambda: Topic("", []))
    described: list[Topic] = dataclasses.field(default_factory=list)

    def next_topic(self, name: str, used: list[Topic]) -> bool:
        """Of two topics with one name, the older one comes first."""
        found = [one for one in used if one.name == name and one not in self.described]
        self.described += found[:1]
        self.topic = found[0] if found else self.topic
        return bool(found)

    def offset(self, partition: int) -> int | None:
        return self.truth.offsets[self.log.group].get((self.topic.name, partition))


def is_count(said: str, true: int | range) -> bool:
    """A range stands for a number that the client's library does not tell."""
    possible = true if isinstance(true, range) else range(true, true + 1)
    if "unknown" in said:
        return True
    number = 1 if said.endswith("once") else int(said.split()[-1].replace(",", ""))
    return number <= possible[-1] if "least" in said else number in possible


def are_partitions(said: str | None, true: set[int], topic: Topic, may_be_unknown: bool = False) -> bool:
    count = len(topic.logs)
    if said is None or said.startswith("all"):
        return (said is None and may_be_unknown) or (true == set(range(count)) and (count == 1 or f" {count} " in said))
    *partitions, of = map(int, re.findall(r"\d+", said))
    return (set(partitions), of) == (true, count)


def names_in(text: str) -> list[str]:
    return re.findall(r"`([^`]*)`", text)


def has_lasted(said: str, log: ClientLog) -> bool:
    seconds = 0 if said.startswith("less") else float(said.split()[0]) / (1000 if said.endswith("ms") else 1)
    return seconds <= time.time() - log.began_s + 0.05  # it is rounded


def has_passed(clock: str, log: ClientLog) -> bool:
    seconds = range(int(log.began_s), int(time.time()) + 1)
    return any(time.strftime("%H:%M:%S", time.localtime(one)) == clock for one in seconds)


def is_title(s: Subject, role: str, name: str, group: str | None, state: str) -> bool:
    said_role = {"consumer": s.log.group or s.log.fetched, "producer": s.log.sent, "client": not s.log.sent}[role]
    ended = re.fullmatch(rf"(disconnected|last seen) at (\S+)(?: after {DURATION})?", state)
    if not said_role or (group or "") != s.log.group or name != s.summary["client"]:
        return False
    if not ended or name != s.log.name:
        return s.log.is_connected == (state == "connected")
    return not s.log.is_connected and has_passed(ended[2], s.log) and has_lasted(ended[3] or "less", s.log)


def has_sent(s: Subject, records: str, batches: str, name: str, partitions: str | None) -> bool:
    return (
        s.next_topic(name, list(s.log.sent))
        and is_count(records, s.log.sent[s.topic])
        and is_count(batches, s.log.batches[s.topic].total() or range(1, s.log.sent[s.topic] + 1))
        and are_partitions(partitions, s.log.written[s.topic], s.topic, not s.summary["complete"])
    )


def has_fetched(s: Subject, records: str, name: str, partitions: str | None, start: str | None) -> bool:
    return (
        s.next_topic(name, list(s.log.fetched))
        and is_count(records, s.log.fetched[s.topic])
        and are_partitions(partitions, set(s.log.positions[s.topic]), s.topic, not s.summary["complete"])
        and (start is None or int(start) == s.log.starts[s.topic])
    )


def has_outcome(s: Subject, count: str, noun: str, phrase: str) -> bool:
    counts = {"batch": s.log.batches[s.topic], "record": s.log.in_transactions, "commit": s.log.commits}[noun]
    outcome = OUTCOMES.get(phrase, phrase.removeprefix("got "))
    # Where the recording is a sample, any transaction may have no recorded end.
    is_open_ended = outcome == "unfinished" and not s.summary["complete"]
    return is_count(count, counts.total() if is_open_ended else counts[outcome])


def has_reached_end(s: Subject, name: str, partitions: str | None) -> bool:
    named = re.findall(r"\d+", partitions)[:-1] if partitions and "of" in partitions else range(len(s.topic.logs))
    positions = s.log.positions[s.topic]
    return name == s.topic.name and all(len(s.topic.logs[int(at)]) in positions.get(int(at), ()) for at in named)


def has_positions(s: Subject, text: str) -> bool:
    said = [tuple(map(int, one)) for one in re.findall(r"offset (\d+) of partition (\d+) \(end (\d+)\)", text)]
    positions = s.log.positions[s.topic]
    return bool(said) and all(offset in positions[at] and end == len(s.topic.logs[at]) for offset, at, end in said)


def has_committed(s: Subject, count: str, last: str | None) -> bool:
    places = {place for place, _ in s.log.committed}
    is_last = last is None or (len(places) == 1 and int(last) == s.log.committed[-1][1])
    return is_count(count, s.log.commits["succeeded"]) and is_last


def has_assignment(s: Subject, text: str) -> bool:
    if text == "empty":
        return s.log.assignment == {}
    [(name, partitions)] = re.findall(PART, text)
    [(topic, owned)] = (s.log.assignment or {}).items()
    return name == topic.name and are_partitions(partitions or None, owned, topic)


def has_requests(s: Subject, text: str) -> bool:
    said = {api: count for count, api in re.findall(rf"{COUNT} (\w+)", text)}
    true = s.log.requests or {}
    is_all = set(said) == set(true) or not s.summary["complete"]
    return is_all and all(is_count(count, true[api].total()) for api, count in said.items())


def has_looked_up(s: Subject, name: str, last: str | None, missing: str | None) -> bool:
    count = len(s.truth.topics[name].logs) if name in s.truth.topics else 0
    return name in s.log.looked_up and (last is None or int(last) == count - 1) and not (missing and count)


def has_looked_up_time(s: Subject, name: str, timestamp: str, date: str) -> bool:
    is_date = date == f"{datetime.datetime.fromtimestamp(int(timestamp) // 1000):%F %T}"
    return is_date and s.log.time_lookup == (name, int(timestamp))


def has_lag(s: Subject, name: str, lag: str, markers: str | None) -> bool:
    s.topic = s.truth.topics.get(name, Topic(name, []))
    lags = s.truth.lags(s.log.group, name)
    behind = [one for at, log in enumerate(s.topic.logs) if lags[at] for one in log[s.offset(at) :]]
    is_lag = is_count(lag, len(behind)) and (None not in lags or not lag[0].isdigit())
    return is_lag and (markers is None or behind == [MARKER] * int(markers))


def has_commits(s: Subject, text: str) -> bool:
    said = re.findall(r"(\d+) (?:is committed at (\d+)|has no (known )?commit) \((?:start (\d+), )?end (\w+)\)", text)
    return bool(said) and all(
        (known or s.offset(int(at)) == (int(offset) if offset else None))
        and int(start or s.topic.start) == s.topic.start
        and is_count(end, len(s.topic.logs[int(at)]))
        for at, offset, known, start, end in said
    )


def has_more_topics(s: Subject, count: str) -> bool:
    listed = s.summary.get("topics") or max(s.summary["sent"], s.summary["fetched"], key=len)
    return is_count(count, len(listed) - 3)


Checks = dict[str, Callable[..., object]]
OF_CLIENTS: Checks = {
    r"This covers only the requests that were examined": lambda s: not s.log.is_exact,
    rf"It subscribed to {NAMES}": lambda s, names: names_in(names) == s.log.subscription and not s.log.replaced,
    r"It subscribed to the pattern `(.*)`(, which matches no topic)?": lambda s, pattern, no_match: (
        pattern == s.log.pattern and not (no_match and any(re.fullmatch(pattern, one) for one in s.truth.topics))
    ),
    rf"Its subscription to {NAMES} replaced one to {NAMES}": lambda s, new, old: (
        (names_in(new), names_in(old)) == (s.log.subscription, s.log.replaced)
    ),
    r"Its subscription names no topic": lambda s: s.log.subscription == [],
    rf"{NAMES} match(?:es)? no topic now": lambda s, names: not set(names_in(names)) & set(s.truth.topics),
    rf"It joined {COUNT} times": lambda s, count: is_count(count, s.log.joins),
    r"Its last assignment was (.*)": has_assignment,
    rf"It joined as {COUNT} members, and the rest is about the latest one": lambda s, n: is_count(n, s.log.members),
    r"It joined no group": lambda s: s.log.members == 0,
    rf"It (is|stopped while it was) still joining after {DURATION}": lambda s, verb, duration: (
        s.log.membership == "joining" and (verb == "is") == s.log.is_connected and has_lasted(duration, s.log)
    ),
    r"By (\S+), the coordinator had removed it": lambda s, at: s.log.membership == "expired" and has_passed(at, s.log),
    r"Client `(.*)` removed it from the group": lambda s, name: s.log.membership == f"removed by {name}",
    r"It left the group(?:, saying `(.*)`)?": lambda s, reason: s.log.membership == f"left {reason or ''}",
    r"It disconnected without leaving": lambda s: s.log.membership == "member" and not s.log.is_connected,
    rf"It fetched {COUNT} records? of {PART}(?:, from offset (\d+))?": has_fetched,
    r"It received a batch that was compressed with (\w+)": lambda s, codec: codec in s.topic.codecs,
    rf"The responses also had {COUNT} aborted records?": lambda s, count: is_count(count, s.log.aborted[s.topic]),
    r"Its last Fetch of partition (\d+) got OFFSET_OUT_OF_RANGE": lambda s, at: not s.log.positions[s.topic][int(at)],
    rf"It reached the end of {PART}": has_reached_end,
    r"It got as far as (.*)": has_positions,
    rf"{COUNT} Fetch requests? got no response before it connected again": lambda s, n: is_count(n, s.log.given_up),
    r"The last one let the broker wait for up to (\d+) ms": lambda s, wait: int(wait) == s.log.wait_ms,
    r"It looked up `(\w+)` at the timestamp (\d+), which is (.*)": has_looked_up_time,
    r"It sent no (Fetch|commit)": lambda s, what: not (s.log.fetched if what == "Fetch" else s.log.commits),
    rf"It committed {COUNT}(?: times)?(?:, last offset (\d+))?": has_committed,
    rf"It sent {COUNT} records? in {COUNT} batch(?:es)? to {PART}": has_sent,
    r"All were acknowledged": lambda s: set(+s.log.batches[s.topic]) <= {"succeeded"},
    rf"{COUNT} (batch|record|commit)e?s? ((?:got|had|asked|belonged) .*)": has_outcome,
    r"That topic was deleted later": lambda s: s.topic.is_deleted,
    rf"The JSON has {COUNT} more topics?": has_more_topics,
    r"Its requests were (.*)": has_requests,
    r"It looked up `(\w+)`(?:, whose last partition is (\d+)|(, which matches no topic now))?": has_looked_up,
    rf"It looked up {COUNT} topics in all": lambda s, count: is_count(count, len(s.log.looked_up)),
    r"The broker told it to connect to `(.*)`": lambda s, address: address == s.truth.address,
    rf"Its (\w+) request (has|had) no response after {DURATION}": lambda s, api, verb, duration: (
        api == s.log.overdue and (verb == "has") == s.log.is_connected and has_lasted(duration, s.log)
    ),
    r"By then, its broker knew no leader of the controller quorum, which needs a majority": lambda s: (
        not s.truth.has_majority
    ),
    rf"The same is true of the other clients: {NAMES}": lambda s, names: (
        set(names_in(names)) <= set(s.summary["clients"])
    ),
}
OF_GROUPS: Checks = {
    r"`(\w+)` was deleted( and created again)?": lambda s, name, again: (
        name in s.truth.deleted and (name in s.truth.topics) == bool(again)
    ),
    rf"Its lag in `(\w+)` is {COUNT}(?:, which is only (\d+) transaction markers?)?": has_lag,
    r"Partition (.*)": has_commits,
    r"It has no (known )?commit": lambda s, _known: (
        not s.truth.offsets[s.log.group] and s.log.group not in s.truth.share_groups
    ),
    r"It is a share group, which acknowledges records instead of committing offsets": lambda s: (
        s.log.group in s.truth.share_groups
    ),
    rf"The JSON has {COUNT} more topics?": has_more_topics,
    r"This is inferred from the recording": lambda s: s.summary["source"] == "recording",
}


def false_among(subject: Subject, checks: Checks) -> Iterator[str]:
    for sentence in re.split(r"(?<=\.) ", subject.summary["text"]):
        matches = ((re.fullmatch(pattern + r"\.", sentence), check) for pattern, check in checks.items())
        verdicts = [check(subject, *match.groups()) for match, check in matches if match]
        if not verdicts or not verdicts[0]:
            yield f"{'false' if verdicts else 'unknown'} of {subject.log.name}: {sentence} ({subject.summary['text']})"


def false_sentences(report: dict, truth: Truth) -> Iterator[str]:
    """Reads the titles and texts. A shared summary must be true of each of its clients."""
    for log in truth.clients:
        summaries = [one for one in report["clients"] if log.name in one["clients"]]
        if (runs := sum(one["clients"].count(log.name) for one in summaries)) != log.runs and not log.is_sampled:
            yield f"false of {log.name}: it ran {log.runs} times, but counts as {runs} clients"
        for summary in summaries:
            title = r"(\w+) `(.*?)`(?: \(.*\))?(?:, group `(.*)`)?, (.*?)(?:, and \d+ more like it)?"
            parts = re.fullmatch(title, summary["title"])
            if not parts or not is_title(Subject(truth, summary, log), *parts.groups()):
                yield f"false of {log.name}: {summary['title']}"
            yield from false_among(Subject(truth, summary, log), OF_CLIENTS)
    for summary in report["groups"]:
        yield from false_among(Subject(truth, summary, ClientLog(summary["group"], summary["group"])), OF_GROUPS)
