"""A tool's checks and precedence hold however a setting is given: as an option, as a property or in a file."""

import shlex

import pytest

from support import nodes, own_tools

CONSUME = "kafka-console-consumer --topic t --max-messages 1 --timeout-ms 20000"
SHARE = "kafka-console-share-consumer --topic t --timeout-ms 100"
PRODUCE = "kafka-console-producer --topic out"
PRODUCER_PERF = "kafka-producer-perf-test --topic out --num-records 1 --record-size 1 --throughput -1"
CONSUMER_PERF = "kafka-consumer-perf-test --topic t --num-records 1"
VERIFY = "kafka-verifiable-producer --topic out --max-messages 1"
ALTER = "kafka-configs --alter --topic t"
FIRST = "--partition 0 --offset 0"

# A command line without --bootstrap-server, and its exit status. {a=b} is a file with that line.
# @N is an address where nobody listens.
CASES = [
    (f"{CONSUME} {FIRST} --group g", 1),
    (f"{CONSUME} {FIRST} --command-property group.id=g", 1),
    (f"{CONSUME} {FIRST} --consumer-property group.id=g", 1),
    (f"{CONSUME} {FIRST} --command-config {{group.id=g}}", 1),
    (f"{CONSUME} {FIRST} --consumer.config {{group.id=g}}", 1),
    (f"{CONSUME} --command-config {{group.id=g}} --command-property group.id=h", 1),
    (f"{CONSUME} --from-beginning --command-config {{auto.offset.reset=latest}}", 1),
    (f"{CONSUME} --command-config {{auto.offset.reset=none}} --command-property auto.offset.reset=earliest", 0),
    (f"{CONSUME} {FIRST} --command-config {{isolation.level=x}} --isolation-level read_committed", 0),
    (f"{CONSUME} {FIRST} --command-config {{metadata.broker.list=@N}}", 0),
    (f"{CONSUME} {FIRST} --command-config {{fetch.wait.max.ms=x}} --command-property fetch.max.wait.ms=1", 0),
    (f"{CONSUME} {FIRST} --formatter-config {{print.offset=false}} --formatter-property print.offset=true", 0),
    (f"{CONSUME} {FIRST} --property print.key=true --consumer.config {{}} --consumer-property client.id=c", 0),
    (f"{CONSUME} {FIRST} --consumer.config {{}} --command-config {{}}", 1),
    (f"{SHARE} --group g --consumer-config {{group.id=h}}", 1),
    (f"{SHARE} --command-config {{isolation.level=read_committed}}", 1),
    (f"{SHARE} --consumer-property client.id=c --command-property client.id=c", 1),
    (f"{PRODUCE} --command-config {{acks=x}} --request-required-acks 1", 0),
    (f"{PRODUCE} --command-config {{request.required.acks=x}} --request-required-acks 1", 0),
    (f"{PRODUCE} --command-config {{enable.idempotence=true}} --request-required-acks 1", 1),
    (f"{PRODUCE} --property a=b --producer.config {{acks=x}} --producer-property acks=1", 0),
    (f"{PRODUCE} --property a=b --reader-property a=b", 1),
    (f"{PRODUCER_PERF} --producer.config {{acks=x}} --producer-props acks=1", 0),
    (f"{PRODUCER_PERF} --command-config {{bootstrap.servers=@N}}", 0),
    (f"{PRODUCER_PERF} --command-property metadata.broker.list=@N", 0),
    (f"{CONSUMER_PERF} --consumer.config {{max.poll.records=0}} --command-property max.poll.records=1", 0),
    (f"{CONSUMER_PERF} --consumer.config {{}} --command-config {{}}", 1),
    (f"{VERIFY} --acks 1 --command-config {{acks=x}}", 1),
    (f"{VERIFY} --command-config {{bootstrap.servers=x}}", 1),
    ("kafka-verifiable-consumer --topic t --group-id v --max-messages 1 --consumer.config {auto.offset.reset=x}", 0),
    (f"{ALTER} --add-config retention.bytes=-1 --add-config-file {{retention.ms=-1}}", 1),
    (f"{ALTER} --add-config-file {{retention.ms=-1}}", 0),
    ("kafka-configs --alter --broker 1 --add-config-file {a/b=1}", 1),
    ("kafka-cluster cluster-id --config {}", 0),
    ("kafka-cluster cluster-id -c {}", 0),
    ("kafka-cluster cluster-id --config {} --command-config {}", 1),
    ("kafka-leader-election --election-type unclean --all-topic-partitions --admin.config {}", 0),
    ("kafka-leader-election --election-type unclean --all-topic-partitions --admin.config {} --command-config {}", 1),
    ("kafka-streams-application-reset --application-id a --config-file {} --command-config {}", 1),
]


@pytest.fixture(scope="module")
def server(shared_node):
    words = ("--bootstrap-server", shared_node.bootstrap)
    own_tools.check("kafka-console-producer", *words, "--topic", "t", stdin="a\nb\n")
    return words


def words_of(line, folder):
    words = shlex.split(line.replace("@N", f"127.0.0.1:{nodes.free_ports(1)[0]}"))
    for at, word in enumerate(words):
        if word.startswith("{"):
            words[at] = folder / f"{at}.properties"
            words[at].write_text(word.strip("{}"))
    return words


def without_measurements(out):
    return [line for line in out.splitlines() if sum(map(str.isdigit, line)) < 10]


@pytest.mark.parametrize("line, status", CASES)
def test_as_apache_kafkas_tool(java_tools, server, tmp_path, line, status):
    words = words_of(line, tmp_path)
    java, ours = (run(*words, *server, stdin="a\n", timeout=30) for run in (java_tools.run, own_tools.run))
    assert (java.code, ours.code) == (status, status), java.err + ours.err
    assert without_measurements(ours.out) == without_measurements(java.out)


def test_a_share_consumer_refuses_librdkafkas_name_too(server, tmp_path):
    ended = own_tools.run(*words_of(f"{SHARE} --command-config {{auto.commit.enable=true}}", tmp_path), *server)
    assert ended.code == 1 and "enable.auto.commit cannot be set when using a share group" in ended.err


def test_an_unreadable_payload_file_is_not_called_empty(server, tmp_path):
    line = f"kafka-producer-perf-test --topic out --num-records 1 --throughput -1 --payload-file {tmp_path}"
    ended = own_tools.run(*shlex.split(line), *server)
    assert ended.code == 1 and f"{tmp_path}: Is a directory" in ended.err
