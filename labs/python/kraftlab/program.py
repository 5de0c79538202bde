"""Finds the program `kraftlab`, which does all the work."""

import os
import shlex
import shutil
from dataclasses import dataclass, field
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent


class KraftlabError(Exception):
    """The nodes did not start, or refused what they were asked."""


@dataclass(frozen=True)
class Program:
    path: Path
    typed: str
    """What a person types to run it."""
    variables: dict[str, str] = field(default_factory=dict)


def find_program() -> Program:
    """Returns the kraftlab of this wheel or installation, or else a checkout's, or else the one on the PATH."""
    on_path = shutil.which("kraftlab")
    is_in_installation = PACKAGE.match("lib/kraftlab/labs/python/kraftlab")
    packed = (PACKAGE.parents[4] if is_in_installation else PACKAGE / "_tree") / "bin/kraftlab"
    if packed.exists():
        return Program(packed, "kraftlab" if on_path else shlex.quote(str(packed)))
    named = os.environ.get("KRAFTLAB_ROOT")
    for root in [Path(named).absolute()] if named else PACKAGE.parents[2:3]:
        if (root / "lab").is_file() and (root / "CMakeLists.txt").is_file():
            return _program_of_checkout(root)
    if on_path:
        return Program(Path(on_path), "kraftlab")
    raise KraftlabError("the program kraftlab is not on the PATH. Install it, or set KRAFTLAB_ROOT to a checkout")


def _program_of_checkout(root: Path) -> Program:
    """Returns a checkout's built program. ./lab itself might begin a build of minutes inside a test."""
    build = Path(os.environ.get("KRAFTLAB_BUILD") or root / "build")
    lab = shlex.quote(str(root / "lab"))
    if not (build / "kraftlab").exists():
        raise KraftlabError(f"{build / 'kraftlab'} is not built. Run: {lab} build")
    variables = {
        "KRAFTLAB_ROOT": str(root),
        "KRAFTLAB_DIST": str(build / "kafka"),
        "KRAFTLAB_STATE": os.environ.get("KRAFTLAB_STATE") or str(root / ".lab"),
    }
    return Program(build / "kraftlab", lab, variables)
