"""Schemas as kraftlab 0.4 stored them, and commands as old tutorials have them."""

import json

import pytest
from confluent_kafka import Producer

from support import nodes
from support.consoles import Console
from support.registry import Registry, body_of, proto, refusal
from support.traffic import create_topic
from support.zookeeper import OldBroker, ZooKeeper

# The producer's own text has the map first, so its indexes of A, B and C are 1, 2 and 3.
NESTED = proto("""message O { message A { string a = 1; } message B { int32 b = 1; } message C { int32 c = 1; }
    map<int32, int32> m = 1; }""")


def send(node, topic, value, key=None):
    producer = Producer({"bootstrap.servers": node.bootstrap})
    producer.produce(topic, value, key)
    assert producer.flush(60) == 0


def store_as_0_4(node, body):
    send(node, "_schemas", json.dumps(body | {"id": 7}), '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}')


def tool(name, registry, *words, stdin=""):
    command = [nodes.dist() / "bin" / name, "--property", f"schema.registry.url={registry.url}", *words]
    return nodes.run(command, stdin=stdin, check=True)


@pytest.fixture
def own_registry(node, tmp_path):
    with Registry(node.bootstrap, tmp_path) as registry:
        yield registry


def test_a_client_with_metadata_finds_the_version_that_lost_it(node, own_registry):
    metadata = {"properties": {"owner": "billing"}}
    store_as_0_4(node, body_of('"int"'))
    own_registry.register("new", "true", "JSON")
    assert own_registry.ask("POST", "/subjects/a", body_of('"int"', metadata=metadata))["id"] == 7
    assert "40403" in refusal(own_registry.ask, "POST", "/subjects/new", body_of("true", "JSON", metadata=metadata))


def test_a_nested_message_is_decoded_correctly_or_called_uncertain(node, own_registry):
    store_as_0_4(node, body_of(NESTED, "PROTOBUF"))
    assert own_registry.register("new", NESTED + " message P {}", "PROTOBUF") == 8
    create_topic(node.bootstrap, "nested")
    cases = [
        (7, 1, b"\x0a\x01x", {"a": "x"}),
        (7, 2, b"\x08\x05", {"uncertain message type": {"shop.O.B": {"b": 5}, "shop.O.C": {"c": 5}}}),
        (7, 3, b"\x08\x05", {"c": 5}),
        (8, 2, b"\x08\x05", {"c": 5}),
    ]
    for schema, index, fields, _ in cases:
        send(node, "nested", schema.to_bytes(5) + bytes([4, 0, index * 2]) + fields)
    words = ["--bootstrap-server", node.bootstrap, "--topic=nested", "--partition=0", "--offset=0", "--max-messages=4"]
    read = tool("kafka-protobuf-console-consumer", own_registry, *words)
    assert list(map(json.loads, read.stdout.splitlines())) == [case[-1] for case in cases]
    with Console(bootstrap=node.bootstrap) as console:
        assert b"uncertain message type" in console.ask("GET", "/api/topics/nested/records").body


def test_the_tools_take_old_options(tmp_path):
    with (
        ZooKeeper(tmp_path / "zookeeper") as zookeeper,
        OldBroker(tmp_path / "broker", zookeeper.address, {"broker.id": 0}) as broker,
        Registry(broker.bootstrap, tmp_path) as registry,
    ):
        words = ["--broker-list", broker.bootstrap, "--topic=old", "--property", 'value.schema="int"']
        reader = ["--line-reader", "io.confluent.kafka.formatter.AvroMessageReader"]
        tool("kafka-avro-console-producer", registry, *words, *reader, stdin="5\n")
        words = ["--zookeeper", zookeeper.address, "--whitelist", "ol.*", "--new-consumer", "--from-beginning"]
        read = tool("kafka-avro-console-consumer", registry, *words, "--max-messages=1")
    assert read.stdout == "5\n" and "this command is: bin/kafka-avro-console-consumer --" in read.stderr
