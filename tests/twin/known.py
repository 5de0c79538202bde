"""The one list of differences that do not fail the test, each with its reason.

An entry is for a difference that kraftlab keeps on purpose. It matches as little as it can. A fault of the broker
is mended, not listed.
"""

from collections.abc import Callable
from typing import NamedTuple

from twin.compare import Difference

OUT_OF_ORDER_SEQUENCE = 45


class Known(NamedTuple):
    name: str
    reason: str
    matches: Callable[[Difference], bool]


def is_recognized_retry(difference):
    if (difference.kind, difference.subject) != ("Produce", "retry after a restart"):
        return False
    return (difference.our_fields.get("error"), difference.their_fields.get("error")) == (0, OUT_OF_ORDER_SEQUENCE)


def is_time_of_marker(difference):
    place = (difference.kind, difference.subject, difference.field)
    return place == ("Produce", "retry after a restart", "append_time") and difference.theirs == "clock"


KNOWN = (
    Known(
        "a retry of an older batch after a restart",
        "A producer snapshot holds only the last of the five batches that may be retried. Apache Kafka refuses a "
        "retry of the others as out of order. kraftlab's broker reads them from the log, and answers with their "
        "offsets. Neither appends the batch again.",
        is_recognized_retry,
    ),
    Known(
        "the time in the answer to a retry after a restart",
        "Both brokers answer a retry with the first batch's timestamp. A producer snapshot has one timestamp for "
        "each producer, so after a restart Apache Kafka answers with that of the transaction's marker. No client "
        "retries a batch after its transaction has ended.",
        is_time_of_marker,
    ),
)


def entry_for(difference):
    return next((entry for entry in KNOWN if entry.matches(difference)), None)
