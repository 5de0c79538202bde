"""Share groups (KIP-932) over raw connections: members that do exactly what a test says.

    queue = Queue(node)                 # a topic and a group of their own
    queue.write(3, 2)                   # two batches
    worker = queue.worker("a")
    worker.take()                       # [(first offset, last offset, delivery count)]
    worker.acknowledge((0, 4, ACCEPT))  # the error code
"""

import uuid

from confluent_kafka import Producer

from support import nodes
from support.clusters import wait_until
from support.heartbeats import coordinator_of
from support.schemas import ask
from support.traffic import create_topic
from support.wire import Wire

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
QUICK = {"group.share.min.record.lock.duration.ms": "1000", "group.share.assignment.interval.ms": "0",
         "group.share.heartbeat.interval.ms": "200", "group.share.min.heartbeat.interval.ms": "200",
         "share.coordinator.state.topic.num.partitions": "3", "offsets.topic.num.partitions": "3",
         "transaction.state.log.num.partitions": "1"}


def configure_group(bootstrap, group, **configs):
    """auto_offset_reset="earliest" sets share.auto.offset.reset. The names errors_* get no prefix."""
    settings = [f"{'' if name.startswith('errors_') else 'share.'}{name.replace('_', '.')}={value}"
                for name, value in configs.items()]
    command = ("kafka-configs.sh", "--bootstrap-server", bootstrap, "--entity-type", "groups", "--entity-name", group)
    nodes.tool(*command, "--alter", "--add-config", ",".join(settings), check=True)
    wait_until(lambda: settings[-1] in nodes.tool(*command, "--describe").stdout, "the broker has the configuration")


class Queue:
    def __init__(self, node, partitions=1, **configs):
        self.node, self.topic = node, uuid.uuid4().hex[:8]
        self.group = "g:" + self.topic
        create_topic(node.bootstrap, self.topic, partitions)
        configure_group(node.bootstrap, self.group, **{"auto_offset_reset": "earliest", **configs})
        self.wire = coordinator_of(node, self.group)
        self.id = ask(self.wire, "Metadata", 12, Topics=[{"TopicId": uuid.UUID(int=0), "Name": self.topic}])[
            "Topics"][0]["TopicId"]

    def producer(self, **options):
        producer = Producer({"bootstrap.servers": self.node.bootstrap, "linger.ms": 2000, **options})
        producer.list_topics(self.topic, 30)
        return producer

    def write(self, *batch_sizes, producer=None, **record):
        producer = self.producer() if producer is None else producer
        for size in batch_sizes:
            for _ in range(size):
                producer.produce(self.topic, b"order", **{"partition": 0, **record})
            assert producer.flush(30) == 0

    def ask(self, api, version, **fields):
        return ask(self.wire, api, version, **{"GroupId": self.group, **fields})

    def worker(self, name):
        worker = Worker(self, name)
        wait_until(lambda: worker.beat()["Assignment"]["TopicPartitions"], f"{name} has a partition")
        return worker

    def offsets(self):
        """(start offset, lag) of each partition."""
        group, = ask(self.wire, "DescribeShareGroupOffsets", 1, Groups=[{"GroupId": self.group}])["Groups"]
        return [(one["StartOffset"], one["Lag"]) for topic in group["Topics"]
                for one in sorted(topic["Partitions"], key=lambda one: one["PartitionIndex"])]


class Worker:
    """It fetches partition 0. An acknowledgement is (first offset, last offset, type, ...)."""

    def __init__(self, queue, name):
        self.queue, self.name, self.wire = queue, name, Wire(queue.node)
        self.epoch = self.session_epoch = 0

    def beat(self, **fields):
        answer = self.queue.ask("ShareGroupHeartbeat", 1, **{
            "MemberId": self.name, "MemberEpoch": self.epoch, "SubscribedTopicNames": [self.queue.topic], **fields})
        if answer["ErrorCode"] == 0:
            self.epoch = answer["MemberEpoch"]
        return answer

    def ask(self, api, acknowledgements=(), version=2, **fields):
        batches = [{"FirstOffset": first, "LastOffset": last, "AcknowledgeTypes": types}
                   for first, last, *types in acknowledgements]
        fields = {"GroupId": self.queue.group, "MemberId": self.name, "ShareSessionEpoch": self.session_epoch,
                  "Topics": [{"TopicId": self.queue.id, "Partitions": [{"AcknowledgementBatches": batches}]}], **fields}
        answer = ask(self.wire, api, version, **fields)
        if answer["ErrorCode"] == 0:
            self.session_epoch = fields["ShareSessionEpoch"] + 1
        return answer

    def fetch(self, *acknowledgements, **fields):
        return self.ask("ShareFetch", acknowledgements, **{
            "MaxWaitMs": 200, "MinBytes": 1, "MaxBytes": 1 << 20, "MaxRecords": 500, "BatchSize": 500, **fields})

    def poll(self, *acknowledgements, **fields):
        answer = self.fetch(*acknowledgements, **fields)
        partitions = [one for topic in answer["Responses"] for one in topic["Partitions"]]
        assert not answer["ErrorCode"] and not any(p["ErrorCode"] or p["AcknowledgeErrorCode"] for p in partitions)
        return [tuple(acquired.values()) for one in partitions for acquired in one["AcquiredRecords"]]

    def take(self, *acknowledgements, **fields):
        """Polls until it gets records."""
        return self.poll(*acknowledgements, **fields) or wait_until(lambda: self.poll(**fields), "records arrive")

    def acknowledge(self, *acknowledgements, **fields):
        answer = self.ask("ShareAcknowledge", acknowledgements, **fields)
        return answer["ErrorCode"] or answer["Responses"][0]["Partitions"][0]["ErrorCode"]

    def leave(self):
        self.ask("ShareAcknowledge", ShareSessionEpoch=-1, Topics=[])
        self.wire.close()
        assert self.beat(MemberEpoch=-1)["ErrorCode"] == 0
