"""Our tools log in to Apache Kafka with Kerberos. The KDC is the test's own."""

import pathlib
import shutil
import socket
import subprocess

import pytest

from support import nodes
from support.clusters import wait_until
from support.security import with_listeners

REALM = "KRAFTLAB.TEST"
CONFIG = """
[libdefaults]
default_realm = {realm}
udp_preference_limit = 1
dns_canonicalize_hostname = false
dns_lookup_kdc = false
qualify_shortname = ""
[dbmodules]
db_module_dir = {plugins}
[realms]
{realm} = {{
  kdc = 127.0.0.1:{port}
  kdc_listen = 127.0.0.1:{port}
  kdc_tcp_listen = 127.0.0.1:{port}
  database_name = {folder}/database
  key_stash_file = {folder}/stash
}}
"""


def jaas(folder, user, principal):
    return (
        "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true "
        f'keyTab="{folder}/{user}.keytab" principal="{principal}@{REALM}";'
    )


@pytest.fixture
def kdc(tmp_path, monkeypatch):
    """It knows alice and the broker, whose keytabs are in tmp_path."""
    if not (shutil.which("krb5kdc") and shutil.which("kadmin.local")):
        pytest.skip("MIT Kerberos is not installed")
    [port] = nodes.free_ports(1)
    config = tmp_path / "krb5.conf"
    plugins = next(pathlib.Path(shutil.which("krb5kdc")).parents[1].glob("lib*/**/krb5/plugins/kdb"))
    config.write_text(CONFIG.format(realm=REALM, port=port, folder=tmp_path, plugins=plugins))
    for variable in ("KRB5_CONFIG", "KRB5_KDC_PROFILE"):
        monkeypatch.setenv(variable, str(config))
    monkeypatch.setenv("KRB5CCNAME", str(tmp_path / "tickets"))
    nodes.run(["kdb5_util", "create", "-s", "-P", "master"], check=True)
    for user, principal in (("alice", "alice"), ("broker", "kafka/localhost")):
        nodes.run(["kadmin.local", "addprinc", "-randkey", principal], check=True)
        nodes.run(["kadmin.local", "ktadd", "-k", tmp_path / f"{user}.keytab", principal], check=True)

    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    with nodes.Program(["krb5kdc", "-n"], tmp_path / "kdc.log"):
        wait_until(listens, "the KDC listens")
        yield config


@pytest.mark.long
def test_a_keytab_and_a_ticket_log_in_and_a_stranger_is_told_why_not(kdc, kafka_libs, tmp_path, monkeypatch):
    monkeypatch.setenv("JAVA_TOOL_OPTIONS", f"-Djava.security.krb5.conf={kdc}")
    properties = {
        "sasl.enabled.mechanisms": "GSSAPI",
        "sasl.kerberos.service.name": "kafka",
        "listener.name.sasl.gssapi.sasl.jaas.config": jaas(tmp_path, "broker", "kafka/localhost"),
    }
    node = with_listeners(nodes.ApacheKafka, tmp_path / "kafka", {"SASL": "SASL_PLAINTEXT"}, properties)
    address = f"localhost:{node.ports['SASL']}"
    node.properties["advertised.listeners"] = f"PLAINTEXT://{node.bootstrap},SASL://{address}"

    def topics(login, *arguments):
        file = tmp_path / "client.properties"
        file.write_text(f"security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n{login}\n")
        return nodes.tool("kafka-topics.sh", "--bootstrap-server", address, "--command-config", file, *arguments)

    with node:
        created = topics(f"sasl.jaas.config={jaas(tmp_path, 'alice', 'alice')}", "--create", "--topic", "orders")
        assert created.stdout == "Created topic orders.\n", created
        stranger = topics("", "--list")
        assert stranger.returncode == 1 and "No Kerberos credentials" in stranger.stdout + stranger.stderr
        subprocess.run(["kinit", "-k", "-t", tmp_path / "alice.keytab", "alice"], check=True)
        assert topics("", "--list").stdout == "orders\n"
