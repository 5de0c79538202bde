"""The wheel's command `kraftlab`, and `python -m kraftlab`: both run the bundled command."""

import os
import shlex
import signal
import sys
from pathlib import Path


def main() -> None:
    """Replace this process with the command of the tree in this package."""
    program = Path(__file__).parent / "_tree/bin/kraftlab"
    if not program.is_file():
        sys.exit(f"kraftlab: {program} is missing: install the wheel, or use ./lab in a checkout")
    is_module = Path(sys.argv[0]).name == "__main__.py"
    typed = shlex.join([sys.orig_argv[0], "-m", "kraftlab"]) if is_module else sys.argv[0]
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execve(program, [str(program), *sys.argv[1:]], {**os.environ, "KRAFTLAB_COMMAND": typed})


if __name__ == "__main__":
    main()
