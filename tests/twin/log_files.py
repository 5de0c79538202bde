"""Whether the background work on a log is done, judged by its files. Both brokers name and fill them alike.

These conditions only end a wait. What is compared comes from requests.
"""

import time
from typing import NamedTuple

from twin import batches


class Segment(NamedTuple):
    base_offset: int
    size: int
    max_timestamp: int

    def is_older_than(self, age_ms):
        """Without a timestamp, the age is that of the file, which no limit of a history reaches."""
        return 0 <= self.max_timestamp < time.time() * 1000 - age_ms


class LogFiles:
    def __init__(self, node, topic, partition):
        self.data, self.topic, self.partition = node.data, topic, partition

    def segments(self):
        found = []
        for path in sorted((self.data / f"{self.topic}-{self.partition}").glob("*.log")):
            try:
                data = path.read_bytes()
            except FileNotFoundError:  # the broker has just removed it
                return self.segments()
            newest = max((batch.max_timestamp for batch in batches.split(data)), default=-1)
            found.append(Segment(int(path.stem), len(data), newest))
        return found

    def checkpoint(self, name):
        path = self.data / name
        for line in path.read_text().splitlines() if path.exists() else []:
            if line.startswith(f"{self.topic} {self.partition} "):
                return int(line.split()[2])
        return 0

    def cleaned_to(self):
        return self.checkpoint("cleaner-offset-checkpoint")

    def cleaning_goal(self, log_start, last_stable, lag_ms):
        """Where the cleaner's checkpoint will be after a cleaning; 0 if there is nothing to clean."""
        segments, first_dirty = self.segments(), max(self.cleaned_to(), log_start)
        goal = 0
        for segment, following in zip(segments, segments[1:], strict=False):
            if following.base_offset <= first_dirty:
                continue
            if following.base_offset > last_stable or (lag_ms and not segment.is_older_than(lag_ms)):
                break
            goal = following.base_offset
        return goal

    def has_nothing_below(self, log_start):
        segments = self.segments()
        return len(segments) == 1 or (len(segments) > 1 and segments[1].base_offset > log_start)

    def is_within(self, log_start, ms, size):
        """Whether retention has no more to remove. A segment below the log start goes, however young it is."""
        if not self.has_nothing_below(log_start):
            return False
        segments = self.segments()
        if not segments:
            return False
        if len(segments) == 1 and segments[0].size == 0:
            return True
        if ms is not None:
            return not segments[0].is_older_than(ms)
        return sum(segment.size for segment in segments[1:]) < size

    def has_checkpoints(self, log_start):
        """Whether a recovery would know the log start, and read the active segment only."""
        segments = self.segments()
        stored_start = max(segments[0].base_offset, self.checkpoint("log-start-offset-checkpoint"))
        recovery_point = max(segments[0].base_offset, self.checkpoint("recovery-point-offset-checkpoint"))
        return stored_start >= log_start and recovery_point >= segments[-1].base_offset
