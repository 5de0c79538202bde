"""A page that follows the live recording waits until the console has read its history."""

from pathlib import Path

from confluent_kafka import Producer

from support import nodes
from support.consoles import Console


def input_counts(pid: int) -> tuple[int, int]:
    """The bytes that the process has read, and the system calls that it needed for them."""
    counts = dict(line.split(": ") for line in Path(f"/proc/{pid}/io").read_text().splitlines())
    return int(counts["rchar"]), int(counts["syscr"])


def test_the_history_is_read_in_large_blocks(tmp_path: Path) -> None:
    live = tmp_path / "live"
    with nodes.Kraftlab(tmp_path / "node", {"kraftlab.live.path": str(live)}) as node:
        producer = Producer({"bootstrap.servers": node.bootstrap, "batch.num.messages": 1})
        for _ in range(100):
            producer.produce("orders", b"x" * 40_000)
        assert producer.flush(60) == 0
        producer.close()
    recorded = sum(part.stat().st_size for part in live.glob("*-*-*"))
    with Console("--live", live) as console:
        bytes_before, calls_before = input_counts(console.process.pid)
        entries = console.json("GET", "/api/live/history")["entries"]
        bytes_after, calls_after = input_counts(console.process.pid)
    assert sum(entry.get("api") == "Produce" for entry in entries) == 100
    assert bytes_after - bytes_before >= recorded > 4_000_000
    # Reading byte by byte refills the stream's buffer of 8 KiB, with one call each time.
    assert calls_after - calls_before < recorded / 2**16
