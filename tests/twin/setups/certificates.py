"""Certificates as people make them with openssl, good and odd. Each is made when it is first needed."""

import pathlib
import ssl
import subprocess
from typing import NamedTuple

CA = "basicConstraints=critical,CA:TRUE"
HOLDER = "basicConstraints=CA:FALSE"
LOCAL = "subjectAltName=DNS:localhost,IP:127.0.0.1"


class Plan(NamedTuple):
    subject: str
    issuer: str = ""  # none: it signs itself
    extensions: str = HOLDER  # separated by ;  None of them makes version 1.
    key: str = "ec"
    digest: str = "sha256"
    days: int = 3650


AUTHORITIES = {
    "root": Plan("/CN=root", extensions=CA, key="rsa:2048"),
    "other-root": Plan("/CN=other", extensions=CA),
    "v1-root": Plan("/CN=v1", extensions=""),
    "expired-root": Plan("/CN=expired", extensions=CA, days=-1),
    "small-root": Plan("/CN=small", extensions=CA, key="rsa:1024", digest="sha1"),
    "namesake-root": Plan("/CN=localhost", extensions=CA, key="rsa:2048"),
    "unmarked-root": Plan("/CN=unmarked", extensions="keyUsage=keyCertSign"),
    "short-root": Plan("/CN=short", extensions=f"{CA},pathlen:0"),
    "middle": Plan("/CN=middle", "root", CA),
    "v1-middle": Plan("/CN=v1 middle", "root", ""),
    "server-middle": Plan("/CN=server middle", "root", f"{CA};extendedKeyUsage=serverAuth"),
    "expired-middle": Plan("/CN=expired middle", "root", CA, days=-1),
    "long-middle": Plan("/CN=long middle", "short-root", CA),
}
BROKERS = {
    "broker": Plan("/CN=broker", "root", LOCAL, "rsa:2048"),
    "ec-broker": Plan("/CN=ec broker", "middle", LOCAL),
    "sha1-broker": Plan("/CN=localhost/O=old", "root", "", "rsa:2048", "sha1"),
    "small-broker": Plan("/CN=small broker", "small-root", LOCAL, "rsa:1024", "sha1"),
    "namesake-broker": Plan("/CN=localhost", "namesake-root", "", "rsa:2048"),
    "own-broker": Plan("/CN=own broker", "", LOCAL, "rsa:2048"),
    "expired-broker": Plan("/CN=expired broker", "", LOCAL, days=-1),
    "server-broker": Plan("/CN=server broker", "root", f"{LOCAL};extendedKeyUsage=serverAuth"),
}
CLIENTS = {
    "anna": Plan("/C=DE/O=Shop, Inc/OU=Orders/CN=Anna", "root"),
    "jorg": Plan("/O=Straße/CN=JÖRG", "root"),
    "two-parts": Plan("/O=Shop/CN=ben+UID=7", "root"),
    "mail": Plan("/DC=org/DC=shop/CN=  carla #1  /emailAddress=c@shop.example/serialNumber=7", "root"),
    "nameless": Plan("/", "root", "subjectAltName=critical,DNS:job"),
    "hardly-named": Plan("/", "root", "subjectAltName=DNS:job"),
    "sha1": Plan("/CN=sha1", "root", "", "rsa:2048", "sha1"),
    "md5": Plan("/CN=md5", "root", digest="md5"),
    "small": Plan("/CN=small client", "root", key="rsa:1024"),
    "edwards": Plan("/CN=edwards", "root", key="ed25519"),
    "expired": Plan("/CN=expired client", "root", days=-1),
    "for-servers": Plan("/CN=for servers", "root", "extendedKeyUsage=serverAuth"),
    "for-anything": Plan("/CN=for anything", "root", "extendedKeyUsage=anyExtendedKeyUsage"),
    "for-agreement": Plan("/CN=for agreement", "root", "keyUsage=keyAgreement"),
    "netscape": Plan("/CN=netscape", "root", "nsCertType=server"),
    "critical": Plan("/CN=critical", "root", "1.2.3.4=critical,ASN1:NULL"),
    "own": Plan("/CN=own"),
    "own-expired": Plan("/CN=own expired", days=-1),
    "namesake": Plan("/CN=localhost", "namesake-root", "", "rsa:2048"),
    "impostor": Plan("/CN=localhost", "", "", "rsa:2048"),
    **{f"of-{name}": Plan(f"/CN=of {name}", name) for name in (*AUTHORITIES, "anna", "sha1-broker", "own-broker")},
}
PLANS = AUTHORITIES | BROKERS | CLIENTS


class Certificates:
    """In a folder: NAME.crt, NAME.key, and NAME.chain with the issuers behind the certificate."""

    def __init__(self, folder):
        self.folder = pathlib.Path(folder)
        self.folder.mkdir(parents=True, exist_ok=True)

    def run(self, *command):
        ended = subprocess.run(list(map(str, command)), cwd=self.folder, capture_output=True, text=True, check=False)
        assert ended.returncode == 0, f"{command}: {ended.stdout}{ended.stderr}"
        return ended.stdout

    def path(self, name, suffix="crt"):
        if not (self.folder / f"{name}.chain").exists():
            self.make(name, PLANS[name])
        return self.folder / f"{name}.{suffix}"

    def text(self, name, suffix="crt"):
        return self.path(name, suffix).read_text()

    def make(self, name, plan):
        key = ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"] if plan.key == "ec" else [plan.key]
        request = f"req -new -nodes -utf8 -multivalue-rdn -keyout {name}.key -out {name}.csr -newkey"
        self.run("openssl", *request.split(), *key, "-subj", plan.subject)
        options = ["-signkey", f"{name}.key"]
        if plan.issuer:
            options = ["-CA", self.path(plan.issuer), "-CAkey", self.path(plan.issuer, "key")]
        if plan.extensions:
            (self.folder / f"{name}.ext").write_text(plan.extensions.replace(";", "\n"))
            options += ["-extfile", f"{name}.ext"]
        signing = f"x509 -req -in {name}.csr -out {name}.crt -{plan.digest} -days {plan.days}"
        self.run("openssl", *signing.split(), *options)
        issuers = self.text(plan.issuer, "chain") if plan.issuer else ""
        (self.folder / f"{name}.chain").write_text((self.folder / f"{name}.crt").read_text() + issuers)

    def name_of(self, der):
        return next(
            file.stem for file in self.folder.glob("*.crt") if ssl.PEM_cert_to_DER_cert(file.read_text()) == der
        )
