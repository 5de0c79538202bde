"""What is left of the programs that were started with a TMPDIR of their own."""

import contextlib
from pathlib import Path


def processes_with(tmpdir):
    """Their command lines, by process id."""
    found = {}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has ended
            if f"TMPDIR={tmpdir}".encode() in (process / "environ").read_bytes().split(b"\0"):
                found[int(process.name)] = (process / "cmdline").read_text().replace("\0", " ")
    return found


def leftovers(tmpdir):
    return [*processes_with(tmpdir).values(), *tmpdir.glob("kraftlab-*")]
