"""Draws the steps of the group whose members use both protocols, so that it is upgraded and downgraded.

The group has at most one classic member, because Apache Kafka picks the leader of a downgraded group from a hash
map. Its assignment interval is 0, or longer than a play. A rebalance follows each downgrade at once, because the
brokers' assignments differ until then (known.py).
"""

import random

from twin.groups import MIXED
from twin.history import MEMBER_TIMEOUT_MS, Step, step

CLASSIC_MEMBER = "mc"
SYNCING = 0.8  # the share of classic joins that a SyncGroup follows
TOPIC = "a"  # every history has it


class MixedGroup:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(f"mixed group {seed}")
        self.present: list[str] = []
        self.started = 0

    def draw(self) -> list[Step]:
        return [one for _ in range(self.random.choice((0, 6, 12))) for one in self.next_steps()]

    def next_steps(self) -> list[Step]:
        action = self.random.choice(("start", "start", "leave", "interval", *["heartbeat", "rejoin", "commit"] * 2))
        if action == "interval":
            return [step("set_interval", group=MIXED, ms=self.random.choice((0, MEMBER_TIMEOUT_MS, MEMBER_TIMEOUT_MS)))]
        if action == "start" or not self.present:
            return self.start()
        member = self.random.choice(self.present)
        if action == "leave":
            self.present.remove(member)
            rebalance = self.join(CLASSIC_MEMBER, syncs=True) if self.present == [CLASSIC_MEMBER] else []
            return [step("leave", group=MIXED, member=member), *rebalance]
        if action == "commit":
            return [step("commit_offset", group=MIXED, member=member, topic=TOPIC, partition=0, offset=self.started)]
        if action == "rejoin" and member == CLASSIC_MEMBER:
            return self.join(member, syncs=self.random.random() < SYNCING)
        return [step("heartbeat", group=MIXED, member=member)]

    def start(self) -> list[Step]:
        self.started += 1
        is_classic = CLASSIC_MEMBER not in self.present and self.random.random() < 0.7
        member = CLASSIC_MEMBER if is_classic else f"m{self.started}"
        self.present.append(member)
        starting = step("start_member", member=member, protocols=("range",) if is_classic else ())
        return [starting, *self.join(member, syncs=is_classic and self.random.random() < SYNCING)]

    def join(self, member: str, *, syncs: bool) -> list[Step]:
        joining = step("join", group=MIXED, member=member, topics=[TOPIC])
        return [joining, step("sync", group=MIXED, member=member)] if syncs else [joining]
