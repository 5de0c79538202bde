"""Members of consumer groups that poll on threads of their own, and what the tools say of groups."""

import collections
import re
import threading

import confluent_kafka
import kafka
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic

from support.clusters import wait_until

UUID = re.compile(r"[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}|"
                  r"(?<![\w+/-])[\w+/-]{22}(?![\w+/-])")
# Groups of the consumer protocol are configured at the broker.
CLASSIC = {"session.timeout.ms": 6000, "heartbeat.interval.ms": 200}
COORDINATOR_NOT_READY = (confluent_kafka.KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
                         confluent_kafka.KafkaError.COORDINATOR_NOT_AVAILABLE,
                         confluent_kafka.KafkaError.NOT_COORDINATOR)


def create(node, topic, partitions):
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    admin.create_topics([NewTopic(topic, partitions, 1)])[topic].result(30)
    wait_until(lambda: topic in admin.list_topics(timeout=30).topics, f"the broker knows {topic}")


def fill(node, topic, partitions, per_partition):
    producer = confluent_kafka.Producer({"bootstrap.servers": node.bootstrap})
    for partition in range(partitions):
        for i in range(per_partition):
            producer.produce(topic, f"{partition}-{i}".encode(), partition=partition)
    assert producer.flush(60) == 0


def ask_coordinator(call, *arguments, **options):
    """The call's result, or None while the coordinator moves or loads: librdkafka gives up after a few tries."""
    try:
        return call(*arguments, **options)
    except confluent_kafka.KafkaException as refused:
        if refused.args[0].code() not in COORDINATOR_NOT_READY:
            raise
        return None


class Member:
    """A librdkafka consumer that polls on a thread of its own until it is closed."""

    def __init__(self, node, group, topic, name, **options):
        self.got = []
        self.assigned = frozenset()
        self.assignments = []
        self.fatal = None
        self.consumer = confluent_kafka.Consumer({
            "bootstrap.servers": node.bootstrap, "group.id": group, "client.id": name,
            "auto.offset.reset": "earliest", "enable.auto.commit": False,
            **(CLASSIC if options.get("group.protocol") != "consumer" else {}), **options})
        self.consumer.subscribe([topic], on_assign=lambda _, parts: self.assignments.append(parts))
        self.closing = threading.Event()
        self.thread = threading.Thread(target=self.poll, daemon=True)
        self.thread.start()

    def poll(self):
        while not self.closing.is_set():
            message = self.consumer.poll(0.05)
            self.assigned = frozenset(p.partition for p in self.consumer.assignment())
            if message is None:
                continue
            if not message.error():
                wait_until(lambda: ask_coordinator(self.consumer.commit, message, asynchronous=False),
                           "a coordinator that takes the commit")
                self.got.append(message.value().decode())  # a test that has seen it may kill the broker
            elif message.error().code() == confluent_kafka.KafkaError._FATAL:
                self.fatal = message.error().str()

    def close(self):
        self.closing.set()
        self.thread.join(60)
        self.consumer.close()


def shared(members, partitions):
    """Every partition belongs to exactly one of them, and each of them has some."""
    counted = collections.Counter(p for m in members for p in m.assigned)
    return all(m.assigned for m in members) and counted == collections.Counter(range(partitions))


class Tool:
    """Runs a tool of Apache Kafka and keeps what it said, without what differs from run to run."""

    def __init__(self, java_tools, node, name="kafka-consumer-groups"):
        self.java_tools = java_tools
        self.node = node
        self.name = name
        self.said = []

    def __call__(self, *arguments):
        ended = self.java_tools.run(self.name, "--bootstrap-server",
                                    self.node.bootstrap, *arguments)
        text = UUID.sub("ID", ended.out + ended.err).replace(self.node.bootstrap, "BROKER")
        lines = [re.sub(r" +", " ", line).strip() for line in text.splitlines()
                 if not re.match(r"\s+(at |\.\.\. )", line)]  # stack traces
        # Sorted: rows come as Java's hash maps fall.
        self.said.append((" ".join(arguments), ended.code, sorted(filter(None, lines))))


def group_interval(node, group, interval_ms):
    """The least time between two assignments of this group."""
    admin = AdminClient({"bootstrap.servers": node.bootstrap})
    entry = ConfigEntry("consumer.assignment.interval.ms", str(interval_ms),
                        incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ConfigResource.Type.GROUP, group, incremental_configs=[entry])
    admin.incremental_alter_configs([resource])[resource].result(30)


def kafka_python_member(bootstrap, topic, **options):
    """A kafka-python consumer of a topic that exists, which knows the partitions before its first poll.

    Otherwise it may assign itself nothing and join again. If a poll ends during that second join,
    kafka-python 3.0 never takes the assignment that it receives."""
    consumer = kafka.KafkaConsumer(topic, bootstrap_servers=bootstrap, auto_offset_reset="earliest", **options)
    wait_until(lambda: consumer.partitions_for_topic(topic), f"the partitions of {topic}")
    return consumer
