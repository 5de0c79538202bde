"""The message schemas in Apache Kafka's jars, and requests that are encoded by them: for the newer APIs, which
no Python client has. Only flexible versions, and no tagged fields in requests.

    ask(wire, "ShareGroupDescribe", 1, GroupIds=["g"])["Groups"][0]["GroupState"]
"""

import functools
import json
import pathlib
import re
import struct
import uuid
import zipfile

from support import nodes
from support.heartbeats import Reader, array, length, text

EVER = 32767
JARS = ["clients", "metadata", "group-coordinator", "transaction-coordinator", "share-coordinator"]
NOT_MESSAGES = {
    "RequestHeader", "ResponseHeader",  # protocol/frame.h reads and writes them by hand
    "ControlRecordTypeSchema",  # two numbers, see protocol/control_records.h
    "AbortedTxn",  # four numbers, an entry of the transaction index
}
NUMBERS = {"bool": "?", "int8": "b", "int16": "h", "int32": "i", "int64": "q", "float64": "d"}


@functools.cache
def official_schemas(libs):
    found = {}
    for jar in JARS:
        path = next(pathlib.Path(libs).glob(f"kafka-{jar}-4.4.0.jar"))
        with zipfile.ZipFile(path) as archive:
            for name in archive.namelist():
                if re.fullmatch(r"common/(message|metadata)/\w+\.json", name):
                    text = archive.read(name).decode()
                    schema = json.loads(re.sub(r"(?m)^\s*//.*$", "", text))
                    if "fields" in schema and schema["name"] not in NOT_MESSAGES:
                        found[schema["name"]] = schema
    return found


@functools.cache
def versions(text):
    """"2+" -> (2, EVER), "1-3" -> (1, 3), "none" -> None."""
    if text in (None, "none"):
        return None
    if text.endswith("+"):
        return int(text[:-1]), EVER
    low, _, high = text.partition("-")
    return int(low), int(high or low)


@functools.cache
class Codec:
    def __init__(self, name, version):
        self.schema, self.version = official_schemas(nodes.libs())[name], version
        self.untagged = {}  # by kind
        self.common = {one["name"]: one["fields"] for one in self.schema.get("commonStructs", [])}

    def holds(self, span):
        return versions(span) is not None and versions(span)[0] <= self.version <= versions(span)[1]

    def fields(self, field, kind):
        if kind not in self.untagged:
            self.untagged[kind] = [one for one in field.get("fields") or self.common[kind]
                                   if "tag" not in one and self.holds(one["versions"])]
        return self.untagged[kind]

    def encode(self, field, kind, value):
        """A field that is left out is null if it may be, else empty or 0."""
        nullable = self.holds(field.get("nullableVersions"))
        if kind.startswith("[]"):
            return array(value if nullable else value or [], lambda item: self.encode(field, kind[2:], item))
        if kind in NUMBERS:
            return struct.pack(">" + NUMBERS[kind], value or 0)
        if kind == "string":
            return text(value if nullable else value or "")
        if kind == "uuid":
            return value.bytes
        if kind in ("records", "bytes"):
            return length(len(value)) + value
        fields = self.fields(field, kind)
        assert set(value) <= {one["name"] for one in fields}, f"{kind} does not have all of {list(value)}"
        return b"".join(self.encode(one, one["type"], value.get(one["name"])) for one in fields) + b"\0"

    def decode(self, field, kind, reader):
        if kind.startswith("[]"):
            return [self.decode(field, kind[2:], reader) for _ in range(reader.count())]
        if kind in NUMBERS:
            return reader.take(NUMBERS[kind])
        if kind == "string":
            return reader.text()
        if kind == "uuid":
            return uuid.UUID(bytes=reader.take("16s"))
        if kind in ("records", "bytes"):
            return reader.take(f"{max(reader.count(), 0)}s")
        if kind == field["type"] and self.holds(field.get("nullableVersions")) and reader.take("b") < 0:
            return None
        value = {one["name"]: self.decode(one, one["type"], reader) for one in self.fields(field, kind)}
        for _ in range(reader.take("B")):
            tag, _size = reader.take("B"), reader.count()
            [one] = [one for one in field.get("fields") or self.common[kind] if one.get("tag") == tag]
            value[one["name"]] = self.decode(one, one["type"], reader)
        return value


@functools.cache
def codecs(api, version):
    return Codec(api + "Request", version), Codec(api + "Response", version)


def ask(wire, api, version, **fields):
    request, response = codecs(api, version)
    body = wire.ask_bytes(request.schema["apiKey"], version, request.encode(request.schema, api, fields))
    return response.decode(response.schema, api, Reader(body))
