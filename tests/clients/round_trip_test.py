"""Stock clients produce and consume: every codec, in groups, across a restart of the broker and of
the client, with nothing lost and nothing doubled. The same tests run on Apache Kafka where it can
be had (`either`), so that a wrong expectation shows."""

import collections
import shutil

import confluent_kafka
import kafka
import pytest
from kafka.protocol.consumer.group import OffsetFetchRequest
from kafka.protocol.metadata import FindCoordinatorRequest, MetadataRequest

from support import nodes
from support.diagnoses import Diagnoses
from support.java_tools import JavaTools
from support.traffic import create_topic
from support.wire import Wire

CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
COUNT = 500


def values(label, begin=0, count=COUNT):
    return [f"{label}-{i}-" + "x" * (i % 200) for i in range(begin, begin + count)]


class Librdkafka:
    """The newest librdkafka, as PyPI's confluent-kafka brings it."""

    protocol = "classic"

    def __init__(self, node):
        self.node = node

    def produce(self, topic, items, codec="none"):
        failures = []
        producer = confluent_kafka.Producer({"bootstrap.servers": self.node.bootstrap,
                                             "compression.type": codec, "linger.ms": 5,
                                             "enable.idempotence": True})
        for item in items:
            producer.produce(topic, item.encode(), key=item[:5].encode(), headers={"h": b"1"},
                             on_delivery=lambda error, _: error and failures.append(error))
        assert producer.flush(60) == 0
        assert not failures

    def consume(self, topic, count, group):
        consumer = confluent_kafka.Consumer({"bootstrap.servers": self.node.bootstrap,
                                             "group.id": group, "auto.offset.reset": "earliest",
                                             "enable.auto.commit": False,
                                             "group.protocol": self.protocol})
        consumer.subscribe([topic])
        got = []
        while len(got) < count:
            messages = consumer.consume(count - len(got), 30)
            assert messages, f"only {len(got)} of {count} came"
            for message in messages:
                assert message.error() is None, message.error()
                got.append(message.value().decode())
        consumer.commit(asynchronous=False)
        consumer.close()
        return got


class KafkaPython:
    """The client that is Python all the way down."""

    def __init__(self, node):
        self.node = node

    def produce(self, topic, items, codec="none"):
        producer = kafka.KafkaProducer(bootstrap_servers=self.node.bootstrap, linger_ms=5, acks="all",
                                       compression_type=None if codec == "none" else codec)
        sent = [producer.send(topic, item.encode(), key=item[:5].encode()) for item in items]
        producer.flush(60)
        for future in sent:
            future.get(30)
        producer.close()

    def consume(self, topic, count, group):
        consumer = kafka.KafkaConsumer(topic, bootstrap_servers=self.node.bootstrap, group_id=group,
                                       auto_offset_reset="earliest", enable_auto_commit=False,
                                       consumer_timeout_ms=30000)
        got = []
        for message in consumer:
            got.append(message.value.decode())
            if len(got) == count:
                break
        consumer.commit()
        consumer.close()
        return got


class Kcat:
    """kcat on the distribution's own librdkafka (2.0.2 on Debian 12)."""

    def __init__(self, node):
        if not shutil.which("kcat"):
            pytest.skip("kcat is not installed")
        self.node = node

    def produce(self, topic, items, codec="none"):
        nodes.run(["kcat", "-b", self.node.bootstrap, "-P", "-t", topic, "-z", codec, "-X",
                   "acks=all"], stdin="".join(f"{item}\n" for item in items), check=True)

    def consume(self, topic, count, group):
        done = nodes.run(["kcat", "-b", self.node.bootstrap, "-G", group, "-c", count, "-q", "-X",
                          "auto.offset.reset=earliest", topic], check=True)
        return done.stdout.splitlines()


class Java:
    """Apache Kafka's own client."""

    protocol = "classic"

    def __init__(self, node):
        if nodes.libs() is None:
            pytest.skip("Apache Kafka's jars are not here (KRAFTLAB_KAFKA_LIBS)")
        self.node = node

    def program(self, *arguments, **options):
        tools = JavaTools.shared()
        return tools.check(tools.program("clients/java/RoundTrip.java"), self.node.bootstrap, *arguments,
                           timeout=120, **options)

    def produce(self, topic, items, codec="none"):
        self.program("produce", topic, codec, stdin="".join(f"{item}\n" for item in items))

    def consume(self, topic, count, group):
        return self.program("consume", topic, group, count, self.protocol).splitlines()


class ConsumerProtocolLibrdkafka(Librdkafka):
    """As a member of a group of the consumer protocol (KIP-848)."""

    protocol = "consumer"


class ConsumerProtocolJava(Java):
    protocol = "consumer"


CLIENTS = [Librdkafka, KafkaPython, Kcat, Java]


@pytest.mark.parametrize("client", CLIENTS)
def test_every_codec_comes_back_as_it_went(shared_node, client):
    connected = client(shared_node)
    for codec in CODECS:
        topic = f"codec-{client.__name__}-{codec}"
        create_topic(shared_node.bootstrap, topic)
        sent = values(codec)
        connected.produce(topic, sent, codec)
        assert connected.consume(topic, COUNT, f"group-{topic}") == sent, codec


@pytest.mark.parametrize("writer", CLIENTS)
def test_what_one_client_compressed_another_reads(shared_node, writer):
    for codec in CODECS[1:]:
        topic = f"cross-{writer.__name__}-{codec}"
        create_topic(shared_node.bootstrap, topic)
        sent = values(codec, count=50)
        writer(shared_node).produce(topic, sent, codec)
        for reader in (Librdkafka, KafkaPython, Kcat):
            assert reader(shared_node).consume(topic, 50, f"{reader.__name__}-{topic}") == sent


@pytest.mark.parametrize("client", [*CLIENTS, ConsumerProtocolLibrdkafka, ConsumerProtocolJava])
@pytest.mark.parametrize("end", ["stop", "kill"])
def test_a_restart_loses_and_doubles_nothing(node, client, end):
    node.properties["kraftlab.live.path"] = node.folder / "live"
    node.restart()
    connected = client(node)
    create_topic(node.bootstrap, "orders", 3)
    first, second = values("first"), values("second")
    connected.produce("orders", first, "lz4")
    assert collections.Counter(connected.consume("orders", COUNT, "readers")) == collections.Counter(first)
    getattr(node, end)()
    node.start()
    connected.produce("orders", second)
    # The group goes on where it committed: the first half does not come again.
    assert collections.Counter(connected.consume("orders", COUNT, "readers")) == collections.Counter(second)
    everything = connected.consume("orders", 2 * COUNT, "others")
    assert collections.Counter(everything) == collections.Counter(first + second)
    assert Diagnoses(node.folder / "live").current(level="problem") == []


def test_two_members_share_the_partitions(shared_node):
    create_topic(shared_node.bootstrap, "shared", 4)

    def member():
        made = confluent_kafka.Consumer({"bootstrap.servers": shared_node.bootstrap, "group.id": "pair",
                                         "auto.offset.reset": "earliest", "session.timeout.ms": 6000,
                                         "heartbeat.interval.ms": 500})
        made.subscribe(["shared"])
        return made

    def poll_until(members, wanted):
        for _ in range(600):
            for one in members:
                one.poll(0.05)
            owned = [sorted(p.partition for p in one.assignment()) for one in members]
            if wanted(owned):
                return owned
        raise AssertionError(f"the group did not settle: {owned}")

    first = member()
    poll_until([first], lambda owned: owned == [[0, 1, 2, 3]])
    second = member()
    owned = poll_until([first, second], lambda now: sorted(map(len, now)) == [2, 2])
    assert sorted(owned[0] + owned[1]) == [0, 1, 2, 3]
    second.close()
    poll_until([first], lambda now: now == [[0, 1, 2, 3]])
    first.close()


def test_a_client_that_stays_survives_a_restart_of_the_broker(node):
    create_topic(node.bootstrap, "stays")
    delivered = []
    producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap, "enable.idempotence": True,
                                         "linger.ms": 0, "reconnect.backoff.ms": 10,
                                         "reconnect.backoff.max.ms": 50, "retry.backoff.ms": 10})

    def send(label):
        for item in values(label, count=200):
            producer.produce("stays", item.encode(),
                             on_delivery=lambda error, m: delivered.append((error, m.value())))
            producer.poll(0)

    send("before")
    node.kill()
    send("during")
    node.start()
    send("after")
    assert producer.flush(60) == 0
    assert [error for error, _ in delivered if error] == []
    expected = values("before", count=200) + values("during", count=200) + values("after", count=200)
    assert Librdkafka(node).consume("stays", 600, "check") == expected


def test_a_coordinator_is_named_only_once_it_knows_that_it_is_one(tmp_path):
    """The first client has __consumer_offsets created, and the second comes while its logs are being opened.
    librdkafka's committed() would raise the NOT_COORDINATOR that follows an answer that came too early."""
    not_coordinator = 16
    groups = [f"team-{number}" for number in range(20)]
    with nodes.Kraftlab(tmp_path / "kraftlab", {"offsets.topic.num.partitions": "1000"}) as node:
        first, second = Wire(node), Wire(node)
        first.send(FindCoordinatorRequest(key_type=0, coordinator_keys=groups), 4)
        while not second.ask(MetadataRequest(topics=None, allow_auto_topic_creation=False), 9).topics:
            pass
        while groups:
            for found in second.ask(FindCoordinatorRequest(key_type=0, coordinator_keys=groups), 4).coordinators:
                if found.error_code == 0:
                    groups.remove(found.key)
                    fetched = second.ask(OffsetFetchRequest(group_id=found.key, topics=None, require_stable=False), 7)
                    assert fetched.error_code != not_coordinator
