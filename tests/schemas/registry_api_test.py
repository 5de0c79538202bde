"""The registry's routes and rules."""

import json
import urllib.request

import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient

from support.registry import Registry, body_of, proto, record, refusal

ID, NOTE, CITY = ("id", "long"), ("note", "string", ""), ("city", "string")
ADDRESS = record(CITY, name="Address")
TO_ADDRESS = [{"name": "Address", "subject": "address", "version": 1}]


def test_a_schema_has_one_id_however_it_is_spelled_and_wherever_it_is(registry):
    assert registry.register("a", '{"type": /* a comment */ "string"}') == registry.register("b%2Fc", '"string"') == 1
    assert registry.register("a", '"string"', metadata={"unknown": 1}) == 1
    assert registry.ask("GET", "/subjects") == ["a", "b/c"]
    assert registry.ask("GET", "/schemas/ids/1") == {"schema": '"string"'}
    assert registry.ask("GET", "/schemas/ids/1/versions") == [{"subject": one, "version": 1} for one in ("a", "b/c")]
    found = {"subject": "a", "version": 1, "id": 1, "schema": '"string"'}
    assert registry.ask("GET", "/subjects/a/versions/latest") == found
    assert registry.ask("POST", "/subjects/a", body_of('"string"')) == found
    assert registry.ask("GET", "/schemas?offset=0&limit=1") == [found]


def test_normalizing_finds_a_schema_whose_properties_have_another_order(registry):
    registry.register("a", {"type": "string", "b": 1, "a": 2}, "JSON")
    other = body_of({"type": "string", "a": 2, "b": 1}, "JSON")
    assert refusal(registry.ask, "POST", "/subjects/a", other).startswith("40403")
    assert registry.ask("POST", "/subjects/a?normalize=True", other)["id"] == 1


@pytest.mark.parametrize(
    ("method", "path", "body", "said"),
    [
        ("GET", "/associations/resources/x/y", None, "404 "),
        ("GET", "/subjects/b/versions", None, "40401 Subject 'b' not found"),
        ("GET", "/subjects/a/versions/2", None, "40402 "),
        ("GET", "/schemas/ids/99999999999", None, "40403 "),
        ("GET", "/config/a", None, "40408 "),
        ("GET", "/subjects/a/versions/first", None, "42202 "),
        ("PUT", "/config", {"compatibility": "SIDEWAYS"}, "42203 "),
        ("PUT", "/subjects", {}, "405 "),
        ("POST", "/subjects/a/versions", b"{", "400 The body must be a JSON object"),
        ("POST", "/subjects/a/versions", {"schema": {"type": "long"}}, "as a string"),
        ("POST", "/subjects/a/versions", body_of(record(("n", "strng"))), "42201 Invalid schema: the type strng"),
        ("POST", "/subjects/a/versions", body_of(record(("n", "string", None))), "the field Order.n: its default"),
        (
            "POST",
            "/subjects/a/versions",
            body_of(record(("to", record(("zip",), name="Address")))),
            "Invalid schema: the field Address.zip: it lacks",
        ),
        ("POST", "/subjects/a/versions", body_of("message A { x", "PROTOBUF"), "line 1, column"),
        ("POST", "/subjects/a/versions", body_of(proto("")), '"schemaType": "PROTOBUF"'),
        ("POST", "/subjects/a/versions", body_of('edition = "2023";', "PROTOBUF"), "not an edition"),
        ("POST", "/subjects/a/versions", body_of(" ", "PROTOBUF"), "must hold the schema"),
        ("POST", "/subjects/a/versions", body_of("{}", "XML"), "AVRO, PROTOBUF or JSON"),
        ("POST", "/subjects/a/versions", body_of('"int"', id=7), "42205 "),
        ("POST", "/subjects/a/versions", body_of('"long"', version=3), "42201 The next version of a is 2, not 3"),
        ("POST", "/subjects/a/versions", body_of('"long"', metadata={"tags": 1}), "Invalid metadata"),
        ("POST", "/subjects/a/versions", body_of('"long"', ruleSet={"domainRules": [{}]}), 'not support "ruleSet"'),
        ("PUT", "/config/a", {"compatibility": "FULL", "alias": "b"}, 'not support "alias"'),
        ("POST", "/subjects/%FF/versions", body_of('"int"'), "42208 "),
    ],
)
def test_a_refusal_has_its_code_and_reason(registry, method, path, body, said):
    registry.register("a", '"long"')
    assert said in refusal(registry.ask, method, path, body)


@pytest.mark.parametrize(
    ("level", "accepted"),
    [
        ("NONE", "backward forward latest"),
        ("BACKWARD", "backward latest"),
        ("BACKWARD_TRANSITIVE", "backward"),
        ("FORWARD", "forward latest"),
        ("FORWARD_TRANSITIVE", "forward latest"),
        ("full", "latest"),
        ("FULL_TRANSITIVE", ""),
    ],
)
def test_each_level_accepts_its_changes(registry, level, accepted):
    registry.ask("PUT", "/config/a", {"compatibility": level})
    registry.register("a", record(ID))
    registry.register("a", record(ID, NOTE))
    changes = {"backward": record(NOTE), "forward": record(ID, NOTE, CITY), "latest": record(ID, NOTE[:2])}
    assert [name for name, schema in changes.items() if not registry.obstacles("a", schema)] == accepted.split()


def test_an_incompatible_schema_is_refused_with_its_field(registry):
    registry.register("a", record(ID, ("to", ["null", ADDRESS])))
    said = refusal(registry.register, "a", record(("id", "int"), ("to", ["null", record(CITY, ID, name="Address")])))
    assert said.startswith("409 Schema being registered is incompatible with an earlier schema")
    assert "in the field Order.id, the reader's int cannot read the writer's long" in said
    assert "the writer lacks the field Address.id, and the reader has no default" in said


def test_deleting_takes_two_steps_and_frees_no_id(registry):
    ask = registry.ask
    assert [registry.register("a", schema) for schema in (record(ID), record(ID, NOTE))] == [1, 2]
    assert refusal(ask, "DELETE", "/subjects/a/versions/2?permanent=true").startswith("40407")
    assert ask("DELETE", "/subjects/a/versions/latest") == 2
    assert refusal(ask, "DELETE", "/subjects/a/versions/2").startswith("40406")
    assert "note" in registry.text(2)
    assert registry.register("a", record(ID, NOTE)) == 2
    assert (ask("GET", "/subjects/a/versions"), ask("GET", "/subjects/a/versions?deleted=true")) == ([1, 3], [1, 2, 3])
    assert refusal(ask, "DELETE", "/subjects/a?permanent=true").startswith("40405")
    assert ask("DELETE", "/subjects/a") == [1, 3]
    assert refusal(ask, "DELETE", "/subjects/a").startswith("40404")
    assert (ask("GET", "/subjects"), ask("GET", "/subjects?deleted=true")) == ([], ["a"])
    assert ask("DELETE", "/subjects/a?permanent=true") == [1, 2, 3]
    assert refusal(registry.text, 2).startswith("40403")
    assert registry.register("a", record(ID)) == 3


def test_a_reference_is_resolved_found_when_written_out_and_blocks_deletion(registry):
    order = record(("to", "Address"))
    assert "does not exist" in refusal(registry.register, "order", order, references=TO_ADDRESS)
    registry.register("address", ADDRESS)
    assert registry.register("order", order, references=TO_ADDRESS) == 2
    assert json.loads(registry.text(2)) == order
    assert registry.ask("POST", "/subjects/order", body_of(record(("to", ADDRESS))))["references"] == TO_ADDRESS
    assert registry.ask("GET", "/subjects/address/versions/1/referencedby") == [2]
    assert refusal(registry.ask, "DELETE", "/subjects/address").startswith("42206")
    registry.ask("DELETE", "/subjects/order")
    registry.ask("DELETE", "/subjects/address")
    assert refusal(registry.ask, "DELETE", "/subjects/address?permanent=true").startswith("42206")
    assert "city" in registry.ask("GET", "/schemas/ids/2?format=resolved")["schema"]


@pytest.mark.parametrize(
    ("old", "new", "kind"),
    [
        ("int32 a = 1; string b = 2;", "bool renamed = 1; bytes b = 2; double c = 3;", None),
        ("int32 a = 1; string b = 2;", "oneof o { int32 a = 1; float c = 3; }", None),
        ("int32 a = 1;", "optional int32 a = 1;", None),
        ("int32 a = 1;", "enum E { X = 0; } E a = 1;", None),
        ("string a = 1;", "repeated string a = 1;", None),
        ("int32 a = 1;", "repeated int32 a = 1;", "FIELD_NUMERIC_LABEL_CHANGED"),
        ("int32 a = 1;", "sint32 a = 1;", "FIELD_SCALAR_KIND_CHANGED"),
        ("map<string, int32> a = 1;", "map<string, string> renamed = 1;", "FIELD_SCALAR_KIND_CHANGED"),
        ("string a = 1;", "Order a = 1;", "FIELD_KIND_CHANGED"),
        ("Order a = 1;", "message N {} N a = 1;", "FIELD_NAMED_TYPE_CHANGED"),
        ("message N {}", "", "MESSAGE_REMOVED"),
        ("oneof o { int32 a = 1; int32 b = 2; }", "oneof o { int32 a = 1; }", "ONEOF_FIELD_REMOVED"),
        ("oneof o { int32 a = 1; int32 b = 2; }", "oneof renamed { int32 b = 2; }", "ONEOF_FIELD_REMOVED"),
        ("oneof o { int32 a = 1; int32 b = 2; }", "oneof renamed { int32 a = 1; int32 b = 2; }", None),
        ("int32 a = 1; int32 b = 2;", "oneof o { int32 a = 1; int32 b = 2; }", "MULTIPLE_FIELDS_MOVED_TO_ONEOF"),
        ("oneof o { bool a = 1; } bool b = 2;", "oneof o { bool a = 1; bool b = 2; }", "FIELD_MOVED_TO_EXISTING_ONEOF"),
    ],
)
def test_protobuf_fields_are_matched_by_number(registry, old, new, kind):
    registry.register("a", proto(f"message Order {{ {old} }}"), "PROTOBUF")
    found = registry.obstacles("a", proto(f"message Order {{ {new} }}"), "PROTOBUF")
    assert [one.split(": ")[1] for one in found] == ([kind] if kind else [])


def test_protobuf_packages_required_fields_and_imported_messages_count(registry):
    registry.register("a", "package a; message M { required int32 n = 1; }", "PROTOBUF")
    assert "PACKAGE_CHANGED" in registry.obstacles("a", "message M { required int32 n = 1; }", "PROTOBUF")[0]
    [removed, added] = registry.obstacles("a", "package a; message M { required int32 m = 2; }", "PROTOBUF")
    assert "REQUIRED_FIELD_REMOVED" in removed and "the field a.M.m (number 2)" in added
    order = proto('import "money.proto"; message Order { Money price = 1; }')
    references = {}
    for kind in ("int64", "string"):
        registry.register(kind, proto(f"message Money {{ {kind} cents = 1; }}"), "PROTOBUF")
        references[kind] = [{"name": "money.proto", "subject": kind, "version": 1}]
    registry.register("b", order, "PROTOBUF", references=references["int64"])
    assert "shop.Money.cents" in registry.obstacles("b", order, "PROTOBUF", references=references["string"])[0]


def test_a_protobuf_schema_is_the_same_as_text_and_as_a_descriptor(registry):
    text = proto("""import "google/protobuf/timestamp.proto"; import "confluent/meta.proto";
        import "google/type/money.proto"; import "google/type/datetime.proto"; enum State { NEW = 0; }
        message Order { google.protobuf.Timestamp made_at = 1 [(confluent.field_meta).tags = "x"]; // a comment
          optional State state = 2; map<string, google.type.Money> prices = 3; }""")
    assert registry.register("a", text, "PROTOBUF") == 1
    serialized = registry.ask("GET", "/schemas/ids/1?format=serialized")["schema"]
    assert registry.register("b", serialized, "PROTOBUF") == registry.register("c", registry.text(1), "PROTOBUF") == 1
    assert registry.text(1).index("message Order") < registry.text(1).index("enum State")


def test_nothing_unchecked_is_called_compatible(registry):
    registry.register("a", {"type": "object"}, "JSON")
    assert '"not" at # cannot be checked' in refusal(registry.register, "a", {"not": {"required": ["x"]}}, "JSON")
    assert registry.obstacles("a", '"string"') == ["Version 1 is JSON, and the new schema is AVRO"]
    registry.ask("PUT", "/config/a", {"compatibility": "NONE"})
    assert registry.register("a", {"type": "string"}, "JSON") == 2
    namesakes = [record((f"f{number}", "int"), name=f"n{number}.R") for number in range(800)]
    registry.register("b", namesakes)
    assert "too complex" in registry.obstacles("b", namesakes[::-1])[0]


def test_a_wide_union_is_compared(registry):
    events = [record(*((f"f{at}", "int") for at in range(20)), name=f"R{number}") for number in range(201)]
    registry.register("a", events[:200])
    assert registry.obstacles("a", [events[0] | {"name": "Renamed", "aliases": ["R0"]}, *events[1:]]) == []
    assert "the writer's R0" in registry.obstacles("a", events[1:])[0]


def test_the_order_of_avro_properties_makes_no_new_version(registry):
    decimal = {"type": "bytes", "logicalType": "decimal"}
    assert registry.register("a", decimal | {"precision": 5, "scale": 2}) == 1
    assert registry.register("a", decimal | {"scale": 2, "precision": 5}) == 1
    assert registry.register("a", decimal | {"scale": 3, "precision": 5}) == 2


def test_new_references_are_kept_when_an_earlier_version_has_their_type_inline(registry):
    registry.register("address", ADDRESS)
    registry.register("order", record(("to", ADDRESS)))
    assert registry.register("order", record(("to", "Address")), references=TO_ADDRESS) == 3
    assert registry.ask("GET", "/subjects/order/versions/2")["references"] == TO_ADDRESS
    assert registry.register("order", record(("to", ADDRESS))) == 2


def test_metadata_and_an_expected_version_are_kept(registry):
    ours, theirs = ({"properties": {"owner": owner}} for owner in ("us", "them"))
    unused = {"metadata": {"tags": None}, "ruleSet": {"domainRules": []}, "version": -1}
    for more in ({"metadata": ours}, {"metadata": theirs}, {"metadata": ours}, unused, {"version": 3}, {"version": 3}):
        assert registry.register("a", '"int"', **more) == 1
    registry.restart()
    assert [version.get("metadata") for version in registry.ask("GET", "/schemas")] == [ours, theirs, None]
    assert registry.ask("POST", "/subjects/a", body_of('"int"', metadata=theirs))["version"] == 2
    assert registry.ask("GET", "/schemas/ids/1")["metadata"] == ours


def test_the_latest_version_with_some_metadata_is_found(registry):
    for properties in ({"major": "1", "team": "a"}, {"major": "1", "team": "b"}, {"major": "2", "team": "a"}, {}):
        registry.register("a", '"int"', metadata={"properties": properties})
    client = SchemaRegistryClient({"url": registry.url})
    wanted = [{"major": "1"}, {"team": "a"}, {"major": "1", "team": "a"}]
    assert [client.get_latest_with_metadata("a", each).version for each in wanted] == [2, 3, 1]
    registry.ask("DELETE", "/subjects/a/versions/3")
    path = "/subjects/a/metadata?key=major&value=2"
    assert refusal(registry.ask, "GET", path).startswith("40403")
    assert registry.ask("GET", f"{path}&deleted=true")["version"] == 3
    assert refusal(registry.ask, "GET", f"{path}&key=team").startswith("400")
    assert refusal(registry.ask, "GET", "/subjects/b/metadata").startswith("40401")


@pytest.mark.parametrize(("field", "value"), [("compatibilityPolicy", "LENIENT"), ("validateRules", True)])
def test_a_setting_that_would_have_no_effect_is_rejected(field, value, registry):
    assert field in refusal(registry.ask, "PUT", "/config/a", {"compatibility": "FULL", field: value})
    assert refusal(registry.ask, "GET", "/config/a").startswith("40408")


def test_all_subjects_are_in_the_default_context(registry):
    for subject in ("a", "b"):
        registry.register(subject, '"int"')
    prefixes = (":.:", ":.:b", ":.other:")
    assert [registry.ask("GET", f"/subjects?subjectPrefix={each}") for each in prefixes] == [["a", "b"], ["b"], []]


@pytest.mark.parametrize("schema", [record(("n", "string", None)), record(ID, name="my-db.inventory.Order")])
def test_what_a_lenient_registry_stored_stays_usable(schema, registry, shared_node, tmp_path):
    assert "kraftlab.avro.lenient=true" in refusal(registry.register, "a", schema)
    with Registry(shared_node.bootstrap, tmp_path, kafkastore_topic=tmp_path.name, kraftlab_avro_lenient=True) as other:
        assert other.register("a", schema) == 1
    assert registry.register("a", schema) == registry.register("b", schema) == 1
    assert registry.ask("POST", "/subjects/a", body_of(schema))["id"] == 1
    references = [{"name": schema["name"], "subject": "a", "version": 1}]
    assert registry.register("c", record(("order", schema["name"]), name="Outer"), references=references) == 2


def test_the_modes_import_ids_and_stop_changes(registry):
    registry.ask("PUT", "/mode", {"mode": "IMPORT"})
    assert registry.register("a", '"int"', id=70, version=4) == 70
    assert refusal(registry.register, "b", '"long"', id=70).startswith("42205")
    registry.ask("PUT", "/mode", {"mode": "READONLY"})
    assert registry.register("a", '"int"') == 70
    assert "read-only" in refusal(registry.register, "a", '"long"')
    registry.ask("PUT", "/mode", {"mode": "READWRITE"})
    assert registry.register("a", '"long"') == 71
    assert registry.ask("GET", "/subjects/a/versions") == [4, 5]


def test_a_web_page_cannot_change_it(registry):
    for origin in ("https://example.test", registry.url, "null"):
        assert refusal(registry.ask, "POST", "/subjects/a/versions", body_of('"int"'), Origin=origin).startswith("403")
    assert registry.ask("GET", "/subjects") == []


def test_only_the_allowed_web_pages_and_methods_get_access(registry, shared_node, tmp_path):
    page, other = "http://ui.test", "http://ui.test.example"

    def headers(server, method, origin):
        request = urllib.request.Request(f"{server.url}/subjects", method=method, headers={"Origin": origin})
        with urllib.request.urlopen(request) as response:
            return [response.headers[f"Access-Control-Allow-{name}"] for name in ("Origin", "Methods")]

    settings = {"kafkastore_topic": tmp_path.name, "access_control_allow_origin": f"http://a.test, {page}"}
    with Registry(shared_node.bootstrap, tmp_path, **settings) as shared:
        assert headers(shared, "OPTIONS", page) == [page, "GET,POST,HEAD"]
        assert headers(shared, "GET", page) == [page, None]
        assert headers(shared, "GET", other) == headers(registry, "GET", page) == [None, None]
        assert shared.ask("POST", "/subjects/a/versions", body_of('"int"'), Origin=page) == {"id": 1}
        assert refusal(shared.ask, "POST", "/subjects/a/versions", body_of('"int"'), Origin=other).startswith("403")
        assert refusal(shared.ask, "DELETE", "/subjects/a", Origin=page).startswith("403")


def test_large_schemas_work_and_what_passes_a_limit_is_refused(registry):
    assert registry.register("wide", record(*((f"field_{number}", "long") for number in range(40_000)))) == 1
    nested = "long"
    for level in range(150):
        nested = record(("inner", nested), name=f"R{level}")
    assert registry.register("deep", nested) == 2
    chain = [record(("next", f"R{number + 1}"), name=f"R{number}") for number in range(5000)] + [record(name="R5000")]
    for schema, kind, said in [
        ("[" * 500_000, "AVRO", "more than 1000 levels"),
        (chain, "AVRO", "more than 300 levels"),
        (dict.fromkeys(map(str, range(100_000)), 0), "JSON", "more than 2000 keys"),
        ("message A {" * 100_000, "PROTOBUF", "more than 100 levels"),
        ("message A {" + "reserved 1;" * 100_000 + "}", "PROTOBUF", "more than 1000 ranges"),
        ("x" * 5_000_000, "AVRO", "413 "),
    ]:
        assert said in refusal(registry.register, "bad", schema, kind)
