"""kafka-configs.sh describes a group that exists, that has settings, or both, as Apache Kafka's tool does."""

import pytest

from support import nodes
from support.catching_up import await_applied
from support.java_tools import JavaTools


@pytest.fixture(scope="module")
def groups(shared_node: nodes.Kraftlab) -> list[str]:
    """Creates the groups, and returns the tool's options for them."""
    server = ["--bootstrap-server", shared_node.bootstrap]
    nodes.tool("kafka-topics.sh", *server, "--create", "--topic", "orders", check=True)
    for group in ("only-offsets", "both"):
        reset = f"--reset-offsets --group {group} --topic orders --to-earliest --execute"
        nodes.tool("kafka-consumer-groups.sh", *server, *reset.split(), check=True)
    for group in ("only-settings", "both"):
        alter = f"--alter --group {group} --add-config consumer.session.timeout.ms=46000"
        nodes.tool("kafka-configs.sh", *server, *alter.split(), check=True)
    await_applied(shared_node)
    return [*server, "--entity-type", "groups"]


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("--entity-name only-offsets --all", "All configs for group only-offsets are:"),
        ("--entity-name only-settings", "consumer.session.timeout.ms=46000"),
        ("--entity-name neither", "The group 'neither' doesn't exist"),
        ("", "Dynamic configs for group only-offsets are:"),
    ],
)
def test_both_tools_describe_the_same_groups(
    groups: list[str], java_tools: JavaTools, options: str, expected: str
) -> None:
    words = [*groups, "--describe", *options.split()]
    described = nodes.tool("kafka-configs.sh", *words, check=True).stdout
    assert expected in described
    # Apache Kafka's tool lists the groups in the order of a hash set.
    assert sorted(described.splitlines()) == sorted(java_tools.check("kafka-configs", *words).splitlines())
