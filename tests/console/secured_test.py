"""The console and the tap on a listener with TLS and SASL."""

import re
import subprocess

import pytest
from confluent_kafka import Producer
from playwright.sync_api import expect
from real_console import RealConsole

from support import nodes, security
from support.folders import BUILD


@pytest.fixture(scope="module")
def broker(tmp_path_factory):
    folder = tmp_path_factory.mktemp("secured")
    keys = security.Keys(folder)
    properties = keys.properties() | security.jaas_properties("SAFE") | {"kraftlab.live.path": str(folder / "live")}
    with security.with_listeners(nodes.Kraftlab, folder, {"SAFE": "SASL_SSL"}, properties) as node:
        node.login = folder / "client.properties"
        node.login.write_text(
            "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\nssl.truststore.type=PEM\n"
            f"ssl.truststore.location={keys / 'ca.pem'}\n"
            f'sasl.jaas.config={security.SCRAM} username="anna" password="a b";\n'
        )
        yield node


def console_of(broker, folder, *options):
    address = f"127.0.0.1:{broker.ports['SAFE']}"
    return RealConsole(folder, "--bootstrap", address, "--live", str(broker.folder / "live"), *options)


def tap_line(broker, folder):
    return [BUILD / "kraftlab-proxy", "--broker-port", str(broker.ports["SAFE"]), "--live", folder / "tap"]


def test_without_properties_both_name_the_flag(broker, tmp_path, new_page):
    assert "--command-config FILE" in nodes.run(tap_line(broker, tmp_path)).stderr
    with console_of(broker, tmp_path) as console:
        page = new_page()
        page.goto(f"{console.address}/t")
        expect(page.get_by_role("alert")).to_contain_text("--command-config FILE")


def test_tapped_clients_appear_with_their_principals(broker, tmp_path, new_page):
    password = security.PASSWORDS["boris"]
    own = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN"}
    own |= {"sasl.username": "boris", "sasl.password": password}
    line = [*tap_line(broker, tmp_path), "--command-config", broker.login]
    with subprocess.Popen(line, stdout=subprocess.PIPE, text=True) as tap:
        try:
            address = re.search(r"tapped at (\S+)", tap.stdout.readline())[1]
            for name, login in {"<i>shop": {}, "till": own}.items():
                producer = Producer({"bootstrap.servers": address, "client.id": name, **login})
                producer.produce("orders", b"one order")
                assert producer.flush(60) == 0
        finally:
            tap.terminate()
    recorded = b"".join(part.read_bytes() for part in (tmp_path / "tap").iterdir())
    assert b"one order" in recorded
    assert password.encode() not in recorded
    with console_of(broker, tmp_path, "--command-config", broker.login) as console:
        page = new_page()
        page.goto(console.address)
        talk = page.get_by_role("region", name="Conversation")
        expect(talk).to_contain_text("logs in as User:anna")
        expect(talk).to_contain_text("logs in as User:boris")
        expect(talk).to_contain_text("PLAIN · TLSv1.3")
        page.goto(f"{console.address}/acls")
        expect(page.get_by_text("This cluster has no authorizer")).to_be_visible()
