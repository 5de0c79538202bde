"""Requires the headers that newer versions of fmt need. Debian 12's fmt compiles without them."""

import re

from workspace import Workspace

COMMENT = re.compile(r"//.*")
SMALL_HEADER = re.compile(r"#\s*include\s*<fmt/(core|base)\.h>")


def check(workspace: Workspace, files: list[str]) -> str:
    findings = ""
    for name in files:
        code = COMMENT.sub("", (workspace.root / name).read_text(errors="replace"))
        if found := SMALL_HEADER.search(code):
            findings += f"{name}: include <fmt/format.h>: in fmt 12.2, <fmt/{found[1]}.h> lacks fmt::format\n"
        if re.search(r"\bfmt::join\b", code) and "<fmt/ranges.h>" not in code:
            findings += f"{name}: include <fmt/ranges.h>: since fmt 11, only that header declares fmt::join\n"
    return findings
