"""What the nodes recorded. labs/testing/recorded_json.h makes the lines that these are read from."""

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
    """One record of a Produce request, or of a log."""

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
    """Of its request; 0 if that had over 64 KB."""
    fate: Fate
    headers: tuple[tuple[str, bytes | None], ...] = ()

    @classmethod
    def from_json(cls, line: bytes) -> "Record":
        fields = json.loads(line)
        for name in ("key", "value"):
            fields[name] = _decoded(fields[name])
        fields["headers"] = tuple((name, _decoded(value)) for name, value in fields["headers"])
        return cls(**{name: fields[name] for name in cls.__dataclass_fields__})


def _decoded(text: str | None) -> bytes | None:
    return None if text is None else base64.b64decode(text)
