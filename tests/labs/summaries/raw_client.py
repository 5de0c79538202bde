"""A client that sends single requests, and logs what became of each."""

import socket
import struct
from collections import Counter, defaultdict

from kafka.errors import for_code

from labs.summaries.truth import ClientLog
from support import schemas
from support.heartbeats import Reader
from support.producers import error_codes
from support.wire import Wire


def outcome(answer: dict) -> str:
    return next((for_code(code).message for code in error_codes(answer) if code), "succeeded")


class RawClient:
    def __init__(self, node, name: str, group: str = "") -> None:
        self.wire = Wire(node)
        self.wire.socket.settimeout(120)
        self.log = ClientLog(name, group, requests=defaultdict(Counter))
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

    def join(self, topic: str, version: int) -> None:
        """The subscription has the fields of version 0. kafka-go calls that version 1."""
        group = {"GroupId": self.log.group, "ProtocolType": "consumer"}
        named = struct.pack(">ih", 1, len(topic)) + topic.encode()
        protocols = [{"Name": "range", "Metadata": struct.pack(">h", version) + named + struct.pack(">i", -1)}]
        answer = {"MemberId": ""}
        for _ in range(2):  # the first response only has the member id
            timeouts = {"SessionTimeoutMs": 1_800_000, "RebalanceTimeoutMs": 60_000}
            answer = self.ask("JoinGroup", 7, **group, **timeouts, MemberId=answer["MemberId"], Protocols=protocols)
        member = {"MemberId": answer["MemberId"]}
        assignments = [member | {"Assignment": bytes(2) + named + struct.pack(">iii", 1, 0, -1)}]
        generation = {"GenerationId": answer["GenerationId"], "ProtocolName": "range"}
        assert (
            outcome(self.ask("SyncGroup", 5, **group, **member, **generation, Assignments=assignments)) == "succeeded"
        )
        self.member = member | {"GenerationIdOrMemberEpoch": answer["GenerationId"]}
        self.log.subscription = [topic]

    def delete_offset(self, group: str, topic: str, partition: int) -> bool:
        """OffsetDelete has no flexible version."""
        name, group_id, topic_name = (
            struct.pack(">h", len(one)) + one.encode() for one in (self.log.name, group, topic)
        )
        frame = struct.pack(">hhi", 47, 0, 0) + name + group_id + struct.pack(">i", 1) + topic_name
        frame += struct.pack(">ii", 1, partition)
        self.wire.socket.sendall(struct.pack(">i", len(frame)) + frame)
        answer = self.wire.frame()
        return answer[4:6] == answer[-2:] == bytes(2)

    def close(self, is_killed: bool = False) -> None:
        if is_killed:
            self.wire.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.wire.close()
        for outcomes in self.log.requests.values():
            outcomes["abandoned"] += outcomes.pop("pending", 0)
        self.log.is_connected = self.log.is_waiting = False
