"""The one list of differences between the brokers' set-ups, each with its reason.

It cannot excuse that kraftlab admits a client whom a running Apache Kafka refuses, or knows by another name.
"""

import re
from typing import NamedTuple


class Known(NamedTuple):
    pattern: str  # in a line that the search prints
    reason: str


JAVA_REFUSES = "^only Apache Kafka does not start: .*"
KNOWN = (
    Known("^another key: .*'own-broker'", "of two RSA keys in one store, Java shows either, depending on the listener"),
    Known(
        "^admits less: .*certificate md5 is 'refused' here",
        "Java says which signatures it accepts, so the client keeps an optional MD5 certificate to itself",
    ),
    Known(
        JAVA_REFUSES + "(in JAAS config|JAAS config entry not terminated|Configuration Error)",
        "a JAAS value that needs quotes is read without them, with a warning",
    ),
    Known(
        JAVA_REFUSES + "Empty client certificate chain for configuration A client SSLEngine",
        "a node shows its trusted certificate to other nodes even if they do not name its issuer; Java shows none",
    ),
)


def entry_for(line):
    if line.startswith("ADMITS MORE"):
        return None
    return next((entry for entry in KNOWN if re.search(entry.pattern, line)), None)
