"""The tap before a cluster of three brokers: clients that know nothing of it stay on it, and each
broker's recording has what they said. KRAFTLAB_LONG=1: before Apache Kafka, too."""

import json
import re
import subprocess

import confluent_kafka
import pytest
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic

from support import clusters, nodes
from support.cluster_metadata import await_topic, metadata
from support.folders import BUILD
from support.members import kafka_python_member


class Tap:
    def __init__(self, folder, broker):
        self.live = folder / "live"
        host, port = broker.split(":")
        self.process = subprocess.Popen(
            [BUILD / "kraftlab-proxy", "--broker-host", host, "--broker-port", port, "--live", self.live],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        said = []
        for line in self.process.stdout:
            if line.startswith("Connect your application to "):
                break
            said.append(line.split())
        assert said, self.process.stderr.read()
        self.ports = {int(words[1]): int(words[-1].split(":")[1]) for words in said}
        self.bootstrap = said[0][-1]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.process.communicate(timeout=60)

    def exchanges(self):
        """What was said to each broker, by its id."""
        said = {}
        for part in sorted(self.live.glob("*-*-*")):
            printed = subprocess.run([BUILD / "kraftlab", "evidence", part, "--document"], check=True,
                                     capture_output=True, text=True, timeout=60).stdout
            entries = json.loads(printed)["entries"]
            said.setdefault(int(part.name.split("-")[0]), []).extend(
                entry for entry in entries if entry["kind"] == "exchange")
        return said


KINDS = [nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=[
    pytest.mark.long, pytest.mark.skipif(nodes.libs() is None, reason="needs Apache Kafka's jars")])]


@pytest.fixture(scope="module", params=KINDS, ids=lambda kind: kind.name)
def tapped(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("tapped")
    parts = {node: clusters.combined(request.param) for node in (1, 2, 3)}
    with clusters.Cluster(folder, parts, properties={"group.initial.rebalance.delay.ms": "0"}) as cluster:
        clusters.wait_until(lambda: len(metadata(cluster.bootstrap).brokers) == 3, "each broker knows the others")
        with Tap(folder, cluster[2].bootstrap) as tap:
            topic = NewTopic("orders", num_partitions=6, replication_factor=1)
            admin = AdminClient({"bootstrap.servers": tap.bootstrap})  # its futures end with it
            admin.create_topics([topic])["orders"].result(60)
            await_topic(cluster.bootstrap, "orders")
            yield cluster, tap


def test_clients_are_told_the_tap_and_no_broker(tapped):
    cluster, tap = tapped
    brokers = AdminClient({"bootstrap.servers": tap.bootstrap}).list_topics(timeout=60).brokers
    assert {node: broker.port for node, broker in brokers.items()} == tap.ports
    assert not set(tap.ports.values()) & {node.port for node in cluster.brokers}


def test_a_rebalance_and_all_records_are_in_the_recordings(tapped):
    """librdkafka writes, two members read: one of librdkafka, then one of kafka-python as well."""
    _, tap = tapped
    producer = confluent_kafka.Producer({"bootstrap.servers": tap.bootstrap, "client.id": "shop"})
    for number in range(600):
        producer.produce("orders", str(number), partition=number % 6)
    assert producer.flush(60) == 0

    settings = {"group.id": "packers", "auto.offset.reset": "earliest"}
    first = confluent_kafka.Consumer({**settings, "bootstrap.servers": tap.bootstrap, "client.id": "packer-1"})
    first.subscribe(["orders"])
    clusters.wait_until(lambda: first.poll(0.1) and len(first.assignment()) == 6, "the first member", 60)
    second = kafka_python_member(tap.bootstrap, "orders", group_id="packers", client_id="packer-2")
    clusters.wait_until(lambda: [first.poll(0.05), second.poll(50)] and second.assignment()
                        and len(first.assignment()) + len(second.assignment()) == 6, "a rebalance", 60)
    second.close()
    first.close()

    said = tap.exchanges()
    produced = [exchange for node in said.values() for exchange in node if exchange["api"] == "Produce"]
    values = {record[3] for exchange in produced for topic in exchange["request"]["topic_data"]
              for partition in topic["partition_data"] for batch in partition["batches"]
              for record in batch["records"]}
    assert values == {str(number) for number in range(600)}
    assert sum(any(e["api"] == "Produce" for e in node) for node in said.values()) == 3
    [coordinator] = [node for node in said.values() if any(e["api"] == "JoinGroup" for e in node)]
    members = {e["client_id"] for e in coordinator if e["api"] == "JoinGroup"}
    assert members == {"packer-1", "packer-2"}


@pytest.mark.skipif(nodes.libs() is None, reason="needs Apache Kafka's jars")
@pytest.mark.long
def test_a_java_client_stays_on_the_tap_as_well(tapped):
    _, tap = tapped
    producer = confluent_kafka.Producer({"bootstrap.servers": tap.bootstrap, "client.id": "cafe"})
    ends = {}
    for number in range(12):
        producer.produce("orders", f"cup {number}", partition=number % 6,
                         on_delivery=lambda _, record: ends.update({record.partition(): record.offset() + 1}))
    assert producer.flush(60) == 0
    count = sum(ends.values())  # the whole topic: a part of it may come from one broker alone
    read = nodes.run(nodes.java(
        "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", tap.bootstrap,
        "--topic", "orders", "--from-beginning", "--max-messages", count, "--timeout-ms", 60_000,
        "--command-property", "client.id=java-reader"), check=True)
    assert len(read.stdout.splitlines()) == count >= 12
    fetched = [node for node, said in tap.exchanges().items()
               if any(e["client_id"] == "java-reader" and e["api"] == "Fetch" for e in said)]
    assert len(fetched) == 3


@pytest.mark.parametrize("padding", [0, 4000], ids=["whole", "cut"])
def test_a_recording_is_private_and_has_no_password(padding, tapped):
    _, tap = tapped
    settings = {"listener.name.plaintext.ssl.key.password": "open-sesame"}
    settings |= {f"plugin.setting.{number}": "open-sesame" for number in range(padding)}
    client = f"admin-{padding}"
    admin = AdminClient({"bootstrap.servers": tap.bootstrap, "client.id": client})
    entries = [ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET) for name, value in settings.items()]
    [change] = admin.incremental_alter_configs([ConfigResource("broker", "1", incremental_configs=entries)],
                                               validate_only=True).values()
    change.exception(60)  # a refused change is recorded, too

    def recorded():
        return b"".join(part.read_bytes() for part in tap.live.iterdir())

    body = rb"\x00{100}" if padding else rb"(?s:.{1,20})listener\.name"  # of a long list, only the header is kept
    clusters.wait_until(lambda: re.search(client.encode() + body, recorded()), "the change", 60)
    assert b"open-sesame" not in recorded()
    assert {part.stat().st_mode & 0o777 for part in tap.live.iterdir()} == {0o600}
