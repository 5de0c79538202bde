"""The decoded records of the internal topics: the last one of each key, which is what a coordinator loads.

A stored field may show in no response until something else fails, or until the other broker reads the log.
"""

import functools
import struct
from collections.abc import Iterator
from typing import Any

from support import nodes, schemas
from support.heartbeats import Reader
from twin import batches, observe, tools
from twin.session import Codec, Session

NAME_START = 4  # in a key, after its type and the length of its group or transactional id
PARTITIONS = 2  # of each internal topic
TRANSACTIONS, OFFSETS = "__transaction_state", "__consumer_offsets"
OTHER_TOPICS = ("TransactionLog", "ShareSnapshot", "ShareUpdate")  # their records use the same numbers
Fields = dict[str, Any]


class RecordCodec(Codec):
    """Also for the versions that are not flexible."""

    def decode(self, field: Fields, kind: str, reader: Reader) -> Any:
        if "tag" in field and "fields" in field and reader.data[reader.at] == 0:  # a tagged struct that is null
            reader.at += 1
            return "null"
        if self.holds(self.schema["flexibleVersions"]) or kind in (*schemas.NUMBERS, "uuid"):
            return super().decode(field, kind, reader)
        if kind.startswith("[]"):
            return [self.decode(field, kind[2:], reader) for _ in range(reader.take("i"))]
        if kind in ("string", "bytes"):
            size = reader.take("h" if kind == "string" else "i")
            return None if size < 0 else reader.take(f"{size}s")
        return {one["name"]: self.decode(one, one["type"], reader) for one in self.fields(field, kind)}


@functools.cache
def record_type(topic: str, number: int) -> str:
    """Such as OffsetCommit, for the schemas OffsetCommitKey and OffsetCommitValue."""
    if topic == TRANSACTIONS:
        return "TransactionLog"
    return next(
        name.removesuffix("Key")
        for name, schema in schemas.official_schemas(nodes.libs()).items()
        if (schema["type"], schema.get("apiKey")) == ("coordinator-key", number) and not name.startswith(OTHER_TOPICS)
    )


def decode(name: str, version: int, data: bytes) -> Fields:
    codec = RecordCodec(name, version)
    return codec.decode(codec.schema, name, Reader(data[2:]))


def last_records(session: Session, topic: str) -> dict[bytes, tuple[bytes, list[str]]]:
    """The values and their batches' flags by key, for the groups and transactional ids of this history."""
    found, prefix = {}, session.prefix.encode()
    for batch in batches_of(session, topic):
        if "control" not in batch.flags:
            found |= {
                one.key: (one.value, batch.flags) for one in batch.records() if one.key.startswith(prefix, NAME_START)
            }
    return {key: (value, flags) for key, (value, flags) in found.items() if value is not None}


def batches_of(session: Session, topic: str) -> Iterator[batches.Batch]:
    for partition in range(PARTITIONS):
        for answer in observe.fetch_all(session, topic, partition, 0, committed=False):
            yield from answer["Batches"]


def comparable(session: Session, name: str, value: Any) -> Any:
    if "Timestamp" in name:
        return session.time(value)
    if name.endswith("ProducerId"):
        return session.producer(value)
    if name == "MetadataHash":  # of the topics' ids, among other things
        return value != 0
    return session.comparable(value)


def observe_records(session: Session) -> None:
    for topic in (OFFSETS, TRANSACTIONS):
        for key, (value, flags) in last_records(session, topic).items():
            kind = record_type(topic, *struct.unpack_from(">h", key))
            names = list(session.comparable(decode(f"{kind}Key", 0, key)).values())
            if names[0] in tools.GROUPS and kind != "OffsetCommit":  # how often a client joins is its own affair
                continue
            (version,) = struct.unpack_from(">h", value)
            stored = decode(f"{kind}Value", version, value)
            declared = [one["name"] for one in RecordCodec(f"{kind}Value", version).schema["fields"]]
            fields = {name: comparable(session, name, one) for name, one in stored.items()}
            subject = " ".join(map(str, names))
            session.observe(f"{kind} record", subject, version=version, flags=flags, **dict.fromkeys(declared) | fields)
