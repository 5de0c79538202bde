"""The serializers of four clients read each other's records, and the console reads and writes them, too.

A client in js/ or go/ is called with the registry's URL, the format and the schema's text. It prints the order of
its input as hexadecimal bytes (`write`), or the orders of the input's lines (`read`), as JSON.
"""

import json
import shutil
from pathlib import Path

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, text_format

from support import nodes
from support.consoles import Console
from support.folders import ROOT
from support.registry import Registry, record

HERE = Path(__file__).parent
ORDER = {"customer": "Женя", "amount": -599, "items": ["tea", "jam"]}
AVRO = json.dumps(record(("customer", "string"), ("amount", "int"), ("items", {"type": "array", "items": "string"})))
PROTO = """syntax = "proto3"; package shop;
message Order { string customer = 1; int32 amount = 2; repeated string items = 3; } enum State { NEW = 0; }"""
DESCRIPTOR = """name: "order.proto" package: "shop" syntax: "proto3"
enum_type { name: "State" value { name: "NEW" number: 0 } }
message_type { name: "Order"
  field { name: "customer" number: 1 type: TYPE_STRING label: LABEL_OPTIONAL json_name: "customer" }
  field { name: "amount" number: 2 type: TYPE_INT32 label: LABEL_OPTIONAL json_name: "amount" }
  field { name: "items" number: 3 type: TYPE_STRING label: LABEL_REPEATED json_name: "items" } }"""


class PythonClient:
    def __init__(self, url, kind, topic, schema=AVRO):
        self.kind, self.context = kind, SerializationContext(topic, MessageField.VALUE)
        client = SchemaRegistryClient({"url": url})
        pool = descriptor_pool.DescriptorPool()
        pool.Add(text_format.Parse(DESCRIPTOR, descriptor_pb2.FileDescriptorProto()))
        self.message = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))
        if kind == "AVRO":
            self.writer, self.reader = AvroSerializer(client, schema), AvroDeserializer(client)
        else:
            self.writer = ProtobufSerializer(self.message, client)
            self.reader = ProtobufDeserializer(self.message, schema_registry_client=client)

    def write(self, order):
        return self.writer(order if self.kind == "AVRO" else self.message(**order), self.context)

    def read(self, values):
        orders = [self.reader(value, self.context) for value in values]
        return orders if self.kind == "AVRO" else [json_format.MessageToDict(order) for order in orders]


class OtherClient:
    def __init__(self, command, url, kind, topic):
        self.command = [*command, url, kind, topic, AVRO if kind == "AVRO" else PROTO]

    def run(self, step, text):
        ended = nodes.run([*self.command, step], stdin=text)
        assert ended.returncode == 0, ended.stderr
        return ended.stdout

    def write(self, order):
        return bytes.fromhex(self.run("write", json.dumps(order)))

    def read(self, values):
        return json.loads(self.run("read", "\n".join(value.hex() for value in values)))


@pytest.fixture(scope="module")
def registry(shared_node, tmp_path_factory):
    with Registry(shared_node.bootstrap, tmp_path_factory.mktemp("registry")) as started:
        yield started


@pytest.fixture(scope="module")
def console(shared_node):
    with Console(bootstrap=shared_node.bootstrap) as started:
        yield started


@pytest.fixture(scope="module")
def other_clients(tmp_path_factory):
    folder, program = ROOT / ".lab/peers/schema-clients", tmp_path_factory.mktemp("go") / "franz-go"
    script = 'source "$0" && install_node_packages "$1" "$2"'
    nodes.run(["bash", "-c", script, ROOT / "tests/support/install.sh", HERE / "js", folder], timeout=900, check=True)
    nodes.run(["go", "-C", HERE / "go", "build", "-buildvcs=false", "-o", program], timeout=900, check=True)
    in_js = shutil.copy(HERE / "js/serde.js", folder)
    return [["node", in_js, "confluent"], ["node", in_js, "kafkajs"], [program]]


def through_kafka(node, topic, values):
    """Adds these, and returns all values of the topic."""
    producer = Producer({"bootstrap.servers": node.bootstrap})
    for value in values:
        producer.produce(topic, value)
    assert producer.flush(30) == 0
    consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "unused", "fetch.wait.max.ms": 10})
    consumer.assign([TopicPartition(topic, 0, 0)])
    stored = consumer.consume(consumer.get_watermark_offsets(TopicPartition(topic, 0))[1], 30)
    consumer.close()
    return [message.value() for message in stored]


@pytest.mark.long
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("kind", ["AVRO", "PROTOBUF"])
def test_four_clients_read_each_others_records(kind, other_clients, registry, shared_node):
    clients = [PythonClient(registry.url, kind, kind)]
    clients += [OtherClient(command, registry.url, kind, kind) for command in other_clients]
    orders = [ORDER | {"amount": number + 1} for number in range(len(clients))]
    values = [one.write(order) for one, order in zip(clients, orders, strict=True)]
    if kind == "PROTOBUF":  # KafkaJS writes no message index, without which the others cannot read it
        assert clients[2].read(values[2:3]) == [orders.pop(2)]
        del values[2]
    values = through_kafka(shared_node, kind, values)
    assert [client.read(values) for client in clients] == [orders] * len(clients)
    assert registry.ask("GET", f"/subjects/{kind}-value/versions") == [1]


@pytest.mark.parametrize("kind", ["AVRO", "PROTOBUF"])
def test_the_console_shows_searches_and_sends_what_a_serializer_does(kind, console, registry, shared_node):
    topic = f"shown-{kind}"
    python, path = PythonClient(registry.url, kind, topic), f"/api/topics/{topic}/records"
    value = python.write(ORDER)
    through_kafka(shared_node, topic, [value, value[:-2], b"\0\0\0\1\0 an unknown id"])
    sent = {"subject": f"{topic}-value", "json": json.dumps(ORDER | {"amount": 7})}
    console.json("POST", path, {"key": sent, "value": sent})
    assert python.read(through_kafka(shared_node, topic, [])[3:]) == [ORDER | {"amount": 7}]
    own, unknown, cut, first = console.json("GET", path)["records"]
    assert json.loads(first["value"]["decoded"]["text"]) == ORDER and own["key"] == own["value"]
    assert first["value"]["schema"]["subject"] == f"{topic}-value"
    assert "error" in cut["value"]["schema"] and "schema" not in unknown["value"]
    assert json.loads(console.ask("GET", f"{path}/0/0/value?decoded").body) == ORDER
    if kind == "PROTOBUF":
        through_kafka(shared_node, "without-index", [value[:5] + value[6:]])
        assert json.loads(console.ask("GET", "/api/topics/without-index/records/0/0/value?decoded").body) == ORDER
    for search in ("path=amount&equals=-599", "contains=-599"):
        assert [found["offset"] for found in console.json("GET", f"{path}?{search}")["records"]] == [0]
    assert (
        "amount"
        in console.json("POST", path, {"value": sent | {"json": '{"customer": "", "amount": "x"}'}}, 400)["error"]
    )


def test_the_console_writes_and_reads_each_avro_type_as_fastavro_does(console, registry, shared_node):
    decimal = {"type": "bytes", "logicalType": "decimal", "precision": 20, "scale": 2}
    values = [
        ("long", -(2**63)),
        ("float", 0.5),
        ("double", 1e300),
        ("boolean", True),
        (["null", "Order"], None),
        (["int", "string", record(("x", "int"), name="In")], {"x": 1}),
        ({"type": "map", "values": {"type": "array", "items": "null"}}, {"k": [None, None]}),
        ({"type": "enum", "name": "E", "symbols": ["A", "B"]}, "B"),
        ({"type": "fixed", "name": "F", "size": 2}, "\0ÿ"),
        (decimal, "-1.29"),
        (decimal, "1.28"),
        (decimal | {"type": "fixed", "name": "D", "size": 9}, "-0.05"),
    ]
    schema = record(*((f"f{at}", kind) for at, (kind, _) in enumerate(values)), ("left_out", "string", "usual"))
    order = {f"f{at}": value for at, (_, value) in enumerate(values)}
    registry.register("types-value", schema)
    through_kafka(shared_node, "types", [b""])
    console.json("POST", "/api/topics/types/records", {"value": {"subject": "types-value", "json": json.dumps(order)}})
    python = PythonClient(registry.url, "AVRO", "types", json.dumps(schema))
    [read] = python.read(through_kafka(shared_node, "types", [])[1:])
    as_json = json.dumps(read, default=lambda odd: odd.decode("latin-1") if isinstance(odd, bytes) else str(odd))
    assert json.loads(as_json) == order | {"left_out": "usual"}
    through_kafka(shared_node, "types", [python.write(read)])
    shown = console.json("GET", "/api/topics/types/records")["records"][0]["value"]["decoded"]["text"]
    assert json.loads(shown) == json.loads(as_json)
