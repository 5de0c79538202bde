"""Key stores and trust stores of each kind that openssl and keytool make, and the settings that name them."""

import hashlib

from support import nodes
from twin.setups.certificates import PLANS, Certificates

PASSWORD = "store-secret"
KEY_PASSWORD = "key-secret"
# The options of `openssl pkcs12 -export`.
OPENSSL_STORES = {"p12": "", "old-p12": "-legacy", "open-p12": "-certpbe NONE"}
KEYTOOL_STORES = ("JKS", "JCEKS", "PKCS12")
# The openssl command that writes the key.
PEM_KEYS = {
    "pem": "pkcs8 -topk8 -nocrypt",
    "pem-3des": "pkcs8 -topk8 -v1 PBE-SHA1-3DES",
    "pem-des": "pkcs8 -topk8 -v1 PBE-MD5-DES -provider legacy -provider default",
    "pem-rc2": "pkcs8 -topk8 -v1 PBE-SHA1-RC2-40 -provider legacy -provider default",
    "pem-aes": "pkcs8 -topk8 -v2 aes256",
    "pem-traditional": "pkey -traditional -des3",
}
# What stands before each certificate in a PEM file.
COMMENTS = ("", "# ----- the next authority\n", "----- Shop's CA -----\n", "Bag Attributes\n    friendlyName: ca\n")


class Stores(Certificates):
    def cached(self, parts, make):
        """A file that `make` writes once."""
        file = self.folder / "+".join(parts)
        if not file.exists():
            new = self.folder / "new"
            new.unlink(missing_ok=True)
            make(new)
            new.rename(file)
        return file

    def written(self, data):
        return self.cached([hashlib.sha256(data).hexdigest()[:12]], lambda new: new.write_bytes(data))

    def keytool(self, *words):
        self.run("keytool", *(f"-J{option}" for option in nodes.QUICK_JVM), *words, "-noprompt")

    def openssl_store(self, kind, holder):
        def make(new):
            export = f"pkcs12 -export {OPENSSL_STORES[kind]} -name {holder} -passout pass:{PASSWORD}".split()
            self.run("openssl", *export, "-in", self.path(holder, "chain"), "-inkey", f"{holder}.key", "-out", new)

        return self.cached([kind, holder], make)

    def keytool_store(self, kind, holders=(), trusted=()):
        """Only PKCS12 has no password of its own for keys."""

        def make(new):
            store = ["-storetype", kind, "-storepass", PASSWORD, "-keystore", new]
            for holder in holders:
                source = ["-srckeystore", self.openssl_store("p12", holder), "-srcstorepass", PASSWORD]
                own = [] if kind == "PKCS12" else ["-destkeypass", KEY_PASSWORD]
                self.keytool("-importkeystore", *source, "-srcalias", holder, *own, *store)
            for name in trusted:
                self.keytool("-importcert", "-alias", f"trusted-{name}", "-file", self.path(name), *store)

        return self.cached([kind, *holders, "trusts", *trusted], make)

    def identity(self, kind, holder, second=None, inline=False):
        """The settings ssl.keystore.* and ssl.key.password. `second` is another key, or "issuer" as a trusted entry."""
        if kind in PEM_KEYS:
            password = {} if kind == "pem" else {"ssl.key.password": KEY_PASSWORD}
            write = ["openssl", *PEM_KEYS[kind].split(), "-passout", f"pass:{KEY_PASSWORD}", "-in"]
            key = self.cached([kind, holder], lambda new: self.run(*write, self.path(holder, "key"), "-out", new))
            if inline:
                where = {"ssl.keystore.key": key.read_text(), "ssl.keystore.certificate.chain": self.text(holder)}
            else:
                where = {"ssl.keystore.location": self.written(key.read_bytes() + self.text(holder, "chain").encode())}
            return {"ssl.keystore.type": "PEM"} | where | password
        settings = {"ssl.keystore.password": PASSWORD}
        if kind in OPENSSL_STORES:
            return settings | {"ssl.keystore.type": "PKCS12", "ssl.keystore.location": self.openssl_store(kind, holder)}
        holders = dict.fromkeys([holder, second] if second in PLANS else [holder])
        trusted = [PLANS[holder].issuer] if second == "issuer" and PLANS[holder].issuer else []
        settings |= {"ssl.keystore.type": kind, "ssl.keystore.location": self.keytool_store(kind, holders, trusted)}
        return settings if kind == "PKCS12" else settings | {"ssl.key.password": KEY_PASSWORD}

    def trust(self, kind, names, comment="", line_end="\n"):
        """The settings ssl.truststore.*. `kind` is keytool's, "p12" for openssl's, "pem" or "inline"."""
        text = "".join(comment + self.text(name) for name in names)
        if kind == "inline":
            return {"ssl.truststore.type": "PEM", "ssl.truststore.certificates": text}
        file = self.written(text.replace("\n", line_end).encode())
        if kind == "pem":
            return {"ssl.truststore.type": "PEM", "ssl.truststore.location": file}
        if kind == "p12":
            export = f"openssl pkcs12 -export -nokeys -passout pass:{PASSWORD} -in {file.name} -out".split()
            kind, file = "PKCS12", self.cached(["p12", "trusts", *names], lambda new: self.run(*export, new))
        else:
            file = self.keytool_store(kind, trusted=names)
        return {"ssl.truststore.type": kind, "ssl.truststore.location": file, "ssl.truststore.password": PASSWORD}


def as_trust(identity):
    """The key store as the trust store, too."""
    names = ("type", "location", "password")
    return {f"ssl.truststore.{name}": identity[key] for name in names if (key := f"ssl.keystore.{name}") in identity}
