"""Plays the histories of seeds on a cluster of kraftlab and on one of Apache Kafka, and reports the differences."""

import argparse
import ast
import hashlib
import pathlib
import pprint
import sys
import tempfile

from support import nodes
from twin.cluster.generate import generate
from twin.cluster.player import play
from twin.compare import causes, differences
from twin.search import cannot_run, positive


def stuck(observations):
    return {key: fields for key, fields in observations.items() if key[1] == "stuck"}


def reference(history, folder, kept):
    """Apache Kafka's observations. They do not depend on our broker, so the folder `kept` has them for later runs."""
    file = kept / f"{history.seed}-{hashlib.sha256(str(history).encode()).hexdigest()[:16]}.txt"
    if file.exists():
        return ast.literal_eval(file.read_text())
    observations = play(history, nodes.ApacheKafka, folder)
    if not stuck(observations):
        kept.mkdir(parents=True, exist_ok=True)
        file.write_text(pprint.pformat(observations, width=200, sort_dicts=False))
    return observations


def search(seeds, folder, kind=nodes.Kraftlab, kept=None):
    """Prints the differences, and returns the seeds that have one."""
    failures = []
    for history in map(generate, seeds):
        print(f"playing seed {history.seed}", flush=True)
        theirs = reference(history, folder / f"{history.seed}/theirs", kept or folder / "reference")
        ours = play(history, kind, folder / f"{history.seed}/ours")
        # A stuck step lacks its other observations, so its reason comes first.
        found = sorted(differences(ours, theirs), key=lambda one: (one.step, one.kind != "stuck"))
        for difference in causes(found):
            print(f"\nDIFFERENT: seed {history.seed}, {difference}\n  the step: {history.steps[difference.step]}")
        if found:
            print(f"  repeat it: tests/twin/run --cluster --seed {history.seed}\n", flush=True)
            failures.append(history.seed)
    return failures


def parse_arguments():
    parser = argparse.ArgumentParser(prog="tests/twin/run --cluster", description=__doc__)
    add = parser.add_argument
    add("--seeds", type=positive, default=4, metavar="N", help="how many seeds (default: 4)")
    add("--from", type=int, default=0, dest="first", metavar="K", help="the first seed (default: 0)")
    add("--seed", type=int, action="append", metavar="S", help="only this seed; may be repeated")
    add("--print", action="store_true", help="print the histories instead of playing them")
    add("--self-check", action="store_true", help="play Apache Kafka against itself: any difference is noise")
    add("--keep", type=pathlib.Path, metavar="FOLDER", help="keep the nodes' data and logs in this new folder")
    add("--reference", type=pathlib.Path, metavar="FOLDER", help="keep Apache Kafka's results here, and reuse them")
    arguments = parser.parse_args()
    if arguments.keep and arguments.keep.exists():
        parser.error(f"{arguments.keep} exists: give --keep a new folder")
    return arguments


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
    kind = nodes.ApacheKafka if arguments.self_check else nodes.Kraftlab
    with tempfile.TemporaryDirectory(prefix="twin-") as folder:
        try:
            failures = search(seeds, arguments.keep or pathlib.Path(folder), kind, arguments.reference)
        except TimeoutError as error:
            return cannot_run(error)
    print(f"{len(seeds)} seeds, {len(failures)} with a difference", *failures)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
