"""A Fetch with drawn parameters, and whether its answer waited."""

import time

from twin import observe
from twin.session import EARLIEST, LATEST

CONCLUSIVE_WAIT_MS = 800


def fetch(session, places, partition_max_bytes, max_wait_ms, **fields):
    """A place is a topic, a partition, and how far into its log the offset is, in percent."""
    wanted = []
    for topic, partition, percent in places:
        start, end = session.offset(topic, partition, EARLIEST), session.offset(topic, partition, LATEST)
        wanted.append((topic, partition, start + (end - start) * percent // 100))

    def duration_ms(wait_ms):
        began = time.monotonic()
        answers = observe.fetch_many(session, wanted, {"PartitionMaxBytes": partition_max_bytes}, wait_ms, **fields)
        ended = time.monotonic()
        for (topic, partition), answer in answers.items():
            observe.observe_fetch(session, f"{topic}-{partition}", answer)
        return (ended - began) * 1000

    session.observe("Fetch", "answer", waited=waits(duration_ms, max_wait_ms))


def waits(duration_ms, wait_ms):
    """An early answer proves that the broker does not wait. A late one may be the machine's fault, so the Fetch is
    repeated with longer times, until one is long, and ten times what the Fetch takes without a wait."""
    while duration_ms(wait_ms) >= 0.9 * wait_ms > 0:
        if wait_ms >= CONCLUSIVE_WAIT_MS and duration_ms(0) < wait_ms / 10:
            return True
        wait_ms *= 4
    return False
