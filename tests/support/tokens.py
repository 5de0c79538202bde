"""Tokens for tests: an identity provider's keys, a node that takes both kinds of token, and logins on the wire."""

import base64
import hashlib
import hmac
import json
import pathlib
import re
import subprocess
import time
from typing import Any

import pytest

from support import nodes, schema_codec
from support.security import MECHANISMS, MODULES, jaas_properties, with_listeners

BEARER = f"{MODULES}.oauthbearer.OAuthBearerLoginModule required"
VALIDATOR = f"{MODULES}.oauthbearer.OAuthBearerValidatorCallbackHandler"
TOKEN_READER = f"{MODULES}.oauthbearer.OAuthBearerLoginCallbackHandler"
SECRET_KEY = "the-key-of-all-tokens"
CURVE_BYTES = {"P-256": 32, "P-384": 48, "P-521": 66}
BOTH = [nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)]
Answer = dict[str, Any]


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def claims(**changes: object) -> dict[str, object]:
    """Those of a good token of anna. Times count from now, and None leaves a claim out."""
    wanted = {"sub": "anna", "iat": -5, "exp": 600, "aud": "kafka", "iss": "shop"} | changes
    for name in ("iat", "exp", "nbf"):
        if isinstance(seconds := wanted.get(name), int):
            wanted[name] = int(time.time()) + seconds
    return {name: value for name, value in wanted.items() if value is not None}


def unsigned(content: object, **header: object) -> str:
    return "".join(base64url(json.dumps(part).encode()) + "." for part in ({"alg": "none"} | header, content))


def openssl(*words: object, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *map(str, words)], input=data, check=True, capture_output=True).stdout


class Provider:
    """Has a key for each curve, and "rsa" and "next". Its JWKS file lists all but "next"."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder, self.jwks = folder, folder / "jwks.json"
        self.keys = {name: self.new_key(name) for name in ("rsa", "next", *CURVE_BYTES)}
        self.publish("rsa", *CURVE_BYTES)

    def new_key(self, name: str) -> dict[str, str]:
        file = self.folder / name
        if name not in CURVE_BYTES:
            openssl("genrsa", "-out", file, 2048)
            modulus = openssl("rsa", "-in", file, "-noout", "-modulus").decode().split("=")[1]
            return {"kid": name, "kty": "RSA", "e": "AQAB", "n": base64url(bytes.fromhex(modulus))}
        openssl("genpkey", "-algorithm", "EC", "-pkeyopt", f"ec_paramgen_curve:{name}", "-out", file)
        size = CURVE_BYTES[name]
        point = openssl("pkey", "-in", file, "-pubout", "-outform", "DER")[-2 * size :]
        return {"kid": name, "kty": "EC", "crv": name, "x": base64url(point[:size]), "y": base64url(point[size:])}

    def publish(self, *names: str) -> None:
        self.jwks.write_text(json.dumps({"keys": [self.keys[name] for name in names]}))

    def sign(self, content: object, key: str = "rsa", **header: object) -> str:
        header = {name: value for name, value in ({"alg": "RS256", "kid": key} | header).items() if value}
        text = unsigned(content, **header).removesuffix(".")
        signature = openssl("dgst", f"-sha{str(header['alg'])[2:]}", "-sign", self.folder / key, data=text.encode())
        if key in CURVE_BYTES:
            numbers = re.findall(r"INTEGER +:(\w+)", openssl("asn1parse", "-inform", "DER", data=signature).decode())
            signature = b"".join(int(number, 16).to_bytes(CURVE_BYTES[key]) for number in numbers)
        return f"{text}.{base64url(signature)}"

    def properties(self, listener: str) -> dict[str, str]:
        prefix = f"listener.name.{listener.lower()}"
        return {
            f"{prefix}.sasl.enabled.mechanisms": "OAUTHBEARER",
            f"{prefix}.oauthbearer.sasl.jaas.config": f"{BEARER};",
            f"{prefix}.oauthbearer.sasl.server.callback.handler.class": VALIDATOR,
            f"{prefix}.oauthbearer.sasl.oauthbearer.jwks.endpoint.url": f"file:{self.jwks}",
            f"{prefix}.sasl.oauthbearer.expected.audience": "shipping,kafka",
            "sasl.oauthbearer.expected.issuer": "shop",
        }


def allowing(*files: pathlib.Path) -> str:
    return "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + ",".join(f"file:{file}" for file in files)


def with_java_option(node: nodes.Node, option: str) -> nodes.Node:
    command = node.start_command
    node.start_command = lambda: ["env", f"KAFKA_OPTS={option}", f"JAVA_TOOL_OPTIONS={option}", *command()]
    return node


def token_node(kind: type, folder: pathlib.Path, provider: Provider, changes: dict[str, object]) -> nodes.Node:
    """Not started. SASL has all mechanisms, with unsigned tokens; SCOPED demands a scope, and SIGNED a signature.
    UNNAMED is SIGNED without an expected audience. The node has an authorizer, and ANONYMOUS is super user."""
    scoped = 'unsecuredValidatorRequiredScope="read write" unsecuredValidatorPrincipalClaimName=name'
    properties = jaas_properties("SASL") | provider.properties("SIGNED") | provider.properties("UNNAMED")
    del properties["listener.name.unnamed.sasl.oauthbearer.expected.audience"]
    properties["listener.name.unnamed.sasl.oauthbearer.allow.unverified.audience"] = "true"
    properties |= {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
        "delegation.token.secret.key": SECRET_KEY,
        "listener.name.sasl.sasl.enabled.mechanisms": ",".join((*MECHANISMS, "OAUTHBEARER")),
        "listener.name.sasl.oauthbearer.sasl.jaas.config": f"{BEARER};",
        "listener.name.scoped.sasl.enabled.mechanisms": "OAUTHBEARER",
        "listener.name.scoped.oauthbearer.sasl.jaas.config": f"{BEARER} {scoped} unsecuredLoginStringClaim_sub=node;",
        "listener.name.scoped.oauthbearer.connections.max.reauth.ms": 60000,
    }
    listeners = dict.fromkeys(("SASL", "SCOPED", "SIGNED", "UNNAMED"), "SASL_PLAINTEXT")
    return with_java_option(with_listeners(kind, folder, listeners, properties | changes), allowing(provider.jwks))


def by_name(value: object) -> object:
    """Dictionaries as the functions that schema_codec takes."""
    if isinstance(value, dict):
        return lambda field: by_name(value[field["name"]])
    return [by_name(one) for one in value] if isinstance(value, list) else value


class Session(schema_codec.Connection):
    """A login returns the last answer. An answer is None if the node closed the connection."""

    def call(self, api: str, version: int, **fields: object) -> Answer | None:
        try:
            return self.ask(api, version, by_name(fields))
        except ConnectionError:
            return None

    def is_served(self) -> bool:
        return self.call("Metadata", 1, Topics=[]) is not None

    def send(self, message: str, mechanism: str = "") -> Answer:
        if mechanism:
            assert self.call("SaslHandshake", 1, Mechanism=mechanism)["ErrorCode"] == 0
        return self.call("SaslAuthenticate", 2, AuthBytes=message.encode())

    def with_bearer(self, token: str) -> Answer:
        return self.send(f"n,,\1auth=Bearer {token}\1\1", "OAUTHBEARER")

    def with_scram(self, user: str, password: str, bits: int = 256, extension: str = ",tokenauth=true") -> Answer:
        assert self.call("SaslHandshake", 1, Mechanism=f"SCRAM-SHA-{bits}")["ErrorCode"] == 0
        return self.prove(user, password, bits, extension)

    def prove(self, user: str, password: str, bits: int = 256, extension: str = "") -> Answer:
        digest, first = f"sha{bits}", f"n={user},r=abc{extension}"
        answer = self.send(f"n,,{first}")
        if answer["ErrorCode"]:
            return answer
        challenge = answer["AuthBytes"].decode()
        nonce, salt, iterations = (part[2:] for part in challenge.split(","))
        salted = hashlib.pbkdf2_hmac(digest, password.encode(), base64.b64decode(salt), int(iterations))
        key, last = hmac.digest(salted, b"Client Key", digest), f"c=biws,r={nonce}"
        mask = hmac.digest(hashlib.new(digest, key).digest(), f"{first},{challenge},{last}".encode(), digest)
        return self.send(f"{last},p={base64.b64encode(bytes(a ^ b for a, b in zip(key, mask, strict=True))).decode()}")

    def allow(self, user: str, operation: int, resource: tuple[int, str], permission: int = 3) -> None:
        acl = {"ResourceType": resource[0], "ResourceName": resource[1], "ResourcePatternType": 3, "Host": "*"}
        acl |= {"Principal": f"User:{user}", "Operation": operation, "PermissionType": permission}
        assert self.call("CreateAcls", 3, Creations=[acl])["Results"][0]["ErrorCode"] == 0

    def create_token(
        self, owner: str = "", renewers: tuple[str, ...] = (), life_ms: int = -1, version: int = 3
    ) -> Answer:
        return self.call(
            "CreateDelegationToken",
            version,
            OwnerPrincipalType="User",
            OwnerPrincipalName=owner,
            Renewers=principals(*renewers),
            MaxLifetimeMs=life_ms,
        )


def principals(*names: str) -> list[dict[str, str]]:
    return [dict(zip(("PrincipalType", "PrincipalName"), name.split(":", 1), strict=True)) for name in names]


def token_login(token: Answer) -> tuple[str, str]:
    """A delegation token's user and password."""
    return token["TokenId"], base64.b64encode(token["Hmac"]).decode()
