"""The labs' advice to send a rejected record again, with each client that the labs know."""

import asyncio
import os
import subprocess

import aiokafka
import confluent_kafka
import kafka
import pytest

from support.folders import ROOT
from support.grading import skip_without
from support.nodes import Kraftlab
from support.traffic import create_topic

LETTERS = [b"a", b"b", b"c"]
ATTEMPTS = 10
CPP = """#include "setup.h"
struct Report : RdKafka::DeliveryReportCb {
  void dr_cb(RdKafka::Message& message) override { error = message.err(); }
  RdKafka::ErrorCode error;
} report;
int main(int, char** words) {
  auto settings = configuration();
  set(*settings, "bootstrap.servers", words[1]);
  set(*settings, "enable.idempotence", words[2]);
  set(*settings, "dr_cb", &report);
  auto producer = create<RdKafka::Producer>(*settings);
  for (char letter : {'a', 'b', 'c'}) {
    for (int attempt = 0; attempt < 10 && (attempt == 0 || report.error); ++attempt) {
      check(producer->produce("letters", 0, RdKafka::Producer::RK_MSG_COPY, &letter, 1, nullptr, 0, 0, nullptr));
      check(producer->flush(-1));
    }
  }
}"""
both_settings = pytest.mark.parametrize("idempotent", [False, True])


@pytest.fixture
def bootstrap(tmp_path):
    """A broker that rejects the second write five times, as the labs do."""
    fault = "error POLICY_VIOLATION Produce of letters at request 2 times 5"
    with Kraftlab(tmp_path, {"kraftlab.evidence.path": str(tmp_path / "evidence"), "kraftlab.faults": fault}) as node:
        create_topic(node.bootstrap, "letters")
        yield node.bootstrap


def stored(bootstrap):
    consumer = confluent_kafka.Consumer({"bootstrap.servers": bootstrap, "group.id": "g", "enable.partition.eof": True})
    consumer.assign([confluent_kafka.TopicPartition("letters", 0, 0)])
    values = []
    while (message := consumer.poll()).error() is None:
        values.append(message.value())
    consumer.close()
    return values


def write_letters(send):
    """Returns the number of attempts."""
    return sum(next((n for n in range(1, ATTEMPTS) if send(letter)), ATTEMPTS) for letter in LETTERS)


@both_settings
def test_confluent_kafka_can_use_the_same_producer(bootstrap, idempotent):
    producer = confluent_kafka.Producer({"bootstrap.servers": bootstrap, "enable.idempotence": idempotent})

    def send(letter):
        errors = []
        producer.produce("letters", letter, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        return errors[0] is None

    assert (write_letters(send), stored(bootstrap)) == (8, LETTERS)


@pytest.mark.parametrize(
    ("settings", "replaces", "expected"),
    [({}, False, [b"a"]), ({}, True, LETTERS), ({"enable_idempotence": False}, False, LETTERS)],
)
def test_kafka_python_needs_a_new_producer_by_default(bootstrap, settings, replaces, expected):
    producers = [kafka.KafkaProducer(bootstrap_servers=bootstrap, **settings)]

    def send(letter):
        try:
            return producers[-1].send("letters", letter).get(30)
        except kafka.errors.KafkaError:
            if replaces:
                producers[-1].close()
                producers.append(kafka.KafkaProducer(bootstrap_servers=bootstrap, **settings))
            return False

    write_letters(send)
    producers[-1].close()
    assert stored(bootstrap) == expected


@pytest.mark.parametrize(
    ("settings", "replaces", "expected"),
    [
        ({}, False, LETTERS),
        ({"enable_idempotence": True}, False, [b"a"]),
        ({"enable_idempotence": True}, True, LETTERS),
    ],
)
def test_aiokafka_needs_a_new_producer_if_it_is_idempotent(bootstrap, settings, replaces, expected):
    async def started():
        producer = aiokafka.AIOKafkaProducer(bootstrap_servers=bootstrap, **settings)
        await producer.start()
        return producer

    def send(letter):
        try:
            return runner.run(producers[-1].send_and_wait("letters", letter))
        except aiokafka.errors.KafkaError:
            if replaces:
                runner.run(producers[-1].stop())
                producers.append(runner.run(started()))
            return False

    with asyncio.Runner() as runner:
        producers = [runner.run(started())]
        write_letters(send)
        runner.run(producers[-1].stop())
    assert stored(bootstrap) == expected


@pytest.mark.parametrize(("first", "later"), [(0, "OutOfOrderSequenceNumber"), (1, "stored")])
def test_aiokafka_fails_only_on_a_partition_that_it_has_written_to(tmp_path, first, later):
    """The second write is rejected. It goes to partition 0, and the first write to the partition `first`."""

    async def results(bootstrap):
        async with aiokafka.AIOKafkaProducer(bootstrap_servers=bootstrap, enable_idempotence=True) as producer:
            for partition in (first, 0, 0, 1):
                try:
                    await producer.send_and_wait("letters", b"a", partition=partition)
                    yield "stored"
                except aiokafka.errors.KafkaError as error:
                    yield type(error).__name__

    async def collected(bootstrap):
        return [result async for result in results(bootstrap)]

    fault = "error POLICY_VIOLATION Produce of letters at request 2"
    with Kraftlab(tmp_path, {"kraftlab.evidence.path": str(tmp_path / "evidence"), "kraftlab.faults": fault}) as node:
        create_topic(node.bootstrap, "letters", 2)
        assert asyncio.run(collected(node.bootstrap)) == ["stored", "PolicyViolationError", later, "stored"]


@both_settings
def test_java_can_use_the_same_producer(bootstrap, idempotent, java_tools):
    java_tools.check(java_tools.program("clients/resend/Resend.java"), bootstrap, str(idempotent).lower(), timeout=120)
    assert stored(bootstrap) == LETTERS


def run_compiled(compiler, source, cache, *words):
    variables = dict(os.environ, LAB_CACHE=str(cache))
    command = [ROOT / "labs/runtime/bin" / compiler, source.name]
    program = subprocess.check_output(command, cwd=source.parent, env=variables, text=True)
    subprocess.run([program.strip(), *words], check=True)


@both_settings
def test_franz_go_can_use_the_same_client(bootstrap, idempotent, compiled):
    skip_without("go")
    run_compiled("lab-go", ROOT / "tests/clients/resend/main.go", compiled, bootstrap, str(idempotent).lower())
    assert stored(bootstrap) == LETTERS


@both_settings
def test_librdkafka_can_use_the_same_producer(bootstrap, idempotent, compiled, tmp_path):
    (tmp_path / "main.cc").write_text(CPP)
    run_compiled("lab-cpp", tmp_path / "main.cc", compiled, bootstrap, str(idempotent).lower())
    assert stored(bootstrap) == LETTERS
