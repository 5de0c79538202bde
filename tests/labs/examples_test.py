"""Each step's example runs against a broker, and its result is checked. The code in hints is compiled."""

import ast
import contextlib
import dataclasses
import functools
import itertools
import os
import re
import shutil
import socket
import subprocess
import textwrap
import time

import pytest
from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewTopic

from support import nodes, snippet_programs
from support.clusters import wait_until
from support.grading import LABS, grade, kraftlab, skip_without
from support.postgres import Postgres
from support.registry import Registry
from support.snippets import EXAMPLES, FENCED, FRAGMENTS, examples_in, fragments_in, steps_in, without_gaps

WRITTEN_MS = 1767225600000
TOO_LARGE = r"(?i)too.large|larger than"
STARTERS_VARIABLES = {"CLIENT_ID": "starter", "GROUP": "starter", "SOURCE": "unused", "ROLE": "shop", "STEP": "morning"}
STARTERS_VARIABLES |= dict.fromkeys(("PAUSE_MS", "ATTEMPTS", "CALLS", "WINDOW_MS", "GRACE_MS"), "1")
each_lab = pytest.mark.parametrize("folder", dict(LABS), ids=lambda folder: folder.name)


class Trial:
    """One example, and a broker of its own."""

    def __init__(self, example, command, node, folder):
        self.example, self.command, self.node, self.folder = example, command, node, folder
        self.settings = {"bootstrap.servers": node.bootstrap}
        self.admin = AdminClient(self.settings | {"log_level": 0})  # it outlives the broker
        self.groups = (f"readers-{number}" for number in itertools.count())
        self.variables = STARTERS_VARIABLES | {"BOOTSTRAP": node.bootstrap, "LAB_DATA": str(folder)}
        self.variables["PATH"] = f"{nodes.dist() / 'bin'}:{os.environ['PATH']}"

    def attempt(self, given=""):
        self.variables["READERS"] = next(self.groups)  # a new group does not wait for the last attempt's member
        environment = os.environ | self.variables | {"GIVEN": given}
        output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        return subprocess.run(self.command, env=environment, cwd=self.folder, timeout=120, **output)

    def run(self, given=""):
        done = self.attempt(given)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def create_weather(self, partitions=3):
        self.admin.create_topics([NewTopic("weather", partitions, 1)])["weather"].result()

    def give_one_record(self, written_ms=WRITTEN_MS):
        self.create_weather()
        producer = Producer(self.settings)
        producer.produce("weather", "cloudy", "Oslo", partition=2, timestamp=written_ms, headers={"station": "5"})
        assert producer.flush(30) == 0

    def give_records(self, partitions, in_transaction):
        """Returns their values. Each has a batch, and so a fetch, of its own."""
        producer = Producer(self.settings | ({"transactional.id": "weather"} if in_transaction else {}))
        if in_transaction:
            producer.init_transactions()
            producer.begin_transaction()
        values = [f"sunny-{number}" for number in range(len(partitions))]
        for value, partition in zip(values, partitions, strict=True):
            producer.produce("weather", value, partition=partition)
            assert producer.flush(30) == 0
        if in_transaction:
            producer.commit_transaction()
        return values

    def reject_writes(self):
        limit = ["--topic", "weather", "--add-config", "max.message.bytes=20"]
        nodes.run([nodes.dist() / "bin/kafka-configs.sh", "--bootstrap-server", self.node.bootstrap, "--alter", *limit])
        wait_until(lambda: self.setting("weather", "max.message.bytes") == "20", "the topic's limit")

    def setting(self, topic, name):
        [described] = self.admin.describe_configs([ConfigResource("topic", topic)]).values()
        return described.result()[name].value

    def stored(self):
        """The committed records of `weather`."""
        reading = {
            "group.id": "test",
            "enable.partition.eof": True,
            "enable.auto.commit": False,
            "fetch.wait.max.ms": 10,
        }
        records, ended = [], set()
        with contextlib.closing(Consumer(self.settings | reading)) as consumer:
            consumer.assign([TopicPartition("weather", partition, 0) for partition in range(3)])
            while len(ended) < 3:
                message = consumer.poll()
                if message.error():
                    assert message.error().code() == KafkaError._PARTITION_EOF
                    ended.add(message.partition())
                else:
                    records.append(message)
        return records

    def wait_for_record(self):
        """A transaction's marker is written after its commit has returned."""
        wait_until(lambda: b"sunny" in [record.value() for record in self.stored()], "the example's record")
        [record] = [record for record in self.stored() if record.value() == b"sunny"]
        return record

    def committed(self):
        request = ConsumerGroupTopicPartitions(self.variables["READERS"], [TopicPartition("weather", 2)])
        [offsets] = self.admin.list_consumer_group_offsets([request], require_stable=True).values()
        return offsets.result().topic_partitions[0].offset


def creates_the_topic(trial):
    trial.run()
    assert len(trial.admin.list_topics().topics["weather"].partitions) == 3
    assert trial.attempt().returncode != 0, "the topic exists"


def fails_if_rejected(trial, given=""):
    trial.reject_writes()
    done = trial.attempt(given)
    assert re.search(TOO_LARGE, done.stdout), done.stdout
    assert done.returncode != 0 or trial.example.language == "sh"  # Kafka's console producer only prints the error


def writes(trial, key=None, given=""):
    trial.create_weather()
    trial.run(given)
    assert trial.wait_for_record().key() == key
    fails_if_rejected(trial, given)


def writes_with_a_header(trial):
    trial.give_one_record()
    assert re.search(r"(?m)\b5$", trial.run("record")), "the header of the record that was read"
    [_, copy] = sorted(trial.stored(), key=lambda record: record.timestamp())
    assert (copy.key(), copy.value(), copy.headers()) == (b"Oslo", b"cloudy", [("station", b"7")])
    trial.reject_writes()
    done = trial.attempt("record")
    assert done.returncode != 0 and re.search(TOO_LARGE, done.stdout), done.stdout


def prints_each_report(trial):
    trial.create_weather()
    assert re.search(r"sunny(: Success|' None|<nil>)|^null$", trial.run(), re.MULTILINE)
    trial.wait_for_record()
    trial.reject_writes()
    assert re.search(TOO_LARGE, trial.run())


def reads_two_records(trial):
    trial.create_weather()
    values = trial.give_records([1, 2], in_transaction=True)
    assert sorted(re.findall(r"sunny-\d", trial.run())) == values


def reads_to_the_end(trial):
    if trial.example.language == "go":
        text = " ".join(steps_in(trial.example.folder / "README.md").split())
        assert "has one partition, unread records and no transactions" in text
        trial.create_weather(partitions=1)
        values = trial.give_records([0] * 6, in_transaction=False)
    else:
        trial.create_weather()
        values = trial.give_records([1, 2, 2, 2, 2, 2], in_transaction=True)  # partition 0 stays empty
    assert sorted(re.findall(r"sunny-\d", trial.run())) == values


def commits(trial, given="record", offset=1):
    trial.give_one_record()
    trial.run(given)
    assert trial.committed() == offset


def prints(pattern):
    def check(trial):
        trial.give_one_record()
        output = trial.run("record")
        assert re.search(pattern, output), output

    return check


def prints_exactly(pattern, texts):
    def check(trial):
        assert re.findall(pattern, trial.run()) == texts

    return check


def recognizes_a_tombstone(trial):
    trial.give_one_record()
    producer = Producer(trial.settings)
    producer.produce("weather", None, "Oslo", partition=2)
    assert producer.flush(30) == 0
    assert re.findall(r"Oslo is (\w+)", trial.run()) == ["cloudy", "deleted"]


def leaves_its_group_at_sigterm(trial):
    trial.give_one_record()
    group = next(trial.groups)
    environment = os.environ | trial.variables | {"READERS": group, "GIVEN": "record", "PYTHONUNBUFFERED": "1"}
    output = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    with subprocess.Popen(trial.command, env=environment, cwd=trial.folder, **output) as program:
        has_polled = any(line.endswith("0 records\n") for line in program.stdout)
        program.terminate()
        program.communicate()
    assert has_polled and program.returncode == (143 if trial.example.language == "java" else 0)
    assert trial.admin.describe_consumer_groups([group])[group].result().members == []


def waits_for_the_record(trial):
    written_ms = time.time_ns() // 1_000_000 + 5000  # later than the example starts
    trial.give_one_record(written_ms)
    trial.run("record")
    assert time.time_ns() // 1_000_000 >= written_ms + 500


def configures_photos(trial):
    trial.run()
    assert trial.setting("photos", "segment.ms") == "3600000"


def starts_the_broker(pattern, shown):
    """The example takes the place of `pattern` in the starter's compose file."""

    def check(trial):
        solution = shutil.copytree(trial.example.folder / "app/python", trial.folder / "solution")
        starter = (solution / "compose.yml").read_text()
        compose, count = re.subn(pattern, textwrap.indent(trial.example.code, " " * 6), starter)
        (solution / "compose.yml").write_text(compose)
        _, verdict = grade(trial.folder, "03", solution)
        assert (count, verdict["findings"][0]["outcome"]) == (1, "PASS"), verdict
        assert shown in kraftlab(trial.folder, "replay", verdict["run"]).stdout

    return check


def goes_on_without_a_response(trial):
    assert "no response" not in trial.run()
    if trial.example.language != "java":  # there, the step's text adds the limit to the settings
        with socket.create_server(("127.0.0.1", 0)) as silent:
            trial.variables["BOOTSTRAP"] = f"127.0.0.1:{silent.getsockname()[1]}"
            assert "no response" in trial.run()


def polls_until(waiting, done):
    """The loop ends at once on a healthy broker. A stand-in for the tools shows what else it does."""

    def check(trial):
        trial.create_weather()
        trial.run()
        trial.variables["PATH"] = f"{trial.folder}:{os.environ['PATH']}"
        for last, status in ((f"echo '{done}'", 0), ("exit 3", 3)):
            calls = trial.folder / f"calls-{status}"
            for name in ("kafka-topics.sh", "kafka-reassign-partitions.sh"):
                script = f"echo >>{calls}\nif [ $(wc -l <{calls}) -lt 3 ]; then echo '{waiting}'; else {last}; fi\n"
                (trial.folder / name).write_text(f"#!/bin/sh\n{script}")
                (trial.folder / name).chmod(0o755)
            assert (trial.attempt().returncode, calls.read_text()) == (status, "\n" * 3)

    return check


def changes_the_retention(trial):
    trial.create_weather()
    trial.run()
    wait_until(lambda: trial.setting("weather", "retention.ms") == "86400000", "the new retention")


def reads_rows(trial):
    skip_without("postgresql")
    with Postgres() as database:
        trial.variables |= {"PGHOST": "127.0.0.1", "PGPORT": str(database.port), "PGUSER": database.user}
        trial.variables["PGDATABASE"] = "postgres"
        assert re.search("Oslo:? 17", trial.run())


def only_configures_a_client(trial):
    request = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=weather"]
    snippet_programs.succeeds(
        "openssl", "req", "-x509", *request, "-keyout", "key", "-out", "weather.pem", cwd=trial.folder
    )
    trial.run()


def configures_a_group(trial):
    trial.run()
    group = ["--bootstrap-server", trial.node.bootstrap, "--entity-type", "groups", "--entity-name", "forecasts"]
    assert "share.delivery.count.limit=3" in nodes.tool("kafka-configs.sh", *group, "--describe", check=True).stdout


def changes_the_password(trial):
    (writes if trial.example.language == "java" else only_configures_a_client)(trial)


@contextlib.contextmanager
def registry_for(trial):
    with Registry(trial.node.bootstrap, trial.folder) as registry:
        trial.variables["SCHEMA_REGISTRY_URL"] = registry.url
        yield registry


def sets_the_compatibility(trial):
    with registry_for(trial) as registry:
        trial.run()
        assert registry.ask("GET", "/config/weather-value")["compatibilityLevel"] == "FORWARD"


def catches_the_expected_error(trial):
    with registry_for(trial):
        assert re.search("no such subject|(?i:magic|avro)", trial.run())


commits_in_a_transaction = functools.partial(commits, given="record, transaction", offset=42)
CHECKS = {
    "01-step1": creates_the_topic,
    "01-step2": writes,
    "01-step3": reads_two_records,
    "02-step1": writes,
    "02-step2": reads_to_the_end,
    "02-step4": commits,
    "03-step3": starts_the_broker(r"(?<=outside\.properties\.\n)\n", "8000"),
    "04-step1": functools.partial(writes, key=b"Oslo"),
    "04-step2": functools.partial(writes, key=b"Oslo"),
    "04-step3": prints("offset 0 of 2"),
    "06-step2": configures_photos,
    "07-step3": prints_each_report,
    "12-step2": functools.partial(writes, given="id"),
    "12-step3": commits_in_a_transaction,
    "14-step2": changes_the_retention,
    "15-step3": prints(r"the epoch is \d+"),
    "15-step4": goes_on_without_a_response,
    "16-step3": reads_rows,
    "17-step3": prints_exactly(r"Rome has \d", ["Rome has 2"]),
    "19-step2": only_configures_a_client,
    "19-step4": configures_a_group,
    "20-step2": only_configures_a_client,
    "20-step5": changes_the_password,
    "21-step2": writes_with_a_header,
    "21-step3": waits_for_the_record,
    "21-step4": prints("0 in weather-2"),
    "22-step1": sets_the_compatibility,
    "22-step4": catches_the_expected_error,
    "23-step1": prints(str(WRITTEN_MS)),
    "23-step2": prints("3600000 300000"),
    "23-step4": commits_in_a_transaction,
    "25-step2": polls_until("weather-0: replicas: 1,2. adding: 2.", "No partition reassignments found."),
    "25-step3": polls_until("Topic: weather Partition: 0 Leader: none", ""),
    "30-step1": prints_exactly(r"\w+ is new", ["Oslo is new", "Rome is new"]),
    "30-step2": prints_exactly(r"frost -?\d", ["frost -3", "frost -1"]),
    "30-step3": leaves_its_group_at_sigterm,
    "31-step1": reads_two_records,
    "31-step2": prints_exactly(r"warmest \d", ["warmest 9"]),
    "31-step3": recognizes_a_tombstone,
}
# What the learner's program does next, where an example only prepares a value.
SEQUELS = {
    "01-step3-cpp": "for (auto& report : reports) std::cout << report;",
    "01-step3-go": "log.Print(reports)",
    "01-step3-java": "IO.println(reports);",
    "01-step3-python": "print(reports)",
    "04-step2-cpp": """set(*conf, "dr_cb", &stop_on_error); auto own = create<RdKafka::Producer>(*conf);
        send(*own, "weather", RdKafka::Topic::PARTITION_UA, "Oslo", "sunny"); check(own->flush(-1));""",
    "04-step2-python": "own = Producer(settings)\n"
    'own.produce("weather", "sunny", "Oslo", on_delivery=report); own.flush()',
    "04-step3-cpp": "std::cout << text;",
    "04-step3-java": "IO.println(text);",
    "06-step2-python": 'admin.create_topics([topic])["photos"].result()',
    "06-step2-java": "admin.createTopics(List.of(topic)).all().get();",
    "07-step3-cpp": 'auto own = create<RdKafka::Producer>(*conf); send(*own, "weather", "sunny"); own->flush(-1);',
    "21-step2-cpp": "std::cout << station;",
    "21-step2-python": "print(station)",
    "21-step2-java": "IO.println(station);",
    "21-step4-cpp": "std::cout << first;",
    "21-step4-python": "print(first)",
    "21-step4-java": "IO.println(first);",
    "23-step1-cpp": "std::cout << written_ms;",
    "23-step1-python": "print(written_ms)",
    "23-step2-java": 'IO.println(windows.size() + " " + windows.gracePeriodMs());',
}


def with_sequel(snippet):
    return dataclasses.replace(snippet, code=f"{snippet.code}{SEQUELS.get(str(snippet), '')}\n")


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    """Compiles a language's examples and hints once."""

    @functools.cache
    def build(language):
        skip_without(language if language in ("go", "java") else "")
        snippets = [*map(with_sequel, EXAMPLES), *FRAGMENTS]
        chosen = [one for one in snippets if one.language == language]
        assert chosen
        return getattr(snippet_programs, language)(chosen, tmp_path_factory.mktemp(language))

    return build


def marks_of(example):
    """Each Go example is linked and each Java example starts a JVM, so CI runs only lab 02's loop in those."""
    is_slow = example.language in ("go", "java") and not str(example).startswith("02-step2")
    return [pytest.mark.long] if is_slow else []


@pytest.mark.parametrize("example", [pytest.param(one, id=str(one), marks=marks_of(one)) for one in EXAMPLES])
def test_an_example_does_what_its_step_says(example, program, node, tmp_path):
    command = program(example.language)(with_sequel(example))
    CHECKS[f"{example.lab}-{example.place}"](Trial(example, command, node, tmp_path))


@pytest.mark.parametrize("language", ["cpp", "go", "java"])
def test_the_examples_and_hints_compile(language, program):
    program(language)


@pytest.mark.parametrize("fragment", [one for one in FRAGMENTS if one.language in ("python", "sh")], ids=str)
def test_a_hint_in_python_or_shell_has_valid_syntax(fragment):
    code = without_gaps(fragment.code)
    if fragment.language == "sh":
        snippet_programs.succeeds("sh", "-nc", code)
    elif code.endswith(",\n"):  # some of a client's settings
        ast.parse(f"{{{code}}}" if code.startswith('"') else f"client({code})")
    else:
        ast.parse(code)


@each_lab
def test_each_step_has_a_title_and_all_code_is_under_a_step(folder):
    for readme in folder.glob("README*.md"):
        assert steps_in(readme) or (folder / "stages").exists(), readme
        assert not re.findall(r"(?m)^\d\. (?!\*\*.{5,40}[.।]\*\* ).*", steps_in(readme)), readme
        others = FENCED.findall(readme.read_text().replace(steps_in(readme), ""))
        assert not {"cpp", "python", "go", "java"} & dict(others).keys(), readme


@each_lab
def test_each_translation_has_the_same_code(folder):
    def code_of(snippets):
        return [re.sub(" *(#|//) .*", "", snippet.code) for snippet in snippets]

    for text in [*folder.glob("README.*.md"), *folder.glob("hints/?.*.md")]:
        read = examples_in if text.parent == folder else fragments_in
        assert code_of(read(text)) == code_of(read(text.with_name(f"{text.name.split('.')[0]}.md"))), text
