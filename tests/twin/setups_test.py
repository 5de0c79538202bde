"""Set-ups that Java reads in its own way, each with whom Apache Kafka admits; and a few seeds of the search."""

import pytest

from support import nodes
from support.security import PLAIN
from support.tokens import BEARER, BOTH, VALIDATOR
from twin.setups.generate import SECRETS, SUITES, Setup
from twin.setups.known import entry_for
from twin.setups.search import differences, search
from twin.setups.stores import COMMENTS, PASSWORD, Stores, as_trust
from twin.setups.visitors import REFUSED, Visitors

ANNA = "User:CN=Anna,OU=Orders,O=Shop\\, Inc,C=DE"
SEEDS = (0, 2, 7)


@pytest.fixture(scope="module")
def visitors(kafka_libs, tmp_path_factory):
    return Visitors(Stores(tmp_path_factory.mktemp("stores")), tmp_path_factory.mktemp("provider"))


@pytest.fixture
def stores(visitors):
    return visitors.stores


@pytest.fixture(params=BOTH, ids=lambda kind: kind.name)
def admitted(request, visitors, tmp_path):
    """Starts a node with one more listener, and says who each visitor is there."""

    def observe(protocol, settings, blank="", **more):
        settings = {"delegation.token.secret.key": SECRETS[0], "ssl.client.auth": "required"} | settings
        text = "".join(f"{name}={value}{blank}".replace("\n", "\\n") + "\n" for name, value in settings.items())
        seen = visitors.observe(request.param, Setup({"ONE": protocol}, text.encode("latin-1"), **more), tmp_path)
        assert "failure" not in seen, seen["failure"]
        # Each token is made with the secret as it was meant.
        return {key.removeprefix("ONE: "): who.removesuffix(f", token by {SECRETS[0]}") for key, who in seen.items()}

    return observe


def usual(stores, holder="broker", kind="p12"):
    return stores.identity(kind, holder) | stores.trust("pem", ["root"])


def logins(seen):
    return {visitor for visitor, who in seen.items() if who != REFUSED}


def test_a_jaas_file_has_placeholders_and_escapes(admitted):
    passwords = {"bob": '"${pw}"', "eve": r'"\101\tb"'}
    users = " ".join(f"user_{user}={password}" for user, password in passwords.items())
    seen = admitted(
        "SASL_PLAINTEXT",
        {"sasl.enabled.mechanisms": "PLAIN"},
        options="-Dpw=x -Djava.security.auth.login.config={folder}/jaas.conf",
        jaas_file=f"KafkaServer {{ {PLAIN} {users}; }};".encode(),
        passwords=passwords,
    )
    assert logins(seen) == {"bob with 'x'", r"eve with 'A\tb'"}


def test_a_password_in_latin_1_matches(admitted):
    module = {"listener.name.one.plain.sasl.jaas.config": f'{PLAIN} user_jorg="größe";'}
    seen = admitted("SASL_PLAINTEXT", {"sasl.enabled.mechanisms": "PLAIN"} | module, passwords={"jorg": "größe"})
    assert logins(seen) == {"jorg with 'größe'"}


def test_a_key_for_encryption_verifies_no_token(admitted):
    url = "file:{folder}/jwks.json"
    settings = {
        "sasl.enabled.mechanisms": "OAUTHBEARER",
        "sasl.oauthbearer.jwks.endpoint.url": url,
        "sasl.oauthbearer.expected.audience": "kafka",
        "sasl.oauthbearer.allow.unverified.issuer": "true",
        "listener.name.one.oauthbearer.sasl.jaas.config": f"{BEARER};",
        "listener.name.one.oauthbearer.sasl.server.callback.handler.class": VALIDATOR,
    }
    keys = {"rsa": {"key_ops": ["encrypt"]}, "P-256": {"key_ops": ["verify"]}}
    options = f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={url}"
    seen = admitted("SASL_PLAINTEXT", settings, options=options, keys=keys)
    assert logins(seen) == {"a token of P-256, kid P-256", "a token of P-256, kid None"}


def test_an_empty_subject_is_not_anonymous(admitted, stores):
    seen = admitted("SSL", usual(stores) | {"ssl.principal.mapping.rules": "RULE:^$/nobody/,DEFAULT"})
    assert (seen["certificate nameless"], seen["certificate hardly-named"]) == ("User:nobody", REFUSED)


def test_the_parts_of_one_rdn_have_javas_order(admitted, stores):
    assert admitted("SSL", usual(stores))["certificate two-parts"] == "User:CN=ben+UID=7,O=Shop"


@pytest.mark.parametrize("kind", ["p12", "JKS"])
def test_a_key_store_as_trust_store_does_not_trust_its_chain(admitted, stores, kind):
    identity = stores.identity(kind, "broker")
    assert logins(admitted("SSL", identity | as_trust(identity))) == {"the broker's certificate"}


def test_a_blank_at_the_end_of_a_value_does_not_count(admitted, stores):
    assert admitted("SSL", usual(stores) | {"compression.type": "lz4"}, blank=" ")["certificate anna"] == ANNA


def test_a_comment_with_dashes_hides_no_certificate(admitted, stores):
    trust = stores.trust("pem", ["other-root", "root"], COMMENTS[1])
    seen = admitted("SSL", usual(stores) | trust)
    assert (seen["certificate anna"], seen["certificate of-other-root"]) == (ANNA, "User:CN=of other-root")


def test_sha_1_is_weak_and_works(admitted, stores):
    seen = admitted("SSL", usual(stores, "sha1-broker"))
    assert (seen["certificate sha1"], seen["certificate md5"]) == ("User:CN=sha1", REFUSED)


def test_a_ca_may_have_the_subject_of_its_holder(admitted, stores):
    seen = admitted("SSL", usual(stores, "namesake-broker") | stores.trust("pem", ["namesake-root"]))
    assert (seen["certificate namesake"], seen["certificate impostor"]) == ("User:CN=localhost", REFUSED)


def test_a_namesake_in_the_trust_store_does_not_hide_the_ca(admitted, stores):
    identity = stores.identity("JKS", "namesake-broker", "issuer")
    seen = admitted("SSL", identity | as_trust(identity))
    assert (seen["certificate of-namesake-root"], seen["certificate impostor"]) == ("User:CN=of namesake-root", REFUSED)


@pytest.mark.parametrize("kind", ["pem-des", "pem-rc2"])
def test_a_key_that_an_older_openssl_encrypted(admitted, stores, kind):
    assert admitted("SSL", usual(stores, kind=kind))["certificate anna"] == ANNA


def test_a_cipher_list_may_name_the_signal_for_renegotiation(admitted, stores):
    assert admitted("SSL", usual(stores) | {"ssl.cipher.suites": SUITES[0]})["certificate anna"] == ANNA


def test_javas_default_trust_store_counts(admitted, stores):
    store = stores.keytool_store("JKS", trusted=["root"])
    options = f"-Djavax.net.ssl.trustStore={store} -Djavax.net.ssl.trustStorePassword={PASSWORD}"
    assert admitted("SSL", stores.identity("p12", "broker"), options=options)["certificate anna"] == ANNA


def test_a_java_class_is_refused_with_a_prefix_and_as_a_dynamic_setting(node):
    setting = "listener.name.plaintext.principal.builder.class=my.Builder"
    alter = ["--bootstrap-server", node.bootstrap, "--alter", "--entity-type", "brokers", "--entity-name", "1"]
    for ended in (
        nodes.tool("kafka-configs.sh", *alter, "--add-config", setting),
        nodes.tool("kafka-server-start.sh", node.file, "--override", setting),
    ):
        assert (ended.returncode, f"{setting} is not supported" in ended.stdout + ended.stderr) == (1, True)


def test_no_entry_excuses_admitting_more():
    visitor = "ONE: certificate md5"
    [less] = differences({visitor: REFUSED}, {visitor: "User:ANONYMOUS"})
    [more] = differences({visitor: "User:ANONYMOUS"}, {visitor: REFUSED})
    assert (bool(entry_for(less)), entry_for(more)) == (True, None)


@pytest.mark.timeout(600)
@pytest.mark.long
def test_both_brokers_admit_the_same_clients(stores, tmp_path):
    assert search(SEEDS, tmp_path, kept=stores.folder) == []
