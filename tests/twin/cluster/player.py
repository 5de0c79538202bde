"""Plays a history on a cluster of its shape. After each step it observes the quiet cluster."""

import collections
import contextlib
import functools
import re
import shutil
import time

from confluent_kafka import Consumer, KafkaError, TopicPartition

from support import nodes
from support.clusters import wait_until
from support.members import ask_coordinator
from support.traffic import QUIET
from twin import batches
from twin.cluster.reshaping import Reshaping
from twin.cluster.shape import make_cluster
from twin.cluster.view import NO_LEADER, OFFSETS_TOPIC, PATIENCE_S, View, eventually, require
from twin.history import Record

TIMEOUT_MS = PATIENCE_S * 1000
ELECTIONS = {"preferred": 0, "unclean": 1}
# Apache Kafka notices a kill when the session ends. The second is for a machine that was too slow for the first.
SESSIONS_MS = {nodes.ApacheKafka: (3_000, 15_000), nodes.Kraftlab: (9_000,)}
SETTINGS = {
    # Only steps make topics and elections.
    "auto.create.topics.enable": "false",
    "auto.leader.rebalance.enable": "false",
    # Less waiting.
    "broker.heartbeat.interval.ms": 250,
    "replica.fetch.wait.max.ms": 100,
    "replica.fetch.backoff.ms": 100,
    "controller.quorum.append.linger.ms": 1,
    "group.consumer.heartbeat.interval.ms": 200,
    "group.consumer.min.heartbeat.interval.ms": 200,
    "group.consumer.assignment.interval.ms": 0,
    # Less work.
    "offsets.topic.num.partitions": 2,
    "log.cleaner.dedupe.buffer.size": 2 << 20,
    "log.index.size.max.bytes": 1 << 16,
}


def play(history, kind, folder):
    """The observations, as compare.py takes them."""
    for session_ms in SESSIONS_MS[kind]:
        settings = SETTINGS | {"broker.session.timeout.ms": session_ms}
        cluster = make_cluster(history.shape, kind, folder / f"session-{session_ms}", settings)
        with contextlib.ExitStack() as stack:
            stack.callback(cluster.kill)
            first = [node for number, node in cluster.nodes.items() if number != history.shape.spare]
            cluster.each(first, kind.start)
            player = Player(cluster, history.shape)
            player.play(history)
            if not player.is_disturbed():
                return player.observations
    raise TimeoutError("a running node has lost its session: run the test on a machine with less load")


class Player(Reshaping):
    def __init__(self, cluster, shape):
        self.brokers, self.voters = shape.having("broker"), shape.voters
        self.cluster, self.view = cluster, View(cluster)
        self.step = 0
        self.observations = {}
        self.expiries_at_start = dict.fromkeys(cluster.nodes, 0)

    def play(self, history):
        """A cluster that does not become quiet, or stops answering, ends its history, visibly."""
        try:
            self.view.settle()
            while self.step < len(history.steps) and not self.is_disturbed():
                action, arguments = history.steps[self.step]
                getattr(self, action)(**arguments)
                up = [node for node in self.voters if self.cluster[node].process]
                if self.view.running and 2 * len(up) > len(self.voters):
                    self.look()
                elif self.view.running and action == "stop" and self.voters == [arguments["node"]]:
                    self.view.partitions = eventually(self.view.quiet_partitions)  # brokers work without a controller
                    self.produce(1)
                self.step += 1
        except (AssertionError, OSError) as failure:
            self.observe("stuck", "the play", reason=str(failure))
        for session in self.view.sessions.values():
            session.close()

    def expiries(self, node):
        log = "".join(one.log_text() for one in self.cluster.nodes.values() if one.log.exists())
        return len(re.findall(rf"Fencing broker {node} at epoch \d+ because its session has timed out", log))

    def is_disturbed(self):
        """Whether the machine was so slow that Apache Kafka has fenced a running node, and moved its leaders."""
        return any(self.expiries(node) > self.expiries_at_start[node] for node in self.view.running)

    def observe(self, kind, subject, **fields):
        self.observations[self.step, kind, subject] = fields

    def accepted(self, api, subject, result):
        self.observe(api, subject, error=result["ErrorCode"], message=result["ErrorMessage"])
        return result["ErrorCode"] == 0

    def look(self):
        self.view.settle()
        for (topic, index), one in self.view.partitions.items():
            if topic == OFFSETS_TOPIC:  # placed at random, on all nodes
                one = {"replicas": sorted(one["replicas"]), "isr": one["isr"]}
            self.observe("Metadata", f"{topic}-{index}", **one)
        for topic, index in self.view.readable():
            records = eventually(functools.partial(self.view.records, topic, index))
            self.observe("Fetch", f"{topic}-{index}", records=records)
        for topic in self.view.ask("ListPartitionReassignments", 0, TimeoutMs=TIMEOUT_MS)["Topics"]:
            for one in topic["Partitions"]:
                self.observe("ListPartitionReassignments", f"{topic['Name']}-{one['PartitionIndex']}", **one)

    # ---- Nodes ----

    def disconnect(self, node):
        if node in self.view.sessions:
            self.view.sessions[node].close()

    def stop(self, node):
        self.disconnect(node)
        self.cluster[node].stop()

    def kill(self, node):
        self.disconnect(node)
        self.cluster[node].kill()

    def restart(self, node):
        self.cluster[node].start()
        self.expiries_at_start[node] = self.expiries(node)

    def wipe(self, node):
        """Starts the node with a new data disk. Whether a partition that has only this replica gets its leader
        without an election is a race in Apache Kafka, so the step ends with one."""
        for directory in self.cluster[node].directories:
            shutil.rmtree(directory)
        self.restart(node)
        self.view.settle()
        self.send_election("unclean", self.view.partitions)

    # ---- An operator ----

    def create(self, topic, min_isr, partitions=-1, factor=-1, assignment=()):
        new = {"Name": topic, "NumPartitions": partitions, "ReplicationFactor": factor}
        new["Assignments"] = [{"PartitionIndex": index, "BrokerIds": ids} for index, ids in enumerate(assignment)]
        new["Configs"] = [{"Name": "min.insync.replicas", "Value": str(min_isr)}]
        [result] = self.view.ask("CreateTopics", 7, Topics=[new], timeoutMs=TIMEOUT_MS)["Topics"]
        if self.accepted("CreateTopics", topic, result):
            self.view.min_isr[topic] = min_isr
            if not assignment:
                self.count_and_pin(topic)

    def add_partitions(self, topic, count, assignment=None):
        wanted = {"Name": topic, "Count": count, "Assignments": assignment and [{"BrokerIds": a} for a in assignment]}
        [result] = self.view.ask("CreatePartitions", 3, Topics=[wanted], TimeoutMs=TIMEOUT_MS)["Results"]
        if self.accepted("CreatePartitions", topic, result) and not assignment:
            self.count_and_pin(topic)

    def count_and_pin(self, topic):
        """The controller has placed new partitions at random, so only counts are compared. Then they move to fixed
        places, and all that follows is compared exactly."""
        old, running = self.view.partitions, self.view.running
        self.view.settle()
        new = {key: one for key, one in self.view.partitions.items() if key not in old}
        replicas = collections.Counter(node for one in new.values() for node in one["replicas"])
        leaders = collections.Counter(one["leader"] for one in new.values())
        stopped = [node for node in self.brokers if node not in running]
        counts = {"on_running": sorted(replicas[node] for node in running), "leaders": sorted(leaders.values())}
        self.observe("placement", topic, on_stopped=[replicas[node] for node in stopped], **counts)
        for (_, index), one in new.items():
            first = (self.step + index) % len(running)
            self.reassign(topic, index, (running[first:] + running[:first] + stopped)[: len(one["replicas"])])
        self.view.settle()
        self.send_election("preferred", new)

    def reassign(self, topic, partition, replicas):
        """Without replicas, it cancels."""
        topics = [{"Name": topic, "Partitions": [{"PartitionIndex": partition, "Replicas": replicas}]}]
        answer = self.view.ask("AlterPartitionReassignments", 0, TimeoutMs=TIMEOUT_MS, Topics=topics)
        result = answer if answer["ErrorCode"] else answer["Responses"][0]["Partitions"][0]
        self.accepted("AlterPartitionReassignments", f"{topic}-{partition}", result)

    def elect(self, how):
        keys = [key for key in self.view.partitions if key[0] != OFFSETS_TOPIC]
        for topic in self.send_election(how, keys):
            for result in topic["PartitionResult"]:
                self.accepted("ElectLeaders", f"{topic['Topic']}-{result['PartitionId']}", result)

    def send_election(self, how, keys):
        names = sorted({topic for topic, _ in keys})
        topics = [{"Topic": name, "Partitions": [index for topic, index in keys if topic == name]} for name in names]
        fields = {"ElectionType": ELECTIONS[how], "TopicPartitions": topics, "TimeoutMs": TIMEOUT_MS}
        answer = self.view.ask("ElectLeaders", 2, **fields)
        assert answer["ErrorCode"] == 0, f"ElectLeaders fails with error {answer['ErrorCode']}"
        return answer["ReplicaElectionResults"]

    # ---- Clients ----

    def produce(self, records):
        """One batch to each partition that has a leader. A record's key is the number of its step."""
        batch = batches.build([Record(f"step{self.step}", 8, "-1m")] * records, "none", int(time.time() * 1000))
        for (topic, index), one in self.view.led().items():
            data = [{"Name": topic, "PartitionData": [{"Index": index, "Records": batch}]}]
            answer = self.view.ask("Produce", 12, one["leader"], Acks=-1, TimeoutMs=TIMEOUT_MS, TopicData=data)
            [result] = answer["Responses"][0]["PartitionResponses"]
            self.observe("Produce", f"{topic}-{index}", error=result["ErrorCode"], offset=result["BaseOffset"])

    def read(self, protocol):
        """The only member of this protocol's group, a librdkafka consumer, reads on to the end and commits."""
        records, ends = {key: [] for key in self.view.readable()}, {}
        offsets = [one for (topic, _), one in self.view.partitions.items() if topic == OFFSETS_TOPIC]
        if not records or any(one["leader"] == NO_LEADER for one in offsets):
            return
        settings = {"group.id": protocol, "group.protocol": protocol, "enable.auto.commit": False, **QUIET}
        settings |= {"auto.offset.reset": "earliest", "enable.partition.eof": True, "fetch.wait.max.ms": 50}
        settings["bootstrap.servers"] = ",".join(self.cluster[node].bootstrap for node in self.view.running)

        def read_to_the_end():
            for message in consumer.consume(1000, 0.05):
                key = (message.topic(), message.partition())
                if key in records and not message.error():
                    records[key].append(f"{message.offset()}:{message.key().decode()}")
                elif key in records and message.error().code() == KafkaError._PARTITION_EOF:
                    ends[key] = TopicPartition(*key, message.offset())
            require(len(ends) == len(records), f"the group reaches the end of {len(ends)} of {len(records)} partitions")

        with contextlib.closing(Consumer(settings)) as consumer:
            consumer.subscribe(list(self.view.min_isr))
            eventually(read_to_the_end)
            commit = functools.partial(consumer.commit, offsets=list(ends.values()), asynchronous=False)
            wait_until(lambda: ask_coordinator(commit), "a coordinator takes the commit", PATIENCE_S)
        for (topic, index), got in records.items():
            self.observe("group", f"{topic}-{index}", records=got)
