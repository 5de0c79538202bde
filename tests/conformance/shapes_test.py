"""Clusters whose nodes differ in roles, listeners and settings."""

import shutil
import socket
import time

import pytest

from support import nodes, own_tools
from support.cluster_metadata import metadata
from support.clusters import wait_until
from support.security import API_VERSIONS, Keys, served_certificate
from support.traffic import Traffic
from twin.cluster.shape import NodeShape, Shape, make_cluster

COMBINED = "broker,controller"
pytestmark = pytest.mark.usefixtures("kafka_libs")


@pytest.fixture(params=[nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)], ids=["ours", "kafka"])
def cluster_of(request, tmp_path):
    def make(*roles, quorum="static", listeners=("PLAINTEXT",), settings=()):
        shapes = {node: NodeShape(own, listeners, 2, 1) for node, own in enumerate(roles, 1)}
        return make_cluster(Shape(shapes, quorum, None), request.param, tmp_path, dict(settings))

    return make


def alter(node, *change):
    entity = ("--entity-type", "brokers", "--entity-name", node.properties["node.id"])
    return own_tools.run("kafka-configs", "--bootstrap-server", node.bootstrap, *entity, "--alter", *change)


def await_isr(node, *replicas):
    def isr():
        topic = metadata(node.bootstrap).topics.get("t")
        return topic and sorted(topic.partitions[0].isrs)

    wait_until(lambda: isr() == list(replicas), f"the ISR is {replicas}", 30)


@pytest.mark.parametrize("assignment", ["1:2", "2:1"])
def test_a_broker_goes_on_after_the_only_controller_and_its_broker_stop(cluster_of, assignment):
    with cluster_of(COMBINED, "broker") as cluster:
        own_tools.create_topic(cluster.bootstrap, "t", "--replica-assignment", assignment)
        with Traffic(cluster.bootstrap, "t") as traffic:
            cluster[1].stop()
            traffic.more(20, timeout=20)
        traffic.check()


def test_the_first_node_of_a_grown_quorum_stays_a_broker(cluster_of):
    settings = {"broker.session.timeout.ms": 4000, "broker.heartbeat.interval.ms": 300}
    with cluster_of(COMBINED, COMBINED, quorum="standalone", settings=settings) as cluster:
        quorum = ("kafka-metadata-quorum", "--bootstrap-server", cluster[2].bootstrap)
        add = (*quorum, "--command-config", cluster[2].file, "add-controller")
        wait_until(lambda: own_tools.run(*add).code == 0, "node 2 has caught up, and becomes a voter")
        directory = (cluster[1].folder / "metadata/meta.properties").read_text().split("directory.id=")[1].split()[0]
        own_tools.check(*quorum, "remove-controller", "-i", 1, "-d", directory)
        wait_until(lambda: cluster.quorum().leader == 2, "node 2 leads")
        time.sleep(6)  # a session without heartbeats ends
        own_tools.create_topic(cluster[2].bootstrap, "t", "--replica-assignment", "1:2")
        await_isr(cluster[2], 1, 2)


def test_a_broker_is_not_fenced_for_a_listener_that_the_controller_cannot_reach(cluster_of):
    settings = {"broker.session.timeout.ms": 60_000}
    with cluster_of("controller", "broker", listeners=("EXTERNAL", "PLAINTEXT"), settings=settings) as cluster:
        for number in range(3):
            cluster[1].restart()
            own_tools.create_topic(cluster.bootstrap, f"t{number}")
        assert "Fencing broker" not in cluster[1].log_text()
        if cluster[1].name == "kraftlab":
            cluster[2].restart()  # so this controller has had its heartbeat
            own_tools.create_topic(cluster.bootstrap, "last")
            cluster[2].kill()
            wait_until(lambda: "nothing listens" in cluster[1].log_text(), "fast failover uses the other listener", 30)


def test_the_inter_broker_listener_changes_in_a_rolling_restart(cluster_of):
    with cluster_of("controller", "broker", "broker", listeners=("PLAINTEXT", "INTERNAL")) as cluster:
        own_tools.create_topic(cluster.bootstrap, "t", "--replica-assignment", "2:3")
        with Traffic(cluster.bootstrap, "t") as traffic:
            for node in cluster.brokers:
                node.properties["inter.broker.listener.name"] = "INTERNAL"
                node.restart()
                await_isr(node, 2, 3)
                traffic.more(20)
        traffic.check()


def test_a_broker_starts_from_a_backup_of_its_directories(cluster_of, tmp_path):
    with cluster_of("controller", "broker", "broker") as cluster:
        own_tools.create_topic(cluster.bootstrap, "t", "--replica-assignment", "2:3")
        own_tools.create_topic(cluster.bootstrap, "led", "--replica-assignment", "2")
        node = cluster[2]
        with Traffic(cluster.bootstrap, "t") as traffic:
            node.stop()
            shutil.copytree(node.folder, tmp_path / "backup")
            node.start()
            await_isr(node, 2, 3)
            traffic.more(20)
            node.stop()
            shutil.rmtree(node.folder)
            shutil.copytree(tmp_path / "backup", node.folder)
            node.start(timeout=60)
            await_isr(node, 2, 3)
            cluster[3].stop()
        traffic.check()


def test_a_brokers_settings_are_checked_against_its_own(cluster_of):
    cluster = cluster_of(COMBINED, "broker")
    cluster[2].properties["num.replica.fetchers"] = 2
    with cluster:
        for change in (f"cordoned.log.dirs={cluster[2].data}", "num.replica.fetchers=4"):
            assert alter(cluster[2], "--add-config", change).code == 0, change
        for change in (f"cordoned.log.dirs={cluster[1].data}", "num.replica.fetchers=9"):
            assert alter(cluster[2], "--add-config", change).code == 1, change
        assert alter(cluster[2], "--add-config", "leader.replication.throttled.rate=1000").code == 0


def is_open(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def test_a_listener_is_added_and_removed_while_the_broker_runs(cluster_of, tmp_path):
    keys, [port] = Keys(tmp_path), nodes.free_ports(1)
    with cluster_of("controller", "broker", listeners=("PLAINTEXT", "INTERNAL"), settings=keys.properties()) as cluster:
        node = cluster[2]
        old, protocols = node.properties["listeners"], node.properties["listener.security.protocol.map"]

        def add(protocol):
            change = f"listeners=[{old},NEW://127.0.0.1:{port}],listener.security.protocol.map=[{protocols},NEW:"
            return alter(node, "--add-config", f"{change}{protocol}]")

        assert add("SSL").code == 0
        for _ in range(2):
            wait_until(lambda: is_open(port), "the listener opens")
            assert served_certificate(port, keys)
            node.restart()
        assert "Security protocol cannot be updated" in add("PLAINTEXT").err
        rejected = alter(node, "--add-config", f"listeners={old.split(',')[0]}").err
        assert "a subset of the ones defined in listeners. Found PLAINTEXT,INTERNAL. The valid options" in rejected
        assert alter(node, "--delete-config", "listeners").code == 0
        wait_until(lambda: not is_open(port), "the listener closes")
        assert add("PLAINTEXT").code == 0
        wait_until(lambda: is_open(port), "the listener opens without TLS")
        with socket.create_connection(("127.0.0.1", port), 30) as client, client.makefile("rb") as responses:
            client.sendall(API_VERSIONS)
            assert responses.read(int.from_bytes(responses.read(4)))[:6] == b"\0\0\0\1\0\0"
            assert alter(node, "--delete-config", "listeners").code == 0
            assert responses.read(1) == b""


def test_inter_broker_certificates_change_only_to_what_the_others_trust(cluster_of, tmp_path):
    (tmp_path / "new").mkdir()
    old, new, both = Keys(tmp_path), Keys(tmp_path / "new"), tmp_path / "both.pem"
    both.write_text("".join((keys.folder / "ca.pem").read_text() for keys in (old, new)))
    cluster = cluster_of(COMBINED, listeners=("PLAINTEXT", "INTERNAL"), settings=old.properties())
    node, prefix = cluster[1], "listener.name.internal.ssl"
    node.properties["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:SSL"
    node.properties["inter.broker.listener.name"] = "INTERNAL"
    key, trust = f"{prefix}.keystore.location={new / 'broker.p12'}", f"{prefix}.truststore.location="
    with cluster:
        assert alter(node, "--add-config", f"{key},{trust}{new / 'ca.pem'}").code == 1
        assert alter(node, "--add-config", f"{key},{trust}{both}").code == 1
        for change in (f"{trust}{both}", key, f"{trust}{new / 'ca.pem'}"):
            wait_until(lambda change=change: alter(node, "--add-config", change).code == 0, change, 10)
