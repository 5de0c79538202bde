"""Where the linters run, and how one is started."""

import subprocess
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
PROJECT = HERE.parents[1]  # has the linters' configuration


@dataclass(frozen=True)
class Workspace:
    root: Path  # the files are named from here on
    tools: Path  # the installed linters, and their caches

    def run(self, *command: str | Path, folder: Path | None = None) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            command,
            cwd=folder or self.root,
            text=True,
            errors="replace",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            stdin=subprocess.DEVNULL,
        )

    def findings(self, *command: str | Path, folder: Path | None = None) -> str:
        """What a linter prints if it fails; empty only if it passes."""
        done = self.run(*command, folder=folder)
        return "" if done.returncode == 0 else done.stdout or f"{command[0]} ended with status {done.returncode}\n"
