"""A release's data directory keeps its feature levels until its user upgrades them."""

import re

from confluent_kafka import Consumer, TopicPartition

from released.make_files import RECORDS, broker_in, send_orders
from support import own_tools
from support.clusters import wait_until
from support.traffic import QUIET


def levels(node):
    described = own_tools.check("kafka-features", "--bootstrap-server", node.bootstrap, "describe")
    found = dict(re.findall(r"Feature: (\S+).*FinalizedVersionLevel: (\S+)", described))
    return found["metadata.version"], found["share.version"]


def stated_epochs(node):
    """The partition epochs in the Partition records of the metadata log."""
    files = ",".join(map(str, sorted(node.data.glob("__cluster_metadata-0/*.log"))))
    dumped = own_tools.check("kafka-dump-log", "--cluster-metadata-decoder", "--files", files)
    return [int(epoch) for epoch in re.findall(r'"PARTITION_RECORD".*"partitionEpoch":(\d+)', dumped)]


def orders(node, count):
    consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "unused", **QUIET})
    consumer.assign([TopicPartition("orders", 0, 0)])
    read = [(message.key(), message.value()) for message in consumer.consume(count, 60)]
    consumer.close()
    return read


def test_the_levels_stay_until_the_upgrade(release):
    with broker_in(release.folder) as node:
        metadata_version, share_version = levels(node)
        assert (metadata_version, share_version in ("0", "1")) == ("4.3-IV0", True)
        own_tools.check("kafka-features", "--bootstrap-server", node.bootstrap, "upgrade", "--release-version", "4.4")
        wait_until(lambda: levels(node) == ("4.4-IV2", "2"), "the broker knows the new levels")
        node.restart()
        assert levels(node) == ("4.4-IV2", "2")
        send_orders(node)
        assert orders(node, 2 * len(RECORDS)) == 2 * RECORDS


def test_the_partition_epochs_of_0_10_are_restated_once(unpack):
    node = broker_in(unpack("1984dbc0").folder)
    created = stated_epochs(node)
    with node:
        restated = stated_epochs(node)[len(created) :]
        assert len(restated) == len(created) and min(restated) > 1000
        node.restart()
        assert stated_epochs(node) == created + restated
