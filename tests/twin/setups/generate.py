"""From a seed, a broker's set-up as people write it: three secured listeners, with their stores and users."""

import dataclasses
import random

from support.security import AUTHORIZER, PLAIN, SCRAM
from support.tokens import BEARER, VALIDATOR
from twin.setups.certificates import BROKERS
from twin.setups.stores import COMMENTS, KEYTOOL_STORES, OPENSSL_STORES, PASSWORD, PEM_KEYS, as_trust

PROTOCOLS = ("SSL", "SSL", "SSL", "SASL_SSL", "SASL_PLAINTEXT", "SASL_PLAINTEXT")
TRUSTED = (
    ("root",),
    ("other-root", "root"),
    ("root", "namesake-root", "small-root"),
    ("middle", "v1-middle", "own", "own-expired"),
    ("v1-root", "expired-root", "unmarked-root", "short-root"),
    ("anna", "expired", "for-servers", "expired-middle"),
)
RULES = (
    "DEFAULT",
    "RULE:^CN=(.*?),.*$/$1/L,DEFAULT",
    "RULE:^.*[Cc][Nn]=([^,]*).*$/$1/U , RULE:^$/nobody/",
    "RULE:CN=(.*)/$1@shop/,RULE:.*/guest/",
    "RULE:^CN=JÖRG.*$/admin/, DEFAULT,",
    r"RULE:^CN=(\w+),OU=(\w+),O=Shop\\, Inc.*/$1\/$2/",
)
SUITES = (
    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_EMPTY_RENEGOTIATION_INFO_SCSV",
    "TLS_AES_256_GCM_SHA384, TLS_EMPTY_RENEGOTIATION_INFO_SCSV",
    "TLS_AES_128_GCM_SHA256,TLS_DHE_RSA_WITH_AES_128_GCM_SHA256,SSL_RSA_WITH_3DES_EDE_CBC_SHA",
    "TLS_RSA_WITH_AES_256_CBC_SHA,TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
)
# As a password stands in JAAS. Apache Kafka refuses the odd ones in some places.
SPELLINGS = (
    *("secret", "a.b-c_9$", '"a b "', r'"a\"b"', r'"a\\b"', r'"a\tb\q"', r'"\101\60b\477"', '"a;b//c/*"', '"#!=:"'),
    *('"${pw}"', '"a${pw}${/}b"', '"${{pw}}b"', '"${pw"', '"pässword"', '"пароль😀"', "größe"),
)
ODD_SPELLINGS = ("'single'", "1234", "a/b", '"open', '"${unset}"', "a@b")
SYSTEM_PROPERTY = "x"  # of ${pw}
SECRETS = ("token-secret", "geheimer Schlüssel")
SUPER_USERS = ("CN=Anna,OU=Orders,O=Shop\\, Inc,C=DE", "CN=JÖRG,O=Straße", "CN=ben+UID=7,O=Shop", "u0", "admin")
KEY_MARKS = ({}, {}, {"use": "sig"}, {"use": "enc"}, {"key_ops": ["verify"]}, {"key_ops": ["encrypt", "wrapKey"]})


@dataclasses.dataclass
class Setup:
    """{folder} in its texts stands for the node's folder, which has the files jaas.conf and jwks.json."""

    listeners: dict  # name: protocol
    properties: bytes
    options: str = ""  # for Java
    jaas_file: bytes = b""
    passwords: dict = dataclasses.field(default_factory=dict)  # user: spelling
    keys: dict = dataclasses.field(default_factory=dict)  # in the JWKS file; name: more members

    def __str__(self):
        files = b"--- server.properties\n%s\n--- jaas.conf\n%s" % (self.properties, self.jaas_file)
        return (
            f"{self.listeners}\nKAFKA_OPTS={self.options}\nJWKS: {self.keys}\n{files.decode(errors='backslashreplace')}"
        )


class Author:
    def __init__(self, seed, stores):
        self.random, self.stores = random.Random(seed), stores
        self.pick = self.random.choice
        self.settings, self.sections, self.passwords, self.keys = {}, {}, {}, {}
        self.options = [f"-Dpw={SYSTEM_PROPERTY}"]

    def chance(self, share):
        return self.random.random() < share

    def set(self, listener, settings):
        prefix = f"listener.name.{listener.lower()}." if listener else ""
        self.settings |= {prefix + name: str(value) for name, value in settings.items()}

    def write(self):
        listeners = {name: self.pick(PROTOCOLS) for name in ("ONE", "TWO", "THIRD_ONE")}
        with_tls = [name for name, protocol in listeners.items() if "SSL" in protocol]
        for listener in with_tls if self.chance(0.7) else [""]:
            self.add_stores(listener)
        for listener in ("", *with_tls):
            self.add_tls_options(listener)
        for listener, protocol in listeners.items():
            if "SASL" in protocol:
                self.add_logins(listener)
        if listeners["ONE"] == "SSL" and self.chance(0.15):
            self.set("", {"inter.broker.listener.name": "ONE"})
        self.add_rights()
        jaas_file = self.jaas_file()
        return Setup(listeners, self.properties(), " ".join(self.options), jaas_file, self.passwords, self.keys)

    # --- TLS

    def add_stores(self, listener):
        pem = self.pick(list(PEM_KEYS)[: 6 if self.chance(0.1) else 4])
        kind = self.pick([pem, pem, *OPENSSL_STORES, *KEYTOOL_STORES])
        second = self.pick([None, None, "issuer", "issuer", "own-broker"])
        identity = self.stores.identity(kind, self.pick(list(BROKERS)), second, inline=self.chance(0.3))
        kind = self.pick(["pem", "pem", "pem", "inline", "p12", *KEYTOOL_STORES])
        trust = self.stores.trust(kind, self.pick(TRUSTED), self.pick(COMMENTS), self.pick(["\n", "\r\n"]))
        if "ssl.keystore.location" in identity and self.chance(0.3):
            trust = as_trust(identity)
        if self.chance(0.1):
            trust.pop("ssl.truststore.password", None)
        if trust["ssl.truststore.type"] in ("JKS", "PKCS12") and self.chance(0.1):
            store = trust["ssl.truststore.location"]
            self.options += [f"-Djavax.net.ssl.trustStore={store}", f"-Djavax.net.ssl.trustStorePassword={PASSWORD}"]
            trust = {}
        if identity["ssl.keystore.type"] == "PKCS12" and self.chance(0.5):
            identity["ssl.keystore.type"] = "JKS"
        self.set(listener, identity | trust)

    def add_tls_options(self, listener):
        for share, name, values in (
            (0.8, "ssl.client.auth", ("required", "required", "required", "requested", "requested", "none")),
            (0.25, "ssl.principal.mapping.rules", RULES),
            (0.12, "ssl.cipher.suites", SUITES),
            (0.1, "ssl.enabled.protocols", ("TLSv1.2", "TLSv1.3", "TLSv1.2,TLSv1.1,TLSv1")),
            (0.05, "ssl.protocol", ("TLS", "TLSv1.2")),
            (0.01, "principal.builder.class", ("com.shop.PrincipalBuilder",)),
        ):
            if self.chance(share):
                self.set(listener, {name: self.pick(values)})
        if listener and self.chance(0.1):  # a prefix in capitals counts for nothing
            self.settings[f"listener.name.{listener}.ssl.client.auth"] = "none"

    # --- SASL

    def plain_module(self, blank):
        options = []
        for _ in range(3):
            user = f"u{len(self.passwords)}"
            self.passwords[user] = self.pick(ODD_SPELLINGS if self.chance(0.04) else SPELLINGS)
            comment = self.pick(["", "", "", "/* user_old=secret */ "])
            options.append(f"{comment}user_{user}{self.pick(['=', ' = '])}{self.passwords[user]}")
        module = self.pick([PLAIN, PLAIN.replace("required", "Sufficient")])
        return blank.join([module, *options]) + self.pick([";", f"{blank};"])

    def add_logins(self, listener):
        mechanisms = ["PLAIN", *self.pick([[], [], ["SCRAM-SHA-256"], ["OAUTHBEARER"]])]
        self.set(listener, {"sasl.enabled.mechanisms": self.pick([",", " , "]).join(mechanisms)})
        if self.chance(0.5):
            self.set(listener, {"plain.sasl.jaas.config": self.plain_module(self.pick([" ", "\n"]))})
        else:
            modules = [self.plain_module("\n    ") for _ in range(self.pick([1, 1, 2]))]
            self.sections[self.pick(["KafkaServer", f"{listener.lower()}.KafkaServer"])] = "\n  ".join(modules)
        if "SCRAM-SHA-256" in mechanisms:
            self.set(listener, {"scram-sha-256.sasl.jaas.config": f"{SCRAM};"})
        if "OAUTHBEARER" in mechanisms:
            self.add_provider(listener)

    def add_provider(self, listener):
        self.keys = {name: self.pick(KEY_MARKS) for name in self.random.sample(["rsa", "next", "P-256"], 3)}
        url = "file:{folder}/jwks.json"
        self.options.append(f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={url}")
        self.set(self.pick(["", listener]), {"sasl.oauthbearer.jwks.endpoint.url": url})
        self.set(self.pick(["", listener]), {"sasl.oauthbearer.expected.audience": "shipping, kafka"})
        self.set("", {"sasl.oauthbearer.allow.unverified.issuer": "true"})
        self.set(listener, {"oauthbearer.sasl.jaas.config": f"{BEARER};"})
        self.set(listener, {"oauthbearer.sasl.server.callback.handler.class": VALIDATOR})

    def jaas_file(self):
        if not self.sections:
            return b""
        self.options.append(
            f"-Djava.security.auth.login.config={self.pick(['', '', '=', 'file:'])}{{folder}}/jaas.conf"
        )
        text = self.pick(
            [
                "",
                "// users\n",
                "/* KafkaServer { }; */\n",
                "two.KafkaServer {};\n" * ("two.KafkaServer" not in self.sections),
            ]
        )
        text += "".join(f"{name} {{\n  {modules}\n}};\n" for name, modules in self.sections.items())
        return text.replace("\n", self.pick(["\n", "\r\n"])).encode()

    # --- the rest

    def add_rights(self):
        self.set("", {"delegation.token.secret.key": self.pick(SECRETS)})
        self.set("", {"compression.type": "lz4", "log.message.timestamp.type": "CreateTime"})
        if self.chance(0.5):
            users = ["ANONYMOUS", *self.random.sample(SUPER_USERS, 3)]
            super_users = self.pick([";", " ; "]).join(f"User:{user}" for user in users)
            self.set("", {"authorizer.class.name": AUTHORIZER, "super.users": super_users})

    def properties(self):
        encoding = self.pick(["utf-8", "latin-1", "ascii"])
        is_sloppy = self.chance(0.4)
        lines = []
        for name, value in self.settings.items():
            lines += self.pick([[], [], [], [""], ["# für später \\"], [f"! {name}=none"], [f"{name}=earlier"]])
            text = value if self.chance(0.1) else value.replace("\\", "\\\\")
            text = text.strip().replace("\n", self.pick(["\\n", "\\n\\\n  ", " \\\n    "]))
            blanks = self.pick(["", "", " ", "\t "]) if is_sloppy else ""
            lines.append(
                self.pick(["", "", "  "]) + name + self.pick(["=", "=", "=", " = ", ": ", " "]) + text + blanks
            )
        text = "".join(f"{line}\n" for line in lines).replace("\n", self.pick(["\n", "\n", "\r\n"]))
        return b"".join(character.encode(encoding, "ignore") or escaped(character) for character in text)


def escaped(character):
    units = character.encode("utf-16-be").hex(" ", 2).split()
    return "".join(f"\\u{unit}" for unit in units).encode()


def generate(seed, stores):
    return Author(seed, stores).write()
