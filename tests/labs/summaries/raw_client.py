"""A client that sends single requests, and logs what became of each."""

import socket
import struct
from collections import Counter, defaultdict

from kafka.errors import for_code

from labs.summaries.truth import ClientLog, Topic
from support import schemas
from support.heartbeats import Reader
from support.producers import error_codes
from support.wire import Wire

LONG_MS = 1_800_000


def sized(name: str) -> bytes:
    return struct.pack(">h", len(name)) + name.encode()


def outcome(answer: dict) -> str:
    return next((for_code(code).message for code in error_codes(answer) if code), "succeeded")


class RawClient:
    def __init__(self, node, name: str, group: str = "") -> None:
        self.log = ClientLog(name, group, requests=defaultdict(Counter))
        self.wire = Wire(node)
        self.wire.socket.settimeout(120)
        self.member = {"GenerationIdOrMemberEpoch": -1}

    def send(self, api: str, version: int, **fields) -> None:
        request = schemas.codecs(api, version)[0]
        name = self.log.name.encode()
        frame = struct.pack(">hhih", request.schema["apiKey"], version, 0, len(name)) + name + b"\0"
        frame += request.encode(request.schema, api, fields)
        self.wire.socket.sendall(struct.pack(">i", len(frame)) + frame)
        self.wire.asked.append((api, version))

    def ask(self, api: str, version: int, **fields) -> dict:
        self.send(api, version, **fields)
        response = schemas.codecs(api, version)[1]
        answer = response.decode(response.schema, api, Reader(self.wire.frame()[5:]))
        self.log.requests[api][outcome(answer)] += 1
        return answer

    def join_fields(self, topics: list[str], version: int, session_ms: int) -> dict:
        """The subscription has the fields of version 0. kafka-go calls that version 1."""
        metadata = struct.pack(">hi", version, len(topics)) + b"".join(map(sized, topics)) + struct.pack(">i", -1)
        fields = {"GroupId": self.log.group, "ProtocolType": "consumer", "MemberId": self.member.get("MemberId", "")}
        fields |= {"SessionTimeoutMs": session_ms, "RebalanceTimeoutMs": LONG_MS}
        fields |= {"Protocols": [{"Name": "range", "Metadata": metadata}]}
        if not fields["MemberId"]:  # the first response only has the member id
            fields["MemberId"] = self.ask("JoinGroup", 7, **fields)["MemberId"]
        return fields

    def join(self, topics: list[str], owned: Topic | None = None, version: int = 0, count: int = 1) -> None:
        """As the only member, which takes the first `count` partitions of `owned`."""
        answer = self.ask("JoinGroup", 7, **self.join_fields(topics, version, LONG_MS))
        member = {"MemberId": answer["MemberId"]}
        taken = sized(owned.name) + struct.pack(f">{count + 1}i", count, *range(count)) if owned else b""
        assignment = struct.pack(">hi", 0, bool(owned)) + taken + struct.pack(">i", -1)
        fields = {"GroupId": self.log.group, "ProtocolType": "consumer", "ProtocolName": "range"}
        fields |= {"GenerationId": answer["GenerationId"], "Assignments": [member | {"Assignment": assignment}]}
        assert outcome(self.ask("SyncGroup", 5, **member, **fields)) == "succeeded"
        self.member = member | {"GenerationIdOrMemberEpoch": answer["GenerationId"]}
        self.log.note_join(topics, {owned: set(range(count))} if owned else {})

    def begin_to_join(self, topics: list[str]) -> None:
        self.send("JoinGroup", 7, **self.join_fields(topics, 0, LONG_MS))
        self.log.note_join(topics, None)
        self.log.note_pending("JoinGroup")
        self.log.membership = "joining"

    def shorten_session(self) -> None:
        """It joins again, and needs no later request to arrive in time."""
        fields = self.join_fields(self.log.subscription or [], 0, session_ms=1000)
        assert outcome(self.ask("JoinGroup", 7, **fields)) == "succeeded"
        self.log.joins += 1

    def leave(self, reason: str | None = None) -> None:
        members = [{"MemberId": self.member.pop("MemberId"), "Reason": reason}]
        assert outcome(self.ask("LeaveGroup", 5, GroupId=self.log.group, Members=members)) == "succeeded"
        self.log.membership = f"left {reason or ''}"

    def reconnect(self, node) -> None:
        self.close()
        self.wire, self.log.is_connected = Wire(node), True

    def delete_offset(self, group: str, topic: str, partition: int) -> bool:
        """OffsetDelete has no flexible version."""
        name, group_id, topic_name = map(sized, (self.log.name, group, topic))
        frame = struct.pack(">hhi", 47, 0, 0) + name + group_id + struct.pack(">i", 1) + topic_name
        frame += struct.pack(">ii", 1, partition)
        self.wire.socket.sendall(struct.pack(">i", len(frame)) + frame)
        answer = self.wire.frame()
        return answer[4:6] == answer[-2:] == bytes(2)

    def close(self, is_killed: bool = False) -> None:
        if is_killed:
            self.wire.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.wire.close()
        for outcomes in [*self.log.requests.values(), *self.log.batches.values()]:
            outcomes["abandoned"] += outcomes.pop("pending", 0)
        self.log.is_connected = self.log.is_waiting = False
