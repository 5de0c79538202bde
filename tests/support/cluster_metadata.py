"""The metadata on which the brokers agree.

Each broker replays the metadata log at its own pace, and a client asks any of them. So a client can see a change,
and miss it in its next response. After metadata() has shown a change, every running broker of the list has it.
"""

import contextlib
from typing import NamedTuple

from kafka.protocol.metadata import MetadataRequest

from support.clusters import wait_until
from support.wire import Wire


class Partition(NamedTuple):
    id: int
    leader: int
    replicas: list
    isrs: list


class Topic(NamedTuple):
    topic: str
    partitions: dict


class Metadata(NamedTuple):
    brokers: set
    topics: dict


def metadata(bootstrap):
    """Asks each local broker of the list, except those that refuse the connection."""
    ports = [int(address.rpartition(":")[2]) for address in bootstrap.split(",")]

    def agreed():
        views = [view for view in map(view_of, ports) if view]
        return views and all(view == views[0] for view in views) and views[0]

    return wait_until(agreed, f"the brokers at {bootstrap} respond with the same metadata")


def await_topic(bootstrap, name):
    wait_until(lambda: name in metadata(bootstrap).topics, f"every broker knows the topic {name}")


def view_of(port):
    try:
        wire = Wire(None, port)
    except ConnectionRefusedError:
        return None
    with contextlib.closing(wire):
        response = wire.ask(MetadataRequest(topics=None, allow_auto_topic_creation=False), 9)
    return Metadata({one.node_id for one in response.brokers}, {one.name: topic_of(one) for one in response.topics})


def topic_of(described):
    found = [Partition(p.partition_index, p.leader_id, p.replica_nodes, p.isr_nodes) for p in described.partitions]
    return Topic(described.name, {partition.id: partition for partition in sorted(found)})
