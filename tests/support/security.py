"""Certificates, key stores and JAAS lines for tests, and a node with listeners that demand them."""

import contextlib
import socket
import ssl
import struct
import subprocess

from support import nodes

MODULES = "org.apache.kafka.common.security"
PLAIN = f"{MODULES}.plain.PlainLoginModule required"
SCRAM = f"{MODULES}.scram.ScramLoginModule required"
AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 1, -1)
STORE_PASSWORD = "store-secret"
PASSWORDS = {"anna": "a b", "boris": "open-sesame"}
MECHANISMS = ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512")
SCRAM_USERS = [
    word
    for mechanism in MECHANISMS[1:]
    for user, password in PASSWORDS.items()
    for word in ("--add-scram", f"{mechanism}=[name={user},password={password}]")
]


class Keys:
    """A CA in ca.pem, and what it signs: NAME.pem, NAME.key, and both in NAME.p12."""

    def __init__(self, folder):
        self.folder = folder
        self.openssl("req -x509 -subj /CN=ca -keyout ca.key -out ca.pem", new_key=True)
        self.issue("broker", "/CN=broker", "IP:127.0.0.1")
        self.issue("client", "/O=Shop, Inc/OU=Orders/CN=Carla")

    def __truediv__(self, name):
        return str(self.folder / name)

    def openssl(self, words, *more, new_key=False):
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"] if new_key else []
        subprocess.run(["openssl", *words.split(), *key, *more], cwd=self.folder, check=True, capture_output=True)

    def issue(self, name, subject, names="DNS:client", signed=True):
        signer = "-CA ca.pem -CAkey ca.key" if signed else ""
        self.openssl(
            f"req -x509 {signer} -keyout {name}.key -out {name}.pem -addext basicConstraints=CA:FALSE",
            *("-subj", subject, "-addext", f"subjectAltName={names}"),
            new_key=True,
        )
        self.openssl(f"pkcs12 -export -in {name}.pem -inkey {name}.key -out {name}.p12 -passout pass:{STORE_PASSWORD}")

    def keytool(self, words):
        options = [f"-J{option}" for option in nodes.QUICK_JVM]
        subprocess.run(
            ["keytool", *options, *words.split(), "-noprompt"], cwd=self.folder, check=True, capture_output=True
        )

    def properties(self, name="broker"):
        return {
            "ssl.keystore.location": self / f"{name}.p12",
            "ssl.keystore.password": STORE_PASSWORD,
            "ssl.truststore.type": "PEM",
            "ssl.truststore.location": self / "ca.pem",
        }


def served_certificate(port, keys, client=None, host="127.0.0.1", version=None):
    """The serial number of the certificate with which a request is answered; None if none is."""
    context = ssl.create_default_context(cafile=keys / "ca.pem")
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if version:
        context.minimum_version = context.maximum_version = version
    if client:
        context.load_cert_chain(keys / f"{client}.pem", keys / f"{client}.key")
    with (
        socket.create_connection(("127.0.0.1", port), timeout=30) as plain,
        contextlib.suppress(ssl.SSLError, ConnectionError),
        context.wrap_socket(plain, server_hostname=host) as secure,
    ):
        serial = secure.getpeercert()["serialNumber"]
        secure.sendall(API_VERSIONS)
        return serial if secure.recv(4) else None
    return None


def jaas_properties(listener, login=""):
    """All three mechanisms, for the users of PASSWORDS. `login` has the node's own username and password."""
    users = " ".join(f'user_{user}="{password}"' for user, password in PASSWORDS.items())
    prefix = f"listener.name.{listener.lower()}"
    return {
        f"{prefix}.sasl.enabled.mechanisms": ",".join(MECHANISMS),
        f"{prefix}.plain.sasl.jaas.config": f"{PLAIN} {login} {users};",
        **{f"{prefix}.{name.lower()}.sasl.jaas.config": f"{SCRAM} {login};" for name in MECHANISMS[1:]},
    }


def with_listeners(kind, folder, protocols, properties):
    """A node, not started. Besides PLAINTEXT it has a listener for each name in `protocols`: see its `ports`."""
    node = kind(folder, {"offsets.topic.num.partitions": "1"}, format_options=SCRAM_USERS)
    node.ports = dict(zip(protocols, nodes.free_ports(len(protocols)), strict=True))
    for name, protocol in protocols.items():
        for addresses in ("listeners", "advertised.listeners"):
            node.properties[addresses] += f",{name}://127.0.0.1:{node.ports[name]}"
        node.properties["listener.security.protocol.map"] += f",{name}:{protocol}"
    node.properties |= properties
    return node
