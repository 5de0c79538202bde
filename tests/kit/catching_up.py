"""Apache Kafka's controller acknowledges a change before its broker knows of it."""

import contextlib

from kafka.protocol.metadata import ApiVersionsRequest

from kit.clusters import describe_quorum, wait_until
from kit.schemas import ask
from kit.wire import Wire

NOT_LEADER_OR_FOLLOWER, EARLIEST = 6, -2
PATIENCE_S = 60


def catch_up(kafka):
    """Returns when a combined node's broker knows all that is committed now, and serves all of its partitions."""
    committed = wait_until(lambda: describe_quorum(kafka.controller_port), "the quorum", PATIENCE_S).high_watermark
    with contextlib.closing(Wire(kafka)) as wire:
        wait_until(lambda: metadata_offset(wire) >= committed - 1, "the broker has the metadata", PATIENCE_S)
        wait_until(lambda: serves_all(wire), "the broker serves its partitions", PATIENCE_S)


def metadata_offset(wire):
    """The epoch of the features is the offset of the last record in the broker's metadata cache."""
    request = ApiVersionsRequest(client_software_name="test", client_software_version="1")
    return wire.ask(request, 4).finalized_features_epoch


def serves_all(wire):
    topics = [
        {
            "Name": topic["Name"],
            "Partitions": [
                {"PartitionIndex": index, "CurrentLeaderEpoch": -1, "Timestamp": EARLIEST}
                for index in range(len(topic["Partitions"]))
            ],
        }
        for topic in ask(wire, "Metadata", 12, Topics=None)["Topics"]
    ]
    answer = ask(wire, "ListOffsets", 7, ReplicaId=-1, Topics=topics)
    return all(one["ErrorCode"] != NOT_LEADER_OR_FOLLOWER for topic in answer["Topics"] for one in topic["Partitions"])
