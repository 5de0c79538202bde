"""./lab author: creates a declarative lab, and checks one."""

import argparse
import importlib.util
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

ROOT, OWN_LABS = Path(os.environ["KRAFTLAB_ROOT"]), Path(os.environ["KRAFTLAB_LABS"])
PROGRAM = Path(os.environ["KRAFTLAB_BUILD"], "kraftlab")
COMMAND = os.environ.get("KRAFTLAB_COMMAND", "./lab")
OWN_IDS = range(50, 100)
OTHER_CHANGES = {
    "aborted": 'inputs with "aborted": true',
    "by-key": 'ordering = "by-key", with several outputs of one key',
    "exactly-once": 'guarantee = "exactly-once"',
    "large-file": 'the fault "large-file", if the program is a job whose order counts',
    "leader-death": 'the fault "leader-death", with brokers = 2',
}


def ids_by_name() -> dict[str, str]:
    listed = subprocess.run([PROGRAM, "list", "--json"], stdout=subprocess.PIPE, check=False)
    if listed.returncode:
        sys.exit(1)  # The program has printed its error.
    return {lab["name"]: lab["lab"] for lab in json.loads(listed.stdout)["labs"]}


def copy_template(folder: Path, number: str, name: str) -> None:
    """The lab appears whole or not at all, because a broken lab.toml stops the commands of every lab."""
    template = ROOT / "labs/_template"
    OWN_LABS.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="_new-", dir=OWN_LABS) as scratch:  # the catalog skips names with _
        draft = Path(scratch, folder.name)
        for file in template.rglob("*"):
            if file.is_file() and "__pycache__" not in file.parts:
                copy = draft / file.relative_to(template)
                copy.parent.mkdir(parents=True, exist_ok=True)
                text = file.read_text(encoding="utf-8").replace("short-name", name)
                copy.write_text(re.sub(r"\bNN\b", number, text), encoding="utf-8")
                shutil.copymode(file, copy)
        draft.rename(folder)


def create(name: str) -> None:
    taken = ids_by_name()
    if not re.fullmatch(r"[a-z][a-z0-9-]{0,19}", name) or name in taken:
        sys.exit(f"A lab needs a new name of up to 20 small letters, digits and '-', not {name!r}.")
    number = next((str(one) for one in OWN_IDS if str(one) not in taken.values()), None)
    if number is None:
        sys.exit("The ids 50 to 99 are all in use. Set KRAFTLAB_LABS to another folder.")
    folder = OWN_LABS / f"{number}_{name}"
    try:
        copy_template(folder, number, name)
    except OSError as error:
        sys.exit(f"Cannot create {folder}: {error.strerror}. Nothing was changed; fix that, and repeat the command.")
    print(f"Lab {number} is in {folder}. It works as it is: {COMMAND} author check {number}")
    print(f"To make it your own, read {ROOT}/notes/manual/writing_a_lab.md")


def find(wanted: str) -> tuple[str, Path, str]:
    """Returns the lab's id, folder, and lab.toml as JSON text. It asks the program, whose TOML reader has limits."""
    found = subprocess.run([PROGRAM, "_lab", wanted], stdout=subprocess.PIPE, check=False)
    if found.returncode:
        sys.exit(1)  # The program has printed its error.
    lab = json.loads(found.stdout)
    return lab["id"], Path(lab["folder"]), lab["declaration"]


def grade(number: str, solution: Path, seed: int) -> tuple[str, str]:
    """Grades a solution. Returns its outcome, such as "FAIL 50.2", and an explanation."""
    command = [str(PROGRAM), "grade", number, "--json", "--seed", str(seed), "--solution", str(solution)]
    done = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    verdict = json.loads(done.stdout or "{}")
    if "outcome" not in verdict:
        sys.exit(1)  # The program has printed its error.
    failed = next((one for one in verdict["findings"] if one["outcome"] == "FAIL"), None)
    if failed is None or verdict["outcome"] != "FAIL":
        return verdict["outcome"], verdict["trouble"]
    if verdict["ended_early"]:
        return "BROKEN", f"{verdict['headline']}: {verdict['first_error']['text']}"
    return f"FAIL {failed['rule']}", f"{failed['saw']} ({COMMAND} replay {verdict['run']})"


def solutions_of(folder: Path) -> Iterator[tuple[Path, str]]:
    """Yields each starter and solution, with the beginning of the outcome that it must get."""
    for pattern in ("app/run", "app/*/run", "author/*/run", "author/*.patch"):
        for file in sorted(folder.glob(pattern)):
            solution = file.parent if file.name == "run" else file
            rule = re.search(r"(?m)^(?:# )?Rule: (\S+)", file.read_text(errors="replace"))
            passes = solution.name.startswith(("reference", "unusual"))
            yield solution, "PASS" if passes else f"FAIL {rule[1] if rule else ''}".strip()


def what_would_catch(needs: list[str], declared: str) -> str:
    """Says what the lab must add to catch a surviving mutant. `needs` has the words of lab.toml that catch it."""
    changes = [OTHER_CHANGES.get(need, f'the fault "{need}"') for need in needs if f'"{need}"' not in declared]
    if changes:
        return f"To catch it, add {' and '.join(changes)}."
    if not needs:
        return "No fault catches it: a commit that is late only repeats work."
    return f"The lab has {' and '.join(needs)} already. If the output values are unique, it is harmless here."


def report_mutants(number: str, folder: Path, declared: str, seed: int) -> None:
    if importlib.util.find_spec("confluent_kafka") is None:
        sys.exit(f"The mutants need confluent-kafka: {COMMAND} install-python")
    sys.path.append(str(ROOT / "tests/labs"))
    mutants = importlib.import_module("mutants")
    names = mutants.client_mutants(folder)
    print(f"\n{len(names)} mutants of author/reference_python, if it uses confluent-kafka:")
    for name in names:
        with tempfile.TemporaryDirectory() as scratch:
            outcome, why = grade(number, mutants.make_client_mutant(folder, name, Path(scratch, name)), seed)
        label = {"PASS": "survives", "FAIL": "caught"}.get(outcome.split()[0], "unknown")
        print(f"{label:9}{name:40}{outcome}", why if label == "unknown" else "", flush=True)
        if label == "survives":
            print(f"{'':9}{what_would_catch(mutants.client.CAUGHT_BY[name], declared)}", flush=True)


def check_questions(number: str) -> None:
    done = subprocess.run([PROGRAM, "quiz", number, "--json"], stdout=subprocess.PIPE, check=False)
    if done.returncode:
        sys.exit(1)  # The program has printed its error.
    if count := json.loads(done.stdout)["count"]:
        print(f"{'ok':9}{'questions.toml':40}questions: {count}", flush=True)


def check(wanted: str, seed: int) -> None:
    number, folder, declared = find(wanted)
    check_questions(number)
    solutions = dict(solutions_of(folder))
    if "PASS" not in solutions.values() or not any(folder.glob("app/**/run")):
        sys.exit(f"{folder} needs a starter, app/LANGUAGE/run, and a reference, author/reference_LANGUAGE/run.")
    problems = 0
    for solution, expected in solutions.items():
        outcome, why = grade(number, solution, seed)
        is_right = expected in (outcome, outcome.split()[0])
        print(f"{'ok' if is_right else 'WRONG':9}{solution.relative_to(folder)!s:40}{outcome}", flush=True)
        if not is_right:
            print(f"{'':9}It must get {expected}. {why}")
            problems += 1
    if problems:
        sys.exit(f"Solutions with a wrong verdict: {problems}. The mutants were not tried.")
    report_mutants(number, folder, declared, seed)


parser = argparse.ArgumentParser(prog=f"{COMMAND} author")
parser.add_argument("action", choices=["new", "check"])
parser.add_argument("lab")
parser.add_argument("--seed", type=int, default=1)
arguments = parser.parse_args()
try:
    if arguments.action == "new":
        create(arguments.lab)
    else:
        check(arguments.lab, arguments.seed)
except KeyboardInterrupt:
    sys.exit(130)
except OSError as error:
    sys.exit(f"{COMMAND} author: {error}")
