"""Each drill has a known cause. While it runs, ./lab diagnose names that cause or none."""

import json
import re
import time

import pytest

from support.drills import DRILLS, OnCall

pytestmark = pytest.mark.long
WATCH_S = 40  # longer than any diagnosis waits
LEAD_S_MAX = 150  # On a busy machine, the symptom and its diagnosis can come later.
INTENDED = ("throttled", "backfill")  # every drill has this quota

# The code that leads to the cause, a pattern for the review's cause, and what the diagnosis must say of its groups.
LEADS = {
    "cairo": ("stuck-consumer", r"their member `(.*?)`", r"Client `\1` fetched that record"),
    "dakar": ("not-enough-replicas", r"Partition (\d)", r"Partition \1 had 1 in-sync replica"),
    "hanoi": ("throttled", r"applies to (checkout)", r"throttled client `\1`"),
    "kyoto": ("open-transaction", r"transactional ID `(.*?)`", r"The transaction of `\1`"),
    "lima": ("stuck-consumer", r"partition (\d) .*? at offset (\d+)", r"past offset \2 in partition \1 "),
    "oslo": ("record-too-large", r"bytes=(\d+)", r"`max.message.bytes` of \1."),
    "porto": ("not-enough-replicas", r"until node (\d) stopped", r"replicas=3`. The ISR lacked node \1."),
    "quito": ("persistent-error", r"Partition (\d) .*? (nodes \d and \d)", r"partition \1, which is stored on \2."),
}


@pytest.mark.parametrize("name", DRILLS)
def test_diagnose_names_no_other_cause(learner: OnCall, name: str) -> None:
    learner.start(name, 1)
    said: set[tuple[str, str]] = set()
    began = time.monotonic()
    is_last = False
    while not is_last:
        time.sleep(4)
        is_last = time.monotonic() - began > (WATCH_S if said or name not in LEADS else LEAD_S_MAX)
        report = json.loads(learner.lab("diagnose", "--json").stdout)
        assert not re.search(r"`\d`", report["summary"]), "a node is no client"
        found = report["diagnoses"]
        said |= {(one["code"], one["text"]) for one in found if (one["code"], one.get("client")) != INTENDED}
    if name not in LEADS:
        assert said == set()
        return
    code, pattern, template = LEADS[name]
    cause = re.search(pattern, learner.review("cause")[0]["text"])
    assert cause and said
    assert [one for one in said if one[0] != code or cause.expand(template) not in one[1]] == []
