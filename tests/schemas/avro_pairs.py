"""Seeded pairs of Avro schemas: one at random, and the same after a few edits. Some are invalid on purpose."""

import copy
import json
import random

PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"]
NAMES = ["a", "b", "c", "d", "e", "имя", "_f"]
ALIASES = ["T0", "T1", "n.T0", ".T1", "U", "n.m.T2"]
VALUES = [None, True, 0, -1, 2**31, 2**63, 10**30, 1.5, -0.0, 1e7, 1e-4, 123456.789e12, "", "A", "NaN", "2.50"]
VALUES += ['"\\\n\x01\x1f\x7f é😀/', [], [1], {}, {"a": 1, "b": [None]}]
USUAL = {"null": None, "boolean": False, "bytes": "", "string": "x", "array": [], "map": {}, "enum": "A", "fixed": "x"}


class Maker:
    def __init__(self, seed):
        self.chance, self.named = random.Random(seed), []

    def sometimes(self, share):
        return self.chance.random() < share

    def decorated(self, node):
        pick = self.chance.choice
        for key, share in {"doc": 0.1, "x": 0.1, "logicalType": 0.05, "size": 0.01, "order": 0.002}.items():
            if self.sometimes(share):
                node.setdefault(key, pick(["decimal", "date", *VALUES]))
        return dict(self.chance.sample(list(node.items()), len(node)))

    def name(self, kind):
        simple = f"T{len(self.named)}" if self.sometimes(0.97) else self.chance.choice(["T0", "map", "int", "1x"])
        space = self.chance.choice([None, None, None, "", "n", "n.m"])
        node = {"type": kind, "name": f"{space}.{simple}" if space and self.sometimes(0.3) else simple}
        if space is not None:
            node["namespace"] = space
        if self.sometimes(0.2):
            node["aliases"] = self.chance.choices(ALIASES, k=self.chance.randrange(3))
        self.named.append(f"{space}.{simple}" if space else simple)
        return node

    def default_for(self, schema):
        if isinstance(schema, list):
            return self.default_for(self.chance.choice(schema)) if schema else None
        kind = schema["type"] if isinstance(schema, dict) else schema
        return USUAL.get(kind, 1 if kind in PRIMITIVES else {})

    def field(self, name, depth):
        node = {"name": name, "type": self.schema(depth + 1)}
        is_record = isinstance(node["type"], dict) and "fields" in node["type"]
        if self.sometimes(0.05 if is_record or node["type"] in self.named else 0.5):
            node["default"] = self.default_for(node["type"]) if self.sometimes(0.9) else self.chance.choice(VALUES)
        if self.sometimes(0.1):
            node["aliases"] = self.chance.choices(NAMES, k=self.chance.randrange(3))
        if self.sometimes(0.05):
            node["order"] = self.chance.choice(["ascending", "DESCENDING", "ignore"])
        return self.decorated(node)

    def schema(self, depth=0):
        kinds = ["primitive"] * 2 * depth + ["record", "error", "union", "array", "map", "enum", "fixed", "name"]
        kind = self.chance.choice(kinds if depth < 4 else ["primitive"]) if depth or self.sometimes(0.3) else "record"
        if kind == "name" and self.named:
            return self.chance.choice(self.named) if self.sometimes(0.9) else f"T{len(self.named)}"
        if kind in ("primitive", "name"):
            name = self.chance.choice(PRIMITIVES)
            return self.decorated({"type": name}) if self.sometimes(0.3) else name
        if kind == "union":
            return [self.schema(depth + 1) for _ in range(self.chance.randrange(2))] + self.chance.sample(PRIMITIVES, 2)
        if kind in ("array", "map"):
            return self.decorated({"type": kind, "items" if kind == "array" else "values": self.schema(depth + 1)})
        node = self.name(kind)
        if kind == "fixed":
            node["size"] = self.chance.randrange(3)
        elif kind == "enum":
            node["symbols"] = ["A", *self.chance.sample("BCD", self.chance.randrange(3))]
            node |= {"default": self.chance.choice("AAAAAB")} if self.sometimes(0.3) else {}
        else:
            node["fields"] = [self.field(name, depth) for name in self.chance.sample(NAMES, self.chance.randrange(4))]
        return self.decorated(node)

    def edit(self, schema):
        """Changes one object or list in place."""
        nodes = list(parts_of(schema))
        node = self.chance.choice(nodes) if nodes else []
        if isinstance(node, list):
            node[:] = self.chance.sample(node, max(len(node) - self.chance.randrange(2), 0))
        elif "fields" in node and self.sometimes(0.7):
            node["fields"].append(self.field(self.chance.choice([*NAMES, *"ghijklmn"]), 2))
        elif "symbols" in node and self.sometimes(0.7):
            node["symbols"].append("E")
        elif "name" in node and self.sometimes(0.4):
            node["aliases"], node["name"] = [node["name"]] * self.chance.randrange(2), "U"
        elif node.get("type") == "fixed":
            node["size"] = 2
        elif "name" in node and node["type"] not in ("record", "error", "enum"):
            node.pop("default", None)
            node["type"] = self.chance.choice([["null", node["type"]], *PRIMITIVES])


def parts_of(schema):
    if isinstance(schema, list):
        yield schema
        for part in schema:
            yield from parts_of(part)
    elif isinstance(schema, dict):
        yield schema
        for key in ("type", "fields", "items", "values"):
            yield from parts_of(schema.get(key))


def pair(seed):
    """[reader, writer], as texts."""
    maker = Maker(seed)
    schemas = [maker.schema()]
    schemas.append(copy.deepcopy(schemas[0]))
    for _ in range(maker.chance.randrange(1, 4)):
        maker.edit(schemas[1])
    maker.chance.shuffle(schemas)
    return [json.dumps(schema, ensure_ascii=maker.sometimes(0.5)) for schema in schemas]
