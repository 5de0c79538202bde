"""The cache of graded runs. Judging a recording again takes a small part of the time of a live run."""

import json
import os
import shutil

from support import cache
from support.folders import BUILD

PROGRAMS = [BUILD / name for name in ("kraftlab", "kraftlab-links", "libkraftlab-names.so")]
UNUSED = ("*.md", "*.po", "*.svg", "questions.toml")


def entry_of(lab_folder, solution, seed):
    inputs = cache.checksum(*PROGRAMS, "labs/runtime", "compose/image", lab_folder, without=UNUSED)
    return cache.broker_entry("recordings", inputs, solution["path"], seed)


def store(entry, state, verdict):
    unfinished = entry.with_suffix(f".{os.getpid()}")
    (state / "runs/verdict.json").write_text(json.dumps(verdict))
    os.replace(shutil.make_archive(unfinished, "gztar", state / "runs"), entry)


def restore(entry, state):
    """Puts the run into the state folder, and returns the verdict that it got live."""
    shutil.unpack_archive(entry, state / "runs", "gztar")
    return json.loads((state / "runs/verdict.json").read_text())
