"""Lists that Apache Kafka cuts with Java's split(), which drops empty entries at the end."""

import contextlib

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from support import nodes, own_tools  # noqa: E402
from support.schemas import ask  # noqa: E402
from support.wire import Wire  # noqa: E402

TOPIC, BROKER, CLIENT_METRICS = 2, 4, 16
SET, APPEND, SUBTRACT = 0, 2, 3
THROTTLED = "leader.replication.throttled.replicas"
OVERRIDES = "max.connections.per.ip.overrides"
CHANGES = [
    *((TOPIC, "orders", THROTTLED, SET, value) for value in ("0:1,", ",0:1,,1:1", ",", "*,", "*,*", "*,0:1", "0:")),
    *((TOPIC, "orders", "cleanup.policy", how, "compact,,") for how in (SET, APPEND, SUBTRACT)),
    (TOPIC, "orders", "cleanup.policy", APPEND, ",compact"),
    *((BROKER, "1", OVERRIDES, SET, value) for value in ("127.0.0.2 : 5 ,,", ",", ",127.0.0.2:5")),
    *((CLIENT_METRICS, "some", "match", SET, value) for value in ("client_id = a", "client_id=a,")),
]


@pytest.fixture(scope="module")
def lenient(either_kind, tmp_path_factory):
    """A node whose file and whose format have every such list."""
    ports = nodes.free_ports(2)
    address = f"127.0.0.1:{ports[1]}"
    properties = {
        "listener.security.protocol.map": "PLAINTEXT : PLAINTEXT, CONTROLLER:PLAINTEXT, ,",
        OVERRIDES: "127.0.0.3:5,",
        "controller.quorum.voters": "",
        "controller.quorum.bootstrap.servers": f"CONTROLLER://{address}",
    }
    options = [
        *("--initial-controllers", f", 1@{address}:GEuJRTSERr-xUKI3qIvbFA ,,"),
        *("--add-scram", " SCRAM-SHA-256=[name=anna,password=secret,,] "),
        *("--release-version", "4.3.0"),
    ]
    with either_kind(tmp_path_factory.mktemp(either_kind.name), properties, ports, options) as node:
        yield node


def test_changes_of_lists(lenient, stored):
    own_tools.create_topic(lenient.bootstrap, "orders", "--replica-assignment", "1,1,")
    errors = {}
    with contextlib.closing(Wire(lenient)) as wire:
        for kind, name, key, how, value in CHANGES:
            change = {"Name": key, "ConfigOperation": how, "Value": value}
            resource = {"ResourceType": kind, "ResourceName": name, "Configs": [change]}
            response = ask(wire, "IncrementalAlterConfigs", 1, Resources=[resource], ValidateOnly=True)
            errors[f"{key} {how} {value!r}"] = response["Responses"][0]["ErrorCode"]
    stored.check(errors, CHANGES)
