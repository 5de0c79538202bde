"""Lab 09. A sensor: sends one line of $LAB_DATA/readings.txt every GAP_MS milliseconds."""
import os
import time

from confluent_kafka import KafkaException, Producer


def stop_on_error(error, _message):
    """The delivery report. flush() only waits for it, and does not say whether a record is stored."""
    if error:
        raise KafkaException(error)


producer = Producer({
    "bootstrap.servers": os.environ["BOOTSTRAP"],
    # TODO: how long may a reading wait for others, and who compresses?
    "on_delivery": stop_on_error,
})
with open(os.environ["LAB_DATA"] + "/readings.txt", encoding="utf-8") as readings:
    for line in readings:
        producer.produce("readings", line.rstrip("\n"))
        producer.poll(0)  # handles delivery reports, which frees the queue
        producer.flush()  # "so that it is sent at once"
        time.sleep(int(os.environ["GAP_MS"]) / 1000)
producer.flush()
