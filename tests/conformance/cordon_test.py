"""Who may set cordoned.log.dirs, and from which metadata.version on (KIP-1066)."""

import pytest

from support import own_tools
from support.nodes import ApacheKafka, Kraftlab


@pytest.fixture(params=[Kraftlab, pytest.param(ApacheKafka, marks=pytest.mark.long)], ids=lambda kind: kind.name)
def kind(request):
    if request.param is ApacheKafka:
        request.getfixturevalue("kafka_libs")
    return request.param


def alter(where, *change):
    return own_tools.run("kafka-configs", *where, "--alter", "--entity-type", "brokers", "--entity-name", 1, *change)


def test_a_controller_lifts_a_cordon_but_sets_none(kind, tmp_path):
    with kind(tmp_path) as node:
        at_broker = ("--bootstrap-server", node.bootstrap)
        at_controller = ("--bootstrap-controller", node.bootstrap_controller)
        cordon = ("--add-config", f"cordoned.log.dirs={node.data}")
        assert "InvalidConfigurationException" in alter(at_controller, *cordon).err
        assert alter(at_broker, *cordon).code == 0
        assert alter(at_controller, "--add-config", "cordoned.log.dirs=").code == 0


def test_a_cordon_needs_metadata_version_4_3(kind, tmp_path):
    with kind(tmp_path, format_options=["--release-version", "4.2"]) as node:
        refused = alter(("--bootstrap-server", node.bootstrap), "--add-config", f"cordoned.log.dirs={node.data}")
        assert "InvalidConfigurationException" in refused.err
        assert "4.3-IV0" in refused.err
