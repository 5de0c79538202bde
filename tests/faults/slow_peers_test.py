"""Two brokers and a separate controller: a node waits for a slow peer, and says what is wrong with any other."""

import contextlib
import signal
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from support import nodes
from support.clusters import Cluster, broker, combined, controller, wait_until
from support.nodes import Kraftlab
from support.producers import RawProducer, batch, error_codes

pytestmark = pytest.mark.usefixtures("kafka_libs")  # for the schemas of requests

ESTABLISHED, TIME_WAIT = "01", "06"  # in /proc/net/tcp
LONGER_THAN_A_TEST_MS = 600_000
NO_SESSION_TIMEOUT = {"broker.session.timeout.ms": LONGER_THAN_A_TEST_MS}


def two_brokers(folder, properties=NO_SESSION_TIMEOUT):
    return Cluster(folder, {1: broker(Kraftlab), 2: broker(Kraftlab), 3: controller(Kraftlab)}, properties=properties)


@pytest.fixture
def cluster(tmp_path):
    with two_brokers(tmp_path) as started:
        yield started


@contextlib.contextmanager
def paused(node):
    node.process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        node.process.send_signal(signal.SIGCONT)


def create(node, topic):
    assignments = [{"PartitionIndex": 0, "BrokerIds": [1, 2]}]
    wanted = {"Name": topic, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": assignments}
    assert error_codes(RawProducer(node).ask("CreateTopics", 7, Topics=[wanted], timeoutMs=60_000)) == [0]


def write(client, topic):
    client.start_offset(topic)
    assert client.produce(topic, batch([b"x"]))["ErrorCode"] == 0


def await_log(node, text):
    wait_until(lambda: text in node.log_text(), f"the log says: {text}")


def connections_to(node, wanted=ESTABLISHED):
    rows = [line.split() for line in Path("/proc/net/tcp").read_text().splitlines()]
    return {local for _, local, remote, state, *_ in rows if remote.endswith(f":{node.port:04X}") and state == wanted}


def test_a_new_partition_does_not_make_a_follower_abandon_its_fetch(cluster):
    client = RawProducer(cluster[1])
    create(cluster[2], "old")
    write(client, "old")
    before = connections_to(cluster[1])
    with paused(cluster[1]):
        create(cluster[2], "new")
        wait_until((cluster[2].data / "new-0").exists, "the follower has the partition")
        time.sleep(0.5)
    write(client, "new")
    wait_until(lambda: before <= connections_to(cluster[1]), "the follower has kept its connection", 5)


def test_a_new_partition_does_not_wait_for_the_long_poll_of_the_others(tmp_path):
    waits = {"replica.fetch.wait.max.ms": LONGER_THAN_A_TEST_MS}
    waits |= dict.fromkeys(("replica.socket.timeout.ms", "replica.lag.time.max.ms"), 2 * LONGER_THAN_A_TEST_MS)
    with two_brokers(tmp_path, NO_SESSION_TIMEOUT | waits) as cluster:
        client = RawProducer(cluster[1])
        for topic in ("old", "new"):
            with paused(cluster[2]):  # so the leader knows the topic first
                create(cluster[1], topic)
                client.start_offset(topic)
            write(client, topic)


def test_a_paused_controller_gets_a_forwarded_request_once(cluster):
    create(cluster[1], "opens-the-connection")
    with ThreadPoolExecutor() as pool:
        with paused(cluster[3]):
            created = pool.submit(create, cluster[1], "new")
            quorum = [{"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}]
            assert any(error_codes(RawProducer(cluster[1]).ask("DescribeQuorum", 0, Topics=quorum)))  # after 5 s
        created.result()


def test_a_heartbeat_waits_for_longer_than_its_interval(tmp_path):
    with two_brokers(tmp_path, NO_SESSION_TIMEOUT | {"broker.heartbeat.interval.ms": 100}) as cluster:
        with paused(cluster[3]):
            time.sleep(1)
        assert "A heartbeat was not accepted" not in cluster[1].log_text()


def test_a_controlled_shutdown_waits_for_a_paused_controller(cluster):
    create(cluster[1], "led")
    with paused(cluster[3]):
        cluster[1].process.terminate()
        with pytest.raises(subprocess.TimeoutExpired):
            cluster[1].process.wait(3)
    await_log(cluster[1], "asked us to exit controlled shutdown")


def test_a_controlled_shutdown_waits_no_longer_than_the_session(tmp_path):
    with two_brokers(tmp_path, {"broker.session.timeout.ms": 3000}) as cluster, paused(cluster[3]):
        assert cluster[1].stop() == 0
        assert "No controller has responded within broker.session.timeout.ms" in cluster[1].log_text()


def test_a_controlled_shutdown_does_not_wait_for_a_quorum_that_has_exited(tmp_path):
    with Cluster(tmp_path, {i: combined(Kraftlab) for i in (1, 2, 3)}, properties=NO_SESSION_TIMEOUT) as cluster:
        assert [cluster[i].stop() for i in (1, 2, 3)] == [0, 0, 0]
        assert "Too few controllers accept connections" in cluster[3].log_text()


def use_hosts_file(node, hosts):
    """The node finds names in this file, and nowhere else."""
    sources = hosts.with_name("nsswitch.conf")
    sources.write_text("hosts: files\n")
    script = 'mount --bind "$1" /etc/hosts && mount --bind "$2" /etc/nsswitch.conf && shift 2 && exec "$@"'
    prefix = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, "sh", hosts, sources]
    if (tried := nodes.run([*prefix, "true"])).returncode != 0:
        pytest.skip(f"no user namespaces: {tried.stderr}")
    command = node.start_command()
    node.start_command = lambda: prefix + command


def test_fast_failover_follows_brokers_that_swap_their_addresses(tmp_path):
    cluster, hosts = two_brokers(tmp_path), tmp_path / "hosts"
    hosts.touch()
    for node in cluster.nodes.values():
        use_hosts_file(node, hosts)
    for number in (1, 2):
        listener = f"PLAINTEXT://broker{number}:{cluster[1].port}"
        cluster[number].properties |= {"listeners": listener, "advertised.listeners": listener}
    hosts.write_text("127.0.0.2 broker1\n127.0.0.3 broker2\n")
    with cluster:
        assert [node.stop() for node in cluster.brokers] == [0, 0]
        hosts.write_text("127.0.0.3 broker1\n127.0.0.2 broker2\n")
        closed = connections_to(cluster[1], TIME_WAIT)
        cluster[1].start()
        wait_until(lambda: connections_to(cluster[1], TIME_WAIT) - closed, "the controller has probed broker 1")
        cluster[2].start()
        cluster[1].kill()
        await_log(cluster[3], "Fencing broker 1: its connection closed")


@pytest.mark.parametrize("reason", ["is unknown here", "Connection refused", "a broker's listener", "nothing responds"])
def test_a_wrong_address_of_the_controller_is_named_with_the_reason(reason, shared_node, tmp_path, limit):
    patience = {"initial.broker.registration.timeout.ms": 1000 * limit(4, generous=8)}  # a connection has 10 s
    node, hosts = two_brokers(tmp_path, patience)[2], tmp_path / "hosts"
    hosts.touch()
    use_hosts_file(node, hosts)
    with socket.create_server(("127.0.0.1", 0)) as silent, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address = {
            "is unknown here": "controler:9093",
            "Connection refused": f"127.0.0.1:{closed.getsockname()[1]}",
            "a broker's listener": shared_node.bootstrap,
            "nothing responds": f"127.0.0.1:{silent.getsockname()[1]}",
        }[reason]
        node.properties["controller.quorum.voters"] = f"3@{address}"
        with pytest.raises(AssertionError, match="did not start"):
            node.start()
    lines = [line for line in node.log_text().splitlines() if address in line and reason in line]
    assert sum("WARN" in line and "controller.quorum.voters" in line for line in lines) == 1
    assert "could not register" in lines[-1]
