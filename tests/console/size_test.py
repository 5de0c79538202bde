"""What a browser loads for a page."""

import gzip
import re

import pytest

from fake_console import PAGE


def modules(file, found):
    """The file and what it imports at once; a place is imported when it is opened."""
    if file not in found:
        found.add(file)
        for name in re.findall(r"^import [^;]*?'(\.[^']+)'", file.read_text(), re.MULTILINE):
            modules((file.parent / name).resolve(), found)
    return found


@pytest.mark.parametrize("place", ["wire", "run"])  # the largest two
def test_page_is_under_sixty_kilobytes(place):
    files = modules(PAGE / f"places/{place}.mjs", modules(PAGE / "app.mjs", set()))
    files |= {PAGE / "index.html", PAGE / "console.css"}
    assert len(files) > 20
    assert sum(len(gzip.compress(file.read_bytes())) for file in files) < 60_000
