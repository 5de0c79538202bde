"""Commands from tutorials: options that Kafka 4 has removed, kafka-run-class.sh, and the names without .sh."""

import re

import pytest

from support import nodes
from support.folders import ROOT
from support.own_tools import check, run

TABLE = (ROOT / "broker/tools/common/old_names.h").read_text()
FORMATTER = "kafka.tools.DefaultMessageFormatter"
READS_ONE = "--from-beginning --max-messages 1"


@pytest.fixture(scope="module")
def address(shared_node):
    """The topic old has one record, and the group old has read it."""
    at = ["--bootstrap-server", shared_node.bootstrap, "--topic", "old"]
    check("kafka-console-producer", *at, stdin="Kazan\n")
    check("kafka-console-consumer", *at, "--group", "old", *READS_ONE.split())
    return shared_node.bootstrap


@pytest.mark.parametrize(
    ("line", "result"),
    [
        ("get-offsets --broker-list @ --topic old --offsets 1 --max-wait-ms=5", "old:0:1\n"),
        ("get-offsets -broker-list=@ --topic old", "old:0:1\n"),
        ("get-offsets --broker-list 127.0.0.1:1 --bootstrap-server @ --topic old", "old:0:1\n"),
        ("consumer-perf-test --broker-list @ --topic old --messages 1 --threads 1 --new-consumer", ", 1, "),
        ("verifiable-producer --broker-list @ --topic old-too --max-messages 1", "producer_send_success"),
        ("verifiable-consumer --broker-list @ --topic old --group-id old-too --max-messages 1", "records_consumed"),
        (f"console-consumer --new-consumer --bootstrap-server @ --whitelist ol. {READS_ONE}", "Kazan\n"),
        (f"console-consumer --bootstrap-server @ --topic old --formatter={FORMATTER} {READS_ONE}", "Kazan\n"),
        (f"console-consumer --bootstrap-server @ --topic old --formatter {FORMATTER} {READS_ONE}", "Kazan\n"),
        ("consumer-groups --new-consumer --bootstrap-server @ --list", "old\n"),
        ("topics --bootstrap-server @ --force --list", "old\n"),
        ("streams-application-reset --bootstrap-servers @ --zookeeper zoo --application-id none --dry-run", "Done"),
        ("run-class kafka.tools.GetOffsetShell --broker-list @ --topic old --time -2", "old:0:0\n"),
    ],
)
def test_an_old_command_runs_with_a_warning(line, result, address):
    ended = run(*f"kafka-{line}".replace("@", address).split())
    assert ended.code == 0 and result in ended.out, ended
    assert "is gone from Kafka 4" in ended.err
    assert "is gone from Kafka 4" not in ended.out


def test_the_table_agrees_with_the_tools():
    """A tool no longer has the removed option, and has its successor."""
    rows = re.findall(r'\{"(kafka-[\w-]+)", "([\w.-]+)", (\w+)(?:, "([^"]*)")?', TABLE)
    assert len(rows) > 40
    helps = {tool: run(tool, "--help") for tool, *_ in rows}
    for tool, old, fate, successor in rows:
        text, _, taken = (helps[tool].out + helps[tool].err).partition("Options of earlier releases")
        if "its successor" not in text:
            options = re.findall(r"--([\w.-]*\w)", text)
            assert old not in options, (tool, old)
            assert fate != "Renamed" or successor in options, (tool, old)
            assert (f"--{old}" in taken.split()) == (fate != "Refused"), (tool, old)


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("console-consumer --bootstrap-server @ --blacklist old", "use --include"),
        ("topics --broker-list @ --list", "Did you mean --bootstrap-server?"),
        ("run-class kafka.tools.ConsumerOffsetChecker --group old", "kafka-consumer-groups.sh --describe"),
        ("run-class kafka.tools.MirrorMaker", "connect-mirror-maker.sh"),
        ("run-class com.example.TopicCommand --list", "java -cp CLASSPATH com.example.TopicCommand"),
        ("run-class -name", "USAGE"),
    ],
)
def test_what_cannot_run_says_what_to_do(line, advice, address):
    ended = run(*f"kafka-{line}".replace("@", address).split())
    assert (ended.code, ended.out) == (1, "") and advice in ended.err


@pytest.mark.parametrize("package", ["kafka.tools", "org.apache.kafka.tools"])
def test_run_class_runs_the_script_of_a_class(package, address, shared_node):
    segment = next((shared_node.data / "old-0").glob("*.log"))
    ended = run("kafka-run-class", "-loggc", f"{package}.DumpLogSegments", "--files", segment, "--print-data-log")
    assert ended.code == 0 and "Kazan" in ended.out and "kafka-dump-log.sh" in ended.err


def test_each_class_has_a_script_and_each_script_has_both_names():
    scripts = {path.stem: path.read_bytes() for path in (nodes.dist() / "bin").glob("*.sh")}
    assert set(re.findall(r'\{"[A-Z]\w+", "([\w-]+)"\}', TABLE)) <= scripts.keys()
    assert {name: (nodes.dist() / "bin" / name).read_bytes() for name in scripts} == scripts


@pytest.mark.parametrize(
    ("command", "said"),
    [
        (["kafka-topics", "--version"], "4.4.0"),
        (["kafka-server-start"], "server.properties"),
        (["zookeeper-server-start"], "zookeeper.properties"),
        (["connect-standalone"], "connect-standalone.properties"),
        (["connect-distributed"], "connect-distributed.properties"),
    ],
)
def test_a_name_without_sh_starts_the_same_tool(command, said):
    done = nodes.tool(*command)
    assert said in done.stdout + done.stderr
