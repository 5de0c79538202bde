"""What Metadata and DescribeCluster return when they cannot describe what was asked for."""

import contextlib
import uuid

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from support import own_tools  # noqa: E402
from support.cluster_metadata import await_topic, metadata  # noqa: E402
from support.clusters import Cluster, broker, combined, wait_until  # noqa: E402
from support.schemas import ask  # noqa: E402
from support.wire import Wire  # noqa: E402

UNKNOWN_TOPIC_OR_PARTITION = 3
BROKERS, CONTROLLERS = 1, 2


@pytest.mark.parametrize("release", ["3.6", "3.7"])
def test_describe_cluster_at_each_port(either_kind, release, tmp_path, stored):
    answers = {}
    with either_kind(tmp_path, format_options=["--release-version", release]) as node:
        for name, port in ("broker", node.port), ("controller", node.controller_port):
            with contextlib.closing(Wire(node, port)) as wire:
                for wanted in BROKERS, CONTROLLERS, 3:
                    response = ask(wire, "DescribeCluster", 1, EndpointType=wanted)
                    answers[f"type {wanted} at the {name}"] = response["ErrorCode"], response["ErrorMessage"]
    stored.check(answers, name=f"cluster of {release}")


def test_the_request_that_creates_a_topic_does_not_find_it(either_kind, tmp_path):
    with Cluster(tmp_path, {1: combined(either_kind), 2: broker(either_kind)}) as cluster:
        wait_until(lambda: metadata(cluster.bootstrap).brokers == {1, 2}, "both brokers are unfenced")
        own_tools.create_topic(cluster.bootstrap, "elsewhere", "--replica-assignment", "2")  # so the response waits
        with contextlib.closing(Wire(cluster[1])) as wire:
            for new in "first", "second", "third":
                topics = [{"Name": name, "TopicId": uuid.UUID(int=0)} for name in ("elsewhere", new)]
                response = ask(wire, "Metadata", 12, Topics=topics, AllowAutoTopicCreation=True)
                errors = {topic["Name"]: topic["ErrorCode"] for topic in response["Topics"]}
                assert errors == {"elsewhere": 0, new: UNKNOWN_TOPIC_OR_PARTITION}
                await_topic(cluster.bootstrap, new)
