import pytest

from support.registry import Registry


@pytest.fixture
def registry(shared_node, tmp_path):
    with Registry(shared_node.bootstrap, tmp_path, kafkastore_topic=tmp_path.name) as started:
        yield started
