"""The cache of graded runs. Judging a recording again takes a small part of the time of a live run."""

import json
import os
import shutil

from support import cache
from support.folders import ROOT

PROGRAMS = ("CMakeLists.txt", "CMakePresets.json", "protocol", "broker", "labs")
TEXTS = ("*.md", "*.po")
# These take no part in a run of another lab, or only show a run.
BYSTANDERS = ("labs/[0-9]*", "labs/console", "labs/python", "grader/story", "grader/classroom", "cli/modernize")


def entry_of(lab_folder, solution, seed):
    programs = cache.checksum(*PROGRAMS, without=(*TEXTS, *BYSTANDERS))
    lab = cache.checksum(lab_folder.relative_to(ROOT), without=TEXTS)
    return cache.result_entry("recordings", programs, lab, solution["path"], seed)


def store(entry, state, verdict):
    unfinished = entry.with_suffix(f".{os.getpid()}")
    (state / "runs/verdict.json").write_text(json.dumps(verdict))
    os.replace(shutil.make_archive(unfinished, "gztar", state / "runs"), entry)


def restore(entry, state):
    """Puts the run into the state folder, and returns the verdict that it got live."""
    shutil.unpack_archive(entry, state / "runs", "gztar")
    return json.loads((state / "runs/verdict.json").read_text())
