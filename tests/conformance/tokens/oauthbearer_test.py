"""OAUTHBEARER: which tokens kraftlab and Apache Kafka take, sessions, and the logins of tools and nodes."""

import hashlib
import hmac
import time

import pytest
from confluent_kafka import Producer

from support import nodes, own_tools
from support.clusters import Cluster, combined
from support.security import PLAIN
from support.tokens import (
    BEARER,
    BOTH,
    TOKEN_READER,
    Provider,
    allowing,
    base64url,
    claims,
    openssl,
    token_node,
    unsigned,
    with_java_option,
)

INVALID = '{"status":"invalid_token"}'
NONSENSE = "Authentication failed during authentication due to invalid credentials with SASL mechanism OAUTHBEARER"


def outcome(session, token):
    """The user that the node sees, or its refusal."""
    answer = session.with_bearer(token)
    assert answer["ErrorCode"] == 0
    if refusal := answer["AuthBytes"].decode():
        last = session.send("\1")
        assert (last["ErrorCode"], last["ErrorMessage"], session.is_served()) == (58, refusal, False)
        return refusal
    return session.create_token()["PrincipalName"]


UNSIGNED_CASES = [
    ({}, "anna"),
    ({"sub": " Jörg "}, " Jörg "),
    ({"iat": None, "aud": "other", "nbf": 300}, "anna"),
    ({"exp": -1}, INVALID),
    ({"exp": None}, INVALID),
    ({"exp": "never"}, INVALID),
    ({"iat": 60}, INVALID),
    ({"sub": None}, INVALID),
    ({"sub": " "}, INVALID),
    ({"sub": 7}, INVALID),
]


@pytest.mark.parametrize(("changes", "expected"), UNSIGNED_CASES, ids=str)
def test_the_claims_of_an_unsigned_token(secured, connect, changes, expected):
    assert outcome(connect(secured), unsigned(claims(**changes))) == expected


def test_a_listener_for_unsigned_tokens_takes_nothing_else(secured, connect, provider):
    good = unsigned(claims())
    for token in (provider.sign(claims()), good + "AAAA", good + ".", good[:-1], "word", unsigned([]), "a.b."):
        assert outcome(connect(secured), token) == INVALID, token


def test_a_listener_may_demand_a_scope_and_name_the_users_claim(secured, connect):
    lacking = '{"status":"insufficient_scope", "scope":"[read, write]"}'
    for changes, expected in (
        ({"name": "boris", "scope": ["write", "more", "read"]}, "boris"),
        ({"name": "boris", "scope": ["read"]}, lacking),
        ({"name": "boris", "scope": "read write"}, lacking),
        ({"scope": ["write", "read"]}, INVALID),
    ):
        assert outcome(connect(secured, "SCOPED"), unsigned(claims(**changes))) == expected


SIGNED_CASES = [
    ({"sub": " anna "}, "anna"),
    ({"aud": ["other", "shipping"], "scope": ["a", "b"]}, "anna"),
    ({"nbf": 10, "iat": 100}, "anna"),
    ({"nbf": 100}, INVALID),
    ({"exp": -100, "iat": -200}, INVALID),
    ({"exp": 100, "iat": 200}, INVALID),
    ({"exp": None}, INVALID),
    ({"iat": None}, INVALID),
    ({"sub": None}, INVALID),
    ({"aud": "other"}, INVALID),
    ({"aud": None}, INVALID),
    ({"iss": "other"}, INVALID),
    ({"iss": None}, INVALID),
    ({"scope": ["a", "a"]}, INVALID),
]


@pytest.mark.parametrize(("changes", "expected"), SIGNED_CASES, ids=str)
def test_the_claims_of_a_signed_token(secured, connect, provider, changes, expected):
    assert outcome(connect(secured, "SIGNED"), provider.sign(claims(**changes))) == expected


def test_a_listener_that_allows_unverified_audiences_takes_any(secured, connect, provider):
    tokens = (provider.sign(claims(aud=audience)) for audience in (None, "kafka"))
    assert [outcome(connect(secured, "UNNAMED"), token) for token in tokens] == ["anna", "anna"]


SIGNATURE_CASES = [
    ("rsa", {"alg": "RS384"}, "anna"),
    ("rsa", {"alg": "RS512", "kid": None}, "anna"),
    ("P-256", {"alg": "ES256"}, "anna"),
    ("P-384", {"alg": "ES384"}, "anna"),
    ("P-521", {"alg": "ES512"}, "anna"),
    ("P-256", {"alg": "ES384"}, INVALID),
    ("P-256", {"alg": "RS256"}, INVALID),
    ("rsa", {"kid": "other"}, INVALID),
    ("rsa", {"crit": ["more"], "more": 1}, INVALID),
    ("next", {"kid": "rsa"}, INVALID),
    ("next", {"kid": None}, INVALID),
]


@pytest.mark.parametrize(("key", "header", "expected"), SIGNATURE_CASES, ids=str)
def test_a_signature_needs_a_key_of_the_file(secured, connect, provider, key, header, expected):
    assert outcome(connect(secured, "SIGNED"), provider.sign(claims(), key, **header)) == expected


def test_forged_tokens_are_refused(secured, connect, provider):
    public_key = openssl("pkey", "-in", provider.folder / "rsa", "-pubout")
    by_hmac = unsigned(claims(), alg="HS256", kid="rsa")
    for token in (
        unsigned(claims()),
        unsigned(claims(), alg="RS256", kid="rsa"),
        unsigned(claims(sub="admin"), alg="RS256", kid="rsa") + provider.sign(claims()).split(".")[2],
        by_hmac + base64url(hmac.digest(public_key, by_hmac[:-1].encode(), hashlib.sha256)),
        unsigned(claims(), alg="ES256", kid="P-256") + base64url(bytes(64)),
    ):
        assert outcome(connect(secured, "SIGNED"), token) == INVALID, token


def test_keys_are_replaced_while_the_node_runs(secured, connect, provider):
    before = provider.jwks.read_text()
    provider.publish("next")
    outcomes = [outcome(connect(secured, "SIGNED"), provider.sign(claims(), key)) for key in ("rsa", "next")]
    provider.jwks.write_text(before)
    assert outcomes == [INVALID, "anna"]


def test_the_first_message(secured, connect):
    token = unsigned(claims())
    other = "Authentication failed: Client requested an authorization id (boris) that is different from "
    other += "the token's principal name (anna)"
    for message, expected in (
        (f"n,a=anna,\1host=a b\1auth=bEARER  {token}\1\1", None),
        (f"n,a=boris,\1auth=Bearer {token}\1\1", other),
        (f"n,,\1auth=Bearer {token}\1", NONSENSE),
        (f"n,,\1other=Bearer {token}\1\1", NONSENSE),
        (f"n,,\1auth=Bearer {token}!\1\1", NONSENSE),
        ("\1", NONSENSE),
    ):
        session = connect(secured)
        answer = session.send(message, "OAUTHBEARER")
        assert (answer["ErrorCode"], answer["ErrorMessage"] or None) == (58 if expected else 0, expected)
        assert session.is_served() == (not expected)


def test_a_session_ends_with_its_token(secured, connect, provider):
    limited = connect(secured, "SCOPED").with_bearer(unsigned(claims(name="anna", scope=["read", "write"])))
    assert limited["SessionLifetimeMs"] == 60000
    again, other, late = (connect(secured) for _ in range(3))
    for session in (again, other, late):
        assert 0 < session.with_bearer(unsigned(claims(exp=3)))["SessionLifetimeMs"] <= 3000
        assert session.is_served()
    within_skew = connect(secured, "SIGNED")
    answer = within_skew.with_bearer(provider.sign(claims(exp=-2)))
    assert (answer["AuthBytes"], answer["SessionLifetimeMs"]) == (b"", 0)
    time.sleep(3.1)
    assert (late.is_served(), within_skew.is_served()) == (False, False)
    assert again.with_bearer(unsigned(claims()))["SessionLifetimeMs"] > 500_000
    assert again.is_served()
    assert other.with_bearer(unsigned(claims(sub="boris")))["ErrorCode"] == 58


def test_the_log_names_the_cause_and_not_the_token(provider, connect, tmp_path):
    with token_node(nodes.Kraftlab, tmp_path, provider, {"kraftlab.live.path": tmp_path / "live"}) as node:
        refused = provider.sign(claims(aud="other"))
        assert outcome(connect(node, "SIGNED"), refused) == INVALID
        assert connect(node).with_bearer(unsigned(claims(more="x" * 50_000)))["ErrorCode"] == 58
        assert outcome(connect(node), unsigned(claims(sub="x" * 5000))) == INVALID
    for cause in (
        "aud has none of sasl.oauthbearer.expected.audience",
        "has more than 65536 bytes",
        "SASL takes unsigned",
    ):
        assert cause in node.log_text()
    written = b"".join(file.read_bytes() for file in (node.log, *(tmp_path / "live").rglob("*")) if file.is_file())
    assert refused.split(".")[2].encode() not in written


SIGNED = "listener.name.signed.oauthbearer."


@pytest.mark.parametrize(
    ("changes", "cause"),
    [
        ({SIGNED + "sasl.oauthbearer.jwks.endpoint.url": "https://127.0.0.1/keys"}, "the URL is not allowed"),
        ({SIGNED + "sasl.oauthbearer.jwks.endpoint.url": "file:/other"}, "allowed.urls=file:/other to KAFKA_OPTS"),
        ({SIGNED + "sasl.server.callback.handler.class": "my.Handler"}, "cannot load Java classes"),
        ({SIGNED + "sasl.oauthbearer.jwt.validator.class": "my.Validator"}, "cannot load Java classes"),
        ({"listener.name.signed.sasl.oauthbearer.expected.audience": ""}, "allow.unverified.audience=true"),
        ({"sasl.oauthbearer.expected.issuer": ""}, "allow.unverified.issuer=true"),
        ({"sasl.server.callback.handler.class": "my.Handler"}, "need the prefix listener.name.LISTENER.oauthbearer."),
        ({SIGNED + "sasl.jaas.config": f"{PLAIN};"}, "needs the login module " + BEARER.split()[0]),
        (
            {"inter.broker.listener.name": "SASL", "sasl.mechanism.inter.broker.protocol": "OAUTHBEARER"},
            "Add unsecuredLoginStringClaim_sub",
        ),
    ],
)
def test_a_mistake_stops_the_start_and_is_named(provider, tmp_path, changes, cause):
    node = token_node(nodes.Kraftlab, tmp_path, provider, changes)
    with pytest.raises(AssertionError, match="did not start"):
        node.start()
    assert cause in node.log_text()


def topics_tool(node, listener, config, settings):
    config.write_text(f"security.protocol=SASL_PLAINTEXT\n{settings}\n")
    address = f"127.0.0.1:{node.ports[listener]}"
    ended = own_tools.run("kafka-topics", "--bootstrap-server", address, "--command-config", config, "--list")
    return ended.code, ended.out + ended.err


def test_a_tool_reads_its_token_from_a_file(secured, provider, tmp_path, monkeypatch):
    file = tmp_path / "token"
    settings = f"sasl.mechanism=OAUTHBEARER\nsasl.jaas.config={BEARER};\n"
    settings += f"sasl.login.callback.handler.class={TOKEN_READER}\nsasl.oauthbearer.token.endpoint.url=file:{file}"

    def run():
        return topics_tool(secured, "SIGNED", tmp_path / "config", settings)

    assert "the URL is not allowed" in run()[1]
    monkeypatch.setenv("KAFKA_OPTS", allowing(file))
    assert "does not exist" in run()[1]
    file.write_text(provider.sign(claims(), "next"))
    assert INVALID in run()[1]
    file.write_text(provider.sign(claims()) + "\n")
    assert run()[0] == 0


def test_a_tool_takes_its_login_from_the_jaas_file(secured, tmp_path, monkeypatch):
    file = tmp_path / "jaas.conf"
    monkeypatch.setenv("KAFKA_OPTS", f"-Xmx1g -Djava.security.auth.login.config={file}")

    def run(section, password, more=""):
        file.write_text(f'{section} {{ {PLAIN} username=anna password="{password}"; }};')
        return topics_tool(secured, "SASL", tmp_path / "config", f"sasl.mechanism=PLAIN\n{more}")

    assert run("KafkaClient", "a b")[0] == 0
    assert "Invalid username or password" in run("KafkaClient", "wrong")[1]
    assert run("KafkaClient", "wrong", f'sasl.jaas.config={PLAIN} username=anna password="a b";')[0] == 0
    assert "Could not find a 'KafkaClient' entry" in run("KafkaServer", "a b")[1]
    assert "line 1: expected" in run("KafkaClient", 'a"b')[1]


@pytest.mark.parametrize("second", BOTH, ids=lambda kind: kind.name)
def test_nodes_log_in_to_each_other_again_and_again(kafka_libs, tmp_path, second):
    """To brokers with a signed token from a file, to controllers with unsigned ones that last four seconds."""
    provider, token = Provider(tmp_path), tmp_path / "token"
    token.write_text(provider.sign(claims(sub="node")))
    login = f'{BEARER} unsecuredLoginStringClaim_sub=node unsecuredLoginLifetimeSeconds="4";'
    properties = provider.properties("PLAINTEXT") | {
        "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        "inter.broker.listener.name": "PLAINTEXT",
        "sasl.enabled.mechanisms": "OAUTHBEARER",
        "sasl.mechanism.inter.broker.protocol": "OAUTHBEARER",
        "sasl.mechanism.controller.protocol": "OAUTHBEARER",
        "sasl.login.refresh.min.period.seconds": "0",
        "sasl.login.refresh.buffer.seconds": "0",
        "sasl.login.refresh.window.factor": "0.5",
        "listener.name.controller.oauthbearer.sasl.jaas.config": login,
        "listener.name.plaintext.oauthbearer.sasl.login.callback.handler.class": TOKEN_READER,
        "listener.name.plaintext.oauthbearer.sasl.oauthbearer.token.endpoint.url": f"file:{token}",
        "min.insync.replicas": "2",
        "num.partitions": "2",
    }
    cluster = Cluster(tmp_path, {1: combined(nodes.Kraftlab), 2: combined(second)}, properties=properties)
    for node in cluster.nodes.values():
        with_java_option(node, allowing(provider.jwks, token))
    client = {"bootstrap.servers": cluster.bootstrap, "security.protocol": "SASL_PLAINTEXT"}
    client |= {"sasl.mechanism": "OAUTHBEARER", "oauth_cb": lambda _: (provider.sign(claims()), time.time() + 600)}
    with cluster:
        time.sleep(5)
        producer, errors = Producer(client), []
        for topic in ("one", "two", "three"):
            for partition in range(2):
                producer.produce(topic, b"x", partition=partition, on_delivery=lambda error, _: errors.append(error))
        assert (producer.flush(60), errors) == (0, [None] * 6)
