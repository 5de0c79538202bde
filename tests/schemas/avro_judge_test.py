"""What is valid, its text, and who can read whom: the registry says what Java's Avro says."""

import collections
import json

import avro_pairs
import pytest

from support import nodes
from support.registry import RefusedError, Registry


def stored_text(registry, subject, schema):
    try:
        return registry.text(registry.register(subject, schema))
    except RefusedError as refusal:
        assert refusal.code == 42201
        return None


@pytest.mark.timeout(900)
@pytest.mark.parametrize("count", [1000, pytest.param(10_000, marks=pytest.mark.long)])
def test_seeded_pairs_get_javas_text_and_verdict(count, kafka_libs, node, tmp_path):
    pairs = [avro_pairs.pair(seed) for seed in range(count)]
    (tmp_path / "pairs").write_text("".join(json.dumps(pair) + "\n" for pair in pairs))
    nodes.compile_java("schemas/java/AvroJudge.java", tmp_path)
    nodes.run(
        nodes.java("AvroJudge", tmp_path / "pairs", tmp_path / "judged", classes=tmp_path), timeout=600, check=True
    )
    judged = [json.loads(line) for line in (tmp_path / "judged").read_text().split("\n")[:-1]]
    differing, kinds = [], collections.Counter()
    with Registry(node.bootstrap, tmp_path) as registry:
        for seed, ((reader, writer), javas) in enumerate(zip(pairs, judged, strict=True)):
            texts = [stored_text(registry, f"r{seed}", reader), stored_text(registry, f"w{seed}", writer)]
            ours = [*texts, all(texts) and not registry.obstacles(f"w{seed}", reader)]
            kinds[ours[2] if all(texts) else "invalid"] += 1
            if ours != javas:
                differing.append({"seed": seed, "given": [reader, writer], "ours": ours, "Java's": javas})
    (tmp_path / "differing.json").write_text(json.dumps(differing))
    assert not differing[:2], f"{len(differing)} differ"
    assert min(kinds[kind] for kind in (True, False, "invalid")) > count / 10, kinds
    print(kinds)
