"""The console producers and consumers with schemas, and the scripts that start and stop the registry."""

import json
import shutil
import socket
import subprocess

import pytest
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext

from support import nodes
from support.clusters import wait_until
from support.registry import proto, record

ORDER = json.dumps(record(("id", "long"), ("note", ["null", "string"]), name="shop.Order"))
LINES = '{"id":1,"note":{"string":"é"}}\n{"id":2,"note":null}\n'
KAFKA = "org.apache.kafka.common.serialization"


class Tools:
    def __init__(self, bootstrap, url, topic):
        self.topic, self.format = topic, "avro"
        self.options = ["--bootstrap-server", bootstrap, "--topic", topic, "--property", f"schema.registry.url={url}"]

    def run(self, role, options, properties, lines=""):
        given = [f"--property={name.replace('_', '.')}={value}" for name, value in properties.items()]
        program = nodes.dist() / f"bin/kafka-{self.format}-console-{role}"
        return nodes.run([program, *self.options, *options, *given], stdin=lines)

    def produce(self, lines, **properties):
        """Returns its errors."""
        ended = self.run("producer", [], properties, lines)
        assert ended.stdout == "" and ended.returncode == bool(ended.stderr), ended.stderr
        return ended.stderr

    def consume(self, count, *options, **properties):
        options = ["--partition=0", "--from-beginning", f"--max-messages={count}", *options]
        return self.run("consumer", options, properties)


@pytest.fixture
def tools(registry, shared_node, tmp_path):
    topic = f"t-{tmp_path.name}"
    nodes.tool("kafka-topics.sh", "--bootstrap-server", shared_node.bootstrap, "--create", "--topic", topic)
    return Tools(shared_node.bootstrap, registry.url, topic)


@pytest.mark.parametrize(
    ("kind", "schema", "lines"),
    [
        ("avro", ORDER, LINES),
        ("protobuf", proto("message A { int32 id = 1; string my_note = 2; }"), '{"id":1,"myNote":"a"}\n' * 2),
        ("json-schema", '{"properties": {"id": {"type": "number"}}}', '{"id":1.10}\n{}\n'),
    ],
)
def test_lines_come_back_up_to_the_first_that_does_not_fit(kind, schema, lines, tools, registry):
    tools.format = kind
    assert "the value on line 3 does not fit" in tools.produce(lines + '{"id":"x"}\n', value_schema=schema)
    read = tools.consume(2)
    assert (read.stdout, read.stderr) == (lines, "Processed a total of 2 messages\n")
    assert registry.ask("GET", "/subjects") == [f"{tools.topic}-value"]


def test_confluents_deserializer_reads_keys_and_references(tools, registry, shared_node, tmp_path):
    registry.register("shop%2Forder", ORDER)
    file = tmp_path / "paid.avsc"
    file.write_text(json.dumps(record(("order", "shop.Order"), name="Paid")))
    references = json.dumps([{"name": "shop.Order", "subject": "shop/order", "version": 1}])
    value = '{"order":{"id":2,"note":null}}'
    keys = {"parse_key": True, "key_separator": "|", "key_schema": '"int"', "null_marker": "-"}
    assert tools.produce(f"7|{value}\n8|-\n", value_schema_file=file, value_refs=references, **keys) == ""
    read = tools.consume(2, print_key=True, print_schema_ids=True, schema_id_separator="#")
    assert read.stdout == f"7#2\t{value}#3\n8#2\tnull\n"
    consumer = Consumer({"bootstrap.servers": shared_node.bootstrap, "group.id": "unused"})
    consumer.assign([TopicPartition(tools.topic, 0, 0)])
    message = consumer.poll(30)
    consumer.close()
    decode = AvroDeserializer(SchemaRegistryClient({"url": registry.url}))
    context = SerializationContext(tools.topic, MessageField.VALUE)
    assert [decode(part, context) for part in (message.key(), message.value())] == [7, json.loads(value)]


def test_a_key_without_a_schema_needs_its_deserializer(tools):
    assert (
        tools.produce("-5\t1\n", parse_key=True, key_serializer=f"{KAFKA}.LongSerializer", value_schema='"int"') == ""
    )
    assert tools.consume(1).stdout == "1\n"
    assert tools.consume(1, f"--key-deserializer={KAFKA}.LongDeserializer", print_key=True).stdout == "-5\t1\n"
    failed = tools.consume(1, print_key=True)
    assert failed.returncode == 1 and "Add --key-deserializer" in failed.stderr


def test_the_producer_finds_a_registered_schema(tools, registry):
    assert "40401" in tools.produce(LINES, value_schema=ORDER, auto_register=False)
    registry.register(f"{tools.topic}-value", ORDER)
    for properties in (
        {"value_schema_id": 1},
        {"use_latest_version": True},
        {"value_schema": ORDER, "auto_register": False},
        {"value_schema": ORDER, "value_subject_name_strategy": "RecordNameStrategy"},
    ):
        assert tools.produce(LINES, **properties) == ""
    assert tools.consume(8).stdout == LINES * 4
    assert "shop.Order" in registry.ask("GET", "/subjects")


def test_a_producer_that_cannot_start_says_why(tools, registry):
    registry.register(f"{tools.topic}-value", "true", "JSON")
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        down = f"http://127.0.0.1:{deaf.getsockname()[1]}"
        for properties, reason in [
            ({}, "value.schema=TEXT"),
            ({"value_schema": "{"}, "Invalid schema"),
            ({"value_schema": ORDER}, "incompatible"),
            ({"value_schema_file": "missing.avsc"}, "missing.avsc does not exist"),
            ({"value_schema_id": 1, "schema_registry_url": f"{down},{registry.url}/"}, "is JSON, not AVRO"),
            ({"value_schema_id": 1, "schema_registry_url": down}, "Connection refused. Start it"),
            ({"value_schema_id": 1, "schema_registry_url": "no address"}, "must be like http://"),
        ]:
            assert reason in tools.produce("", **properties)


def test_a_daemon_is_stopped_only_by_the_script_of_its_tree(registry, tools, tmp_path, monkeypatch):
    tree = shutil.copytree(nodes.dist(), tmp_path / "a tree", ignore=shutil.ignore_patterns("logs", "*-server"))
    stop = [tree / "bin/schema-registry-stop"]
    monkeypatch.delenv("LOG_DIR", raising=False)
    nodes.run([tree / "bin/schema-registry-start", "-daemon", *registry.command[1:]], check=True)
    try:
        wait_until(lambda: "Server started" in (tree / "logs/schema-registry.log").read_text(), "it starts")
    finally:
        nodes.run(stop, check=True)
    wait_until(lambda: nodes.run(stop).stderr == "No schema registry to stop\n", "it exits")
    producer = [tree / "bin/kafka-avro-console-producer", *tools.options, '--property=value.schema="int"']
    with subprocess.Popen(producer, stdin=subprocess.PIPE):
        wait_until(lambda: registry.ask("GET", "/subjects"), "the producer has registered its schema")
        assert nodes.run(stop).returncode == 1
