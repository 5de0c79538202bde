"""Makes secured_data.tar.xz with the programs of a released commit:

cd tests && KRAFTLAB_DIST=RELEASE/build/kafka python -m released.make_secured_data released/COMMIT

secured/data             a broker with SCRAM users, an ACL and a delegation token; token.json has the token's login
zookeeper/, broker/      the data of a ZooKeeper, and of a broker that has joined it
"""

import json
import re
import sys
import tarfile
import tempfile
from pathlib import Path

from released.make_files import BROKER, RETENTION_MS, without_owner
from support import nodes
from support.security import AUTHORIZER, PASSWORDS, SCRAM, jaas_properties, with_listeners
from support.traffic import create_topic
from support.zookeeper import OldBroker, ZooKeeper

CENTURY_MS = 100 * 365 * 86_400_000
LINE = "kept by an earlier release"


def secured_broker_in(folder):
    properties = {
        "authorizer.class.name": AUTHORIZER,
        "super.users": "User:ANONYMOUS",
        "delegation.token.secret.key": "a key of the tests",
        "delegation.token.max.lifetime.ms": CENTURY_MS,
        "delegation.token.expiry.time.ms": CENTURY_MS,
    }
    listeners = {"SASL": "SASL_PLAINTEXT"}
    return with_listeners(nodes.Kraftlab, folder / "secured", listeners, BROKER | jaas_properties("SASL") | properties)


def tool_as(node, user, password, name, *arguments, is_token=False):
    file = node.folder / "client.properties"
    login = f'{SCRAM} username="{user}" password="{password}" tokenauth={str(is_token).lower()};'
    file.write_text(f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config={login}\n")
    address = f"127.0.0.1:{node.ports['SASL']}"
    return nodes.tool(name, "--bootstrap-server", address, "--command-config", file, *arguments)


def write_line(node):
    create_topic(node.bootstrap, "orders", retention_ms=RETENTION_MS)
    options = ["--bootstrap-server", node.bootstrap, "--topic", "orders"]
    nodes.tool("kafka-console-producer.sh", *options, stdin=f"{LINE}\n", check=True)


def main(target):
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        with secured_broker_in(folder) as node:
            write_line(node)
            allow = ["--add", "--allow-principal", "User:anna", "--operation", "Read", "--topic", "orders"]
            nodes.tool("kafka-acls.sh", "--bootstrap-server", node.bootstrap, *allow, check=True)
            create = ["kafka-delegation-tokens.sh", "--create", "--max-life-time-period", "-1"]
            made = tool_as(node, "anna", PASSWORDS["anna"], *create)
            (folder / "token.json").write_text(json.dumps(re.search(r"(\S{22}) +(\S{86}==)", made.stdout).groups()))
        with (
            ZooKeeper(folder / "zookeeper") as zookeeper,
            OldBroker(folder / "broker", zookeeper.address, {"broker.id": 0}) as broker,
        ):
            write_line(broker)
        with tarfile.open(target / "secured_data.tar.xz", "w:xz") as archive:
            for part in ("secured/data", "token.json", "zookeeper/data", "broker/data"):
                archive.add(folder / part, part, filter=without_owner)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
