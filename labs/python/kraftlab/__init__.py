"""A Kafka broker or cluster for your own tests, with planned faults. See notes/manual/your_tests.md.

with kraftlab.Cluster(topics=["orders"], faults=["lose Produce at request 3"]) as broker:
    send_orders(broker.bootstrap)
    assert len(broker.records("orders")) == 5
"""

import sys

if sys.version_info < (3, 15):  # noqa: UP036  (with PYTHONPATH, no installer has checked the version)
    raise ImportError("kraftlab needs Python 3.15. For tests on an older Python, use: ./lab run -- pytest")

from kraftlab.cluster import Cluster, ServiceFailedError, Topic
from kraftlab.program import KraftlabError
from kraftlab.recording import Record, Request

__all__ = ["Cluster", "KraftlabError", "Record", "Request", "ServiceFailedError", "Topic"]
__version__ = "0.11.0"  # This must match the version in CMakeLists.txt.
