"""The rules with Rule::is_timed. On a busy machine, a run that breaks one is INCONCLUSIVE instead of FAIL.

So a test that expects such a failure has the mark `timing`, and runs after the parallel suites.
"""

import pytest

TIMED_RULES = ("09.3", "09.4", "09.5", "09.6", "10.4", "10.6", "19.4", "21.3")
TIMED_LABS = {rule.partition(".")[0] for rule in TIMED_RULES}


def marks_for(rule):
    return [pytest.mark.timing] if rule in TIMED_RULES else []
