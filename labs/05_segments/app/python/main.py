"""Lab 05. Decode the segments in $LAB_DATA/orders-0 and send each record to the topic `decoded`:
key = its offset, value = its value. This program sends each file as one value."""
import os
import pathlib
import struct

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP"], "on_delivery": stop_on_error})
folder = pathlib.Path(os.environ["LAB_DATA"]) / "orders-0"
for file in sorted(folder.glob("*.log")):
    data = file.read_bytes()
    # TODO: a segment is a series of batches. Where does the first one end?
    base_offset, length = struct.unpack_from(">qi", data, 0)  # the length counts from byte 12 on
    producer.produce("decoded", data, key=str(base_offset))
    while len(producer) >= 10_000:  # the queue is limited
        producer.poll(0.1)
producer.flush()
