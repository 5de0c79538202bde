"""What the console shows of a value encodes back to that value."""

import base64
import io
import json
import random
import shutil
import struct
from datetime import date, datetime, time
from decimal import Decimal

import fastavro
import json_pairs
import pytest
from jsonschema import Draft202012Validator

from support import nodes
from support.consoles import Console
from support.folders import BUILD
from support.registry import Registry, proto, record

RECORDS = "/api/topics/values/records"
TIMES = ["date", "time-millis", "time-micros", "timestamp-millis", "timestamp-nanos", "local-timestamp-micros"]


@pytest.fixture(scope="module")
def services(tmp_path_factory):
    folder = tmp_path_factory.mktemp("codecs")
    with (
        nodes.Kraftlab(folder / "node") as node,
        Registry(node.bootstrap, folder, schema_compatibility_level="NONE") as registry,
        Console(bootstrap=node.bootstrap) as console,
    ):
        nodes.tool("kafka-topics.sh", "--bootstrap-server", node.bootstrap, "--create", "--topic", "values")
        yield registry, console


class Codec:
    def __init__(self, services, schema, kind="AVRO"):
        registry, self.console = services
        schema_id = registry.register("all", schema, kind)
        self.subject, self.prefix = f"s{schema_id}", struct.pack(">bi", 0, schema_id)
        registry.register(self.subject, registry.text(schema_id), kind)

    def send(self, value, query=""):
        offset = self.console.json("POST", RECORDS, {"value": value})["offset"]
        return self.console.ask("GET", f"{RECORDS}/0/{offset}/value{query}").body

    def decode(self, payload):
        return self.send({"base64": base64.b64encode(self.prefix + payload).decode()}, "?decoded").decode()

    def encode(self, text, message=""):
        return self.send({"subject": self.subject, "json": text, "message": message}).removeprefix(self.prefix)

    def error(self, text):
        return self.console.json("POST", RECORDS, {"value": {"subject": self.subject, "json": text}}, 400)["error"]


def avro(schema, value):
    payload = io.BytesIO()
    fastavro.schemaless_writer(payload, schema, value)
    return payload.getvalue()


def decimal(precision, scale):
    return {"type": "bytes", "logicalType": "decimal", "precision": precision, "scale": scale}


def logical(name):
    return {"type": "int" if name in TIMES[:2] else "long", "logicalType": name}


@pytest.mark.parametrize(
    ("kind", "value", "shown"),
    [
        (
            [record(("n", "int"), name=name) for name in ("Paid", "Refunded")],
            ("Refunded", {"n": 1}),
            {"Refunded": {"n": 1}},
        ),
        (["int", {"type": "map", "values": "int"}], {"int": 1}, {"map": {"int": 1}}),
        (decimal(60, 40), Decimal(f"-{'9' * 20}.{'1' * 40}"), f"-{'9' * 20}.{'1' * 40}"),
        (["null", logical("date")], date(2024, 2, 29), "2024-02-29"),
        (logical("time-micros"), time(1, 2, 3, 4), "01:02:03.000004"),
        (logical("timestamp-millis"), -1, "1969-12-31T23:59:59.999Z"),
        (logical("local-timestamp-millis"), datetime(2025, 1, 2, 3), "2025-01-02T03:00:00.000"),
    ],
)
def test_an_avro_value_is_readable_and_unambiguous(kind, value, shown, services):
    schema = record(("v", kind))
    codec, payload = Codec(services, schema), avro(schema, {"v": value})
    assert json.loads(codec.decode(payload)) == {"v": shown}
    assert codec.encode(json.dumps({"v": shown})) == payload


def test_a_value_is_sent_exactly_or_rejected(services):
    for kind, text, reason in [
        (decimal(5, 2), "123456.78", "decimal(5,2)"),
        (decimal(5, 2), '"1.234"', "decimal(5,2)"),
        (logical("date"), '"2023-02-29"', "1970-01-01"),
        (logical("timestamp-nanos"), '"2300-01-01T00:00:00Z"', "timestamp-nanos"),
        ('"float"', "1e300", "float"),
    ]:
        assert reason in Codec(services, kind).error(text)
    money = Codec(services, decimal(30, 2))
    assert money.decode(money.encode("12345678901234567890.1")) == '"12345678901234567890.10"'
    assert Codec(services, logical("timestamp-millis")).encode('"1970-01-01T00:00:02Z"') == avro("long", 2000)


def random_leaf(chance, kind, name):
    if kind in ("int", "long"):
        schema = chance.choice([kind, *(logical(one) for one in TIMES if logical(one)["type"] == kind)])
        limit = 2 ** chance.choice([3, 20, 31] if kind == "int" else [3, 40, 63])
        return schema, avro(kind, chance.randrange(-limit, limit))
    if kind in ("bytes", "fixed"):
        raw = bytes([chance.randint(1, 254)]) + chance.randbytes(chance.randrange(30))
        schema = chance.choice([{}, decimal(80, chance.randrange(50))]) | {"type": kind}
        return (schema, avro(kind, raw)) if kind == "bytes" else (schema | {"name": name, "size": len(raw)}, raw)
    if kind == "enum":
        return {"type": kind, "name": name, "symbols": ["A", "NaN"]}, avro("int", chance.randrange(2))
    values = {"null": [None], "boolean": [True, False], "string": ["A", "NaN", "1.5", "2020-01-01", 'é"\n']}
    floats = [1, -0.0, 1e-45, chance.random(), float("nan"), float("-inf")]
    return kind, avro(kind, chance.choice(values.get(kind, floats)))


def random_avro(chance, kind, depth):
    """A schema and a payload. The payload is put together here, because fastavro would choose a union's branch."""
    kinds = "null boolean int long float double string bytes fixed fixed enum".split()
    kinds += ["record", "record", "map", "array"] * (depth < 3)
    name, key = f"N{chance.getrandbits(40)}", chance.choice(["a", "int", "map", "null"])
    if kind == "union":
        branches = [random_avro(chance, one, depth + 1) for one in chance.sample(kinds, chance.randint(1, 6))]
        index = chance.randrange(len(branches))
        return [schema for schema, _ in branches], avro("int", index) + branches[index][1]
    if kind not in ("record", "map", "array"):
        return random_leaf(chance, kind, name)
    schema, payload = random_avro(chance, "union", depth + 1)
    if kind == "record":
        return record((key, schema), name=name), payload
    if kind == "map":
        return {"type": kind, "values": schema}, b"\2" + avro("string", key) + payload + b"\0"
    return {"type": kind, "items": schema}, b"\4" + 2 * payload + b"\0"


def test_seeded_avro_values_survive_decoding_and_encoding(services):
    for seed in range(30):
        chance = random.Random(seed)
        fields = [random_avro(chance, "union", 0) for _ in range(30)]
        codec = Codec(services, record(*((f"f{at}", schema) for at, (schema, _) in enumerate(fields))))
        payload = b"".join(payload for _, payload in fields)
        assert codec.encode(codec.decode(payload)) == payload, f"seed {seed}"


def test_seeded_nested_protobuf_messages_survive_decoding_and_encoding(services):
    for seed in range(12):
        chance = random.Random(seed)
        parts = [f"map<string, bool> m{number} = {number};" for number in (1, 2)]
        parts += [f"message {name} {{ sint64 {name.lower()} = 1; }}" for name in "ABC"]
        wanted, number = parts[3], chance.randrange(-(2**63), 2**63)
        chance.shuffle(parts)
        codec = Codec(services, proto(f"message Outer {{ {' '.join(parts)} }}"), "PROTOBUF")
        payload = bytes([4, 0, 2 * parts.index(wanted), 8]) + avro("long", number)  # the indexes, and the field's tag
        shown = codec.decode(payload)
        assert (json.loads(shown), codec.encode(shown, "Outer.B")) == ({"b": str(number)}, payload), f"seed {seed}"


def test_an_unset_proto2_field_stays_unset(services):
    codec = Codec(services, "message A { optional int32 a = 1; optional int32 b = 2 [default = 5]; }", "PROTOBUF")
    assert codec.encode(codec.decode(b"\0\x08\0")) == b"\0\x08\0"


def test_json_is_sent_only_if_jsonschema_accepts_it(services):
    for seed in range(40):
        chance = random.Random(seed)
        schema, _ = json_pairs.pair(chance)
        codec, validator = Codec(services, schema, "JSON"), Draft202012Validator(schema)
        documents = json_pairs.SCALARS + [json_pairs.document(chance) for _ in range(40)]
        by_error = {next((error.validator for error in validator.iter_errors(one)), "none"): one for one in documents}
        for error, document in by_error.items():
            if error == "none":
                assert json.loads(codec.encode(json.dumps(document))) == document, f"seed {seed}"
            else:
                assert "#" in codec.error(json.dumps(document)), f"seed {seed}"


def test_lab_01_waits_for_no_schema_format():
    commands = nodes.run(["ninja", "-C", BUILD, "-t", "commands", "first-lab"], check=True).stdout
    assert "kraftlab_schema_store.dir" in commands
    assert not [name for name in ("_schemas", "_registry", "_schema_tools") if f"kraftlab{name}.dir" in commands]


def test_a_running_console_gets_its_codecs_when_they_are_built(services, tmp_path, monkeypatch):
    (registry, usual), built, libs = services, nodes.dist() / "libs", tmp_path / "libs"
    shutil.copytree(nodes.dist(), tmp_path, ignore=shutil.ignore_patterns("logs", "*-registry"), dirs_exist_ok=True)
    monkeypatch.setenv("KRAFTLAB_DIST", str(tmp_path))
    with Console(bootstrap=usual.bootstrap) as console:
        codec = Codec((registry, console), '"int"')
        assert "not built yet" in codec.decode(b"\2")
        shutil.copy(built / "kraftlab-registry", libs)
        assert codec.decode(b"\2") == "1"
