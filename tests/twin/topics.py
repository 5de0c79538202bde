"""The steps of an administrator. Each returns when the broker has done all that follows from it.

The brokers' defaults hold back compaction and retention (pair.py). `clean` and `retain` lift that for one topic,
wait for the result, and restore it. So both brokers clean the same log, the same number of times.
"""

import functools
import itertools
import uuid

from twin.batches import HEADER
from twin.log_files import LogFiles
from twin.session import EARLIEST, LATEST, wait

TOPIC, CLIENT_METRICS, GROUP = 2, 16, 32
OWN_SOURCES = (1, 7)  # of a setting of these two kinds of resources
SET, DELETE = 0, 1


class Topics:
    """A step for a topic that no `create` has made is skipped: a shortened history may have such steps."""

    def __init__(self, session):
        self.session = session
        self.partitions = {}  # topic: how many; 0 while it is deleted
        self.settings = {}  # topic: {name: value}
        self.log_changes = 0  # by cleaning, retention or DeleteRecords
        self.changes = itertools.count(1000)

    def logs(self, topic):
        name = self.session.name(topic)
        return [LogFiles(self.session.node, name, partition) for partition in range(self.partitions[topic])]

    def has_policy(self, topic, policy):
        return policy in (self.settings[topic].get("cleanup.policy") or "delete")

    def observe_change(self, api, result):
        message = self.session.message(result["ErrorMessage"])
        self.session.observe(api, "answer", error=result["ErrorCode"], message=message)
        self.refresh()

    def wait_for_leaders(self, topic):
        for partition in range(self.partitions[topic]):
            wait(lambda p=partition: self.session.offset(topic, p, LATEST) >= 0, f"{topic}-{partition} has a leader")

    def wait_for_checkpoints(self):
        """What a crash leaves depends on the last checkpoints: without them, deleted records come back, and Apache
        Kafka derives producers and aborted transactions anew from segments that it has compacted since."""
        for topic in self.partitions:
            for log in self.logs(topic):
                start = self.session.offset(topic, log.partition, EARLIEST)
                wait(functools.partial(log.has_checkpoints, start), "the checkpoints are written", 0.3)

    # ---- Settings ----

    def send_settings(self, topic, settings, kind=TOPIC):
        configs = [
            {"Name": name, "ConfigOperation": DELETE}
            if value is None
            else {"Name": name, "ConfigOperation": SET, "Value": str(value)}
            for name, value in settings.items()
        ]
        resource = {"ResourceType": kind, "ResourceName": self.session.name(topic), "Configs": configs}
        return self.session.ask("IncrementalAlterConfigs", 1, Resources=[resource])["Responses"][0]

    def set_interval(self, group, ms):
        """The group computes no new assignment until its last one is that old."""
        result = self.send_settings(group, {"consumer.assignment.interval.ms": ms}, GROUP)
        self.observe_change("IncrementalAlterConfigs", result)

    def wait_until_applied(self):
        """A broker describes a change a moment before its logs and groups have it, but takes changes in order. So
        they have a change when the broker describes one that was made after it had described another. Those two
        are to a subscription to no client metrics."""
        marker = {"ResourceType": CLIENT_METRICS, "ResourceName": self.session.name("marker")}
        for change in map(str, itertools.islice(self.changes, 2)):
            self.send_settings("marker", {"interval.ms": change}, CLIENT_METRICS)
            wait(lambda change=change: change in self.described(marker).values(), "the broker has the change", 0.02)

    def described(self, resource):
        """The settings that were made for it."""
        configs = self.session.ask("DescribeConfigs", 4, Resources=[resource])["Results"][0]["Configs"]
        return {one["Name"]: one["Value"] for one in configs if one["ConfigSource"] in OWN_SOURCES}

    def refresh(self):
        """Waits until the broker has applied all changes, and learns from it what the topics are like."""
        session = self.session
        self.wait_until_applied()
        for topic in self.partitions:
            named = [{"Name": session.name(topic), "TopicId": uuid.UUID(int=0)}]
            [found] = session.ask("Metadata", 12, Topics=named)["Topics"]
            self.partitions[topic] = len(found["Partitions"])
            self.settings[topic] = self.described({"ResourceType": TOPIC, "ResourceName": session.name(topic)})
            alias = session.aliases.setdefault(str(found["TopicId"]), f"{topic} of step {session.step}")
            session.observe("topic", topic, id=alias, partitions=self.partitions[topic], settings=self.settings[topic])
            self.wait_for_leaders(topic)

    def while_set(self, topic, settings, condition, what):
        result = self.send_settings(topic, settings)
        assert result["ErrorCode"] == 0, f"{settings} is refused: {result['ErrorMessage']}"
        self.log_changes += 1
        wait(condition, what, 0.1)
        self.send_settings(topic, {name: self.settings[topic].get(name) for name in settings})
        self.wait_until_applied()

    # ---- Steps ----

    def create(self, topic, partitions, settings):
        configs = [{"Name": name, "Value": str(value)} for name, value in settings.items()]
        new = {
            "Name": self.session.name(topic),
            "NumPartitions": partitions,
            "ReplicationFactor": 1,
            "Configs": configs,
        }
        self.partitions.setdefault(topic, 0)
        answer = self.session.ask("CreateTopics", 7, Topics=[new], timeoutMs=60_000)
        self.observe_change("CreateTopics", answer["Topics"][0])

    def delete_topic(self, topic):
        answer = self.session.ask("DeleteTopics", 5, TopicNames=[self.session.name(topic)], TimeoutMs=60_000)
        self.observe_change("DeleteTopics", answer["Responses"][0])

    def alter(self, topic, settings):
        self.observe_change("IncrementalAlterConfigs", self.send_settings(topic, settings))

    def add_partitions(self, topic, count):
        wanted = [{"Name": self.session.name(topic), "Count": count}]
        answer = self.session.ask("CreatePartitions", 3, Topics=wanted, TimeoutMs=60_000)
        self.observe_change("CreatePartitions", answer["Results"][0])

    def delete_records(self, topic, partition, percent):
        session = self.session
        start, end = session.offset(topic, partition, EARLIEST), session.offset(topic, partition, LATEST)
        offset = LATEST if percent == 100 else start + (end - start) * percent // 100
        wanted = [{"Name": session.name(topic), "Partitions": [{"PartitionIndex": partition, "Offset": offset}]}]
        result = session.ask("DeleteRecords", 2, Topics=wanted, TimeoutMs=60_000)["Topics"][0]["Partitions"][0]
        session.observe("DeleteRecords", "answer", error=result["ErrorCode"], log_start=result["LowWatermark"])
        if result["ErrorCode"] == 0:
            self.log_changes += 1
            log = self.logs(topic)[partition]
            wait(lambda: log.has_nothing_below(result["LowWatermark"]), "segments below the log start go", 0.1)

    def clean(self, topic, merge, lag_ms=0):
        """One cleaning. It merges all segments or none: their sizes depend on the compressor, so no limit in between
        would give the same groups."""
        if not self.has_policy(topic, "compact"):
            return
        goals = {}
        for log in self.logs(topic):
            start = self.session.offset(topic, log.partition, EARLIEST)
            stable = self.session.offset(topic, log.partition, LATEST, committed=True)
            goals[log] = log.cleaning_goal(start, stable, lag_ms)
        settings = {"min.compaction.lag.ms": lag_ms, "internal.segment.bytes": 2**30 if merge else HEADER.size}
        if any(goals.values()):
            self.while_set(
                topic, settings, lambda: all(log.cleaned_to() >= goal for log, goal in goals.items()), "a cleaning"
            )

    def retain(self, topic, ms=None, size=None):
        if not self.has_policy(topic, "delete"):
            return
        starts = {log: self.session.offset(topic, log.partition, EARLIEST) for log in self.logs(topic)}

        def done():
            return all(log.is_within(start, ms, size) for log, start in starts.items())

        if not done():
            self.while_set(topic, {"retention.ms": ms, "retention.bytes": size}, done, "retention removes segments")
