"""The code in the labs' texts: the example under each step, and the fragments in hints."""

import re
import textwrap
from dataclasses import dataclass
from pathlib import Path

from support.grading import LABS

FENCED = re.compile(r"(?ms)^ *```(\w+)\n(.*?)^ *```")
INDENTED = re.compile(r"(?m)(?:^    .*\n)+")
PYTHON_CLIENTS = ("kafka-python", "aiokafka")


@dataclass(frozen=True)
class Snippet:
    folder: Path
    place: str  # such as step2, or hint4_0
    language: str
    code: str

    @property
    def lab(self):
        return self.folder.name[:2]

    def __str__(self):
        return f"{self.lab}-{self.place}-{self.language}"


def steps_in(readme):
    found = re.search(r"(?ms)^## (?:Steps|Шаги|ধাপ)\n.*?^## ", readme.read_text())
    return found[0] if found else ""


def examples_in(readme):
    parts = re.split(r"(?m)^(\d)\. ", steps_in(readme))[1:]
    return [
        Snippet(readme.parent, f"step{number}", language, textwrap.dedent(code))
        for number, text in zip(parts[::2], parts[1::2], strict=True)
        for language, code in FENCED.findall(text)
    ]


def fragments_in(hint):
    """An indented block is in the language that the last `<!-- for ... -->` names."""
    parts = ["all", *re.split(r"(?m)^<!-- for (\S+).* -->\n", hint.read_text())]
    blocks = []
    for client, text in zip(parts[::2], parts[1::2], strict=True):
        blocks += FENCED.findall(text)
        language = "python" if client in PYTHON_CLIENTS else client
        for code in INDENTED.findall(FENCED.sub("", text)) if client != "all" else []:
            blocks.append(("sh" if code.startswith(("    # run\n", "    kafka-")) else language, textwrap.dedent(code)))
    return [Snippet(hint.parents[1], f"hint{hint.name[0]}_{number}", *block) for number, block in enumerate(blocks)]


def without_gaps(code):
    """`...` stands for what a hint leaves out. A line with a call that lacks its last argument is removed."""
    code = re.sub(r"(?m)^(?: *\.\.\.|.*(?:\(|, )\.\.\.\).*)\n", "", code)
    return re.sub(r"(?<=[({])\.\.\.,|(?<={) \.\.\. (?=})", "", code)


EXAMPLES = [example for folder, _ in LABS for example in examples_in(folder / "README.md")]
FRAGMENTS = [one for folder, _ in LABS for hint in sorted(folder.glob("hints/?.md")) for one in fragments_in(hint)]
