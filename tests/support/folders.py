"""Where the sources and the programs are. tests/run sets the variables; they default to this checkout."""

import os
from pathlib import Path

ROOT = Path(os.environ.setdefault("KRAFTLAB_ROOT", str(Path(__file__).resolve().parents[2])))
BUILD = Path(os.environ.setdefault("KRAFTLAB_BUILD", str(ROOT / "build")))
DIST = Path(os.environ.setdefault("KRAFTLAB_DIST", str(BUILD / "kafka")))
OPTIMIZED_DIST = ROOT / "build-release/kafka"  # ./lab bench builds it
