"""Record batches: built for a Produce request, and taken apart from a Fetch answer or a segment file."""

import random
import struct
from typing import NamedTuple

from aiokafka.record.default_records import DefaultRecordBatch, DefaultRecordBatchBuilder

from twin.history import AGES_MS

CODECS = ("none", "gzip", "snappy", "lz4", "zstd")
HEADER = struct.Struct(">qiibIhiqqqhii")
LENGTH_END = 12  # the length counts from here
FLAGS = {"log append time": 0x08, "transactional": 0x10, "control": 0x20, "delete horizon": 0x40}
NO_PRODUCER = (-1, -1, -1)


class Batch(NamedTuple):
    base_offset: int
    length: int
    leader_epoch: int
    magic: int
    crc: int
    attributes: int
    last_offset_delta: int
    base_timestamp: int
    max_timestamp: int
    producer_id: int
    producer_epoch: int
    base_sequence: int
    count: int
    data: bytes

    @property
    def last_offset(self):
        return self.base_offset + self.last_offset_delta

    @property
    def codec(self):
        return CODECS[self.attributes & 7]

    @property
    def flags(self):
        return [name for name, bit in FLAGS.items() if self.attributes & bit]

    def has_valid_crc(self):
        return DefaultRecordBatch(self.data).validate_crc()

    def records(self):
        return list(DefaultRecordBatch(self.data)) if self.count else []


def split(data):
    """The whole batches in these bytes."""
    batches, position = [], 0
    while position + HEADER.size <= len(data):
        fields = HEADER.unpack_from(data, position)
        end = position + LENGTH_END + fields[1]
        if end > len(data):
            break
        batches.append(Batch(*fields, data[position:end]))
        position = end
    return batches


def build(records, codec, start_ms, producer=NO_PRODUCER, transactional=False):
    """`producer` is an id, an epoch and a base sequence."""
    builder = DefaultRecordBatchBuilder(2, CODECS.index(codec), transactional, *producer, 2**30)
    for delta, record in enumerate(records):
        timestamp = -1 if record.age is None else start_ms + AGES_MS[record.age] + record.jitter_ms
        key = None if record.key is None else record.key.encode()
        value = None if record.size is None else random.Random(repr(record)).randbytes(record.size)
        headers = [("trace", b"1"), ("empty", None)][: record.headers]
        builder.append(delta, timestamp, key, value, headers)
    return bytes(builder.build())


def numbers(batch):
    """What tells a retry: the producer's id and epoch, the first sequence, and the count of records."""
    return batch[43:61]
