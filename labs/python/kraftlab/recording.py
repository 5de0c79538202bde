"""What the nodes recorded. labs/grader/run/recorded_json.h makes the lines that these are read from."""

import base64
import json
from dataclasses import dataclass
from typing import Any, Literal

Fate = Literal["stored", "duplicate", "not_stored", "open", "aborted", "truncated", "deleted", "compacted"]


@dataclass(frozen=True)
class Request:
    """A client's request and its response. Both have the fields of Kafka's protocol, in snake case."""

    frame: int
    """Its number in the console."""
    node: int
    time_us: int
    client_id: str
    api: str
    version: int
    body: dict[str, Any]
    response: dict[str, Any] | None
    """None if the node has made none."""
    answered: bool
    """Whether the response was sent: a fault may have dropped it."""
    fault: str | None
    cut: bool
    """The request had over 64 KB, and only the beginning of `body` is true."""

    @classmethod
    def from_json(cls, line: bytes) -> "Request":
        fields = json.loads(line)
        fields.update(body=fields["request"], fault=fields["fault"] or None)
        return cls(**{name: fields[name] for name in cls.__dataclass_fields__})


@dataclass(frozen=True)
class Record:
    """One record of a Produce request."""

    topic: str
    partition: int
    offset: int
    """-1 if it was not stored."""
    key: bytes | None
    value: bytes | None
    timestamp_ms: int
    producer_id: int
    """-1 if the producer is not idempotent."""
    sequence: int
    frame: int
    fate: Fate

    @classmethod
    def from_json(cls, line: bytes) -> "Record":
        fields = json.loads(line)
        for name in ("key", "value"):
            fields[name] = None if fields[name] is None else base64.b64decode(fields[name])
        return cls(**{name: fields[name] for name in cls.__dataclass_fields__})
