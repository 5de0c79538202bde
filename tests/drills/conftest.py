from collections.abc import Iterator
from pathlib import Path

import pytest

from support.drills import OnCall, on_call


@pytest.fixture
def learner(tmp_path: Path) -> Iterator[OnCall]:
    with on_call(tmp_path) as made:
        yield made
