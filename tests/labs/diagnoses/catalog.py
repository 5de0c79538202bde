"""All scenarios."""

from labs.diagnoses import connections, consumers, failovers, groups, healthy, producers, share_groups, stopped_groups

PARTS = (connections, consumers, failovers, groups, healthy, producers, share_groups, stopped_groups)
SCENARIOS = [one for part in PARTS for one in part.scenarios]
