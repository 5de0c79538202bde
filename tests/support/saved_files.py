"""Text as editors save it."""

import codecs

from support.folders import ROOT

SAMPLES = ROOT / "tests/windows_files"
ENCODINGS = {
    "mark": (codecs.BOM_UTF8, "utf-8"),
    "utf16": (codecs.BOM_UTF16_LE, "utf-16-le"),
    "utf16be-unmarked": (b"", "utf-16-be"),
}


def saved_as(text, encoding):
    """With CRLF."""
    mark, codec = ENCODINGS[encoding]
    return mark + text.replace("\n", "\r\n").encode(codec)
