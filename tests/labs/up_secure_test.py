"""./lab up --secure, used as it says."""

import re
import subprocess
import urllib.request

import pytest

from support import nodes, own_tools
from support.clusters import wait_until
from support.folders import ROOT
from support.lab_script import Lab
from support.registry import RegistryClient


@pytest.fixture
def lab(tmp_path):
    folder = tmp_path / "Женя's $HOME"
    folder.mkdir()
    made = Lab(folder)
    made.port, made.logins = str(nodes.free_block(2)), made.state / "broker/secure"
    yield made
    made("down")


def up(lab, *options):
    done = lab("up", "--port", lab.port, *options)
    assert done.returncode == 0, done
    return done.stdout


def as_user(lab, user):
    return "--bootstrap-server", f"127.0.0.1:{lab.port}", "--command-config", lab.logins / f"{user}.properties"


def kcat(lab, user, *words, stdin=""):
    return nodes.run(["kcat", "-F", lab.logins / f"{user}.conf", *words], stdin=stdin)


def test_a_registry_logs_in_and_keeps_its_schemas_with_the_brokers_data(lab):
    port = int(lab.port) + 101  # free_block() has found it free
    url = f"http://127.0.0.1:{port}"
    assert f"Schema registry: {url}" in up(lab, "--secure", "--registry-port", str(port))
    assert RegistryClient(url).register("orders-value", '"long"') == 1
    assert url in lab("status").stdout
    lab("down")
    with pytest.raises(ConnectionRefusedError):
        RegistryClient(url).text(1)
    up(lab, "--registry-port", str(port))
    assert RegistryClient(url).text(1) == '"long"'


def test_the_printed_commands_work_when_pasted(lab):
    said = up(lab, "--secure")
    blocks = [block for part in said.split("\n\n") if (block := "\n".join(re.findall(r"(?m)^  .*", part)))]
    path, logins, first, denied, allow = blocks

    def paste(block):
        script = f"{path}\n{logins}\n{block}"
        return subprocess.run(["bash", "-ec", script], cwd=ROOT, capture_output=True, check=False, **lab.options)

    assert paste(first).stdout == "Hello, Kafka\n"
    assert "Authorization" in paste(denied).stderr
    assert re.search("User:alice is Denied.*hello", lab("logs").stdout)
    assert paste(allow).returncode == 0
    wait_until(lambda: paste(denied).stderr == "", "alice may write")
    assert kcat(lab, "admin", "-Ceqt", "hello").stdout == "Hello, Kafka\nHello from alice\n"
    assert "authorization failed" in kcat(lab, "bob", "-Ceqt", "hello").stderr
    assert "with TLS, logins and ACLs" in (status := lab("status").stdout) and "\n  hello\n" in status
    with urllib.request.urlopen(re.search(r"Console: (http://[^/\s]+)", said)[1] + "/api/topics", timeout=60) as page:
        assert b'"hello"' in page.read()

    passwords = [file.read_text().strip() for file in lab.logins.glob("*.password")]
    assert len(set(passwords)) == 4
    for file in filter(lambda file: file.is_file(), lab.state.rglob("*")):
        if any(secret.encode() in file.read_bytes() for secret in [*passwords, "PRIVATE KEY"]):
            assert file.stat().st_mode & 0o077 == 0, file
    assert not [password for password in passwords if password in said + lab("logs").stdout]


def test_the_same_data_starts_with_and_without_it(lab):
    def kept():
        return {file.name: file.read_bytes() for file in lab.logins.iterdir() if not file.match("broker.[ckp][re]?")}

    plain = ("--bootstrap-server", f"127.0.0.1:{lab.port}")
    read = ("--topic", "kept", "--from-beginning", "--max-messages", 1)
    up(lab)
    own_tools.check("kafka-console-producer", *plain, "--topic", "kept", stdin="one\n")
    refused = lab("up", "--port", lab.port, "--secure")
    assert refused.returncode == 1 and f"./lab down; ./lab up --secure --port {lab.port}" in refused.stderr
    lab("down")
    up(lab, "--secure")
    assert "already up" in up(lab, "--secure")
    assert "already up, with --secure" in lab("up", "--port", lab.port).stderr
    rights = ("--allow-principal", "User:bob", "--consumer", "--topic", "kept", "--group", "*")
    own_tools.check("kafka-acls", *as_user(lab, "admin"), "--add", *rights)
    first = kept()
    assert "./lab up --secure starts it again" in lab("down").stdout
    assert "every client may do everything" in up(lab)
    assert own_tools.check("kafka-console-consumer", *plain, *read) == "one\n"
    lab("down")
    up(lab, "--secure")
    assert kept() == first
    assert own_tools.check("kafka-console-consumer", *as_user(lab, "bob"), *read) == "one\n"


@pytest.mark.long
def test_apache_kafkas_tools_take_the_client_files(lab, java_tools):
    up(lab, "--secure")
    java_tools.check("kafka-topics", *as_user(lab, "admin"), "--create", "--topic", "hidden")
    wait_until(lambda: "hidden" in java_tools.check("kafka-topics", *as_user(lab, "admin"), "--list"), "it is listed")
    assert "hidden" not in java_tools.check("kafka-topics", *as_user(lab, "alice"), "--list")


@pytest.mark.parametrize(
    ("name", "text", "next_step"),
    [("alice.password", 'a"b', "delete the file for a new password"), ("ca.key", "cut", "delete ca.key and ca.crt")],
)
def test_a_damaged_file_is_named_and_left_alone(lab, name, text, next_step):
    lab.logins.mkdir(parents=True)
    (lab.logins / name).write_text(text)
    if name == "ca.key":
        (lab.logins / "ca.crt").write_text(text)
    refused = lab("up", "--port", lab.port, "--secure")
    assert refused.returncode == 1 and next_step in refused.stderr
    assert (lab.logins / name).read_text() == text
