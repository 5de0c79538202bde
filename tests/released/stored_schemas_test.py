"""The schemas that a release stored keep their ids, versions and settings."""

import json
import tarfile
from pathlib import Path

import pytest

from support import nodes
from support.registry import Registry

ARCHIVES = sorted(Path(__file__).parent.glob("*/schemas.tar.xz"))


@pytest.mark.parametrize("archive", ARCHIVES, ids=lambda archive: archive.parent.name)
def test_the_same_text_gets_the_same_id(archive, tmp_path):
    with tarfile.open(archive) as files:
        files.extractall(tmp_path)
    registered = json.loads((tmp_path / "registered.json").read_text())
    with nodes.Kraftlab(tmp_path) as node, Registry(node.bootstrap, tmp_path) as registry:
        for body, then in registered:
            versions = f"/subjects/{then['subject']}/versions"
            assert registry.ask("GET", f"{versions}/{then['version']}") == then
            assert registry.ask("POST", versions, body)["id"] == then["id"]
        assert registry.ask("GET", "/config/orders-value")["compatibilityLevel"] == "FULL"
        assert set(registry.ask("GET", "/subjects")) == {then["subject"] for _, then in registered}
        deleted_id = len(registered) + 1
        assert registry.text(deleted_id) == '"long"'
        assert registry.register("new-value", '"string"') == deleted_id + 1
