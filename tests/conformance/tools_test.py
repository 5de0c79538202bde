"""The command-line tools, side by side: Apache Kafka's own and ours, each against Apache Kafka and
against our broker. All four print the same and end with the same code, line by line of
tools/cases.txt. What Apache Kafka's tool says to Apache Kafka is the stored measure.

Then what cannot stand in such a table: the command lines of courses in a tree that was moved, a
terminal, signals, start-up time.
"""

import difflib
import json
import os
import pty
import re
import resource
import shutil
import signal
import subprocess

import pytest

from support import nodes
from support.java_tools import MAIN, Ended, JavaTools
from support.own_tools import run as run_ours
from support.tool_cases import check_sequence, play, read_cases


SEQUENCES = read_cases()


@pytest.fixture(scope="module")
def standalone(pairing, tmp_path_factory):
    """A broker with a voter set that has directory ids."""
    with pairing.kind(tmp_path_factory.mktemp("node"), format_options=["--standalone"]) as node:
        yield node


@pytest.fixture(scope="module")
def ends(pairing, standalone, tmp_path_factory):
    played = play(pairing, standalone, SEQUENCES, tmp_path_factory.mktemp("files"))
    if pairing.tools == "java":  # they leave threads behind, which keep a processor busy
        JavaTools.shared().close()
        JavaTools.shared().start()
    return played


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("sequence", SEQUENCES)
def test_same_output(sequence, standalone, ends, stored):
    check_sequence(stored, sequence, SEQUENCES[sequence], ends[sequence], standalone)


def test_every_api_is_listed(pairing, standalone, stored):
    """A line for each request a client knows: offered as Apache Kafka offers it, or not at all."""
    listed, expected = stored.both(api_lines(pairing.run, standalone))
    assert api_lines(run_ours, standalone) == listed
    assert listed.keys() == expected.keys()
    for name, versions in listed.items():
        assert versions == expected[name] or (standalone.name, versions) == ("kraftlab", "UNSUPPORTED"), name


def api_lines(run, node):
    ended = run("kafka-broker-api-versions", "--bootstrap-server", node.bootstrap)
    assert ended.code == 0
    first, *lines, last, end = ended.out.split("\n")
    assert first == f"{node.bootstrap} (id: 1 rack: null isFenced: false) -> ("
    assert (last, end) == (")", "")
    return dict(line.strip().rstrip(",").split(": ", 1) for line in lines)


@pytest.mark.timeout(1800)
def test_same_log_directories(java_tools, standalone, ends):
    """kafka-log-dirs.sh prints one line of JSON; partitions stand in another order there."""
    ours, java = (run("kafka-log-dirs", "--bootstrap-server", standalone.bootstrap, "--describe", timeout=120)
                  for run in (run_ours, java_tools.run))
    assert ours.code == java.code == 0
    assert ours.out.splitlines()[:2] == java.out.splitlines()[:2]
    assert sorted_partitions(ours.out) == sorted_partitions(java.out)


def test_same_events(java_tools, shared_node):
    """The verifiable tools report in JSON, with the same fields. Apache Kafka orders the first two, and those
    of record_data; the order of the others changes from one run of Java to the next."""
    def java_producer(tool, *arguments):  # says most of it when its process ends, so it has one of its own
        ended = nodes.run(nodes.java(MAIN[tool], *arguments))
        return Ended(ended.returncode, ended.stdout, ended.stderr)

    def events(run, tool, topic, *options):
        ended = run(tool, "--bootstrap-server", shared_node.bootstrap, "--topic", topic, *options)
        assert ended.code == 0, ended.err
        found = [json.loads(line) for line in ended.out.replace(topic, "%").splitlines()]
        ordered = [list(event)[:None if event["name"] == "record_data" else 2] for event in found]
        for event in found:
            event.update(dict.fromkeys(event.keys() & {"timestamp", "avg_throughput"}))
        return list(zip(ordered, found))

    for name, options in {"v": ("--max-messages", "4", "--value-prefix", "7", "--repeating-keys", "2"),
                          "no topic": ("--max-messages", "1", "--throughput", "50")}.items():
        assert (events(run_ours, "kafka-verifiable-producer", f"ours-{name}", *options)
                == events(java_producer, "kafka-verifiable-producer", f"java-{name}", *options))
    for option in ("--verbose", "--enable-autocommit"):
        options = ("--max-messages", "4", option, "--group-id", f"g{option}")
        assert (events(run_ours, "kafka-verifiable-consumer", "ours-v", *options)
                == events(java_tools.run, "kafka-verifiable-consumer", "java-v", *options))


def sorted_partitions(out):
    answer = json.loads(out.splitlines()[2])
    for broker in answer["brokers"]:
        for directory in broker["logDirs"]:
            directory["partitions"].sort(key=lambda p: p["partition"])
    return answer


def test_same_dump(java_tools, either_kind, tmp_path):
    """kafka-dump-log.sh, on every file of a directory that a broker wrote and left."""
    with either_kind(tmp_path, {"offsets.topic.num.partitions": "1"}, format_options=["--standalone"]) as node:
        server = ("--bootstrap-server", node.bootstrap)
        run_ours("kafka-topics", *server, "--create", "--topic", "orders", "--config", "segment.bytes=1048576")
        for codec in ("none", "gzip", "lz4", "zstd", "snappy"):
            run_ours("kafka-console-producer", *server, "--topic", "orders", "--compression-codec", codec,
                     "--reader-property", "parse.key=true", "--reader-property", "parse.headers=true",
                     stdin="".join(f"h:{n}\tkey{n}\t{'value' * n}\n" for n in range(20)))
        run_ours("kafka-console-consumer", *server, "--topic", "orders", "--group", "readers",
                 "--from-beginning", "--max-messages", "7")
        data = node.data
    metadata, offsets = "__cluster_metadata-0", "__consumer_offsets-0"
    files = [(["--print-data-log"], data / "orders-0"), (["--deep-iteration"], data / "orders-0"),
             (["--print-data-log", "--skip-record-metadata"], data / "orders-0"),
             (["--offsets-decoder"], data / offsets), (["--cluster-metadata-decoder"], data / metadata),
             ([], data / "orders-0"), (["--cluster-metadata-decoder"], data)]
    differences = []
    for options, place in files:
        for file in sorted(place.glob("*.*")):
            if file.suffix not in (".log", ".checkpoint", ".index", ".timeindex", ".snapshot") or file.is_dir():
                continue
            java = java_tools.run("kafka-dump-log", "--files", file, *options)
            ours = run_ours("kafka-dump-log", "--files", file, *options)
            if (ours.code, ours.out) != (java.code, java.out):
                lines = difflib.unified_diff(java.out.splitlines(), ours.out.splitlines(), "java", "ours", n=0)
                differences.append("\n".join([f"{options} {file}: {java.code} {ours.code}", *lines]))
    assert not differences, "\n".join(differences)


# --- what courses tell people to type ------------------------------------------------------------

@pytest.fixture
def moved_tree(tmp_path):
    """A copy of the tree, as it stands in /opt/kafka, with a broker that listens elsewhere."""
    tree = tmp_path / "opt/kafka"
    shutil.copytree(nodes.dist(), tree, symlinks=True)
    port, controller = nodes.free_ports(2)
    settings = tree / "config/server.properties"
    text = settings.read_text().replace(":9092", f":{port}").replace(":9093", f":{controller}")
    settings.write_text(re.sub(r"(?m)^log\.dirs=.*$", f"log.dirs={tmp_path}/kafka-logs", text))
    return tree, port, controller


def shell(command, cwd, stdin=None, path=None):
    environment = {**os.environ, "PATH": f"{path}:{os.environ['PATH']}"} if path else None
    return subprocess.run(["bash", "-o", "pipefail", "-c", command], cwd=cwd, input=stdin, text=True,
                          capture_output=True, timeout=60, env=environment)


def test_the_commands_of_courses(moved_tree, monkeypatch):
    monkeypatch.delenv("KRAFTLAB_LOG_FILE")
    tree, port, controller = moved_tree
    command = f"bin/kafka-storage.sh format --standalone -t $(bin/kafka-storage.sh random-uuid) -c config/server.properties"
    assert shell(command, tree).returncode == 0
    server = subprocess.Popen(["kafka/bin/kafka-server-start.sh", "config/server.properties"],
                              cwd=tree.parent, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    try:
        wait_for_line(server.stdout, nodes.READY)
        run_course(tree, port, controller)
        assert nodes.READY in (tree / "logs/server.log").read_text()
        stopped = shell("bin/kafka-server-stop.sh --node-id=1 --process-role=broker", tree)
        assert stopped.returncode == 0
        assert server.wait(30) == 0
        assert shell("bin/kafka-server-stop.sh", tree).returncode == 1
    finally:
        server.kill()
        server.wait()
        server.stdout.close()


def wait_for_line(pipe, text):
    for line in pipe:
        if text in line:
            return
    raise AssertionError(f"the output ended before {text!r}")


def run_course(tree, port, controller):
    at = f"localhost:{port}"
    made = shell(f"sh bin/kafka-topics.sh --create --bootstrap-server {at} --topic cities "
                 "--partitions 1 --replication-factor 1", tree)
    assert (made.returncode, made.stdout) == (0, "Created topic cities.\n")
    old = shell("bin/kafka-topics.sh --describe --zookeeper 127.0.0.1:1 --topic cities", tree)
    assert (old.returncode, old.stdout) == (1, "")
    assert "bin/kafka-topics.sh --describe --bootstrap-server localhost:9092 --topic cities" in old.stderr
    described = shell(f"bin/kafka-topics.sh --describe --bootstrap-server {at} --topic cities", tree)
    assert "PartitionCount: 1\tReplicationFactor: 1" in described.stdout

    sent = shell(f"bin/kafka-console-producer.sh --broker-list {at} --topic cities", tree, "Moscow\n")
    assert sent.returncode == 0 and "--bootstrap-server" in sent.stderr
    assert shell(f"bin/kafka-console-producer.sh --bootstrap-server {at} --topic cities", tree, "Kazan\n").returncode == 0
    slip = shell(f"bin/kafka-console-producer.sh --bootstrap-server {at} --topic cities --from-begining", tree)
    assert slip.returncode == 1
    assert slip.stderr.startswith("from-begining is not a recognized option\n")
    assert "kafka-console-consumer.sh takes --from-beginning" in slip.stderr

    made = shell(f"{tree}/bin/kafka-topics.sh \\\n  --topic orders \\\n  --create \\\n  "
                 f"--bootstrap-server {at} \\\n  --partitions 3 \\\n  --replication-factor 1", "/")
    assert (made.returncode, made.stdout) == (0, "Created topic orders.\n")
    for order in ('{"orderid":1001, "amount":599.99}', '{"orderid":1002, "amount":300}'):
        sent = shell(f"echo '{order}' | jq -c | {tree}/bin/kafka-console-producer.sh \\\n"
                     f"  --topic orders \\\n  --bootstrap-server {at}", "/")
        assert sent.returncode == 0, sent.stderr
    read = shell(f"{tree}/bin/kafka-console-consumer.sh \\\n  --topic orders \\\n  --from-beginning \\\n"
                 f"  --bootstrap-server {at} --max-messages 2", "/")
    assert sorted(read.stdout.split()) == ['{"orderid":1001,"amount":599.99}', '{"orderid":1002,"amount":300}']
    read = shell(f"bin/kafka-console-consumer.sh --bootstrap-server {at} --topic cities --from-beginning "
                 "--max-messages 2", tree)
    assert read.stdout == "Moscow\nKazan\n"
    status = shell(f"bin/kafka-metadata-quorum.sh --bootstrap-controller localhost:{controller} describe --status", tree)
    assert "LeaderId:               1\n" in status.stdout
    wrong_port = shell(f"bin/kafka-topics.sh --bootstrap-server localhost:{controller} --list", tree)
    assert wrong_port.returncode == 1
    assert f"localhost:{controller} is a controller's listener" in wrong_port.stdout + wrong_port.stderr
    assert list((tree.parents[1] / "kafka-logs/cities-0").glob("0*.log"))


@pytest.mark.parametrize("script, instead", [
    ("kafka-preferred-replica-election.sh", "kafka-leader-election.sh"),
    ("kafka-jmx.sh --help", "not part of this distribution"),
])
def test_absent_tools_say_what_to_do(script, instead):
    ended = shell(f"bin/{script}", nodes.dist())
    assert (ended.returncode, ended.stdout) == (1, "")
    assert instead in ended.stderr and ended.stderr.count("\n") == 1


def test_scripts_find_their_tree(tmp_path):
    link = tmp_path / "kafka"
    link.symlink_to(nodes.dist())
    (tmp_path / "topics").symlink_to(link / "bin/kafka-topics.sh")
    (tmp_path / "relative").symlink_to("kafka/bin/kafka-topics.sh")
    bin_folder = nodes.dist() / "bin"
    for command, cwd in [("kafka/bin/kafka-topics.sh", tmp_path), ("sh kafka/bin/kafka-topics.sh", tmp_path),
                         ("./topics", tmp_path), (f"{tmp_path}/topics", "/"), ("./relative", tmp_path),
                         ("./kafka-topics.sh", bin_folder), ("sh kafka-topics.sh", bin_folder),
                         ("kafka-topics.sh", "/"), ("topics", "/")]:
        ended = shell(f"{command} --version", cwd, path=f"{bin_folder}:{tmp_path}")
        assert (ended.returncode, ended.stdout[:6]) == (0, "4.4.0 "), f"{command}: {ended.stderr}"


def test_the_tree_has_what_kafka_has():
    names = {path.name for path in (nodes.dist() / "bin").iterdir()}
    assert {"kafka-server-start.sh", "kafka-server-stop.sh", "kafka-storage.sh", "kafka-topics.sh",
            "kafka-console-producer.sh", "kafka-console-consumer.sh", "kafka-metadata-quorum.sh"} <= names
    assert {"server.properties", "broker.properties", "controller.properties", "producer.properties",
            "consumer.properties"} <= {path.name for path in (nodes.dist() / "config").iterdir()}


def test_tools_start_in_milliseconds():
    def cpu_seconds():
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    before = cpu_seconds()
    for _ in range(20):
        assert nodes.tool("kafka-topics.sh", "--version").returncode == 0
    assert (cpu_seconds() - before) / 20 < 0.05


# --- terminals and signals -----------------------------------------------------------------------

def test_the_producer_prompts_on_a_terminal(shared_node):
    server, terminal = pty.openpty()
    command = [nodes.dist() / "bin/kafka-console-producer.sh", "--bootstrap-server", shared_node.bootstrap,
               "--topic", "typed"]
    producer = subprocess.Popen(command, stdin=terminal, stdout=terminal, stderr=subprocess.DEVNULL)
    os.close(terminal)
    assert os.read(server, 1) == b">"
    os.write(server, b"first\n")
    assert read_until(server, b"\n>").endswith(b"first\r\n>")
    os.write(server, b"\x04")  # Ctrl-D
    assert producer.wait(30) == 0
    os.close(server)
    read = run_ours("kafka-console-consumer", "--bootstrap-server", shared_node.bootstrap, "--topic", "typed",
                    "--from-beginning", "--max-messages", "1")
    assert read.out == "first\n"


def read_until(descriptor, end):
    text = b""
    while not text.endswith(end):
        text += os.read(descriptor, 100)
    return text


@pytest.mark.parametrize("sent", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_ends_the_consumer_with_its_count(shared_node, sent):
    topic = f"signalled-{sent}"
    run_ours("kafka-console-producer", "--bootstrap-server", shared_node.bootstrap, "--topic", topic, stdin="a\nb\n")
    command = [nodes.dist() / "bin/kafka-console-consumer.sh", "--bootstrap-server", shared_node.bootstrap,
               "--topic", topic, "--from-beginning"]
    consumer = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    assert [consumer.stdout.readline() for _ in range(2)] == ["a\n", "b\n"]
    consumer.send_signal(sent)
    _, errors = consumer.communicate(timeout=30)
    assert errors == "Processed a total of 2 messages\n"
    assert consumer.returncode == 128 + sent


def test_a_closed_output_ends_the_consumer(shared_node):
    run_ours("kafka-console-producer", "--bootstrap-server", shared_node.bootstrap, "--topic", "piped",
             stdin="line\n" * 50000)
    ended = shell(f"bin/kafka-console-consumer.sh --bootstrap-server {shared_node.bootstrap} --topic piped "
                  "--from-beginning | head -1; echo ${PIPESTATUS[0]}", nodes.dist())
    assert ended.stdout == "line\n0\n"
    assert "Unable to write to standard out" in ended.stderr


def test_an_address_without_a_broker_is_named():
    [port] = nodes.free_ports(1)
    settings = ["--command-config", "/dev/stdin"]
    ended = nodes.tool("kafka-topics.sh", "--bootstrap-server", f"127.0.0.1:{port}", "--list", *settings,
                       stdin="default.api.timeout.ms=300\n")
    assert ended.returncode == 1
    assert ended.stdout.startswith("Error while executing topic command : Timed out")
    assert f"127.0.0.1:{port}: Connection refused. Is a broker running there" in ended.stderr
    ended = nodes.tool("kafka-topics.sh", "--bootstrap-server", "no-such-host.invalid:9092", "--list", *settings,
                       stdin="default.api.timeout.ms=300\n")
    assert ended.returncode == 1 and '"no-such-host.invalid" does not resolve' in ended.stderr


def test_tools_wait_for_a_broker_that_starts_late(tmp_path):
    node = nodes.Kraftlab(tmp_path)
    waiting = subprocess.Popen([nodes.dist() / "bin/kafka-topics.sh", "--bootstrap-server", node.bootstrap,
                                "--create", "--topic", "early"], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                               text=True)
    assert "Trying again" in waiting.stderr.readline()
    with node:
        out, _ = waiting.communicate(timeout=30)
    assert (waiting.returncode, out) == (0, "Created topic early.\n")
