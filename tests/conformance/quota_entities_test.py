"""kafka-configs.sh pairs each --entity-name and --entity-default with its --entity-type, as Apache Kafka's does."""

import pytest

from support import nodes
from support.catching_up import await_applied
from support.java_tools import JavaTools

ENTITIES = {
    "--entity-type users --entity-default --entity-type clients --entity-default": 1001,
    "--entity-type users --entity-default --entity-type clients --entity-name till": 1002,
    "--entity-type users --entity-name anna --entity-type clients --entity-default": 1003,
    "--entity-type clients --entity-type users --entity-default --entity-name ben": 1004,
}


@pytest.mark.parametrize("entity", ENTITIES)
def test_apache_kafkas_tool_finds_the_quota_that_ours_has_set(
    shared_node: nodes.Kraftlab, java_tools: JavaTools, entity: str
) -> None:
    words = ["--bootstrap-server", shared_node.bootstrap, *entity.split()]
    quota = f"producer_byte_rate={ENTITIES[entity]}"
    nodes.tool("kafka-configs.sh", *words, "--alter", "--add-config", quota, check=True)
    await_applied(shared_node)
    described = java_tools.check("kafka-configs", *words, "--describe")
    assert quota in described
    assert nodes.tool("kafka-configs.sh", *words, "--describe", check=True).stdout == described
