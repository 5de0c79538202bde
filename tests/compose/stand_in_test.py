"""Compose files for other images run on kraftlab's, in a real Docker engine. files/ has one of each kind."""

import contextlib
import pathlib
import re

import pytest

from compose.closed_file import HOST
from compose.stack import Stack, StoppedError
from compose.vendors import rows
from support.clusters import wait_until
from support.engine import IMAGE

FILES = pathlib.Path(__file__).parent / "files"

pytestmark = pytest.mark.timeout(300, func_only=True)


@pytest.fixture
def stack(engine, tmp_path):
    with contextlib.ExitStack() as made:
        yield lambda name: made.enter_context(
            contextlib.closing(Stack(engine, tmp_path, (FILES / f"{name}.yml").read_text()))
        )


def working(stack):
    stack.up()
    stack.await_working()
    return stack


def topics(stack, address, *options):
    return stack.run(HOST, 'kafka-topics --bootstrap-server "$@"', address, *options, check=False)


def assert_data_outlives_the_containers(stack, address):
    stack.run(HOST, 'echo kept | kafka-console-producer --bootstrap-server "$1" --topic kept', address)
    stack.compose("down", "-t", "1")
    working(stack)
    read = "kafka-console-consumer --bootstrap-server $1 --topic kept --from-beginning --max-messages 1"
    assert stack.run(HOST, f"{read} --timeout-ms 30000", address) == "kept\n"


@pytest.mark.parametrize(
    "name",
    [
        "bitnami-defaults",
        "health-without-sh",
        "workdir",
        "sh-is-bash",
        "zookeeper-with-kafka-variable",
        "broker-that-runs-a-tool",
        "bitnami-prefix",
        "health-nc",
    ],
)
@pytest.mark.long
def test_a_group_reads_and_the_health_check_passes(stack, name):
    working(stack(name))


@pytest.mark.long
def test_a_schema_registry_keeps_its_schemas_and_passes_its_health_check(stack):
    running = stack("schema-registry")

    def curl(words):
        wait_until(lambda: not running.unhealthy(), "the registry is healthy", 60)
        return running.run("kafka", f"cub sr-ready schema-registry 8085 30 && curl -sf schema-registry:8085/{words}")

    running.up()
    assert curl("config") == '{"compatibilityLevel":"FULL"}'
    assert curl("""subjects/a/versions -d '{"schema": "[]"}'""") == '{"id":1}'
    running.compose("restart", "schema-registry")
    assert curl("subjects") == '["a"]'
    assert "warning" not in running.logs("schema-registry").replace("warning Waiting", "")


def test_the_commands_and_paths_of_the_vendors_exist(engine):
    commands = "nc netstat ps pgrep wget cub dub ub zkServer.sh zkCli.sh kafka-topics kafka-topics.sh zookeeper-shell"
    paths = [arguments[0] for kind in ("entry", "link", "hook") for _, arguments in rows(kind)]
    volumes = [arguments[0] for _, arguments in rows("volume")]
    script = f"""for name in {commands}; do command -v $name >/dev/null || echo no $name; done
                 for path in {" ".join(paths)}; do test -e $path || echo no $path; done
                 for path in {" ".join(volumes)}; do test -w $path || echo not writable: $path; done
                 nc -h 2>&1 | grep -q -- -z || echo nc has no -z"""
    assert engine.docker("run", "--rm", "--network", "none", "-u", "1001:1001", IMAGE, "sh", "-c", script).stdout == ""


def test_relative_paths_of_every_image_lead_to_the_same_files(engine, tmp_path):
    (tmp_path / "init.sh").write_text("echo mounted\n")
    mounts = [f"--volume={tmp_path}/init.sh:{path}" for path in ("/my scripts/init.sh", "/home/appuser/own.sh")]
    script = """ls bin/kafka-topics.sh config/server.properties opt/bitnami/kafka/bin/kafka-topics.sh >/dev/null &&
                sh 'my scripts/init.sh' && sh ./own.sh"""
    assert engine.docker("run", "--rm", "--network=none", *mounts, IMAGE, "sh", "-c", script).stdout == "mounted\n" * 2
    engine.docker("run", "--rm", "--network=none", "--read-only", IMAGE, "./opt/kafka/bin/kafka-topics.sh", "--version")


@pytest.mark.long
def test_an_image_that_bundles_zookeeper_keeps_its_data(stack):
    assert_data_outlives_the_containers(working(stack("bundled-zookeeper")), "kafka:9092")


@pytest.mark.long
def test_a_port_without_a_number_is_explained(stack):
    running = stack("random-port")
    running.up()
    wait_until(lambda: "Kafka Server started" in running.logs("kafka"), "the broker starts", 60)
    assert "Port 9092 is advertised" in running.logs("kafka")
    assert "Kafka Server started" in running.run("kafka", "cat logs/server.log")


def test_wurstmeister(stack):
    running = working(stack("wurstmeister"))
    wanted = {"orders", "prices", "bare"}
    wait_until(lambda: wanted <= set(topics(running, "localhost:9092", "--list").split()), "the topics exist", 60)
    described = topics(running, "localhost:9092", "--describe")
    assert re.search(r"Topic: orders\t.*PartitionCount: 3", described)
    assert re.search(r"Topic: prices\t.*cleanup.policy=compact", described)
    assert running.listening()["zookeeper"] == {"2181"}  # its name says that it is no broker
    assert "orders-0" in running.run("kafka", "ls /kafka/kafka-logs-kafka")


@pytest.mark.long
def test_wurstmeister_keeps_its_data(stack):
    assert_data_outlives_the_containers(working(stack("wurstmeister")), "localhost:9092")


@pytest.mark.long
def test_confluent(stack):
    running = working(stack("confluent"))
    assert "orders" in topics(running, "kafka:29092", "--list").split()
    assert "Set KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR" in running.logs("kafka")
    assert "] INFO " not in running.logs("kafka") and "] INFO " in running.logs("zookeeper")
    assert_data_outlives_the_containers(running, "kafka:29092")


@pytest.mark.long
def test_bitnami_with_zookeeper(stack):
    assert_data_outlives_the_containers(working(stack("bitnami-zookeeper")), "kafka:9092")


@pytest.mark.long
def test_a_container_without_a_sign_is_zookeeper_and_broker(stack):
    running = working(stack("nameless-zookeeper"))
    assert {"2181", "9092"} <= running.listening()["coordinator"]
    assert "198.51.100.7:9092" in running.run(HOST, "kafka-broker-api-versions --bootstrap-server localhost:9092")


@pytest.mark.long
def test_an_ensemble_is_refused(stack):
    with pytest.raises(StoppedError, match="ensemble"):
        working(stack("ensemble"))


# --- a dynamic quorum -----------------------------------------------------------------------------

NODES = ("k1", "k2", "k3")


def voters(stack, node):
    """The directory of each voter, as that node's quorum has it."""
    ask = "timeout 5 kafka-metadata-quorum --bootstrap-controller $1:9093 describe --status | grep CurrentVoters"
    return dict(re.findall(r'"id": (\d), "directoryId": "([^"]+)"', stack.run(HOST, ask, node, check=False)))


def await_one_quorum(stack, without=None):
    def is_one():
        views = [voters(stack, node) for node in NODES]
        return len(views[0]) == 3 and without not in views[0].values() and views[0] == views[1] == views[2]

    wait_until(is_one, "all three nodes vote in one quorum", 120)
    return voters(stack, "k1")


@pytest.mark.long
def test_three_nodes_with_bootstrap_servers_are_one_cluster(stack):
    running = stack("three-dynamic")
    running.up()
    await_one_quorum(running)
    running.await_working()


@pytest.mark.long
def test_they_stay_one_cluster_in_any_order_and_after_the_first_lost_its_data(engine, stack):
    def await_waiting(node):
        wait_until(lambda: "This node has no data" in running.logs(node), f"{node} waits", 60)
        assert "Formatting" not in running.logs(node)

    running = stack("three-dynamic")
    running.up(HOST, "k3", "k2")
    await_waiting("k3")
    running.up("k1")
    first = await_one_quorum(running)
    assert "Created" in topics(running, "k1:9092", "--create", "--topic", "kept", "--replication-factor", "3")

    running.compose("restart", "-t", "2", *NODES)
    assert await_one_quorum(running) == first

    running.compose("stop", "-t", "2", *NODES)
    engine.docker("rm", "-v", running.id("k1"))
    running.up("k1")
    await_waiting("k1")  # alone, it cannot know whether the others have data
    running.up("k2", "k3")
    second = await_one_quorum(running, without=first["1"])
    assert (second["2"], second["3"]) == (first["2"], first["3"])
    wait_until(lambda: "kept" in topics(running, "k1:9092", "--list"), "the first node knows the topic", 60)
