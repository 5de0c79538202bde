"""The Kafka Streams application clients/java/WordCount.java, its input and its output."""

import collections

from confluent_kafka import Consumer, Producer, TopicPartition

from support import nodes
from support.traffic import QUIET

PARTITIONS = 2
WORDS = "log offset leader epoch replica marker".split()
CLASSIC = ("group.instance.id=only", "num.stream.threads=1")
STREAMS = ("group.protocol=streams", "num.stream.threads=2", "application.server=localhost:7070")
# A killed application has no id that survives it: its open transaction ends when its time is up.
SOON = {
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": "500",
    "group.streams.session.timeout.ms": "2000",
    "group.streams.min.session.timeout.ms": "2000",
    "group.streams.heartbeat.interval.ms": "200",
    "group.streams.min.heartbeat.interval.ms": "200",
    "group.streams.initial.rebalance.delay.ms": "0",
    "group.streams.assignment.interval.ms": "0",
}


class Application(nodes.Program):
    """The word count. Each start is a new process, which knows nothing of the last one."""

    def __init__(self, folder, bootstrap, properties=CLASSIC):
        nodes.compile_java("clients/java/WordCount.java", folder)
        command = nodes.java(
            "WordCount",
            bootstrap,
            f"state.dir={folder}/state",
            "commit.interval.ms=100",
            "producer.transaction.timeout.ms=3000",
            *properties,
            classes=folder,
        )
        super().__init__(command, folder / "log")


class Counts:
    """The committed counts so far, by word."""

    def __init__(self, bootstrap):
        self.consumer = Consumer(
            {
                "bootstrap.servers": bootstrap,
                "group.id": "audit",
                "enable.auto.commit": False,
                "isolation.level": "read_committed",
                **QUIET,
            }
        )
        self.consumer.assign([TopicPartition("counts", partition, 0) for partition in range(PARTITIONS)])
        self.by_word = collections.defaultdict(list)
        self.total = 0

    def read(self, total):
        """Waits until so many are there."""
        while self.total < total:
            message = self.consumer.poll(120)
            assert message is not None, f"no count came after {self.total} of {total}"
            if not message.error():
                self.by_word[message.key().decode()].append(int(message.value()))
                self.total += 1


def write_lines(bootstrap, lines):
    producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, **QUIET})
    for number, line in enumerate(lines):
        producer.produce("lines", " ".join(line), partition=number % PARTITIONS)
    assert producer.flush(120) == 0
