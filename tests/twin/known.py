"""The one list of differences that do not fail the test, each with its reason.

An entry is for a difference that kraftlab keeps on purpose. It matches as little as it can. A fault of the broker
is mended, not listed.
"""

from collections.abc import Callable
from typing import NamedTuple

from twin.compare import Difference

OUT_OF_ORDER_SEQUENCE, INVALID_TXN_STATE, PRODUCER_FENCED = 45, 48, 90


class Known(NamedTuple):
    name: str
    reason: str
    matches: Callable[[Difference], bool]


def is_recognized_retry(difference):
    if (difference.kind, difference.subject) != ("Produce", "retry after a restart"):
        return False
    return (difference.our_fields.get("error"), difference.their_fields.get("error")) == (0, OUT_OF_ORDER_SEQUENCE)


def is_stable_offset_below_start(difference):
    is_latest = difference.subject.endswith("latest read_committed") and difference.field == "offset"
    is_stable = (difference.kind, difference.field) == ("Fetch", "last_stable")
    return (is_latest or is_stable) and 0 <= difference.theirs < difference.ours == difference.our_fields["log_start"]


def is_assignment_in_rebalance(difference):
    def without_assignments(members):
        return [member | {"MemberAssignment": None} for member in members]

    return (
        (difference.kind, difference.field) == ("DescribeGroups", "Members")
        and difference.their_fields["GroupState"] in ("PreparingRebalance", "CompletingRebalance")
        and not any(member["MemberAssignment"] for member in difference.ours)
        and without_assignments(difference.ours) == without_assignments(difference.theirs)
    )


def is_commit_after_abort(difference):
    errors = (difference.ours, difference.theirs)
    return (difference.kind, difference.field) == ("EndTxn", "error") and errors == (PRODUCER_FENCED, INVALID_TXN_STATE)


KNOWN = (
    Known(
        "a retry of an older batch after a restart",
        "A producer snapshot holds only the last of the five batches that may be retried. Apache Kafka refuses a "
        "retry of the others as out of order. kraftlab's broker reads them from the log, and answers with their "
        "offsets. Neither appends the batch again.",
        is_recognized_retry,
    ),
    Known(
        "a last stable offset below the log's start",
        "If the log starts inside a batch and an older transaction is open, Apache Kafka's last stable offset is that "
        "batch's first. A consumer that begins there is out of range. kraftlab's broker answers with the log's start.",
        is_stable_offset_below_start,
    ),
    Known(
        "a member's assignment during a rebalance",
        "Apache Kafka 4.4.0 describes the partitions of the last generation, which the member may have given up. "
        "kraftlab's broker describes none, as Apache Kafka does since KAFKA-21648.",
        is_assignment_in_rebalance,
    ),
    Known(
        "a commit after the transaction was aborted",
        "Apache Kafka 4.4.0 returns INVALID_TXN_STATE, from which no client recovers. kraftlab's broker returns "
        "PRODUCER_FENCED, as Apache Kafka does since KAFKA-20785.",
        is_commit_after_abort,
    ),
)


def entry_for(difference):
    return next((entry for entry in KNOWN if entry.matches(difference)), None)
