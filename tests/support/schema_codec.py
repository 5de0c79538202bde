"""Any request in any version, by the official schemas in Apache Kafka's jar. Messages are dictionaries.

Unlike kafka-python's classes, these include the requests that only nodes send. Tagged fields are left out.
"""

import io
import json
import re
import socket
import struct
import zipfile

NUMBERS = {"int8": ">b", "int16": ">h", "uint16": ">H", "int32": ">i", "int64": ">q", "float64": ">d", "bool": ">?"}
TEXTS = {"string": ">h", "bytes": ">i", "records": ">i"}


def load(libs):
    """The schemas of requests and responses, by their names."""
    [jar] = libs.glob("kafka-clients-*.jar")
    with zipfile.ZipFile(jar) as files:
        texts = [files.read(name).decode() for name in files.namelist() if re.search(r"message/.*\.json$", name)]
    schemas = [json.loads(re.sub(r"(?m)^\s*//.*$", "", text), strict=False) for text in texts]
    return {schema["name"]: schema for schema in schemas}


def within(versions, version):
    if versions == "none":
        return False
    first, _, last = versions.rstrip("+").partition("-")
    return int(first) <= version and (versions.endswith("+") or version <= int(last or first))


def varint(number):
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def read_varint(stream):
    [byte] = stream.read(1)
    return byte if byte < 0x80 else byte & 0x7F | read_varint(stream) << 7


class Codec:
    def __init__(self, schema, version):
        self.schema, self.version = schema, version
        self.flexible = within(schema["flexibleVersions"], version)
        self.common = {one["name"]: one for one in schema.get("commonStructs", [])}

    def fields(self, owner):
        listed = owner.get("fields") or self.common[owner["type"].lstrip("[]")]["fields"]
        return [field for field in listed if within(field["versions"], self.version) and "tag" not in field]

    def length(self, size, layout):
        return varint(size + 1) if self.flexible else struct.pack(layout, size)

    def encode(self, owner, value_of):
        """`value_of(field)` gives a value; for a structure, or a list of one, it is again such a function."""
        values = [self.encode_value(field, field["type"], value_of(field)) for field in self.fields(owner)]
        return b"".join(values) + b"\0" * self.flexible

    def encode_value(self, field, kind, value):
        if kind in NUMBERS:
            return struct.pack(NUMBERS[kind], value)
        if kind == "uuid":
            return value
        if value is None:
            return self.length(-1, TEXTS.get(kind, ">i")) if kind in TEXTS or kind.startswith("[]") else b"\xff"
        if kind in TEXTS:
            data = value.encode() if kind == "string" else value
            return self.length(len(data), TEXTS[kind]) + data
        if kind.startswith("[]"):
            return self.length(len(value), ">i") + b"".join(self.encode_value(field, kind[2:], one) for one in value)
        return b"\1" * self.is_nullable_structure(field) + self.encode(field, value)

    def is_nullable_structure(self, field):
        return not field["type"].startswith("[]") and within(field.get("nullableVersions", "none"), self.version)

    def decode(self, owner, stream):
        values = {field["name"]: self.decode_value(field, field["type"], stream) for field in self.fields(owner)}
        for _ in range(read_varint(stream) if self.flexible else 0):
            read_varint(stream)
            stream.read(read_varint(stream))
        return values

    def decode_value(self, field, kind, stream):
        def number(layout):
            return struct.unpack(layout, stream.read(struct.calcsize(layout)))[0]

        if kind in NUMBERS:
            return number(NUMBERS[kind])
        if kind == "uuid":
            return stream.read(16)
        if kind not in TEXTS and not kind.startswith("[]"):
            return None if self.is_nullable_structure(field) and number(">b") < 0 else self.decode(field, stream)
        size = read_varint(stream) - 1 if self.flexible else number(TEXTS.get(kind, ">i"))
        if size < 0:
            return None
        if kind in TEXTS:
            return stream.read(size).decode() if kind == "string" else stream.read(size)
        return [self.decode_value(field, kind[2:], stream) for _ in range(size)]


class Connection:
    def __init__(self, schemas, port):
        self.schemas = schemas
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.file = self.socket.makefile("rb")

    def frame(self, api, version, value_of):
        codec = Codec(self.schemas[f"{api}Request"], version)
        header = struct.pack(">hhih", codec.schema["apiKey"], version, 1, 4) + b"test" + b"\0" * codec.flexible
        return header + codec.encode(codec.schema, value_of)

    def ask(self, api, version, value_of):
        """The answer; None if the node closed the connection instead."""
        frame = self.frame(api, version, value_of)
        self.socket.sendall(struct.pack(">i", len(frame)) + frame)
        size = self.file.read(4)
        return self.parse(api, version, self.file.read(struct.unpack(">i", size)[0])) if size else None

    def parse(self, api, version, frame):
        codec = Codec(self.schemas[f"{api}Response"], version)
        header_bytes = 4 + (codec.flexible and api != "ApiVersions")
        return codec.decode(codec.schema, io.BytesIO(frame[header_bytes:]))

    def close(self):
        self.file.close()
        self.socket.close()
