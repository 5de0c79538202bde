"""The tools of ZooKeeper's time: zookeeper-shell.sh, --zookeeper, zookeeper-server-stop.sh and cub."""

import json
import re
import shutil
import subprocess

import pytest

from support import nodes
from support.clusters import wait_until
from support.own_tools import check, run, running
from support.zookeeper import OldBroker, RealOldBroker, RealZooKeeper, ZooKeeper, old_jars

NOBODY = "127.0.0.1:1"
CONNECTED = "\nWATCHER::\n\nWatchedEvent state:SyncConnected type:None path:null\n"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """The broker's first listener advertises an address that nobody can reach, as in a container."""
    folder = tmp_path_factory.mktemp("cluster")
    with ZooKeeper(folder / "zookeeper") as zookeeper:
        broker = OldBroker(folder / "broker", zookeeper.address, {"broker.id": 7})
        broker.properties |= {
            "listeners": f"OUTSIDE://{broker.bootstrap_controller},INSIDE://{broker.bootstrap}",
            "advertised.listeners": f"OUTSIDE://{NOBODY},INSIDE://{broker.bootstrap}",
            "listener.security.protocol.map": "OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT",
            "inter.broker.listener.name": "INSIDE",
        }
        with broker:
            yield zookeeper.address, broker.bootstrap


def cub(*arguments):
    return nodes.run([nodes.dist() / "libs/kafka-tools", "cub", *arguments])


def until(tool, *arguments, shows):
    """A broker learns a moment later what the controller decided."""
    wait_until(lambda: re.search(shows, run(tool, *arguments).out), f"{tool} shows {shows}")
    return run(tool, *arguments).out


def test_the_life_of_a_topic(cluster):
    address, bootstrap = cluster
    at = ("--zookeeper", f"{NOBODY},{address}")
    made = run("kafka-topics", "--create", *at, "--topic", "cities", "--partitions", "1", "--replication-factor", "1")
    assert (made.code, made.out) == (0, "Created topic cities.\n")
    assert made.err == (
        f"Kafka 4 has no --zookeeper. There, this command is: bin/kafka-topics.sh --create --bootstrap-server "
        f"{bootstrap} --topic cities --partitions 1 --replication-factor 1\n"
    )
    until("kafka-topics", "--list", *at, shows="(?m)^cities$")
    settings = ("--config", "retention.ms=9000000", "--config", "cleanup.policy=compact,delete")
    check("kafka-topics", "--alter", *at, "--topic", "cit.*", "--partitions", "2", *settings)
    described = until("kafka-topics", "--describe", *at, "--topic", "cities", shows="PartitionCount: 2")
    assert "cleanup.policy=compact,delete" in described
    assert "retention.ms=9000000" in described

    check("kafka-topics", "--alter", *at, "--topic", "cities", "--delete-config", "retention.ms")
    entity = (f"--zookeeper={address}", "--entity-type", "topics", "--entity-name", "cities")
    check("kafka-configs", *entity, "--alter", "--add-config", "segment.ms=700000")
    assert "retention.ms" not in until("kafka-configs", *entity, "--describe", shows="segment.ms=700000")

    check("kafka-topics", "--delete", *at, "--topic", "cities")
    until("kafka-topics", "--describe", *at, "--topic", "cities", shows="does not exist")
    assert run("kafka-topics", "--alter", *at, "--topic", "cities", *settings).code == 1
    assert run("kafka-topics", "--alter", *at, "--topic", "cities", "--if-exists", *settings).code == 0


def test_the_other_tools_look_the_brokers_up(cluster):
    address, bootstrap = cluster
    at = ("--zookeeper", address)
    check("kafka-console-producer", "--broker-list", bootstrap, "--topic", "towns", stdin="Kazan\n")
    assert check("kafka-console-consumer", *at, "--topic", "towns", "--from-beginning", "--max-messages", "1") == (
        "Kazan\n"
    )
    assert "console-consumer-" in check("kafka-consumer-groups", *at, "--list")
    for both in ((), ("--bootstrap-server", bootstrap)):
        assert check("kafka-reassign-partitions", *at, *both, "--list") == "No partition reassignments found.\n"
    acls = run("kafka-acls", "--authorizer-properties", f"zookeeper.connect={address}", "--list")
    assert f"kafka-acls.sh --bootstrap-server {bootstrap} --list" in acls.err
    assert "SecurityDisabledException" in acls.out + acls.err  # this broker has no authorizer
    elected = run("kafka-preferred-replica-election", *at)
    assert elected.code == 0
    assert "kafka-leader-election.sh --bootstrap-server" in elected.err


@pytest.mark.parametrize(
    ("tool", "words", "modern"),
    [
        ("kafka-topics", ["--list"], "kafka-topics.sh --bootstrap-server localhost:9092 --list"),
        ("kafka-console-consumer", ["--topic", "it's"], "--bootstrap-server localhost:9092 --topic 'it'\\''s'"),
        (
            "kafka-topics",
            ["--alter", "--topic", "t", "--config", "a=b"],
            "kafka-configs.sh --bootstrap-server localhost:9092 --alter --add-config a=b --topic t",
        ),
    ],
)
def test_without_a_zookeeper_the_modern_command_is_named(tool, words, modern):
    ended = run(tool, "--zookeeper", NOBODY, *words)
    assert (ended.code, ended.out) == (1, "")
    assert ended.err.startswith(f"No ZooKeeper answers ({NOBODY}: Connection refused)")
    assert ended.err.endswith(f"{modern}\n")


def test_a_broker_of_another_cluster_is_left_alone(shared_node, tmp_path):
    with ZooKeeper(tmp_path / "zookeeper") as zookeeper:
        create = ("kafka-topics", "--zookeeper", zookeeper.address, "--create", "--topic", "stray")
        assert "no broker is registered" in run(*create).err
        advertised = {"broker.id": 1, "advertised.listeners": f"PLAINTEXT://{shared_node.bootstrap}"}
        with OldBroker(tmp_path / "broker", zookeeper.address, advertised):
            refused = run(*create)
    assert refused.code == 1
    assert "a broker of another cluster" in refused.err
    assert "stray" not in check("kafka-topics", "--bootstrap-server", shared_node.bootstrap, "--list")


def test_the_shell_reads_the_tree(cluster):
    address, bootstrap = cluster
    assert check("zookeeper-shell", address, "ls", "/brokers/ids") == f"Connecting to {address}\n{CONNECTED}[7]\n"
    assert check("zookeeper-shell", f"{address}/brokers", "ls", "-R", "/ids").endswith("\n/ids\n/ids/7\n")
    piped = run("zookeeper-shell", address, stdin="ls /none\r\n\nget -s '/brokers/ids/7'\r\n")
    assert (piped.code, piped.err) == (0, "Node does not exist: /none\n")
    data, *stat = piped.out.split(CONNECTED)[1].splitlines()
    assert f"INSIDE://{bootstrap}" in json.loads(data)["endpoints"]
    assert stat[-2:] == [f"dataLength = {len(data)}", "numChildren = 0"]


@pytest.mark.parametrize(
    ("command", "status", "said"),
    [
        ("stat /none", 1, "Node does not exist: /none"),
        ("get /none", 1, "KeeperErrorCode = NoNode for /none"),
        ("ls brokers", 1, "Path must start with / character"),
        ("ls -w /", 1, "sets no watches"),
        ("rmr /brokers/topics/t", 1, "kafka-topics.sh"),
        ("help", 127, "ls [-s] [-R] path"),
        ("dir", 127, "Command not found"),
    ],
)
def test_the_shell_names_what_is_wrong(command, status, said, cluster):
    ended = run("zookeeper-shell", cluster[0], *command.split())
    assert ended.code == status
    assert said in ended.err


def test_the_shell_outlives_its_session(tmp_path):
    with ZooKeeper(tmp_path) as zookeeper:
        command = [str(nodes.dist() / "bin/zookeeper-shell.sh"), zookeeper.address]
        with running(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as shell:
            next(line for line in shell.stdout if "SyncConnected" in line)
            zookeeper.restart()
            assert shell.communicate("ls /brokers/ids\n", timeout=60)[0] == "[]\n"
    unanswered = run("zookeeper-shell", NOBODY, "ls", "/")
    assert unanswered.code == 1
    assert "ConnectionLoss" in unanswered.err
    assert "kafka-dump-log.sh" in unanswered.err


@pytest.mark.long
def test_the_shell_prints_what_zookeepers_own_prints(tmp_path):
    script = "ls /\nls -R /brokers\nget -s /controller\nget /brokers\nstat /cluster/id\nls /a//b\nget /none\nquit\n"
    with RealZooKeeper(tmp_path / "z") as zookeeper, RealOldBroker(tmp_path / "k", zookeeper.address):
        main = "org.apache.zookeeper.ZooKeeperMainWithTlsSupportForKafka"
        theirs = nodes.run(nodes.java(main, "-server", zookeeper.address, jars=old_jars()), stdin=script)
        ours = run("zookeeper-shell", zookeeper.address, stdin=script)

    def lines(text):  # ZooKeeper's shell prints its watcher's lines from another thread
        return [line for line in text.splitlines() if line and not line.startswith(("WATCHER", "WatchedEvent"))]

    assert (ours.code, lines(ours.out), ours.err) == (theirs.returncode, lines(theirs.stdout), theirs.stderr)


def test_cub_waits_for_a_cluster(cluster):
    address, bootstrap = cluster
    assert cub("zk-ready", address, "60").returncode == 0
    assert cub("kafka-ready", "-b", f"PLAINTEXT://{bootstrap}", "1", "60").returncode == 0
    assert cub("kafka-ready", "1", "60", "--zookeeper_connect", address, "-s", "PLAINTEXT").returncode == 0
    too_few = cub("kafka-ready", "-b", bootstrap, "2", "0")
    assert too_few.returncode == 1
    assert "Expected 2 brokers but found only 1" in too_few.stderr
    assert cub("kafka-ready", "-z", address, "-s", "SSL", "1", "0").returncode == 1
    assert cub("zk-ready", NOBODY, "1").returncode == 1
    for wrong in ("kafka-ready 1 5", "kafka-ready -b a:1 -z b:1 1 5", "zk-ready a:1 soon", "sr-ready a 1 5"):
        assert cub(*wrong.split()).returncode == 2


def test_each_stop_script_stops_only_its_own_server(tmp_path, monkeypatch):
    shutil.copytree(nodes.dist(), tmp_path / "tree", symlinks=True)  # the scripts stop all servers of their tree
    monkeypatch.setenv("KRAFTLAB_DIST", str(tmp_path / "tree"))
    with ZooKeeper(tmp_path / "zookeeper") as zookeeper:
        with OldBroker(tmp_path / "broker", zookeeper.address, {"broker.id": 3}) as broker:
            check("kafka-server-stop", "--node-id=3", "--process-role=broker")
            assert broker.process.wait(60) == 0
        assert run("kafka-server-stop").out == "No kafka server to stop\n"
        with nodes.Kraftlab(tmp_path / "kraft") as other:
            check("zookeeper-server-stop")
            assert zookeeper.process.wait(60) == 0
            again = run("zookeeper-server-stop")
            assert (again.code, again.out) == (1, "")
            assert "kafka-server-stop.sh" in again.err
            check("kafka-topics", "--bootstrap-server", other.bootstrap, "--list")
