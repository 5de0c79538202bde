"""Gives the set-ups of seeds to kraftlab's broker and to Apache Kafka, and compares whom they admit."""

import argparse
import collections
import hashlib
import json
import pathlib
import sys
import tempfile

from support import nodes
from twin.search import cannot_run, positive
from twin.setups.generate import generate
from twin.setups.known import entry_for
from twin.setups.stores import Stores
from twin.setups.visitors import REFUSED, SERVED, Visitors


def reference(visitors, setup, folder):
    """Apache Kafka's observations. They are kept beside the stores, for later runs."""
    file = visitors.stores.folder / f"{hashlib.sha256(str(setup).encode()).hexdigest()[:16]}.json"
    if not file.exists():
        file.write_text(json.dumps(visitors.observe(nodes.ApacheKafka, setup, folder)))
    return json.loads(file.read_text())


def kind_of(key, ours, theirs):
    if key.endswith(SERVED) and REFUSED not in (ours, theirs):
        return "another key"
    return "admits less" if ours == REFUSED else "ADMITS MORE"


def differences(ours, theirs):
    """A line for each."""
    if "failure" in ours or "failure" in theirs:
        both = (("kraftlab", ours, theirs), ("Apache Kafka", theirs, ours))
        return [f"only {name} does not start: {one['failure']}" for name, one, other in both if "failure" not in other]
    return [
        f"{kind_of(key, ours.get(key, REFUSED), theirs.get(key, REFUSED))}: {key} is {ours.get(key)!r} "
        f"here, and {theirs.get(key)!r} on Apache Kafka"
        for key in ours | theirs
        if ours.get(key) != theirs.get(key)
    ]


def search(seeds, folder, kind=nodes.Kraftlab, kept=None):
    """Prints the differences that are not listed, and returns the seeds that have one."""
    visitors = Visitors(Stores(kept or folder / "stores"), folder)
    counts, failures = collections.Counter(), []
    for seed in seeds:
        setup = generate(seed, visitors.stores)
        theirs = reference(visitors, setup, folder / f"{seed}/theirs")
        ours = visitors.observe(kind, setup, folder / f"{seed}/ours")
        lines = differences(ours, theirs)
        started = ("neither starts", "one starts", "both start")[("failure" not in ours) + ("failure" not in theirs)]
        counts.update({started} | {f"listed: {entry.reason}" for entry in map(entry_for, lines) if entry})
        unlisted = [line for line in lines if not entry_for(line)]
        print(f"seed {seed}: {started}", *unlisted, sep="\n  ", flush=True)
        if unlisted:
            print(f"  repeat it: tests/twin/run --setups --seed {seed}")
            failures.append(seed)
    print(*(f"{count:5} {what}" for what, count in counts.most_common()), sep="\n")
    return failures


def parse_arguments():
    parser = argparse.ArgumentParser(prog="tests/twin/run --setups", description=__doc__)
    add = parser.add_argument
    add("--seeds", type=positive, default=10, metavar="N", help="how many seeds (default: 10)")
    add("--from", type=int, default=0, dest="first", metavar="K", help="the first seed (default: 0)")
    add("--seed", type=int, action="append", metavar="S", help="only this seed; may be repeated")
    add("--print", action="store_true", help="print the set-ups instead of starting them")
    add("--self-check", action="store_true", help="compare Apache Kafka with itself: any difference is noise")
    add("--keep", type=pathlib.Path, metavar="FOLDER", help="keep the nodes' files and logs in this new folder")
    add("--reference", type=pathlib.Path, metavar="FOLDER", help="keep and reuse stores and Apache Kafka's results")
    arguments = parser.parse_args()
    if arguments.keep and arguments.keep.exists():
        parser.error(f"{arguments.keep} exists: give --keep a new folder")
    return arguments


def main():
    arguments = parse_arguments()
    seeds = list(dict.fromkeys(arguments.seed or range(arguments.first, arguments.first + arguments.seeds)))
    if nodes.libs() is None:
        return cannot_run("KRAFTLAB_KAFKA_LIBS is no folder: unset it, and Apache Kafka is fetched")
    if not (nodes.dist() / "bin/kafka-server-start.sh").exists():
        return cannot_run(f"no broker in {nodes.dist()}: run ./lab twin, which builds it, or set KRAFTLAB_DIST")
    with tempfile.TemporaryDirectory(prefix="twin-") as temporary:
        folder = (arguments.keep or pathlib.Path(temporary)).absolute()
        kept = arguments.reference.absolute() if arguments.reference else folder / "stores"
        if arguments.print:
            print("\n\n".join(str(generate(seed, Stores(kept))) for seed in seeds))
            return 0
        failures = search(seeds, folder, nodes.ApacheKafka if arguments.self_check else nodes.Kraftlab, kept)
    print(f"{len(seeds)} seeds, {len(failures)} with a difference", *failures)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
