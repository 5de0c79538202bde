"""Apache Kafka's controller acknowledges a change before its broker knows of it."""

import contextlib

from confluent_kafka.admin import AlterConfigOpType
from kafka.protocol.admin import DescribeConfigsRequest, IncrementalAlterConfigsRequest
from kafka.protocol.metadata import ApiVersionsRequest

from support.clusters import describe_quorum, wait_until
from support.schemas import ask
from support.wire import Wire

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


def await_applied(node):
    """Like catch_up, for settings and coordinators; it leaves a subscription behind that tools would list.

    Apache Kafka shows a batch of metadata before it hands it to its logs, settings and coordinators. It is done
    with that once it shows a later batch: so a marker is written and awaited twice."""
    wire, key = Wire(node), "interval.ms"
    marker = {"resource_type": 16, "resource_name": "caught-up"}  # a subscription to no client metrics

    def shown():
        asked = DescribeConfigsRequest.DescribeConfigsResource(**marker, configuration_keys=[key])
        request = DescribeConfigsRequest(resources=[asked], include_synonyms=False, include_documentation=False)
        return int(wire.ask(request, 4).results[0].configs[0].value)

    for _ in range(2):
        value, resource = shown() + 1, IncrementalAlterConfigsRequest.AlterConfigsResource
        change = resource.AlterableConfig(name=key, config_operation=AlterConfigOpType.SET.value, value=str(value))
        request = IncrementalAlterConfigsRequest(resources=[resource(**marker, configs=[change])], validate_only=False)
        assert wire.ask(request, 1).responses[0].error_code == 0
        wait_until(lambda value=value: shown() == value, "the broker shows the marker", PATIENCE_S)
    wire.close()
