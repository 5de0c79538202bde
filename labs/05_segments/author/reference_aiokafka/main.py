"""The standard library decodes. aiokafka sends, with older versions of the requests."""

import asyncio
import os
import pathlib
import struct
import zlib
from collections.abc import Iterator

from aiokafka import AIOKafkaProducer

TABLE = []
for byte in range(256):
    for _ in range(8):
        byte = byte >> 1 ^ (0x82F63B78 if byte & 1 else 0)
    TABLE.append(byte)


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = crc >> 8 ^ TABLE[(crc ^ byte) & 0xFF]
    return crc ^ 0xFFFFFFFF


def varint(data: bytes, at: int) -> tuple[int, int]:
    """A zigzag varint, and where the next field begins."""
    value = shift = 0
    while True:
        byte = data[at]
        at += 1
        value |= (byte & 0x7F) << shift
        shift += 7
        if not byte & 0x80:
            return value >> 1 ^ -(value & 1), at


def records(batch: bytes) -> Iterator[tuple[int, bytes]]:
    """(offset delta, value) of each record."""
    (count,) = struct.unpack_from(">i", batch, 57)
    body = batch[61:]
    if batch[22] & 7 == 1:  # gzip
        body = zlib.decompress(body, wbits=31)
    at = 0
    for _ in range(count):
        length, at = varint(body, at)
        end = at + length
        at += 1  # attributes
        _, at = varint(body, at)  # timestamp delta
        delta, at = varint(body, at)
        key_length, at = varint(body, at)
        at += max(key_length, 0)
        value_length, at = varint(body, at)
        yield delta, body[at : at + value_length]
        at = end


def decode(data: bytes) -> Iterator[tuple[int, bytes]]:
    """(offset, value) of each record of the intact batches."""
    at = 0
    while at + 61 <= len(data):
        base, length = struct.unpack_from(">qi", data, at)
        batch = data[at : at + 12 + length]
        at += 12 + length
        (crc,) = struct.unpack_from(">I", batch, 17)
        if len(batch) < 12 + length or crc32c(batch[21:]) != crc:
            continue
        for delta, value in records(batch):
            yield base + delta, value


async def main() -> None:
    folder = pathlib.Path(os.environ["LAB_DATA"]) / "orders-0"
    async with AIOKafkaProducer(bootstrap_servers=os.environ["BOOTSTRAP"]) as producer:
        for file in sorted(folder.glob("*.log")):
            for offset, value in decode(file.read_bytes()):
                await producer.send_and_wait("decoded", value, key=str(offset).encode())


asyncio.run(main())
