"""Two brokers that play the same histories, many at a time. Restarts are common to all of them."""

import itertools
import threading
import time

from support import nodes
from twin import records
from twin.compare import differences
from twin.history import DAY_MS, HOUR_MS, MEMBER_TIMEOUT_MS, PLAY_MS_MAX
from twin.parallel import for_each, in_parallel
from twin.player import Player
from twin.producers import TooSlowError
from twin.reading import read_all
from twin.session import Session

NEVER_MS = 2**31 - 1
START_S_MAX = 300
SHORT_TIMEOUTS_MS = (5_000, 20_000, 60_000)  # the next one is for a machine that was too slow for the last
SETTINGS = {
    # Compaction and retention wait for a step that allows them, and then start soon.
    "log.cleaner.min.compaction.lag.ms": 10_000 * DAY_MS,
    "log.cleaner.min.cleanable.ratio": 0,
    "log.cleaner.backoff.ms": 200,
    "log.retention.ms": -1,
    "log.retention.check.interval.ms": 200,
    "log.initial.task.delay.ms": 0,
    "log.flush.offset.checkpoint.interval.ms": 1000,
    "log.flush.start.offset.checkpoint.interval.ms": 1000,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 200,
    "transaction.max.timeout.ms": HOUR_MS,
    # No other timer changes a log or a group during a play.
    "producer.id.expiration.check.interval.ms": NEVER_MS,
    "auto.leader.rebalance.enable": "false",
    "group.consumer.session.timeout.ms": MEMBER_TIMEOUT_MS,
    "group.consumer.max.session.timeout.ms": MEMBER_TIMEOUT_MS,
    "group.consumer.assignment.interval.ms": 0,
    "group.consumer.max.assignment.interval.ms": MEMBER_TIMEOUT_MS,
    # After a crash, Apache Kafka waits this long. A broker that stalls this long gets new leader epochs.
    "broker.session.timeout.ms": 12_000,
    "broker.heartbeat.interval.ms": 500,
    # Less work.
    "log.cleaner.dedupe.buffer.size": 2 << 20,
    "log.index.size.max.bytes": 1 << 16,
    "offsets.topic.num.partitions": records.PARTITIONS,
    "transaction.state.log.num.partitions": records.PARTITIONS,
    "controller.quorum.append.linger.ms": 1,
    "auto.create.topics.enable": "false",
}


class Reference(nodes.ApacheKafka):
    def start_command(self):
        java, *arguments = super().start_command()
        return [java, "-Xms256m", *arguments]


class Pair:
    """`ours` is the class of the node under test. Apache Kafka in that place shows that the test has no noise."""

    def __init__(self, folder, transaction_version, ours=nodes.Kraftlab):
        options = ("--feature", f"transaction.version={transaction_version}")
        kinds = {"ours": ours, "theirs": Reference}
        self.nodes = [kind(folder / name, SETTINGS, format_options=options) for name, kind in kinds.items()]
        self.verifying = {node: threading.Lock() for node in self.nodes}
        self.plays = itertools.count()

    def __enter__(self):
        try:
            for_each(self.start, self.nodes)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()

    @staticmethod
    def start(node):
        """Returns when each partition of both coordinators is loaded: neighboring keys go to different ones."""
        node.start(START_S_MAX)
        session = Session(node, "", 0)
        for key_type in (0, 1):
            session.ask("FindCoordinator", 6, KeyType=key_type, CoordinatorKeys=["0", "1"])
        session.ask("DescribeTransactions", 0, TransactionalIds=["0", "1"])
        session.ask("OffsetFetch", 9, Groups=[{"GroupId": key, "MemberEpoch": -1} for key in "01"])
        session.close()

    def restart(self, how):
        def restart_one(node):
            node.stop(START_S_MAX) if how == "clean" else node.kill()
            self.start(node)

        for_each(restart_one, self.nodes)

    def play(self, histories, clients):
        """The differences of each history, listed ones too. `clients` read the logs at the end."""
        found = [None] * len(histories)
        for restarts in dict.fromkeys(history.restarts for history in histories):
            for timeout_ms in SHORT_TIMEOUTS_MS:
                left = [n for n, history in enumerate(histories) if history.restarts == restarts and found[n] is None]
                if left:
                    results = self.play_together([histories[n] for n in left], clients, timeout_ms)
                    for number, result in zip(left, results, strict=True):
                        found[number] = result
        if None in found:
            raise TimeoutError("a few requests took over a minute: run the test on a machine with less load")
        return found

    def play_together(self, histories, clients, timeout_ms):
        """None for a history that the machine was too slow for."""
        start_ms = int(time.time() * 1000)
        prefixes = [f"seed{history.seed}.{next(self.plays)}." for history in histories]
        twins = [
            [Player(history, Session(node, prefix, start_ms), timeout_ms, self.verifying[node]) for node in self.nodes]
            for history, prefix in zip(histories, prefixes, strict=True)
        ]
        for ours, theirs in twins:
            ours.reference = theirs
        valid = list(twins)
        for how in (*histories[0].restarts, None):
            players = [player for twin in valid for player in twin]
            for player, future in zip(players, in_parallel(Player.play_to_restart, players), strict=True):
                if isinstance(future.exception(), TooSlowError):
                    valid = [twin for twin in valid if player not in twin]
                else:
                    future.result()
            if how:
                self.restart(how)
        if time.time() * 1000 - start_ms >= PLAY_MS_MAX:
            return [None] * len(twins)
        if clients.names:
            read_all(valid, clients)
        return [differences(*(one.session.observations for one in twin)) if twin in valid else None for twin in twins]
