"""Requests to the controller that name a hundred thousand things, hardly any of which exist. Each
function returns the number of bytes that the broker answered."""

import struct

import hostile_load as hostile
from hostile_load import array, text
from support.heartbeats import length

DELETE_TOPICS, ELECT_LEADERS, INCREMENTAL_ALTER_CONFIGS, ALTER_REASSIGNMENTS = 20, 43, 44, 45
TIMEOUT = struct.pack(">i", 30_000)
TOPIC = 2  # as a kind of resource


def compact(items):
    return length(len(items)) + b"".join(items)


def ask(port, key, version, body):
    return len(hostile.ask(port, hostile.frame(key, version, body)))


def delete_unknown_topics(port, topics=100_000):
    return ask(port, DELETE_TOPICS, 3, array([text(f"unknown-{index}") for index in range(topics)]) + TIMEOUT)


def elect_unknown_partitions(port, partitions=100_000):
    asked = text("nowhere") + array([struct.pack(">i", index) for index in range(partitions)])
    return ask(port, ELECT_LEADERS, 1, b"\0" + array([asked]) + TIMEOUT)


def move_unknown_partitions(port, partitions=100_000):
    """The only version is flexible: tags (none) end the header and each part of the body."""
    to_broker_1 = compact([struct.pack(">i", 1)])
    asked = compact([struct.pack(">i", index) + to_broker_1 + b"\0" for index in range(partitions)])
    topic = length(len("nowhere")) + b"nowhere" + asked + b"\0"
    return ask(port, ALTER_REASSIGNMENTS, 0, b"\0" + TIMEOUT + compact([topic]) + b"\0")


def configure_unknown_topics(port, topics=100_000):
    change = array([text("retention.ms") + b"\0" + text("5")])
    resources = [struct.pack(">b", TOPIC) + text(f"unknown-{index}") + change for index in range(topics)]
    return ask(port, INCREMENTAL_ALTER_CONFIGS, 0, array(resources) + b"\0")
