"""Counts the clients, groups and sent records of a live recording from its bytes, and again from its report."""

import struct
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from kafka.protocol.consumer import JoinGroupRequest, OffsetCommitRequest
from kafka.protocol.producer import ProduceRequest

CONNECTION, REQUEST, CUT_REQUEST = 2, 3, 10  # broker/evidence/format.h
RECORD_COUNT_AT = 57  # in a batch


class Totals(NamedTuple):
    client_ids: set[str]
    groups: set[str]  # that were joined, or got a commit
    records: int


def client_requests(part: bytes) -> Iterator[bytes]:
    between_nodes, at = set(), 8
    while at + 4 <= len(part):
        size = int.from_bytes(part[at : at + 4])
        entry, at = part[at + 4 : at + 4 + size], at + 4 + size
        if len(entry) < size:
            return
        if entry[0] == CONNECTION and entry[19:].startswith(b"CONTROLLER"):
            between_nodes.add(entry[9:17])
        elif entry[0] == REQUEST and entry[9:17] not in between_nodes:
            yield entry[29:]
        elif entry[0] == CUT_REQUEST:
            yield entry[45:] + bytes(int.from_bytes(entry[33:37]))


def recorded_totals(live: Path) -> Totals:
    client_ids, groups, records = set(), set(), 0
    for frame in (frame for part in live.glob("*-*-*") for frame in client_requests(part.read_bytes())):
        if len(frame) < 10:  # the first byte of another protocol
            continue
        key, version, _, size = struct.unpack_from(">hhih", frame)
        client_ids.add(frame[10 : 10 + max(size, 0)].decode())
        for kind in (JoinGroupRequest, OffsetCommitRequest):
            if key == kind.API_KEY:
                groups.add(kind.decode(frame, version=version, header=True).group_id)
        if key == ProduceRequest.API_KEY and version >= 3:
            topics = ProduceRequest.decode(frame, version=version, header=True).topic_data
            batches = [one.records for topic in topics for one in topic.partition_data]
            records += sum(struct.unpack_from(">i", one, RECORD_COUNT_AT)[0] for one in batches)
    return Totals({one for one in client_ids if "-fetcher-" not in one}, groups, records)


def reported_totals(report: dict) -> Totals:
    omitted = report["omitted"]
    return Totals(
        {name for one in report["clients"] for name in one["clients"]} | set(omitted["clients"]),
        {one["group"] for one in report["groups"]} | set(omitted["groups"]),
        sum(one["count"] * sent["records_at_least"] for one in report["clients"] for sent in one["sent"])
        + omitted["records"],
    )
