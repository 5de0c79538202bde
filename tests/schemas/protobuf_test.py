"""The Protobuf schemas that the registry accepts, and the texts that it stores."""

import base64
import importlib
import pkgutil

import google.type
import pytest
from google.protobuf.descriptor_pb2 import FileDescriptorProto

from support.registry import proto, refusal


def serialized(registry, schema_id):
    return registry.ask("GET", f"/schemas/ids/{schema_id}?format=serialized")["schema"]


@pytest.mark.parametrize(
    "place",
    [
        "option @; message A {}",
        "message A { message B { int32 n = 1 [deprecated = true, @, (other) = 1]; } }",
        "message A { option @; oneof o { option @; int32 n = 1 [@]; } }",
        "enum E { option @; X = 0 [@]; }",
        "message A {} service S { rpc Call(A) returns (A) { option @; } }",
    ],
)
def test_an_unknown_option_is_kept(place, registry):
    options = [
        '(confluent.field_meta) = { params : [ { key : "connect.type" , value : "int8" } ] }',
        "debug_redact = true",
        r'(my.note).text = "a: \"b\"\n}"',
        '(range) = { least : -1 why : "a - b" }',
        "(least) = -5",
        "(share) = 0.5",
    ]
    for number, option in enumerate(options, 1):
        assert registry.register("a", proto(place.replace("@", option)), "PROTOBUF") == number
        assert registry.text(number).count(option) == place.count("@")
        for again in (registry.text(number), serialized(registry, number)):
            assert registry.register("b", again, "PROTOBUF") == number


def test_an_unknown_type_is_rejected(registry):
    for body in (
        "message A { message B { Missing m = 1 [debug_redact = true]; } }",
        "message A { map<string, Missing> m = 1; }",
        "message A {} service S { rpc Call(A) returns (Missing); }",
    ):
        assert '"Missing" is not defined' in refusal(registry.register, "a", proto(body), "PROTOBUF")


def test_each_google_type_is_built_in_and_agrees_with_googles_own(registry):
    modules = [one.name for one in pkgutil.iter_modules(google.type.__path__)]
    assert len(modules) >= 16
    for module in modules:
        file = importlib.import_module(f"google.type.{module}").DESCRIPTOR
        [name, *_] = [*file.message_types_by_name, *file.enum_types_by_name]
        user = proto(f'import "{file.name}"; message A {{ google.type.{name} a = 1; }}')
        registry.register(module, user, "PROTOBUF")
        registry.register(f"own-{module}", base64.b64encode(file.serialized_pb).decode(), "PROTOBUF")
        references = [{"name": file.name, "subject": f"own-{module}", "version": 1}]
        assert registry.obstacles(module, user, "PROTOBUF", references=references) == []


def test_normalizing_sorts_fields_and_imports(registry):
    def text(step):
        imports = ['import "google/type/date.proto";', 'import "google/type/money.proto";'][::step]
        members = " ".join(["bool c = 2;", "bool d = 11;"][::step])
        fields = ["bool z = 1;", f"oneof o {{ {members} }}", "bool b = 10;", f"message B {{ {members} }}"][::step]
        return proto(f"{' '.join(imports)} message A {{ {' '.join(fields)} }}")

    assert [registry.register("a", text(step), "PROTOBUF") for step in (1, -1)] == [1, 2]
    registry.ask("PUT", "/config", {"normalize": True})
    assert registry.register("b", text(-1), "PROTOBUF") == 1


@pytest.mark.parametrize("normalizes", [False, True])
def test_nested_messages_keep_their_indexes(normalizes, registry):
    registry.ask("PUT", "/config", {"normalize": normalizes})
    text = """message O { message P { map<bool, bool> m = 9; message A {} oneof o { group G = 2 {} } message B {}
        map<bool, bool> n = 1; message C {} } }"""
    file = FileDescriptorProto.FromString(
        base64.b64decode(serialized(registry, registry.register("a", text, "PROTOBUF")))
    )
    assert [one.name for one in file.message_type[0].nested_type[0].nested_type][1::2] == ["A", "B", "C"]


def test_messages_nest_as_deeply_as_the_manual_says(registry):
    assert registry.register("a", "message A {" * 31 + "}" * 31, "PROTOBUF") == 1
    assert "more than 31 levels" in refusal(registry.register, "b", "message A {" * 32 + "}" * 32, "PROTOBUF")
