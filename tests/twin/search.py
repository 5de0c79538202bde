"""Plays the histories of seeds on kraftlab's broker and on Apache Kafka, and reports the differences."""

import argparse
import collections
import pathlib
import sys
import tempfile

from support import nodes
from twin import clients, known
from twin.compare import causes
from twin.generate import generate
from twin.pair import Pair, Reference
from twin.shrink import Shrinker

HISTORIES_OF_A_PAIR = 25


def rounds(histories):
    groups = collections.defaultdict(list)
    for history in histories:
        groups[history.transaction_version, history.restarts].append(history)
    for group in groups.values():
        for first in range(0, len(group), HISTORIES_OF_A_PAIR):
            yield group[first : first + HISTORIES_OF_A_PAIR]


class Search:
    def __init__(self, readers, ours=nodes.Kraftlab, shrink_seconds=180, shrinks_max=3):
        self.readers, self.ours = readers, ours
        self.shrink_seconds, self.shrinks_max = shrink_seconds, shrinks_max
        self.shrunk = set()  # signatures
        self.failures = {}  # seed: its unlisted differences
        self.listed = collections.Counter()  # name of an entry: seeds

    def run(self, seeds, folder):
        for number, histories in enumerate(rounds(map(generate, seeds))):
            print(f"playing seeds {' '.join(str(history.seed) for history in histories)}", flush=True)
            with Pair(folder / str(number), histories[0].transaction_version, self.ours) as pair:
                for history, found in zip(histories, pair.play(histories, self.readers), strict=True):
                    self.listed.update({entry.name for entry in map(known.entry_for, found) if entry})
                    if unlisted := [one for one in found if not known.entry_for(one)]:
                        self.failures[history.seed] = unlisted
                        self.report(pair, history, unlisted)

    def report(self, pair, history, unlisted):
        leading = causes(unlisted)
        for difference in leading:
            print(f"\nDIFFERENT: seed {history.seed}, {difference}")
            if difference.step < len(history.steps):
                print(f"  the step: {history.steps[difference.step]}")
            print(f"  repeat it: tests/twin/run --seed {history.seed}", flush=True)
            if difference.signature not in self.shrunk and len(self.shrunk) < self.shrinks_max:
                self.shrunk.add(difference.signature)
                short, there = self.shrink(pair, history, difference)
                print(f"  shortened from {len(history.steps)} steps: {short}\n  {there}", flush=True)
        if later := sorted({one.signature for one in unlisted} - {one.signature for one in leading}):
            print(f"  later, perhaps as a consequence: {'; '.join(later)}")

    def shrink(self, pair, history, wanted):
        def same(found):
            return next((one for one in found if one.signature == wanted.signature and not known.entry_for(one)), None)

        def check(candidates):
            return [same(found) for found in pair.play(candidates, self.readers.only(wanted.kind))]

        return Shrinker(history, wanted, check, self.shrink_seconds).shrink()

    def summary(self, count):
        firsts = collections.defaultdict(list)
        for seed, unlisted in sorted(self.failures.items()):
            for difference in causes(unlisted):
                firsts[difference.signature].append(str(seed))
        lines = [f"listed: {name} ({seeds} seeds)" for name, seeds in self.listed.items()]
        lines += [f"{signature}: seeds {' '.join(seeds)}" for signature, seeds in firsts.items()]
        readers = ", ".join(self.readers.names) or "none"
        return "\n".join(
            [*lines, f"{count} seeds, {len(self.failures)} with an unlisted difference (clients: {readers})"]
        )


def client_names(text):
    names = [] if text == "none" else text.split(",")
    if unknown := set(names) - set(clients.NAMES):
        raise argparse.ArgumentTypeError(f"unknown client {min(unknown)}: choose from {','.join(clients.NAMES)}")
    return names


def positive(text):
    if int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is too small: give 1 or more")
    return int(text)


def parse_arguments():
    parser = argparse.ArgumentParser(prog="tests/twin/run", description=__doc__)
    add = parser.add_argument
    add("--seeds", type=positive, default=12, metavar="N", help="how many seeds (default: 12)")
    add("--from", type=int, default=0, dest="first", metavar="K", help="the first seed (default: 0)")
    add("--seed", type=int, action="append", metavar="S", help="only this seed; may be repeated")
    add("--clients", type=client_names, default=clients.NAMES, help=f"some of {','.join(clients.NAMES)}, or none")
    add("--shrink", type=int, default=3, metavar="N", help="shorten this many kinds of differences (default: 3)")
    add("--shrink-seconds", type=positive, default=180, metavar="S", help="for each of them (default: 180)")
    add("--print", action="store_true", help="print the histories instead of playing them")
    add("--self-check", action="store_true", help="play Apache Kafka against itself: any difference is noise")
    add("--keep", type=pathlib.Path, metavar="FOLDER", help="keep the brokers' data and logs in this new folder")
    arguments = parser.parse_args()
    if arguments.keep and arguments.keep.exists():
        parser.error(f"{arguments.keep} exists: give --keep a new folder")
    return arguments


def cannot_run(reason):
    print(f"tests/twin/run: {reason}", file=sys.stderr)
    return 2


def main():
    arguments = parse_arguments()
    seeds = list(dict.fromkeys(arguments.seed or range(arguments.first, arguments.first + arguments.seeds)))
    if arguments.print:
        print("\n\n".join(str(generate(seed)) for seed in seeds))
        return 0
    if nodes.libs() is None:
        return cannot_run("KRAFTLAB_KAFKA_LIBS is no folder: unset it, and Apache Kafka is fetched")
    if not arguments.self_check and not (nodes.dist() / "bin/kafka-server-start.sh").exists():
        return cannot_run(f"no broker in {nodes.dist()}: run ./lab twin, which builds it, or set KRAFTLAB_DIST")
    try:
        readers = clients.Clients({name: clients.prepare(name) for name in arguments.clients})
    except clients.MissingClientError as error:
        return cannot_run(f"{error}\nTo go on without that client, name the others in --clients.")
    ours = Reference if arguments.self_check else nodes.Kraftlab
    search = Search(readers, ours, arguments.shrink_seconds, arguments.shrink)
    with tempfile.TemporaryDirectory(prefix="twin-") as folder:
        search.run(seeds, arguments.keep or pathlib.Path(folder))
    print(f"\n{search.summary(len(seeds))}")
    return 1 if search.failures else 0


if __name__ == "__main__":
    sys.exit(main())
