"""The differences between two sets of observations."""

import re
from typing import Any, NamedTuple

MISSING = "(missing)"
WHOLE = "(all)"


class Difference(NamedTuple):
    step: int
    kind: str  # an API, "batch", or a client
    subject: str
    field: str  # WHOLE if only one broker has the subject
    ours: Any
    theirs: Any
    our_fields: dict
    their_fields: dict

    @property
    def signature(self):
        """What stays the same while a history is shortened."""
        if self.field == WHOLE:
            return f"{self.kind}: only on {'Apache Kafka' if self.ours == MISSING else 'kraftlab'}"
        if self.field == "error":
            return f"{self.kind}: error {self.ours} instead of {self.theirs}"
        if self.field == "message":
            return f"{self.kind}: {self.field} of error {self.their_fields['error']}"
        return f"{self.kind}: {self.field}"

    def __str__(self):
        return (
            f"step {self.step}, {self.subject}: {self.signature}\n"
            f"    kraftlab:     {self.our_fields or MISSING}\n"
            f"    Apache Kafka: {self.their_fields or MISSING}"
        )


def facts(message):
    """The numbers and names in an error message. Its words are each broker's own."""
    return set(re.findall(r"<[^<>]+>|\d+", message or ""))


def agree(field, ours, theirs):
    if field == "remark":  # for the reader of a report
        return True
    return facts(theirs) <= facts(ours) if field == "message" else ours == theirs


def differences(ours, theirs):
    """In the order of the history. Observations are {(step, kind, subject): {field: value}}."""
    keys = list(theirs | ours)
    kinds = {}
    for key in keys:
        kinds.setdefault(key[:2], len(kinds))
    found = []
    for key in sorted(keys, key=lambda key: (key[0], key[1] != "batch", kinds[key[:2]])):
        our_fields, their_fields = ours.get(key, {}), theirs.get(key, {})
        if key[1] == "stuck" or not (our_fields and their_fields):  # two stuck plays have shown nothing
            values = (our_fields or MISSING, their_fields or MISSING)
            found.append(Difference(*key, WHOLE, *values, our_fields, their_fields))
            continue
        for field, value in their_fields.items():
            if not agree(field, our_fields[field], value):
                found.append(Difference(*key, field, our_fields[field], value, our_fields, their_fields))
    return found


def causes(found):
    """The differences that cannot be consequences of others: the first one, and each kind of error message before
    it. A message changes nothing that follows."""
    leading = {}
    for one in found:
        leading.setdefault(one.signature, one)
        if one.field != "message":
            break
    return list(leading.values())
