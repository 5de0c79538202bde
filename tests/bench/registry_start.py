"""From starting a schema registry beside a new broker to its first answer. It creates its topic meanwhile."""

import statistics
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1]))
from support.nodes import Kraftlab
from support.registry import Registry


def start_ms() -> float:
    with tempfile.TemporaryDirectory() as folder, Kraftlab(folder) as node:
        began = time.monotonic()
        with Registry(node.bootstrap, folder) as registry:
            registry.ask("GET", "/subjects")
            return 1000 * (time.monotonic() - began)


times = [start_ms() for _ in range(10)]
print(f"median {statistics.median(times):.0f} ms, longest {max(times):.0f} ms")
