"""The fixtures of the tests of OAUTHBEARER and of delegation tokens. Each test also holds for Apache Kafka."""

import contextlib

import pytest

from support import schema_codec
from support.tokens import BOTH, Provider, Session, claims, token_node, unsigned


@pytest.fixture(scope="module")
def provider(tmp_path_factory):
    return Provider(tmp_path_factory.mktemp("provider"))


@pytest.fixture(scope="module")
def schemas(kafka_libs):
    return schema_codec.load(kafka_libs)


@pytest.fixture(scope="module", params=BOTH, ids=lambda kind: kind.name)
def secured(request, kafka_libs, provider, tmp_path_factory):
    node = token_node(request.param, tmp_path_factory.mktemp("node"), provider, {})
    node.start()
    yield node
    node.kill()


@pytest.fixture
def connect(schemas):
    """Opens a connection to a node's listener; with a user, it logs in by an unsigned token."""
    with contextlib.ExitStack() as stack:

        def opened(node, listener="SASL", user=None):
            port = getattr(node, "ports", {}).get(listener, node.port)
            session = stack.enter_context(contextlib.closing(Session(schemas, port)))
            if user:
                assert session.with_bearer(unsigned(claims(sub=user)))["AuthBytes"] == b""
            return session

        yield opened
