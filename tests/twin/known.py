"""The one list of differences that do not fail the test, each with its reason.

An entry is for a difference that kraftlab keeps on purpose. It matches as little as it can. A fault of the broker
is mended, not listed.
"""

from collections.abc import Callable
from typing import NamedTuple

from twin.compare import Difference


class Known(NamedTuple):
    name: str
    reason: str
    matches: Callable[[Difference], bool]


KNOWN = ()


def entry_for(difference):
    return next((entry for entry in KNOWN if entry.matches(difference)), None)
