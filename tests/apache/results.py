"""The results of the tests, one file for each method, so that an interrupted run can continue."""

import json
from dataclasses import asdict, dataclass
from pathlib import Path


@dataclass(frozen=True)
class Run:
    """A method with one set of parameters, or on one kind of cluster."""

    name: str
    outcome: str  # "passed", "failed", "disabled" (by Apache Kafka), or "no node": it passed without starting a node
    message: str = ""
    seconds: float = 0


class Results:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        folder.mkdir(parents=True, exist_ok=True)

    def file(self, test: str) -> Path:
        return self.folder / f"{test}.json"

    def store(self, test: str, runs: list[Run]) -> None:
        new = self.file(test).with_suffix(".new")
        new.write_text(json.dumps([asdict(run) for run in runs], indent=1))
        new.rename(self.file(test))

    def load(self, test: str) -> list[Run]:
        return [Run(**run) for run in json.loads(self.file(test).read_text())]
