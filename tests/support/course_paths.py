"""The paths of labs/chapters.toml, and a learner's stored progress on them."""

import tomllib
from collections.abc import Iterable
from pathlib import Path

from support.folders import ROOT

COURSE = tomllib.loads((ROOT / "labs/chapters.toml").read_text())
TITLES: dict[str, str] = {path["id"]: path["title"] for path in COURSE["paths"]}
STEPS: dict[str, list[str]] = {
    path["id"]: [step for part in path["parts"] for step in part["steps"]] for path in COURSE["paths"]
}


def store_progress(state: Path, events: Iterable[str]) -> None:
    """Replaces the progress. Each event is the id of a path that was chosen, or of something that was passed."""
    rows = [f"choice\tpath\t{one}" if one in STEPS else f"passed\t{one}\t2026-01-01T00:00:00Z\t" for one in events]
    (state / "progress.tsv").write_text("\n".join(["# kraftlab progress 1", *rows, ""]))
