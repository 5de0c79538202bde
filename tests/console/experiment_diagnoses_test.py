"""After an experiment, the diagnoses report only what that experiment has broken on purpose."""

import json
import re
import time
from pathlib import Path
from typing import Any

import pytest
from experiment_page import walk_to_end

from support import nodes
from support.lab_script import Lab

pytestmark = pytest.mark.long
WATCH_S = 35  # longer than any diagnosis waits


@pytest.mark.timeout(900)
@pytest.mark.parametrize(
    ("address", "damage"),
    [
        ("experiments/partitions", set()),
        ("experiments/retention", set()),
        ("experiments/delivery", set()),
        ("experiment", {"hot-key", "growing-lag", "idle-member"}),
        ("cluster?experiment", {"acknowledged-then-lost", "retry-duplicate"}),
        ("quorum", set()),
    ],
)
def test_an_experiment_gets_no_other_diagnosis(address: str, damage: set[str], new_page: Any, tmp_path: Path) -> None:
    lab, page = Lab(tmp_path), new_page(locale="en-US")
    [console] = re.findall(r"http://\S+", lab("up", "--port", str(nodes.free_block(3))).stdout)
    try:
        page.goto(console)
        page.goto(f"{page.evaluate('location.origin')}/{address}")
        walk_to_end(page)
        time.sleep(WATCH_S)
        report = json.loads(lab("diagnose", "--json").stdout)
    finally:
        lab("down")
    assert report["examined"]["requests"] > 0
    assert [one["text"] for one in report["diagnoses"] if one["code"] not in damage] == []
