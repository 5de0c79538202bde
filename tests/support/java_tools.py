"""Apache Kafka's own command-line tools and the tests' short Java programs, run in one virtual machine
(conformance/java/JavaTools.java), because each start of one costs two seconds of CPU time."""

import atexit
import base64
import pathlib
import subprocess
import tempfile
import threading
from typing import NamedTuple

from support import nodes

MAIN = {
    "kafka-topics": "org.apache.kafka.tools.TopicCommand",
    "kafka-console-producer": "org.apache.kafka.tools.ConsoleProducer",
    "kafka-console-consumer": "org.apache.kafka.tools.consumer.ConsoleConsumer",
    "kafka-console-share-consumer": "org.apache.kafka.tools.consumer.ConsoleShareConsumer",
    "kafka-share-groups": "org.apache.kafka.tools.consumer.group.ShareGroupCommand",
    "kafka-storage": "kafka.tools.StorageTool",
    "kafka-metadata-quorum": "org.apache.kafka.tools.MetadataQuorumCommand",
    "kafka-consumer-groups": "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
    "kafka-groups": "org.apache.kafka.tools.GroupsCommand",
    "kafka-get-offsets": "org.apache.kafka.tools.GetOffsetShell",
    "kafka-configs": "org.apache.kafka.tools.ConfigCommand",
    "kafka-log-dirs": "org.apache.kafka.tools.LogDirsCommand",
    "kafka-delete-records": "org.apache.kafka.tools.DeleteRecordsCommand",
    "kafka-broker-api-versions": "org.apache.kafka.tools.BrokerApiVersionsCommand",
    "kafka-cluster": "org.apache.kafka.tools.ClusterTool",
    "kafka-dump-log": "org.apache.kafka.tools.DumpLogSegments",
    "kafka-reassign-partitions": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
    "kafka-leader-election": "org.apache.kafka.tools.LeaderElectionCommand",
    "kafka-features": "org.apache.kafka.tools.FeatureCommand",
    "kafka-transactions": "org.apache.kafka.tools.TransactionsCommand",
    "kafka-producer-perf-test": "org.apache.kafka.tools.ProducerPerformance",
    "kafka-consumer-perf-test": "org.apache.kafka.tools.ConsumerPerformance",
    "kafka-verifiable-producer": "org.apache.kafka.tools.VerifiableProducer",
    "kafka-verifiable-consumer": "org.apache.kafka.tools.VerifiableConsumer",
    "kafka-streams-groups": "org.apache.kafka.tools.streams.StreamsGroupCommand",
    "kafka-streams-application-reset": "org.apache.kafka.tools.StreamsResetter",
}


class Ended(NamedTuple):
    code: int
    out: str
    err: str


def encode(text):
    return base64.b64encode(str(text).encode()).decode()


class JavaTools:
    # Some tools leave clients behind, which look for their brokers as long as the machine runs.
    THREADS_MAX = 40

    lock = threading.Lock()  # one run at a time: a cluster formats its nodes on several threads
    instance = None

    @classmethod
    def shared(cls):
        """The one of this process, started at the first call."""
        with cls.lock:
            cls.instance = cls.instance or cls()
            return cls.instance

    def __init__(self, jars=None):
        self.jars = jars
        self.temporary = tempfile.TemporaryDirectory(prefix="java-tools-")
        self.folder = pathlib.Path(self.temporary.name)
        self.program("conformance/java/JavaTools.java")
        self.start()
        atexit.register(self.close)

    def program(self, source):
        """Compiles a file of tests/ once; returns the name by which `run` knows it."""
        name = pathlib.Path(source).stem
        if not (self.folder / f"{name}.class").exists():
            nodes.compile_java(source, self.folder)
        return name

    def start(self):
        command = nodes.java("JavaTools", classes=self.folder, jars=self.jars)
        command[1:1] = ["-Dfile.encoding=UTF-8"]
        self.log = open(self.folder / "log", "a")
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=self.log, text=True)

    def run(self, tool, *arguments, stdin="", timeout=30):
        fields = [str(timeout * 1000), encode(stdin), MAIN.get(tool, tool), *map(encode, arguments)]
        with self.lock:
            self.process.stdin.write("\t".join(fields) + "\n")
            self.process.stdin.flush()
            code, threads, out, err = self.process.stdout.readline().rstrip("\n").split("\t")
            if code == "exit":
                code = self.process.wait()
            if self.process.returncode is not None or int(threads) > self.THREADS_MAX:
                self.close()
                self.start()
        return Ended(int(code), base64.b64decode(out).decode(errors="replace"),
                     base64.b64decode(err).decode(errors="replace"))

    def check(self, tool, *arguments, **options):
        """What it prints; an assertion that shows it when it fails."""
        ended = self.run(tool, *arguments, **options)
        assert ended.code == 0, f"{tool} {arguments}\n{ended.out}{ended.err}"
        return ended.out

    def close(self):
        self.process.stdin.close()
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        self.log.close()
