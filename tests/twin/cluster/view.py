"""What a cluster shows once it is quiet: every consequence of the last step has happened, on every running node."""

import itertools
import time

from twin import observe
from twin.session import LATEST, Session

PATIENCE_S = 45
OFFSETS_TOPIC = "__consumer_offsets"
NO_LEADER = -1
UNUSED_GROUP = {"ResourceType": 32, "ResourceName": "unused"}


class NotYetError(AssertionError):
    pass


def require(condition, otherwise):
    if not condition:
        raise NotYetError(otherwise)


def eventually(attempt):
    """Its result, as soon as all that it requires holds. After PATIENCE_S, the error says what still does not."""
    deadline = time.monotonic() + PATIENCE_S
    while True:
        try:
            return attempt()
        except NotYetError:
            if time.monotonic() > deadline:
                raise
        time.sleep(0.05)


class View:
    def __init__(self, cluster):
        brokers = {number: node for number, node in cluster.nodes.items() if node in cluster.brokers}
        self.sessions = {number: Session(node, "", 0) for number, node in brokers.items()}
        self.marks = itertools.count(50_000)
        self.min_isr = {}  # by topic
        self.partitions = {}  # (topic, index): its leader, replicas and ISR, when the cluster was last quiet

    @property
    def running(self):
        return [node for node, session in self.sessions.items() if session.node.process]

    def ask(self, api, version, node=None, **fields):
        return self.sessions[node or self.running[0]].ask(api, version, **fields)

    def settle(self):
        self.wait_for_metadata()
        self.partitions = eventually(self.quiet_partitions)

    def wait_for_metadata(self):
        """A broker that shows a new setting of an unused group has read all that the controller decided before."""
        mark = str(next(self.marks))
        change = [UNUSED_GROUP | {"Configs": [{"Name": "consumer.session.timeout.ms", "Value": mark}]}]

        def set_mark():
            error = self.ask("IncrementalAlterConfigs", 1, Resources=change)["Responses"][0]["ErrorCode"]
            require(error == 0, f"the controller answers with error {error}")

        def find_mark():
            for node in self.running:
                [result] = self.ask("DescribeConfigs", 4, node, Resources=[UNUSED_GROUP])["Results"]
                require(mark in [one["Value"] for one in result["Configs"]], f"node {node} has old metadata")

        eventually(set_mark)
        eventually(find_mark)

    def quiet_partitions(self):
        running = self.running
        first, *others = (self.partitions_of(node) for node in running)
        require(all(other == first for other in others), f"the nodes disagree: {[first, *others]}")
        for (topic, index), one in first.items():
            in_sync = one["isr"] == [node for node in running if node in one["replicas"]]
            require(one["leader"] == NO_LEADER or in_sync, f"{topic}-{index} is not in sync: {one}")
        return first

    def partitions_of(self, node):
        running, found = self.running, {}
        brokers = sorted(one["BrokerId"] for one in self.ask("DescribeCluster", 0, node)["Brokers"])
        require(brokers == running, f"node {node} lists the brokers {brokers}, but {running} run")
        for topic in self.ask("Metadata", 12, node)["Topics"]:
            for one in topic["Partitions"]:
                name, index = topic["Name"], one["PartitionIndex"]
                state = {"leader": one["LeaderId"], "replicas": one["ReplicaNodes"], "isr": sorted(one["IsrNodes"])}
                offline = sorted(set(one["OfflineReplicas"]) & set(running))
                require(not offline, f"{name}-{index} is offline on {offline}, which runs: {state}")
                found[name, index] = state
        return dict(sorted(found.items()))

    def led(self):
        """The history's partitions that have a leader."""
        ours = {key: one for key, one in self.partitions.items() if key[0] != OFFSETS_TOPIC}
        return {key: one for key, one in ours.items() if one["leader"] != NO_LEADER}

    def readable(self):
        """Below min.insync.replicas a high watermark stands still, wherever the last checkpoint has left it."""
        led = self.led().items()
        return [key for key, one in led if len(one["isr"]) >= min(self.min_isr[key[0]], len(one["replicas"]))]

    def records(self, topic, index):
        """The keys that a consumer gets. All replicas in sync must come to give the same."""
        partition = self.partitions[topic, index]
        end = self.sessions[partition["leader"]].offset(topic, index, LATEST)
        logs = {}
        for node in partition["isr"]:
            answers = observe.fetch_all(self.sessions[node], topic, index, 0, committed=False)
            records = [record for answer in answers for batch in answer["Batches"] for record in batch.records()]
            logs[node] = [f"{record.offset}:{record.key.decode()}" for record in records]
        log = logs[partition["leader"]]
        complete = len(log) == end and all(other == log for other in logs.values())
        require(complete, f"{topic}-{index} ends at {end}, and its replicas give {logs}")
        return log
