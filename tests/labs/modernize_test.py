"""`./lab modernize` translates old compose files, properties and commands: brokers start with the files, and the
tools accept the commands."""
import pathlib
import re
import subprocess

import pytest
import yaml

from support import nodes
from support.clusters import wait_until
from support.folders import BUILD, DIST, ROOT
from support.grading import kraftlab

OLD = ROOT / "tests/old_files"
FORMAT = f"format --ignore-formatted --standalone -t {nodes.CLUSTER_ID} -c"
IMAGE = "apache/kafka:4.4.0"


def modernize(state, *words, stdin=""):
    done = subprocess.run([BUILD / "kraftlab", "modernize", *map(str, words)], input=stdin, text=True,
                          capture_output=True, timeout=60, env={"KRAFTLAB_ROOT": str(ROOT), "PATH": "/usr/bin:/bin"})
    assert done.returncode == 0, done.stderr
    return done.stdout


def brokers_of(compose):
    return {name: service for name, service in compose["services"].items()
            if service.get("image") == IMAGE and "KAFKA_PROCESS_ROLES" in str(service)}


def variables_of(service):
    environment = service["environment"]
    return environment if isinstance(environment, dict) else dict(each.split("=", 1) for each in environment)


def with_ports_of_this_machine(name, text, ports):
    """Hosts of the compose file's network become this machine, each port a free one."""
    def port_of(host, port):
        key = (host if host in ports["hosts"] else name, port)
        return ports.setdefault(key, nodes.free_ports(1)[0])

    text = re.sub(r"://([^:,\n]*):(\d+)", lambda m: f"://127.0.0.1:{port_of(m[1], m[2])}", text)
    return re.sub(r"(@|servers=)([^:,\n]*):(\d+)", lambda m: f"{m[1]}127.0.0.1:{port_of(m[2], m[3])}", text)


def properties_of(folder, name, service, ports):
    """What the image makes of the variables."""
    variables = {key: re.sub(r"\$\{\w+:-([^}]*)\}", r"\1", str(value))  # as Docker Compose puts them in
                 for key, value in variables_of(service).items()}
    file = folder / "server.properties"
    subprocess.run(["sh", ROOT / "compose/image/configure", file], check=True,
                   env={"PATH": "/usr/bin:/bin", **variables})
    text = with_ports_of_this_machine(name, file.read_text(), ports)
    assert "kraft" not in text or "log.dirs" in text
    file.write_text(re.sub(r"(?m)^log\.dirs=.*\n", "", text) + f"log.dirs={folder}/data\n")
    return file


@pytest.mark.parametrize("old", sorted(file.name for file in OLD.glob("*.yml")))
def test_the_brokers_of_an_old_compose_file_start(old, tmp_path, java_tools):
    text = modernize(tmp_path, OLD / old)
    compose = yaml.safe_load(text)
    brokers = brokers_of(compose)
    assert brokers, text
    needs_zookeeper = {"debezium.yml": {"keeper"}}.get(old, set())  # for its kafka-manager
    assert {name for name, each in compose["services"].items() if "zookeeper" in str(each).lower()} <= (
        needs_zookeeper | {"create-scans"}), text
    ports = {"hosts": set(brokers)}
    started = []
    try:
        for name, service in brokers.items():
            (tmp_path / name).mkdir()
            file = properties_of(tmp_path / name, name, service, ports)
            java_tools.check("kafka-storage", "format", "-t", nodes.CLUSTER_ID, "-c", file)
            log = open(tmp_path / name / "log", "w+")
            started.append((subprocess.Popen([DIST / "bin/kafka-server-start.sh", file], stdout=log,
                                             stderr=subprocess.STDOUT), log))
        for process, log in started:
            await_start(process, pathlib.Path(log.name))
    finally:
        for process, log in started:
            process.kill()
            process.wait()
            log.close()


def await_start(process, log):
    def is_up():
        assert process.poll() is None, log.read_text()
        return nodes.READY in log.read_text()

    wait_until(is_up, "the broker has started")


def test_an_old_server_properties_starts_a_broker(tmp_path, java_tools):
    text = modernize(tmp_path, OLD / "server.properties")
    assert "# broker.id is called node.id now\nnode.id=0\n" in text
    assert "num.network.threads=3\n" in text
    text = with_ports_of_this_machine("", text, {"hosts": set()})
    file = tmp_path / "server.properties"
    file.write_text(text.replace("log.dirs=/tmp/kafka-logs-kraft", f"log.dirs={tmp_path}/data"))
    java_tools.check("kafka-storage", "format", "--standalone", "-t", nodes.CLUSTER_ID, "-c", file)
    with open(tmp_path / "log", "w") as log, subprocess.Popen(
            [DIST / "bin/kafka-server-start.sh", file], stdout=log, stderr=subprocess.STDOUT) as process:
        try:
            await_start(process, tmp_path / "log")
        finally:
            process.kill()


COMMANDS = """\
$ bin/kafka-topics.sh --create --zookeeper localhost:2181 --replication-factor 1 --partitions 2 --topic old
kafka-topics.sh --zookeeper localhost:2181 --alter --topic old --config retention.ms=1000
kafka-configs.sh --zookeeper localhost:2181 --entity-type topics --entity-name old --describe
echo 'it works' | kafka-console-producer.sh --broker-list localhost:9092 --topic old
kafka-console-consumer.sh --zookeeper=localhost:2181 --new-consumer --topic old \\
  --from-beginning --max-messages 1
kafka-run-class.sh kafka.tools.GetOffsetShell --broker-list localhost:9092 --topic old --time -1 --offsets 1
kafka-topics.sh --zookeeper localhost:2181 --create --topic small --config segment.bytes=1000000
kafka-topics.sh --zookeeper localhost:2181 --alter --topic=small --config cleanup.policy=compact,delete
kafka-consumer-perf-test.sh --broker-list localhost:9092 --topic old --messages 1 --threads 1
kafka-simple-consumer-shell.sh --broker-list localhost:9092 --topic old --partition 0 --offset -1 --max-messages 0
"""


def test_old_commands_run(shared_node, tmp_path):
    script = modernize(tmp_path, stdin=COMMANDS).replace("localhost:9092", shared_node.bootstrap)
    done = subprocess.run(["bash", "-e", "-c", script.replace("bin/", "")], text=True, capture_output=True,
                          timeout=60, env={"PATH": f"{DIST}/bin:/usr/bin:/bin"})
    assert done.returncode == 0, script + done.stdout + done.stderr
    for text in ("Created topic old", "retention.ms=1000", "it works", "old:"):
        assert text in done.stdout, script + done.stdout


def test_a_command_without_a_replacement_says_so(tmp_path):
    done = kraftlab(tmp_path, "modernize", "zookeeper-shell.sh", "localhost:2181", "ls", "/brokers/ids")
    assert done.returncode == 0 and "# NOT TRANSLATED" in done.stdout and "NOT TRANSLATED" in done.stderr


@pytest.mark.parametrize("old, new", [
    (r"C:\kafka\bin\windows\kafka-topics.bat --list --zookeeper localhost:2181",
     r"C:\kafka\bin\windows\kafka-topics.bat --list --bootstrap-server localhost:9092"),
    ("kafka-reassign-partitions.sh --zookeeper zoo --broker-list 1,2 --generate",
     "kafka-reassign-partitions.sh --bootstrap-server localhost:9092 --broker-list 1,2 --generate"),
    ("kafka-consumer-offset-checker.sh --zookeeper zoo --group g --topic t",
     "kafka-consumer-groups.sh --describe --bootstrap-server localhost:9092 --group g"),
    ("bin/zookeeper-server-start.sh zookeeper.properties & bin/kafka-server-start.sh server.properties",
     f"bin/kafka-storage.sh {FORMAT} server.properties && bin/kafka-server-start.sh server.properties"),
    ('"$HOME"/bin/zookeeper-server-start -daemon "/my etc/zookeeper.properties"',
     f'"$HOME"/bin/kafka-storage {FORMAT} "/my etc/server.properties"'),
    (r"..\..\bin\kafka-run-class.bat kafka.tools.DumpLogSegments --files x", r"..\..\bin\kafka-dump-log.bat --files x"),
    ("kafka-run-class org.apache.kafka.tools.VerifiableProducer --broker-list b:1",
     "kafka-run-class org.apache.kafka.tools.VerifiableProducer --bootstrap-server b:1"),
    ("docker exec -it kafka-cluster kafka-get-offsets --broker-list b:1",
     "docker exec -it kafka-cluster /opt/kafka/bin/kafka-get-offsets.sh --bootstrap-server b:1"),
    ("kafka-acls --authorizer a.B --authorizer-properties zookeeper.connect=zoo --remove --force",
     "kafka-acls --bootstrap-server localhost:9092 --remove --force"),
    ("kafka-preferred-replica-election --zookeeper zoo --path-to-json-file x",
     "kafka-leader-election --election-type preferred --bootstrap-server localhost:9092 --path-to-json-file x"),
    ("kafka-streams-application-reset --zookeeper zoo --bootstrap-servers b:1 --execute > log",
     "kafka-streams-application-reset --bootstrap-server b:1 > log"),
    (r'kafka-console-consumer --formatter "kafka.coordinator.group.GroupMetadataManager\$OffsetsMessageFormatter"',
     'kafka-console-consumer --formatter "org.apache.kafka.tools.consumer.OffsetsMessageFormatter"'),
    ("kafka-topics --zookeeper zoo --create --config segment.bytes=$SIZE --config $MORE",
     "kafka-topics --bootstrap-server localhost:9092 --create --config segment.bytes=$SIZE --config $MORE"),
])
def test_a_command_is_translated(old, new, tmp_path):
    assert modernize(tmp_path, stdin=old).splitlines()[-1] == new


@pytest.mark.parametrize("old, new, left_out", [
    ("kafka-topics --create --config segment.bytes=1000000 --topic t", "kafka-topics --create --topic t",
     "segment.bytes=1000000"),
    ("kafka-topics --create --config=message.format.version=0.10.0", "kafka-topics --create", "message.format.version"),
    ("kafka-configs --topic t --add-config 'cleanup.policy=[compact,delete],segment.bytes=100'",
     "kafka-configs --topic t --add-config 'cleanup.policy=[compact,delete]'", "segment.bytes=100"),
    ("kafka-configs --entity-type=brokers --add-config=log.segment.bytes=100,plugin.size=1",
     "kafka-configs --entity-type=brokers --add-config=plugin.size=1", "log.segment.bytes=100"),
    ("kafka-server-start s.properties --override zookeeper.connect=zoo", "kafka-server-start s.properties", "zoo"),
    ("kafka-console-consumer --blacklist logs --from-beginning", "kafka-console-consumer --from-beginning", "logs"),
    ("kafka-run-class kafka.tools.ExportZkOffsets --group g", "true", "ExportZkOffsets --group g"),
])
def test_what_kafka_4_rejects_moves_into_a_mark(old, new, left_out, tmp_path):
    comments, _, command = modernize(tmp_path, stdin=old).rpartition("\n")
    assert command == new and "NOT TRANSLATED" in comments and left_out in comments


def test_a_batch_file_gets_commands_of_its_own_shell(tmp_path):
    old = [r'start "ZK" %K%\bin\windows\zookeeper-server-start.bat ..\..\config\zookeeper.properties',
           "call kafka-topics.bat --list ^", "  --zookeeper localhost:2181", "call zookeeper-server-stop.bat"]
    (tmp_path / "start.cmd").write_text("\r\n".join(old))
    assert [line for line in modernize(tmp_path, tmp_path / "start.cmd").splitlines() if line[:4] != "REM "] == [
        rf"call %K%\bin\windows\kafka-storage.bat {FORMAT} ..\..\config\server.properties",
        "call kafka-topics.bat --list ^", "  --bootstrap-server localhost:9092", "cd ."]


def test_the_start_of_zookeeper_can_run_twice(tmp_path):
    nodes.Kraftlab(tmp_path, format_options=["--standalone"]).write_properties()
    script = modernize(tmp_path, stdin=f"{DIST}/bin/zookeeper-server-start.sh {tmp_path}/zookeeper.properties\n")
    done = nodes.run(["bash", "-ec", script * 2])
    assert done.returncode == 0 and (tmp_path / "data/meta.properties").exists(), done.stderr


def test_a_command_is_taken_as_it_was_typed(tmp_path):
    done = kraftlab(tmp_path, "modernize", "kafka-topics", "--zookeeper", "zoo:2181", "--describe", "--topic", "a b")
    assert done.stdout.splitlines()[-1] == "kafka-topics --bootstrap-server localhost:9092 --describe --topic 'a b'"


def test_a_file_for_kafka_4_is_refused(tmp_path):
    refused = kraftlab(tmp_path, "modernize", str(ROOT / "compose/one-broker/docker-compose.yml"))
    assert refused.returncode == 1 and "nothing was changed" in refused.stderr
