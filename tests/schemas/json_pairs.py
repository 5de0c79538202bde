"""Seeded JSON Schemas, changes to them, and documents. They share few names and values, so that they often meet."""

import copy

NAMES = ["a", "b", "c"]
SCALARS = [None, True, False, -1, 0, 1, 2, 3, 4, 0.5, 1.5, 2.5, "", "a", "b", "ab", "bab"]
TYPES = ["null", "boolean", "integer", "number", "string", "array", "object"]
FAMILIES = {
    "integer": "minimum maximum exclusiveMinimum exclusiveMaximum multipleOf enum",
    "number": "minimum maximum exclusiveMinimum exclusiveMaximum multipleOf",
    "string": "minLength maxLength pattern enum const",
    "array": "items items prefixItems minItems maxItems uniqueItems contains",
    "object": "properties properties required additionalProperties minProperties maxProperties patternProperties",
    None: "anyOf anyOf oneOf oneOf allOf $ref type enum not description",
}


def keyword_value(chance, keyword, depth):
    if keyword.endswith("Of") and keyword != "multipleOf" or keyword == "prefixItems":
        return [schema(chance, depth + 1) for _ in range(chance.randint(1, 3))]
    if keyword in ("properties", "patternProperties"):
        return {name: schema(chance, depth + 1) for name in chance.sample(NAMES, chance.randint(1, 2))}
    if keyword in ("items", "contains", "not", "additionalProperties"):
        return chance.random() < 0.7 and schema(chance, depth + 1)
    if lists := {"required": NAMES, "enum": SCALARS, "type": TYPES}.get(keyword):
        return chance.sample(lists, chance.randint(1, len(lists) - 1))
    choices = {
        "multipleOf": [0.5, 1, 2, 4],
        "pattern": ["^a", "b$"],
        "const": SCALARS,
        "uniqueItems": [True, False],
        "$ref": ["#/$defs/tree"],
        "description": NAMES,
    }
    return chance.choice(choices.get(keyword, [0, 0.5, 1, 2, 2.5] if keyword.endswith("imum") else [0, 1, 2]))


def schema(chance, depth):
    kind = chance.choice([*FAMILIES, "object", None] if depth < 3 else TYPES)
    keywords = chance.sample(FAMILIES[kind].split(), chance.randint(1, 3 if kind else 1)) if depth < 3 else []
    return ({"type": kind} if kind else {}) | {keyword: keyword_value(chance, keyword, depth) for keyword in keywords}


def subschemas(node):
    if isinstance(node, dict):
        yield node
        for keyword, value in node.items():
            named = keyword in ("properties", "patternProperties", "$defs")
            for part in value.values() if named else value if isinstance(value, list) else [value]:
                yield from subschemas(part)


def pair(chance):
    tree = {"type": "object", "properties": {"a": {"$ref": "#/$defs/tree"}, "b": schema(chance, 2)}}
    old = schema(chance, chance.randint(0, 1))
    old |= {"$defs": {"tree": tree}}
    new = copy.deepcopy(old)
    while new == old:
        node = chance.choice([one for one in subschemas(new) if one is not new["$defs"]["tree"]])
        keyword = chance.choice([*node, *node, *FAMILIES.get(str(node.get("type")), FAMILIES[None]).split()])
        if keyword == "$defs":
            continue
        value = keyword_value(chance, keyword, 2)
        if keyword in ("anyOf", "oneOf"):
            value = node.get(keyword, []) + value
        node[keyword] = node.get(keyword, {}) | value if keyword == "properties" else value
        if chance.random() < 0.2:
            del node[keyword]
    return (old, new) if chance.random() < 0.5 else (new, old)


def document(chance, depth=0):
    share = chance.random()
    if share < 0.7 * depth:
        return chance.choice(SCALARS)
    if chance.random() < 0.35:
        return [document(chance, depth + 1) for _ in range(chance.randint(0, 3))]
    return {name: document(chance, depth + 1) for name in chance.sample([*NAMES, "d"], chance.randint(0, 3))}
