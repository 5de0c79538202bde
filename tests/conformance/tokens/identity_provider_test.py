"""Keys and tokens by HTTP and HTTPS, from a provider on this machine that is slow, down, or has new keys."""

import base64
import contextlib
import http.server
import json
import ssl
import threading
import time

import pytest

from support import nodes, own_tools
from support.clusters import Cluster, combined, wait_until
from support.security import PLAIN, STORE_PASSWORD, Keys, with_listeners
from support.tokens import BEARER, BOTH, TOKEN_READER, claims, openssl, with_java_option

KEYS_URL = "listener.name.signed.oauthbearer.sasl.oauthbearer.jwks.endpoint.url"
CREDENTIALS = {
    "sasl.oauthbearer.client.credentials.client.id": "anna",
    "sasl.oauthbearer.client.credentials.client.secret": "open-sesame",
}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer(200, self.server.provider.jwks.read_text())

    def do_POST(self):
        form = self.rfile.read(int(self.headers["Content-Length"])).decode()
        client = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic "))
        if client == b"anna:open-sesame" and form.startswith("grant_type=client_credentials"):
            self.answer(200, json.dumps({"access_token": self.server.provider.sign(claims(exp=self.server.life))}))
        else:
            self.answer(401, '{"error": "invalid_client"}')

    def answer(self, status, body):
        self.server.asked.append(self.path)
        self.server.awake.wait()
        status, body = self.server.trouble or (status, body)
        with contextlib.suppress(OSError):  # the node has given up
            self.wfile.write(self.server.interim)
            location = self.server.moved.get(self.path)
            self.send_response(307 if location else status)
            if location:
                self.send_header("Location", location)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


class Mock(http.server.ThreadingHTTPServer):
    """It answers only while `awake` is set, and with the status and body in `trouble` if there is one."""

    def __init__(self, provider, keys=None):
        super().__init__(("127.0.0.1", nodes.free_ports(1)[0]), Handler)
        self.provider, self.asked, self.awake, self.trouble, self.life = provider, [], threading.Event(), None, 600
        self.moved, self.interim = {}, b""
        if keys:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(keys / "broker.pem", keys / "broker.key")
            self.socket = context.wrap_socket(self.socket, server_side=True)
        base = f"{'https' if keys else 'http'}://127.0.0.1:{self.server_port}"
        self.keys_url, self.token_url = f"{base}/keys", f"{base}/token"
        self.allowed = f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={self.keys_url},{self.token_url}"
        self.awake.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_close(self):
        self.awake.set()
        self.shutdown()
        super().server_close()

    def node(self, folder, kind=nodes.Kraftlab, options="", more=()):
        properties = self.provider.properties("SIGNED") | {KEYS_URL: self.keys_url} | dict(more)
        properties["sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"] = 500
        node = with_listeners(kind, folder, {"SIGNED": "SASL_PLAINTEXT"}, properties)
        return with_java_option(node, f"{self.allowed} {options}")


@pytest.fixture
def mock(provider):
    provider.publish("rsa")
    with Mock(provider) as server:
        yield server


@pytest.fixture
def admits(connect, provider):
    return lambda node, key: not connect(node, "SIGNED").with_bearer(provider.sign(claims(), key))["AuthBytes"]


def refusal_of(node):
    with pytest.raises(AssertionError, match="did not start"):
        node.start()
    return node.log_text()


def list_topics(node, listener, folder, settings):
    (folder / "config").write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    address = f"127.0.0.1:{node.ports[listener]}"
    ended = own_tools.run(
        "kafka-topics", "--bootstrap-server", address, "--command-config", folder / "config", "--list"
    )
    return ended.code, ended.out + ended.err


@pytest.mark.parametrize("kind", BOTH, ids=lambda kind: kind.name)
def test_an_unknown_key_makes_the_node_fetch_the_keys_again(kafka_libs, mock, admits, tmp_path, kind):
    with mock.node(tmp_path, kind) as node:
        assert (admits(node, "rsa"), admits(node, "next")) == (True, False)
        mock.provider.publish("next")
        wait_until(lambda: admits(node, "next"), "the new key counts", 90)
        assert not admits(node, "rsa")


def test_a_withdrawn_key_ends_at_the_next_refresh(mock, admits, tmp_path):
    with mock.node(tmp_path, more={"sasl.oauthbearer.jwks.endpoint.refresh.ms": 1000}) as node:
        assert admits(node, "rsa")
        mock.provider.publish("next")
        wait_until(lambda: not admits(node, "rsa"), "the old key no longer counts")


def test_a_provider_that_is_no_longer_configured_is_no_longer_asked(mock, tmp_path):
    prefix = "listener.name.signed."
    more = {"sasl.oauthbearer.jwks.endpoint.refresh.ms": 1000, f"{prefix}plain.sasl.jaas.config": f"{PLAIN};"}
    with mock.node(tmp_path, more=more) as node:
        wait_until(lambda: len(mock.asked) > 1, "the node refreshes the keys")
        change = ("--broker", "1", "--add-config", f"{prefix}sasl.enabled.mechanisms=PLAIN")
        own_tools.check("kafka-configs", "--bootstrap-server", node.bootstrap, "--alter", *change)
        before = len(mock.asked)
        time.sleep(3.5)
        assert len(mock.asked) <= before + 1  # one request may have been under way


def test_a_provider_that_hangs_holds_up_neither_logins_nor_the_stop(mock, admits, tmp_path):
    with mock.node(tmp_path) as node:
        mock.awake.clear()
        assert not admits(node, "next")
        wait_until(lambda: len(mock.asked) == 2, "the node asks again")
        assert [admits(node, key) for key in ("next", "rsa") * 10] == [False, True] * 10
        assert node.stop() == 0
        assert len(mock.asked) == 2  # the first try has not even timed out


@pytest.mark.parametrize(
    ("trouble", "cause"),
    [((503, ""), "status 503"), ((200, "<html>"), "JSON"), ((200, " " * 2_000_000), "1048576")],
    ids=["down", "a page", "endless"],
)
def test_a_bad_answer_stops_a_start_and_not_a_running_node(mock, admits, tmp_path, trouble, cause):
    with mock.node(tmp_path / "running") as node:
        mock.trouble = trouble
        assert not admits(node, "next")
        wait_until(lambda: "stays in use" in node.log_text(), "the node warns")
        assert admits(node, "rsa")
    assert cause in refusal_of(mock.node(tmp_path / "starting")).split(mock.keys_url)[-1]


def test_keys_arrive_after_a_relative_redirect_and_an_interim_response(mock, admits, tmp_path):
    mock.moved, mock.interim = {"/keys": "v2/keys"}, b"HTTP/1.1 100 Continue\r\n\r\n"
    with mock.node(tmp_path) as node:
        assert admits(node, "rsa")
    assert mock.asked == ["/keys", "/v2/keys"]


@pytest.mark.parametrize("kind", BOTH, ids=lambda kind: kind.name)
def test_a_thumbprint_selects_the_key(kafka_libs, mock, connect, tmp_path, kind):
    keys = [mock.provider.keys[name] | {"x5t": name, "x5t#S256": name} for name in ("rsa", "next")]
    mock.provider.jwks.write_text(json.dumps({"keys": keys}))
    with mock.node(tmp_path, kind) as node:
        for header in ("x5t", "x5t#S256"):
            for named in ("next", "rsa"):
                token = mock.provider.sign(claims(), "next", kid=None, **{header: named})
                assert bool(connect(node, "SIGNED").with_bearer(token)["AuthBytes"]) == (named != "next")


def test_a_url_that_is_not_allowed_is_never_asked(mock, tmp_path):
    assert "the URL is not allowed" in refusal_of(mock.node(tmp_path, more={KEYS_URL: f"{mock.keys_url}/more"}))
    assert mock.asked == []


def test_https_needs_a_trusted_certificate(provider, admits, tmp_path):
    provider.publish("rsa")
    keys = Keys(tmp_path)
    module = f'{BEARER} ssl.truststore.type="PEM" ssl.truststore.location="{keys / "ca.pem"}";'
    with Mock(provider, keys) as mock:
        assert "certificate" in refusal_of(mock.node(tmp_path / "wary"))
        assert mock.asked == []
        with mock.node(
            tmp_path / "trusting", more={"listener.name.signed.oauthbearer.sasl.jaas.config": module}
        ) as node:
            assert admits(node, "rsa")


@pytest.mark.parametrize(("variable", "path"), [("SSL_CERT_FILE", "ca.pem"), ("SSL_CERT_DIR", "")])
def test_https_trusts_what_openssls_variables_name(variable, path, provider, admits, tmp_path, monkeypatch):
    provider.publish("rsa")
    keys, trusted = Keys(tmp_path), tmp_path / "trusted"
    trusted.mkdir()
    (trusted / "ca.pem").symlink_to(keys / "ca.pem")
    openssl("rehash", trusted)
    monkeypatch.setenv(variable, str(trusted / path))
    with Mock(provider, keys) as mock, mock.node(tmp_path / "node") as node:
        assert admits(node, "rsa")


def test_a_libcurl_that_cannot_be_loaded_is_named_with_the_reason(mock, tmp_path, monkeypatch):
    (tmp_path / "libcurl.so.4").touch()
    monkeypatch.setenv("LD_LIBRARY_PATH", str(tmp_path))
    assert "libcurl.so.4: file too short" in refusal_of(mock.node(tmp_path / "node"))


def test_a_tool_trusts_javas_default_trust_store(tmp_path, monkeypatch):
    keys = Keys(tmp_path)
    keys.keytool(f"-importcert -file ca.pem -keystore trust.jks -storepass {STORE_PASSWORD}")
    with with_listeners(nodes.Kraftlab, tmp_path / "node", {"TLS": "SSL"}, keys.properties()) as node:
        assert list_topics(node, "TLS", tmp_path, {"security.protocol": "SSL"})[0] == 1
        store = f"-Djavax.net.ssl.trustStore={keys / 'trust.jks'}"
        monkeypatch.setenv("KAFKA_OPTS", f"{store} -Djavax.net.ssl.trustStorePassword={STORE_PASSWORD}")
        assert list_topics(node, "TLS", tmp_path, {"security.protocol": "SSL"})[0] == 0


def test_a_tool_fetches_its_token(mock, tmp_path, monkeypatch):
    monkeypatch.setenv("KAFKA_OPTS", mock.allowed)
    settings = {
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "OAUTHBEARER",
        "sasl.login.callback.handler.class": TOKEN_READER,
        "sasl.oauthbearer.token.endpoint.url": mock.token_url,
        "sasl.login.read.timeout.ms": 5000,
        "sasl.login.retry.backoff.max.ms": 200,
    }
    with mock.node(tmp_path / "node") as node:

        def run(options="", more=()):
            module = {"sasl.jaas.config": f"{BEARER} {options};"}
            return list_topics(node, "SIGNED", tmp_path, settings | module | dict(more))

        assert run(more=CREDENTIALS)[0] == 0
        assert run('clientId="anna" clientSecret="open-sesame"')[0] == 0
        assert "status 401 invalid_client" in run('clientId="anna" clientSecret="wrong"')[1]
        mock.moved = {"/token": "next"}
        assert (run(more=CREDENTIALS)[0], mock.asked[-1]) == (0, "/next")
        with Mock(mock.provider) as other:  # it gets no credentials
            mock.moved = {"/token": other.token_url}
            assert "status 401" in run(more=CREDENTIALS)[1]
            assert other.asked
        mock.moved = {"/token": f"file://{mock.provider.jwks}"}
        assert "redirects keep the scheme" in run(more=CREDENTIALS)[1]
        mock.awake.clear()
        assert "200 ms" in run(more=CREDENTIALS | {"sasl.login.read.timeout.ms": 200})[1]


def test_nodes_renew_the_tokens_for_each_other(mock, tmp_path):
    mock.life = 4
    prefix = "listener.name.controller.oauthbearer."
    properties = mock.provider.properties("CONTROLLER") | CREDENTIALS
    properties |= {
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        "sasl.mechanism.controller.protocol": "OAUTHBEARER",
        "sasl.login.refresh.window.factor": 0.5,
        "sasl.oauthbearer.clock.skew.seconds": 0,
        "sasl.oauthbearer.token.endpoint.url": mock.token_url,
        f"{prefix}sasl.oauthbearer.jwks.endpoint.url": mock.keys_url,
        f"{prefix}sasl.login.callback.handler.class": TOKEN_READER,
    }
    cluster = Cluster(tmp_path, {1: combined(nodes.Kraftlab), 2: combined(nodes.Kraftlab)}, properties=properties)
    for node in cluster.nodes.values():
        with_java_option(node, mock.allowed)
    with cluster:
        time.sleep(mock.life + 1)  # the first tokens expire
        own_tools.create_topic(cluster.bootstrap, "later", "--replication-factor", "2")
