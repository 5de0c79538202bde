"""Delegation tokens on kraftlab and on Apache Kafka: the four requests, their rights, logins, and the tool."""

import base64
import hmac
import re
import time

import pytest

from support import nodes, own_tools
from support.clusters import Cluster, broker, controller, wait_until
from support.security import PLAIN, jaas_properties
from support.tokens import BOTH, SECRET_KEY, principals, token_login, token_node

DISABLED, NOT_FOUND, MISMATCH, NOT_ALLOWED, DENIED, EXPIRED, INVALID_TYPE = range(61, 68)
ALL, DESCRIBE, CREATE_TOKENS, DESCRIBE_TOKENS = 2, 8, 13, 14
TOKEN, USER, DENY = 6, 7, 2
DAY_MS = 86_400_000


def renew(session, token, period_ms=-1, version=2):
    return session.call("RenewDelegationToken", version, Hmac=token["Hmac"], RenewPeriodMs=period_ms)


def expire(session, token, period_ms=-1, version=2):
    return session.call("ExpireDelegationToken", version, Hmac=token["Hmac"], ExpiryTimePeriodMs=period_ms)


def describe(session, owners=None, version=3):
    return session.call("DescribeDelegationToken", version, Owners=owners and principals(*owners))


def sees(session, token, owners=None):
    return token["TokenId"] in [one["TokenId"] for one in describe(session, owners)["Tokens"]]


def known(session, token):
    """Waits until the session's broker has the token."""
    assert token["ErrorCode"] == 0
    wait_until(lambda: sees(session, token), "the broker has the token", 30)
    return token


@pytest.mark.parametrize("version", [1, 2, 3])
def test_a_token_is_created_and_described_in_each_version(secured, connect, version):
    user = f"user{version}"
    session = connect(secured, user=user)
    token = known(session, session.create_token(renewers=("User:boris",), version=version))
    issued = token["IssueTimestampMs"]
    assert abs(issued - time.time() * 1000) < 60_000
    common = {"PrincipalType": "User", "PrincipalName": user, "TokenId": token["TokenId"]}
    common["Hmac"] = hmac.digest(SECRET_KEY.encode(), token["TokenId"].encode(), "sha512")
    if version == 3:
        common |= {"TokenRequesterPrincipalType": "User", "TokenRequesterPrincipalName": user}
    times = {"IssueTimestamp": issued, "ExpiryTimestamp": issued + DAY_MS, "MaxTimestamp": issued + 7 * DAY_MS}
    assert token == common | {f"{name}Ms": ms for name, ms in times.items()} | {"ErrorCode": 0, "ThrottleTimeMs": 0}
    assert describe(session, version=version)["Tokens"] == [common | times | {"Renewers": principals("User:boris")}]
    for change in (renew, expire):
        assert 5000 <= change(session, token, 5000, min(version, 2))["ExpiryTimestampMs"] - issued < 65_000


@pytest.mark.parametrize("version", [1, 2, 3])
def test_who_is_anonymous_or_has_only_a_token_may_not_ask(secured, connect, version):
    anna = connect(secured, user="anna")
    token, delegate = known(anna, anna.create_token()), connect(secured)
    assert delegate.with_scram(*token_login(token))["ErrorCode"] == 0
    for session, name in ((connect(secured, "PLAINTEXT"), "ANONYMOUS"), (delegate, "anna")):
        refusal = session.create_token(version=version)
        assert [refusal[key] for key in ("ErrorCode", "PrincipalName", "MaxTimestampMs")] == [NOT_ALLOWED, name, -1]
        for change in (renew, expire):
            expected = {"ErrorCode": NOT_ALLOWED, "ExpiryTimestampMs": -1, "ThrottleTimeMs": 0}
            assert change(session, token, version=min(version, 2)) == expected
        assert describe(session, version=version) == {"ErrorCode": NOT_ALLOWED, "Tokens": [], "ThrottleTimeMs": 0}


def test_renewers_are_users(secured, connect):
    refusal = connect(secured, user="anna").create_token(renewers=("Group:shop",))
    assert (refusal["ErrorCode"], refusal["IssueTimestampMs"], refusal["Hmac"]) == (INVALID_TYPE, -1, b"")


def test_a_token_for_another_needs_create_tokens_on_that_user(secured, connect):
    admin, exact, almost = (
        connect(secured, "PLAINTEXT"),
        connect(secured, user="exact"),
        connect(secured, user="almost"),
    )
    for resource in ((USER, "*"), (TOKEN, "*"), (4, "kafka-cluster")):
        admin.allow("almost", ALL, resource)
    admin.allow("almost", CREATE_TOKENS, (USER, "User:olga"), DENY)
    admin.allow("exact", CREATE_TOKENS, (USER, "User:olga"))
    wait_until(lambda: exact.create_token("olga")["ErrorCode"] == 0, "the ACLs apply", 30)
    token = known(exact, exact.create_token("olga"))
    assert (token["PrincipalName"], token["TokenRequesterPrincipalName"]) == ("olga", "exact")
    refusal = almost.create_token("olga")
    assert (refusal["ErrorCode"], refusal["PrincipalName"], refusal["ExpiryTimestampMs"]) == (DENIED, "olga", -1)
    assert [exact.create_token(owner)["ErrorCode"] for owner in ("other", "exact")] == [DENIED, 0]
    assert almost.create_token("other")["ErrorCode"] == 0
    assert [change(one, token)["ErrorCode"] for change in (renew, expire) for one in (exact, almost)] == [MISMATCH] * 4


def test_who_sees_a_token(secured, connect):
    admin, owner = connect(secured, "PLAINTEXT"), connect(secured, user="paula")
    token, second = (known(owner, owner.create_token(renewers=renewers)) for renewers in (("User:renewer",), ()))
    admin.allow("by_token", DESCRIBE, (TOKEN, token["TokenId"]))
    for resource, operation in (((USER, "*"), DESCRIBE_TOKENS), ((TOKEN, "*"), DESCRIBE)):
        admin.allow("all_but", ALL, resource)
        admin.allow("all_but", operation, resource, DENY)
    admin.allow("by_owner", DESCRIBE_TOKENS, (USER, "User:paula"))
    sessions = {user: connect(secured, user=user) for user in ("renewer", "by_token", "by_owner", "all_but", "nobody")}
    known(sessions["by_owner"], second)
    assert [user for user, session in sessions.items() if sees(session, token)] == ["renewer", "by_token", "by_owner"]
    assert [user for user, session in sessions.items() if sees(session, second)] == ["by_owner"]
    filters = ([], ["User:other"], ["User:other", "User:paula"], ["User:renewer"])
    assert [sees(owner, token, owners) for owners in filters] == [False, False, True, True]


def test_owner_and_renewers_change_the_expiry_within_the_life(secured, connect):
    anna, boris, eve = (connect(secured, user=user) for user in ("anna", "boris", "eve"))
    token = known(anna, anna.create_token(renewers=("User:boris",), life_ms=600_000))
    end = token["IssueTimestampMs"] + 600_000
    assert (token["ExpiryTimestampMs"], token["MaxTimestampMs"]) == (end, end)
    assert expire(boris, token, 100_000)["ExpiryTimestampMs"] < end
    assert [change(boris, token, DAY_MS)["ExpiryTimestampMs"] for change in (renew, expire)] == [end, end]
    assert [change(eve, token)["ErrorCode"] for change in (renew, expire)] == [MISMATCH, MISMATCH]
    assert [change(anna, {"Hmac": b"x"})["ErrorCode"] for change in (renew, expire)] == [NOT_FOUND, NOT_FOUND]
    old = known(anna, anna.create_token(life_ms=1))
    time.sleep(0.01)
    assert [renew(one, old)["ErrorCode"] for one in (anna, eve)] == [EXPIRED, EXPIRED]
    assert [expire(one, old, 1000)["ErrorCode"] for one in (anna, eve)] == [EXPIRED, MISMATCH]
    assert expire(anna, old)["ErrorCode"] == 0


@pytest.mark.parametrize("bits", [256, 512])
def test_a_token_logs_in_until_it_is_withdrawn(secured, connect, bits):
    anna = connect(secured, user="anna")
    token = known(anna, anna.create_token(life_ms=600_000))
    user, password = token_login(token)
    assert 500_000 < connect(secured).with_scram(user, password, bits)["SessionLifetimeMs"] <= 600_000
    for wrong in ((user, password[1:], bits), (user, password, bits, ""), ("anna", "a b", bits)):
        assert connect(secured).with_scram(*wrong)["ErrorCode"] == 58
    assert expire(anna, token)["ErrorCode"] == 0
    wait_until(lambda: not sees(anna, token), "the token is gone", 30)
    assert connect(secured).with_scram(user, password, bits)["ErrorCode"] == 58


def test_a_session_ends_with_its_token(secured, connect):
    anna, early, late = connect(secured, user="anna"), connect(secured), connect(secured)
    token = known(anna, anna.create_token(life_ms=2000))
    assert early.with_scram(*token_login(token))["SessionLifetimeMs"] > 0
    assert early.is_served()
    time.sleep(2)
    assert late.with_scram(*token_login(token))["SessionLifetimeMs"] == 0
    assert (early.is_served(), late.is_served()) == (False, False)


def test_names_that_fit_no_record_do_no_harm(secured, connect):
    anna = connect(secured, user="anna")
    assert anna.create_token(renewers=("User:" + "x" * 32767,))["ErrorCode"] == -1
    known(anna, anna.create_token())


@pytest.mark.parametrize("kind", BOTH, ids=lambda kind: kind.name)
def test_without_a_key_there_are_no_tokens(kind, provider, connect, tmp_path):
    with token_node(kind, tmp_path, provider, {}) as node:
        anna = connect(node, user="anna")
        token = known(anna, anna.create_token())
        node.stop()
        del node.properties["delegation.token.secret.key"]
        node.start()
        anna = connect(node, user="anna")
        answers = (anna.create_token(version=2), renew(anna, token), expire(anna, token), describe(anna))
        assert [answer["ErrorCode"] for answer in answers] == [DISABLED] * 4
        assert (answers[0]["PrincipalName"], answers[0]["MaxTimestampMs"]) == ("anna", 0)
        assert connect(node).with_scram(*token_login(token))["ErrorCode"] == 58


def test_tokens_outlast_a_snapshot_are_swept_and_stay_secret(provider, connect, tmp_path):
    settings = {"delegation.token.expiry.check.interval.ms": 200, "kraftlab.live.path": tmp_path / "live"}
    settings["metadata.log.max.record.bytes.between.snapshots"] = 1000
    with token_node(nodes.Kraftlab, tmp_path, provider, settings) as node:
        anna = connect(node, user="anna")
        token = known(anna, anna.create_token())
        assert renew(anna, token)["ErrorCode"] == connect(node).with_scram(*token_login(token))["ErrorCode"] == 0
        for _ in range(30):
            assert anna.create_token(life_ms=1)["ErrorCode"] == 0
        wait_until(lambda: len(describe(anna)["Tokens"]) == 1, "the expired tokens are swept", 30)
        in_snapshots = (token["TokenId"].encode() in one.read_bytes() for one in node.data.rglob("*.checkpoint"))
        assert any(in_snapshots)
        broker_1 = ("--bootstrap-server", node.bootstrap, "--entity-type", "brokers", "--entity-name", 1)
        assert "secret.key=null sensitive=true" in own_tools.check("kafka-configs", *broker_1, "--describe", "--all")
        node.stop()
        written = b"".join(one.read_bytes() for one in tmp_path.rglob("*") if one.is_file() and one != node.file)
        node.start()
        assert connect(node).with_scram(*token_login(token))["ErrorCode"] == 0
    assert b"[hidden]" in written
    for secret in (SECRET_KEY.encode(), token["Hmac"], base64.b64encode(token["Hmac"])):
        assert secret not in written


@pytest.mark.parametrize(
    "kinds",
    [
        (nodes.Kraftlab,) * 3,
        pytest.param((nodes.ApacheKafka, nodes.Kraftlab, nodes.Kraftlab), marks=pytest.mark.long),
        pytest.param((nodes.Kraftlab, nodes.ApacheKafka, nodes.Kraftlab), marks=pytest.mark.long),
    ],
    ids=lambda kinds: "-".join(kind.name for kind in kinds),
)
def test_a_token_from_one_broker_holds_on_another(kinds, connect, tmp_path):
    """The controllers' listener is PLAINTEXT, and still tells anna from an anonymous client."""
    parts = {1: controller(kinds[0]), 2: broker(kinds[1]), 3: broker(kinds[2])}
    cluster = Cluster(tmp_path, parts, properties={"delegation.token.secret.key": SECRET_KEY})
    for node in (cluster[2], cluster[3]):
        node.ports = {"SASL": nodes.free_ports(1)[0]}
        for name in ("listeners", "advertised.listeners"):
            node.properties[name] += f",SASL://127.0.0.1:{node.ports['SASL']}"
        node.properties["listener.security.protocol.map"] += ",SASL:SASL_PLAINTEXT"
        node.properties |= jaas_properties("SASL")
    with cluster:
        first, second = connect(cluster[2]), connect(cluster[3])
        for session in (first, second):
            assert session.send("\0anna\0a b", "PLAIN")["ErrorCode"] == 0
        for here, there, node in ((first, second, cluster[3]), (second, first, cluster[2])):
            token = known(there, here.create_token())
            assert connect(node).with_scram(*token_login(token))["ErrorCode"] == 0
            assert connect(node, "PLAINTEXT").create_token("anna")["ErrorCode"] == NOT_ALLOWED
            # Apache Kafka's controller may learn of its own token later than a broker.
            wait_until(lambda there=there, token=token: renew(there, token)["ErrorCode"] == 0, "it is renewed", 30)
            assert expire(there, token)["ErrorCode"] == 0


def tool_transcript(run, node, config):
    """Exit status, output and the first line of the errors of each command, without what is random."""
    config.write_text(
        f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
        f'sasl.jaas.config={PLAIN} username=boris password="open-sesame";'
    )
    common = ("--bootstrap-server", f"127.0.0.1:{node.ports['SASL']}", "--command-config", config)
    transcript, secret = [], ""
    for command in (
        "--create --max-life-time-period -1 --renewer-principal User:a --renewer-principal User:b",
        "--renew --renew-time-period 5000000 --hmac HMAC",
        "--describe --owner-principal User:b",
        "--describe",
        "--expire --expiry-time-period -1 --hmac HMAC",
        "--expire --expiry-time-period -1 --hmac AAAA",
        "--create --max-life-time-period 1000 --owner-principal User:root",
        "--create --max-life-time-period 1000 --renewer-principal a",
        "--create --max-life-time-period 1000 --renewer-principal Group:a",
        "--create",
        "--create --describe",
        "--describe --hmac AAAA",
    ):
        ended = run(*common, *command.replace("HMAC", secret).split())
        secret = secret or re.search(r"\S{86}==", ended.out)[0]
        text = re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d", "DATE", ended.out.replace(secret, "SECRET"))
        text = re.sub(r"(?m)(?<=tokenId : )\S{22}|^\S{22}(?= SECRET)", "ID", text)
        transcript.append((command, ended.code, text.rstrip("\n"), ended.err.partition("\n")[0]))
    return transcript


def own_tool(*words):
    return own_tools.run("kafka-delegation-tokens", *words)


def test_the_tool_manages_a_token(provider, tmp_path):
    with token_node(nodes.Kraftlab, tmp_path, provider, {}) as node:
        transcript = tool_transcript(own_tool, node, tmp_path / "config")
    assert [code for _, code, _, _ in transcript] == [0] * 5 + [1] * 7
    row = "ID SECRET User:boris User:boris [User:a, User:b] DATE DATE DATE"
    assert [row in " ".join(out.split()) for _, _, out, _ in transcript[:5]] == [True, False, True, True, False]


@pytest.mark.long
def test_the_tool_prints_what_apache_kafkas_prints(provider, java_tools, tmp_path):
    def java_tool(*words):
        return java_tools.run("org.apache.kafka.tools.DelegationTokenCommand", *words)

    with token_node(nodes.Kraftlab, tmp_path, provider, {}) as node:
        ours, theirs = (tool_transcript(tool, node, tmp_path / "config") for tool in (own_tool, java_tool))
    assert ours[:3] + ours[4:] == theirs[:3] + theirs[4:]
    assert "number of tokens : 0" in theirs[3][2]  # without an owner, it asks for the tokens of nobody
