"""Debian's chromium, driven by Playwright."""

import contextlib
import shutil

import pytest

PATIENCE_MS = 60_000


@contextlib.contextmanager
def chromium():
    """Skips aloud where chromium cannot be installed."""
    api = pytest.importorskip("playwright.sync_api", reason="Playwright for Python is not installed")
    # The headless shell builds no browser window for each test, which saves about a second of CPU time.
    program = shutil.which("chromium-headless-shell") or shutil.which("chromium") or shutil.which("chromium-browser")
    if program is None:
        pytest.skip("chromium is not installed: apt-get install chromium-headless-shell")
    api.expect.set_options(timeout=PATIENCE_MS)
    with api.sync_playwright() as playwright:
        # Root in a container has no user namespaces for chromium's sandbox. It opens our page only.
        started = playwright.chromium.launch(
            executable_path=program, timeout=PATIENCE_MS, args=["--no-sandbox", "--disable-dev-shm-usage"]
        )
        yield started
        started.close()
