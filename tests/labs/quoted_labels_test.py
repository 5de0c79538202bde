"""Each label of the console that a document quotes is in the console's catalog, in the document's language.

A quotation is a short text in italics, in bold or in quotation marks, in a paragraph that speaks of the console.
It counts as a label if it begins with a capital or has a number. So does each cell under "you see".
"""

import functools
import re
from pathlib import Path

import pytest

from labs.manual_test import prose_of, tracked
from support.folders import ROOT

CONSOLE = ROOT / "labs/console"
ABOUT_THE_CONSOLE = re.compile(
    r"(?i)\b(console(?![ -](producer|consumer))|click|button|browser|page\b(?! cache)"
    r"|консол|кноп|нажм|страниц[аеуы]|কনসোল)"
)
QUOTATION = re.compile(r'(?<![\w*])(\*\*|\*|"|«)([^*"«»\n]{2,60}?)(?:\1|»)(?![\w*])')
# In these documents and the exercises of compose/, a lowercase quotation is also a label, or one of TERMS.
ONLY_ABOUT_THE_CONSOLE = ("notes/manual/console.md", "notes/manual/experiments.md")
TERMS = {"Produce", "Fetch", "node", "truncated", "узлом", "обрезал"}
LABELS_OF_OTHER_PROGRAMS = {
    *("Last Offset", "Leader Node", "In-sync Replica Nodes", "Under-replicated", "Configuration"),  # Kafdrop
}


@functools.cache
def label_patterns(language: str) -> list[re.Pattern[str]]:
    """The Russian catalog has every label. A label without a translation is shown in English."""
    texts = {}
    for code in ("ru", language):
        catalog = CONSOLE / f"{code}.po"
        for entry in re.split(r"(?m)^(?=msgid )", catalog.read_text())[1:] if catalog.exists() else []:
            english, translated = (re.findall(rf'(?m)^{key}\S* "(.*)"$', entry) for key in ("msgid", "msgstr"))
            texts[english[0]] = translated if code == language else english
    bare = {without_signs(text) for forms in texts.values() for text in forms}
    return [re.compile(re.sub(r"\\\{\d?\\\}", r"(?:[\\d,]+|N)", re.escape(text))) for text in bare]


def without_signs(text: str) -> str:
    return text.replace("`", "").strip("✓✕!?‖○●←→… ")


def is_label(text: str, language: str) -> bool:
    return any(pattern.fullmatch(without_signs(text)) for pattern in label_patterns(language))


def quoted_labels(page: Path) -> list[str]:
    name, prose = str(page.relative_to(ROOT)), re.sub(r"(?m)^    .*", "", prose_of(page))
    is_strict = name in ONLY_ABOUT_THE_CONSOLE or name.startswith("compose/")
    found = []
    for paragraph in re.split(r"\n\n|\n(?=\||- |\d\. )", re.sub(r"`[^`\n]*`", "`…`", prose)):
        if name in ONLY_ABOUT_THE_CONSOLE or ABOUT_THE_CONSOLE.search(paragraph):
            for _, text in QUOTATION.findall(" ".join(paragraph.split())):
                is_sentence = text.endswith((".", ":", "?", ",", "।")) or "`" in text
                if not is_sentence and (is_strict or text[0].isupper() or re.search(r"\d", text)):
                    found.append(text)
    return [text for text in found if text not in TERMS | LABELS_OF_OTHER_PROGRAMS]


def test_each_quoted_label_is_in_the_catalog() -> None:
    quoted = [(page, text) for page in tracked("*.md", ":!tests", ":!CHANGELOG.md") for text in quoted_labels(page)]
    missing = [
        f"{page.relative_to(ROOT)}: {text}"
        for page, text in quoted
        if not is_label(text, page.suffixes[0][1:] if len(page.suffixes) > 1 else "en")
    ]
    assert len(quoted) > 25 and missing == []


def test_the_manual_explains_labels_that_the_cluster_page_has() -> None:
    section = (ROOT / "notes/manual/console.md").read_text().split("\n## The Cluster page")[1].split("\n#")[0]
    labels = [label for cell in re.findall(r"(?m)^\| (.*?) \|", section) for label in re.findall(r"`(.*?)`", cell)]
    assert len(labels) > 10 and [label for label in labels if not is_label(label, "en")] == []


@pytest.mark.parametrize(
    "text, language, expected",
    [("end offset 9", "en", True), ("ends at 9", "en", False), ("конец лога: 9", "ru", True), ("Quorum", "ru", False)],
)
def test_a_label_must_be_current_and_in_the_language_of_its_document(text: str, language: str, expected: bool) -> None:
    assert is_label(text, language) == expected
