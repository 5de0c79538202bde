"""The console and the tap on a listener with TLS and SASL."""

import re
import shlex
import subprocess

import pytest
from confluent_kafka import Producer
from playwright.sync_api import expect
from real_console import RealConsole

from support import nodes, own_tools, security
from support.clusters import wait_until
from support.consoles import Console, Requests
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


def test_a_denial_shows_the_command_that_ends_it(tmp_path, new_page):
    properties = security.jaas_properties("SAFE") | {"kraftlab.live.path": str(tmp_path / "live")}
    properties |= {"authorizer.class.name": security.AUTHORIZER, "super.users": "User:ANONYMOUS"}
    with (
        security.with_listeners(nodes.Kraftlab, tmp_path, {"SAFE": "SASL_PLAINTEXT"}, properties) as node,
        RealConsole(tmp_path / "console", "--bootstrap", node.bootstrap, "--live", tmp_path / "live") as console,
    ):
        own_tools.create_topic(node.bootstrap, "orders")
        address = ("--bootstrap-server", node.bootstrap)
        for rule in ("--allow-principal User:anna --operation Describe", "--deny-principal User:* --operation Write"):
            own_tools.check("kafka-acls", *address, "--add", "--topic", "orders", *rule.split())
        login = ("security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN", "sasl.username=anna", "sasl.password=a b")
        write = ["kcat", "-P", "-t", "orders", "-b", f"127.0.0.1:{node.ports['SAFE']}", *(f"-X{one}" for one in login)]
        page = new_page()
        page.goto(console.address)
        for cause, flag in (("denied by the ACL DENY User:*", "--remove"), ("no ACL allows it", "--add")):
            assert "authorization failed" in nodes.run(write, stdin="one\n").stderr
            page.get_by_role("region", name="Conversation").get_by_text(cause).click()
            command = page.get_by_text(f"admin.properties {flag}").inner_text()
            assert shlex.split(command)[1:3] == list(address)
            own_tools.check("kafka-acls", *address, *shlex.split(command)[5:], stdin="y\n")
            page.keyboard.press("End")  # the click has held the page, which then shows no new rows
        nodes.run(write, stdin="one\n", check=True)
        page.goto(f"{console.address}/acls")
        expect(page.get_by_text("User:anna")).to_have_count(3)


@pytest.mark.parametrize(
    "task, options, advice",
    [
        ("producer", (), "--producer --topic orders"),
        (
            "consumer",
            ("--group", "shop", "--from-beginning", "--max-messages=1"),
            "--consumer --topic orders --group shop",
        ),
    ],
)
def test_one_command_allows_the_whole_task_of_a_denied_client(task, options, advice, tmp_path):
    properties = security.jaas_properties("SAFE") | {"kraftlab.live.path": str(tmp_path / "live")}
    properties |= {"authorizer.class.name": security.AUTHORIZER, "super.users": "User:ANONYMOUS"}
    with (
        security.with_listeners(nodes.Kraftlab, tmp_path, {"SAFE": "SASL_PLAINTEXT"}, properties) as node,
        Console("--live", tmp_path / "live", bootstrap=node.bootstrap) as console,
    ):
        console.create_topic("orders")
        console.json("POST", "/api/topics/orders/records", {"value": "one"})
        login = tmp_path / "anna.properties"
        login.write_text(
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=anna\nsasl.password=a b\n"
        )
        client = [
            nodes.dist() / f"bin/kafka-console-{task}.sh",
            "--bootstrap-server",
            f"127.0.0.1:{node.ports['SAFE']}",
        ]
        client += ["--command-config", login, "--topic", "orders", *options]
        assert "Authorization" in nodes.run(client, stdin="two\n").stderr

        def commands():
            return [row["command"] for row in console.json("GET", "/api/live/history")["rows"] if "command" in row]

        wait_until(commands, "the denial is recorded")
        command = commands()[-1].replace("--group GROUP", "--group shop")
        assert command.endswith(f"--add --allow-principal User:anna {advice}"), commands()
        own_tools.check("kafka-acls", "--bootstrap-server", node.bootstrap, *shlex.split(command)[5:])
        assert "Authorization" not in nodes.run(client, stdin="two\n", check=True).stderr


def test_login_with_few_rights_sees_its_partitions_and_is_told_what_it_lacks(tmp_path, new_page):
    properties = security.jaas_properties("SAFE")
    properties |= {"authorizer.class.name": security.AUTHORIZER, "super.users": "User:ANONYMOUS"}
    login = tmp_path / "anna.properties"
    login.write_text(
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\n"
        f'sasl.jaas.config={security.SCRAM} username="anna" password="a b";\n'
    )
    with security.with_listeners(nodes.Kraftlab, tmp_path, {"SAFE": "SASL_PLAINTEXT"}, properties) as node:
        own_tools.create_topic(node.bootstrap, "orders")
        rule = "--add --topic orders --allow-principal User:anna --operation Describe --operation DescribeConfigs"
        own_tools.check("kafka-acls", "--bootstrap-server", node.bootstrap, *rule.split())
        with console_of(node, tmp_path / "console", "--command-config", login) as console:
            page = new_page()
            page.goto(f"{console.address}/cluster")
            expect(page.get_by_role("row", name="orders[0]")).to_contain_text("leader end offset 0")
            expect(page.get_by_role("region", name="Quorum")).to_contain_text("The console has no access")
            assert Requests(console.address).json("GET", "/api/failover") == {"slow": None}
            page.goto(f"{console.address}/t/orders/config")
            page.get_by_role("button", name="Edit cleanup.policy").click()
            page.get_by_role("button", name="Save").click()
            expect(page.get_by_role("alert")).to_contain_text(re.compile("TOPIC_AUTHORIZATION_FAILED.*kafka-acls.sh"))
