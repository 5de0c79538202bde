"""Which JSON Schemas are valid, and which changes are compatible."""

import random

import json_pairs
import pytest
from jsonschema import Draft202012Validator

from support.registry import refusal

TEXT, INTEGER, NUMBER, NULL = ({"type": name} for name in ("string", "integer", "number", "null"))
DRAFT_4, DRAFT_7 = ({"$schema": f"http://json-schema.org/draft-0{draft}/schema#"} for draft in (4, 7))


def model(*required, **properties):
    return {"type": "object", "properties": properties, "required": required}


def closed(*required, **properties):
    return model(*required, **properties) | {"additionalProperties": False}


def tree(leaf, name):
    itself = {"$ref": f"#/$defs/{name}"}
    return {"$defs": {name: closed(value=leaf, children={"type": "array", "items": itself})}} | itself


def events(count):
    return {"oneOf": [model("kind", kind={"const": f"k{number}"}) for number in range(count)]}


# The second accepts more than the first. The reverse change is rejected with these words.
WIDENINGS = [
    (INTEGER, NUMBER, "TYPE_NARROWED"),
    (TEXT, {"type": ["string", "null"]}, "type null"),
    (TEXT, {"anyOf": [TEXT, NULL]}, "type null"),
    (closed(a=TEXT), {"oneOf": [NULL, closed(a=TEXT, b=TEXT)]}, "type null"),
    (closed(a=TEXT), closed(a=TEXT, b=TEXT), "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL"),
    (model(a=TEXT, b=TEXT), model(a=TEXT), "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL"),
    (closed(a=TEXT), model(a=TEXT), "ADDITIONAL_PROPERTIES_REMOVED"),
    (model("a", a=TEXT), model(a=TEXT), 'requires the property "a"'),
    ({"additionalProperties": INTEGER}, {"additionalProperties": NUMBER}, "#/additionalProperties"),
    ({"const": 1.0}, {"enum": [1, 2]}, "the writer allows 2"),
    ({"enum": ["ab"]}, TEXT | {"pattern": "^a"}, '"enum"'),
    ({"exclusiveMinimum": 0}, {"minimum": 0}, '"exclusiveMinimum"'),
    (DRAFT_4 | {"maximum": 5, "exclusiveMaximum": True}, DRAFT_4 | {"maximum": 5}, '"maximum"'),
    ('{"maximum": 0.1}', '{"maximum": 0.10000000000000000001}', '"maximum"'),
    ({"multipleOf": 0.3}, {"multipleOf": 0.1}, '"multipleOf"'),
    ({"maxLength": 5}, {"maxLength": 6}, '"maxLength"'),
    (TEXT | {"pattern": "^(?!a)"}, TEXT, '"pattern"'),
    (TEXT | {"format": "uuid"}, TEXT, '"format"'),
    ({"items": INTEGER, "uniqueItems": True}, {"items": NUMBER}, '"uniqueItems"'),
    (DRAFT_7 | {"items": [TEXT], "additionalItems": False}, {"prefixItems": [TEXT, TEXT]}, "#/additionalItems"),
    (tree(INTEGER, "Old"), tree(NUMBER, "New"), "#/$defs/Old/properties/value"),
    (events(60), events(61), '"k60"'),
    ({"oneOf": [INTEGER, NUMBER]}, {"anyOf": [INTEGER, NUMBER]}, "ONEOF_OVERLAP"),
    (closed(a={"not": NULL}), closed(a={"not": NULL}, b=TEXT), 'property "b"'),
]


def test_a_widening_is_backward_compatible_and_its_reverse_is_not(registry):
    for at, (narrow, wide, reason) in enumerate(WIDENINGS):
        registry.register(f"s{at}", narrow, "JSON")
        registry.register(f"s{at}", wide, "JSON")
        assert reason in "".join(registry.obstacles(f"s{at}", narrow, "JSON"))


def test_a_required_property_may_be_added_only_if_it_is_new_and_has_a_default(registry):
    usual = TEXT | {"default": ""}
    registry.register("a", closed(a=usual), "JSON")
    assert registry.obstacles("a", closed("b", a=usual, b=usual), "JSON") == []
    for new in (closed("b", a=usual, b=TEXT), closed("a", a=usual)):
        assert "REQUIRED_ATTRIBUTE_ADDED" in registry.obstacles("a", new, "JSON")[0]


def test_annotations_may_change(registry):
    registry.ask("PUT", "/config", {"compatibility": "FULL"})
    notes = {"description": "new", "title": "T", "default": "", "connect.index": 1}
    registry.register("a", model(a=TEXT) | {"unevaluatedProperties": False}, "JSON")
    assert registry.register("a", model(a=TEXT | notes) | {"unevaluatedProperties": False} | notes, "JSON") == 2


@pytest.mark.parametrize("keyword", ["not", "if", "contains", "propertyNames", "unevaluatedProperties"])
def test_a_change_to_an_unchecked_keyword_is_rejected_by_name(keyword, registry):
    old = {"type": ["array", "object"], "$defs": {"x": TEXT}, keyword: {"$ref": "#/$defs/x"}}
    registry.register("a", old, "JSON")
    for new in (old | {"$defs": {"x": NULL}}, {}):
        assert f'"{keyword}" at # cannot be checked' in registry.obstacles("a", new, "JSON")[0]


def test_an_invalid_schema_is_rejected_with_its_place(registry):
    for schema, reason in [
        (model(a={"type": "strng"}), "#/properties/a/type must be null, boolean"),
        ({"required": "a"}, "#/required must be a list"),
        ({"anyOf": [TEXT, "null"]}, "#/anyOf/1 must be a schema"),
        ({"minLength": -1}, "0 or more"),
        ({"pattern": "[a-"}, "a regular expression"),
        ({"multipleOf": 0}, "above 0"),
        ({"$ref": "#/$defs/missing"}, "is not found"),
        ({"$ref": "other.json"}, '"references"'),
    ]:
        assert reason in refusal(registry.register, "a", schema, "JSON")


def test_a_ref_that_only_leads_to_itself_proves_nothing(registry):
    registry.register("a", TEXT, "JSON")
    assert "too complex" in registry.obstacles("a", {"anyOf": [{"$ref": "#"}] * 2}, "JSON")[0]


def test_a_change_in_a_referenced_schema_counts(registry):
    order = {"$id": "https://shop.test/order.json"} | model(price={"$ref": "money.json#/$defs/a~1b%20c"})
    for kind in (INTEGER, NUMBER):
        registry.register("money", {"$defs": {"a/b c": kind}}, "JSON")
    first, second = ([{"name": "money.json", "subject": "money", "version": version}] for version in (1, 2))
    assert [registry.register("a", order, "JSON", references=one) for one in (first, second)] == [3, 4]
    assert "at money.json#/$defs/a/b c" in registry.obstacles("a", order, "JSON", references=first)[0]


def test_numbers_are_stored_as_written(registry):
    for text in ('{"maximum":0.1}', '{"maximum":0.10000000000000000001}', '{"maximum":99999999999999999.99}'):
        assert registry.text(registry.register("a", text, "JSON")) == text


@pytest.mark.timeout(900)
@pytest.mark.parametrize("count", [400, pytest.param(5000, marks=pytest.mark.long)])
def test_a_compatible_schema_accepts_the_old_documents(count, registry):
    compatible = checked = 0
    for seed in range(count):
        chance = random.Random(seed)
        old, new = json_pairs.pair(chance)
        registry.register(f"s{seed}", old, "JSON")
        if not registry.obstacles(f"s{seed}", new, "JSON"):
            compatible += 1
            documents = json_pairs.SCALARS + [json_pairs.document(chance) for _ in range(120)]
            for document in filter(Draft202012Validator(old).is_valid, documents):
                checked += 1
                assert Draft202012Validator(new).is_valid(document), f"seed {seed}: {old} to {new}"
    assert 0.3 * count < compatible < 0.9 * count and checked > 10 * count
