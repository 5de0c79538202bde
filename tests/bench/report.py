"""What is measured, what it ought to be, and the table of a run."""
from statistics import median

from compressed import CODECS

# key, what it says, unit, target: ("ratio", x): at most x times the floor's; ("below", x): ours
# in this unit; ("kafka", x): at most x times Apache Kafka's; None: for information.
MEASURES = [
    ("produce.cpu_s_per_gb", "CPU-s per GB produced, 100 x 1 KB a batch", "s", ("ratio", 1.3)),
    ("produce.mb_s", "MB/s of the same, one connection", "MB/s", None),
    ("small.cpu_us", "CPU per request of 10 x 100 B", "us", ("ratio", 2.0)),
    ("fetch.cpu_s_per_gb", "CPU-s per GB fetched, 1 MiB a fetch", "s", ("ratio", 1.2)),
    ("fetch.mb_s", "MB/s of the same, one connection", "MB/s", None),
    ("single.p50_us", "one acks=all record at a time, p50", "us", ("ratio", 1.2)),
    ("single.p99_us", "  p99", "us", ("ratio", 1.2)),
    ("single.p999_us", "  p99.9", "us", ("ratio", 2.0)),
    ("memory.idle_mb", "resident, idle", "MB", ("below", 16)),
    ("memory.loaded_mb", "resident, after that load", "MB", None),
    ("start.fresh_ms", "format + exec to first acknowledged record", "ms", ("below", 100)),
    ("start.warm_ms", "restart to first acknowledged record", "ms", ("below", 100)),
    ("start.killed_ms", "  after kill -9", "ms", ("below", 100)),
    ("partitions_2000.idle_mb", "resident with 2,000 partitions", "MB", ("below", 64)),
    ("partitions_10000.create_s", "10,000 partitions: create", "s", None),
    ("partitions_10000.restart_s", "  restart to first acknowledged record", "s", ("below", 1)),
    ("partitions_10000.resident_mb", "  resident after it", "MB", ("below", 128)),
    ("cluster.start_s", "3 nodes: start", "s", None),
    ("cluster.cpu_s_per_gb", "  CPU-s of all per GB produced, acks=all, 3 replicas", "s", None),
    ("cluster.mb_s", "  MB/s of the same, one connection", "MB/s", None),
    ("cluster.p50_us", "  one acks=all record at a time, p50", "us", None),
    ("cluster.p99_us", "    p99", "us", None),
    ("cluster.resident_mb", "  resident, all three, after that", "MB", None),
    ("cluster.create_s", "  10,000 partitions of 3 replicas (--quick: 2,000): create", "s", None),
    ("cluster.partitions_mb", "    resident, all three, after that", "MB", None),
    ("failover.leader_s", "  leader killed: gap without acknowledgement, median", "s", None),
    ("failover.controller_s", "    it was the active controller too", "s", None),
    ("failover.max_s", "    the longest", "s", None),
    ("transaction.cpu_us", "CPU per transaction of one record", "us", ("kafka", 0.25)),
    ("transaction.p50_ms", "  its time, p50", "ms", None),
    ("transaction.p99_ms", "  p99", "ms", None),
    ("cleaning.cpu_s_per_gb", "cleaning: CPU-s per GB", "s", ("kafka", 0.25)),
    ("cleaning.mb_s", "  MB/s", "MB/s", None),
    ("cleaning.paced_mb_s", "  MB/s beside 200 records/s", "MB/s", None),
    ("cleaning.beside_mb_s", "  MB/s beside a client", "MB/s", None),
    ("cleaning.before_p99_us", "  that client's p99 before", "us", None),
    ("cleaning.beside_p99_us", "    beside the cleaning", "us", None),
    ("cleaning.after_p99_us", "    after it", "us", None),
    ("cleaning.before_p999_us", "  its p99.9 before", "us", None),
    ("cleaning.beside_p999_us", "    beside the cleaning", "us", None),
    ("cleaning.after_p999_us", "    after it", "us", None),
    ("streams.cpu_us", "Kafka Streams, exactly once: CPU per word counted", "us", ("kafka", 0.25)),
    ("streams.words_s", "  words a second", "1/s", None),
    ("members.join_s", "4,000 members (--quick: 1,000) join: until all have their share", "s", ("kafka", 1)),
    ("members.change_s", "  a tenth leaves, a tenth joins", "s", None),
    ("members.death_s", "  a tenth dies, after its session timeout", "s", None),
    ("members.cpu_s", "  CPU-s of all this", "s", ("kafka", 0.25)),
    ("commit.cpu_us", "CPU per commit of 1,000 partitions", "us", None),
    *[row for codec in CODECS for row in (
        (f"codec.{codec}", f"kcat, {codec}: CPU-ms per million records", "ms", ("ratio", 1.2)),
        (f"codec.{codec}", f"  {codec}, against Apache Kafka", "ms", ("kafka", 0.4)))],
    *[(f"replicated.{codec}", f"the same on 3 replicas, {codec}", "ms", ("kafka", 0.4)) for codec in CODECS],
    ("tls.produce", "TLS: CPU-s per GB produced", "s", ("ratio", 1.25)),
    ("tls.produce", "  produced, against Apache Kafka", "s", ("kafka", 0.5)),
    ("tls.fetch", "TLS: CPU-s per GB fetched", "s", ("ratio", 1.25)),
    ("tls.fetch", "  fetched, against Apache Kafka", "s", ("kafka", 0.5)),
    ("plaintext.produce", "plaintext beside it: CPU-s per GB produced", "s", ("ratio", 1.3)),
    ("plaintext.fetch", "plaintext beside it: CPU-s per GB fetched", "s", ("ratio", 1.2)),
    ("handshake.per_s", "TLS handshakes a second, one after another", "1/s", None),
    ("handshake.cpu_us", "  CPU for each", "us", None),
    ("acls.none_us", "CPU per request of 10 x 100 B, without an authorizer", "us", None),
    ("acls.many_us", "  with 10,000 ACLs", "us", None),
    ("acls.cost_percent", "  with 10,000 ACLs, more by", "%", ("below", 10)),
    ("evidence.produce.cost_percent", "recording: CPU per GB produced, more by", "%", ("below", 3)),
    ("evidence.produce.chance_percent", "  two runs without one differ by", "%", None),
    ("evidence.fetch.cost_percent", "recording: CPU per GB fetched, more by", "%", ("below", 3)),
    ("evidence.fetch.chance_percent", "  two runs without one differ by", "%", None),
]

FLOOR, OURS, OPTIMIZED, KAFKA = "floor", "kraftlab", "optimized", "Kafka"


def number(value):
    if value >= 1000:
        return f"{value:,.0f}"
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}"


def spread(values, suffix=""):
    """median (min-max), or the one value."""
    if not values:
        return "-"
    if len(values) == 1 or min(values) == max(values):
        return number(median(values)) + suffix
    return f"{number(median(values))}{suffix} ({number(min(values))}-{number(max(values))})"


def values_of(rounds, server, key):
    return [one[server][key] for one in rounds if key in one.get(server, {})]


def ratios_of(rounds, server, key, other=FLOOR):
    """Ratio to another server, round by round: what else the machine did then was the same for both."""
    return [one[server][key] / one[other][key] for one in rounds
            if key in one.get(server, {}) and one.get(other, {}).get(key)]


def verdict(rounds, key, target):
    if target is None:
        return "", None
    kind, bound = target
    if kind == "below":
        seen, text = values_of(rounds, OURS, key), f"< {bound}"
    else:
        seen = ratios_of(rounds, OURS, key, KAFKA if kind == "kafka" else FLOOR)
        text = f"<= {bound}x" + (" of Kafka" if kind == "kafka" else "")
    if not seen:
        return text, None
    reached = median(seen) < bound if kind == "below" else median(seen) <= bound
    return f"{text} {'yes' if reached else 'NO'}", reached


def optimized_if_measured(rounds):
    return [OPTIMIZED] if OPTIMIZED in rounds[0] else []


def summary(rounds):
    """The table as data."""
    rows, beside = [], optimized_if_measured(rounds)
    for key, label, unit, target in MEASURES:
        if not any(values_of(rounds, server, key) for server in (FLOOR, OURS, KAFKA, *beside)):
            continue  # its group was not asked for
        row = {"key": key, "label": label.strip(), "unit": unit}
        for server in (FLOOR, OURS, KAFKA, *beside):
            row[server] = values_of(rounds, server, key)
            row[f"{server}/floor"] = ratios_of(rounds, server, key)
        text, row["reached"] = verdict(rounds, key, target)
        row["target"] = list(target) if target else None
        rows.append((row, [f"{label} [{unit}]", spread(row[FLOOR]), spread(row[OURS]),
                           spread(row[KAFKA]), spread(row[f"{OURS}/floor"], "x"), text,
                           spread(row[f"{KAFKA}/floor"], "x"), *(spread(row[one]) for one in beside)]))
    return [row for row, _ in rows], [cells for _, cells in rows]


def table(rounds):
    _, cells = summary(rounds)
    return aligned([["", FLOOR, OURS, "Apache Kafka", f"{OURS} / floor", "target", "Kafka / floor",
                     *optimized_if_measured(rounds)]] + cells)


def aligned(lines):
    """A table of these lines of cells, with a rule under the first."""
    widths = [max(len(line[i]) for line in lines) for i in range(len(lines[0]))]
    text = []
    for at, line in enumerate(lines):
        text.append("  ".join(cell.ljust(width) for cell, width in zip(line, widths)).rstrip())
        if at == 0:
            text.append("  ".join("-" * width for width in widths))
    return "\n".join(text)
