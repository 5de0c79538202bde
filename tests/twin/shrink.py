"""Shortens a history while it still shows its difference.

Delta debugging, with many candidates a round: a pair of brokers plays two dozen almost as fast as one.
"""

import itertools
import time

from twin.history import Step

CANDIDATES_MAX = 24


def without(history, parts):
    """A part is (step, None) for a whole step, or (step, index) for one record of a batch."""
    steps = []
    for number, one in enumerate(history.steps):
        if (number, None) in parts:
            continue
        if "records" not in one.arguments:
            steps.append(one)
        elif records := [r for index, r in enumerate(one.arguments["records"]) if (number, index) not in parts]:
            steps.append(Step(one.action, one.arguments | {"records": records}))
    return history.with_steps(steps)


def size(history):
    return sum(1 + len(one.arguments.get("records", ())) for one in history.steps)


def by_subject(history):
    """All steps of a topic, of a producer, of a group, or of an action."""
    groups = {}
    for number, one in enumerate(history.steps):
        if one.action != "restart":
            for subject in (one.action, *((name, one.arguments.get(name)) for name in ("topic", "producer", "group"))):
                groups.setdefault(subject, set()).add((number, None))
    return sorted(groups.values(), key=len, reverse=True)[:CANDIDATES_MAX]


def in_chunks(parts, count):
    count = min(count, len(parts))
    return [set(parts[len(parts) * n // count : len(parts) * (n + 1) // count]) for n in range(count)]


def by_position(history):
    parts = [(number, None) for number, one in enumerate(history.steps) if one.action != "restart"]
    return in_chunks(parts, CANDIDATES_MAX if len(parts) > 2 * CANDIDATES_MAX else len(parts))


def by_record(history):
    counts = [len(one.arguments.get("records", ())) for one in history.steps]
    parts = [(number, index) for number, count in enumerate(counts) if count > 1 for index in range(count)]
    return in_chunks(parts, CANDIDATES_MAX)


class Shrinker:
    """`check(histories)` gives for each one the difference, if it shows it, else None."""

    def __init__(self, history, difference, check, seconds):
        self.history, self.difference, self.check = history, difference, check
        self.deadline = time.monotonic() + seconds

    def attempt(self, original, removals):
        """Keeps the shortest candidate that shows the difference. Returns the removals that did no harm."""
        if not removals or time.monotonic() >= self.deadline:
            return []
        candidates = [without(original, parts) for parts in removals]
        harmless = []
        for parts, candidate, difference in zip(removals, candidates, self.check(candidates), strict=True):
            if difference is not None:
                harmless.append(parts)
                self.keep(candidate, difference)
        return harmless

    def keep(self, history, difference):
        """What comes after the difference cannot have caused it."""
        history = history.with_steps(history.steps[: difference.step + 1])
        if size(history) < size(self.history):
            self.history, self.difference = history, difference

    def shrink(self):
        self.keep(self.history, self.difference)
        restarts = [(number, None) for number, one in enumerate(self.history.steps) if one.action == "restart"]
        for parts in [set(restarts)] + [{one} for one in restarts if len(restarts) > 1]:  # they cost the most time
            if parts and self.attempt(self.history, [parts]):
                break
        for split in (by_subject, by_position, by_record, by_position):
            while harmless := self.attempt(original := self.history, split(original)):
                self.attempt(original, list(itertools.accumulate(harmless, set.union))[1:])
                if split is by_subject or self.history is original:
                    break
        return self.history, self.difference
