"""Data folders that no broker of today would write, and on which Apache Kafka starts: kraftlab's broker starts, too.

Each habit below changes a folder as a tool, an editor or an older Apache Kafka would. kraftlab's broker gets them one
by one. Apache Kafka takes seconds to start, so it gets them all at once."""

import base64
import re
import struct
import uuid

import pytest
from kafka.record.util import calc_crc32c, encode_varint

from support import nodes
from support.heartbeats import array, text

TOPIC_ID, DIRECTORY_ID = uuid.UUID(int=0x71A59A5189684F8B937E0000000000A1), uuid.UUID(int=(1 << 124) + 1)
FIRST_SEGMENT = f"{0:020}.log"
VALUES = ["one", "two"]


def id_text(identifier):
    return base64.urlsafe_b64encode(identifier.bytes).decode().rstrip("=")


def varint(number):
    encoded = bytearray()
    encode_varint(number, encoded.append)
    return bytes(encoded)


def batch(base_offset, values, epoch, producer=(-1, -1, -1)):
    records = b""
    for delta, value in enumerate(values):
        record = b"\0\0" + varint(delta) + varint(-1) + varint(len(value)) + value + b"\0"
        records += varint(len(record)) + record
    stamp = 1_726_045_943_832
    checked = struct.pack(">hiqqqhii", 0, len(values) - 1, stamp, stamp, *producer, len(values)) + records
    return struct.pack(">qiibI", base_offset, len(checked) + 9, epoch, 2, calc_crc32c(checked)) + checked


def metadata_log(first_offset, second_offset):
    """metadata.version 3.8-IV0, then a topic whose one partition broker 1 leads. No broker has registered."""

    def brokers(*ids):
        return array(ids, lambda one: struct.pack(">i", one))

    feature = bytes([1, 12, 0]) + text("metadata.version") + struct.pack(">hB", 20, 0)
    topic = bytes([1, 2, 0]) + text("made") + TOPIC_ID.bytes + b"\0"
    partition = bytes([1, 3, 1]) + struct.pack(">i", 0) + TOPIC_ID.bytes + brokers(1) * 2 + brokers() * 2
    partition += struct.pack(">iii", 1, 0, 0) + array([DIRECTORY_ID], lambda one: one.bytes) + b"\0"
    return batch(first_offset, [feature], 1) + batch(second_offset, [topic, partition], 1)


def partition_log(**fields):
    return b"".join(batch(offset, [value.encode()], 0, **fields) for offset, value in enumerate(VALUES))


def plain_folder():
    """By file name. It has no bootstrap.checkpoint, no quorum-state, no indexes and no checkpoints."""
    ids = f"cluster.id={nodes.CLUSTER_ID}\ndirectory.id={id_text(DIRECTORY_ID)}\n"
    return {
        "meta.properties": ids + "node.id=1\nversion=1\n",
        f"__cluster_metadata-0/{FIRST_SEGMENT}": metadata_log(0, 1),
        "__cluster_metadata-0/partition.metadata": "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAQ",
        f"made-0/{FIRST_SEGMENT}": partition_log(),
        "made-0/partition.metadata": f"version: 0\ntopic_id: {id_text(TOPIC_ID)}",
    }


def edit(name, pattern, replacement):
    def habit(files):
        files[name], count = re.subn(pattern, replacement, files[name], flags=re.MULTILINE)
        assert count > 0, f"{name} has no {pattern}"

    return habit


def add(more):
    return lambda files: files.update(more)


HABITS = {
    "padded directory id": edit("meta.properties", r"^(directory\.id=.*)$", r"\1=="),
    "padded and escaped cluster id": edit("meta.properties", r"^(cluster\.id=.*)$", r"\1\\=\\="),
    "version 0 with broker.id": edit("meta.properties", r"node\.id=1\nversion=1", "broker.id=1"),
    "colons in meta.properties": edit("meta.properties", r"^([\w.]+)=", r"\1 : "),
    "CRLF in meta.properties": edit("meta.properties", "\n", "\r\n"),
    "spare bits in a topic id": edit("__cluster_metadata-0/partition.metadata", "AQ$", "AR"),
    "padded topic id": edit("made-0/partition.metadata", r"\Z", "=="),
    "later partition.metadata": edit("made-0/partition.metadata", r"version: 0\n(.*)", r"version: 1\n\1\nmore: 1\n"),
    "CRLF in partition.metadata": edit("made-0/partition.metadata", "\n", "\r\n"),
    "metadata log from offset 1": add({f"__cluster_metadata-0/{FIRST_SEGMENT}": metadata_log(1, 2)}),
    "gap in the metadata log": add({f"__cluster_metadata-0/{FIRST_SEGMENT}": metadata_log(1, 5)}),
    "checkpoints without rows": add({"recovery-point-offset-checkpoint": "0\n", "log-start-offset-checkpoint": ""}),
    "CRLF in a checkpoint": add({"replication-offset-checkpoint": "0\r\n1\r\nmade 0 2\r\n"}),
    "clean stop without checkpoints": add({".kafka_cleanshutdown": '{"version":0,"brokerEpoch":10}'}),
    "one sequence number for all batches": add({f"made-0/{FIRST_SEGMENT}": partition_log(producer=(0, 0, 0))}),
    "damaged index and snapshot": add({f"made-0/{0:020}.index": "x", f"made-0/{2:020}.snapshot": ""}),
    "stray files": add({".DS_Store": "x", "made-0/notes.txt": "x", "__cluster_metadata-0/README": "x"}),
}


def node_on(kind, folder, habits):
    node = kind(folder, {"log.retention.ms": -1})
    files = plain_folder()
    for habit in habits:
        habit(files)
    for name, content in files.items():
        (node.data / name).parent.mkdir(parents=True, exist_ok=True)
        (node.data / name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return node


def kcat(node, *arguments, stdin=None):
    command = ["kcat", "-q", "-b", node.bootstrap, "-t", "made", "-X", "fetch.wait.max.ms=10", *arguments]
    return nodes.run(command, stdin=stdin, timeout=60, check=True).stdout.split()


def check_it_serves(node):
    kcat(node, "-P", stdin="three\n")
    assert kcat(node, "-C", "-e") == [*VALUES, "three"]


@pytest.mark.parametrize("habit", HABITS)
def test_it_starts_and_restarts(tmp_path, habit):
    with node_on(nodes.Kraftlab, tmp_path, [HABITS[habit]]) as node:
        check_it_serves(node)
        node.restart()
        assert kcat(node, "-C", "-e") == [*VALUES, "three"]
        assert ("has no record at offset 0" in node.log_text()) == ("metadata log" in habit)


@pytest.fixture(params=[nodes.Kraftlab, nodes.ApacheKafka], ids=["kraftlab", "kafka"])
def kind(request, kafka_libs):
    return request.param


def test_both_start_with_all_habits(tmp_path, kind):
    """A second directory has no directory.id, as before Apache Kafka 3.7: it gets one."""
    node = node_on(kind, tmp_path, HABITS.values())
    more = tmp_path / "more/meta.properties"
    more.parent.mkdir()
    more.write_text(f"cluster.id={nodes.CLUSTER_ID}==\nnode.id=1\nversion=1\n")
    node.properties["log.dirs"] += f",{more.parent}"
    with node:
        check_it_serves(node)
    assert re.search(r"^directory\.id=[\w-]{22}$", more.read_text(), re.MULTILINE)


def test_a_directory_without_an_id_keeps_the_one_that_it_gets(tmp_path):
    with node_on(nodes.Kraftlab, tmp_path, [edit("meta.properties", r"^directory\.id=.*\n", "")]) as node:
        check_it_serves(node)
        properties = (node.data / "meta.properties").read_text()
        node.restart()
        assert "directory.id=" in properties
        assert (node.data / "meta.properties").read_text() == properties
