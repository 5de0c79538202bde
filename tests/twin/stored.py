"""Compares the observations of one play with Apache Kafka's stored results."""

import ast

from twin import known
from twin.compare import causes, differences, facts


def comparable(fields):
    kept = {name: value for name, value in fields.items() if name != "remark"}
    return kept | {"message": " ".join(sorted(facts(kept["message"])))} if "message" in kept else kept


def check(stored, name, history, settings, observations):
    stuck = {key: fields for key, fields in observations.items() if key[1] == "stuck"}
    assert not stuck, stuck
    results = {key: comparable(fields) for key, fields in sorted(observations.items())}
    ours, theirs = (
        {ast.literal_eval(key): ast.literal_eval(fields) for key, fields in side.items()}
        for side in stored.both(results, str(history), settings, name=name)
    )
    found = causes(one for one in differences(ours, theirs) if not known.entry_for(one))
    assert not found, "\n".join(map(str, [*found, history]))
