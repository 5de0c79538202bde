"""The gettext catalogs against the sources: each message has a translation, and each translation a message."""

import ast
import functools
import re
import string
import subprocess
import tomllib

import pytest

from support.folders import ROOT
from support.grading import LABS, languages_of

GRADER = ROOT / "labs/grader/language"
CONSOLE = ROOT / "labs/console"
CATALOGS = [
    pytest.param(folder, language, id=f"{folder.name}-{language}")
    for folder in [GRADER, CONSOLE, *dict(LABS)]
    for language in languages_of(folder)
]
KEYWORDS = ["-k", "-kmsg", "-kmsgid", "-kplural:1,2", "-kcounting:1,1"]  # language/message.h
XGETTEXT = ["xgettext", "--from-code=UTF-8", "-o-", "-k"]
# Russian has all labels of the console. Bengali has those of the course, the first page and the quorum's experiment.
IN_EACH_LANGUAGE = """pages course/* places/course* places/lab* places/note places/start places/quorum parts/question
    parts/copyable parts/verdict parts/language_menu experiments/guide* experiments/requirements
    experiments/quorum_* quorum/legend quorum/live_timeline parts/log_picture"""


def entries_from(*command):
    """What a gettext tool prints, as {(id, plural id or None): translations}. Fuzzy entries do not count."""
    text = subprocess.run(command, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    entries = {}
    for entry in text.split("\n\n"):
        found = re.findall(r'^(msg\S+) ((?:".*"\n?)+)', entry, re.M)
        fields = {name: ast.literal_eval(f"({value})") for name, value in found}
        if fields.get("msgid") and not re.search(r"^#,.* fuzzy", entry, re.M):
            key = (fields.pop("msgid"), fields.pop("msgid_plural", None))
            entries[key] = list(fields.values())
    return entries


def labels_in(modules):
    """page/labels.mjs"""
    users = [file for file in modules if "labels.mjs'" in file.read_text()]
    return set(entries_from(*XGETTEXT, "--language=JavaScript", "-kt", "-kplural:1,2", *users))


def titles_of_parts_and_goals():
    paths = tomllib.loads((ROOT / "labs/chapters.toml").read_text())["paths"]
    return {(text, None) for path in paths for text in (path["goal"], *(part["title"] for part in path["parts"]))}


def titles_in(*lists):
    course = tomllib.loads((ROOT / "labs/chapters.toml").read_text())
    return {(entry["title"], None) for name in lists for entry in course[name]}


@functools.cache
def messages_of(folder):
    if folder == CONSOLE:
        phrases = (ROOT / "labs/grader/story").glob("quorum*.cc")  # story/phrase.h
        labels = labels_in(folder.rglob("*.mjs")) | titles_in("paths", "experiments", "drills", "searches")
        labels |= titles_of_parts_and_goals()
        return labels | set(entries_from(*XGETTEXT, "--language=C++", "-kphrase", *phrases))
    if folder == GRADER:
        sources = [
            file
            for room in ("grader", "cli", "classroom", "local")
            for ending in ("*.cc", "*.h")
            for file in (ROOT / "labs" / room).rglob(ending)
        ]
        texts = titles_in("chapters", "paths", "experiments", "drills", "searches")
    else:
        sources, lab = [*folder.glob("*.cc"), *folder.glob("*.h")], dict(LABS)[folder]
        texts = [(lab[key], None) for key in ("title", "goal", "proved", "first_step", "notice") if key in lab]
        if "task" in lab:
            return {*texts, *((stage["title"], None) for stage in lab["stages"])}
    return {*texts, *entries_from("xgettext", "--language=C++", "--from-code=UTF-8", "-o-", *KEYWORDS, *sources)}


@functools.cache
def catalog_of(folder, language):
    return entries_from("msgcat", folder / f"{language}.po")


def arguments_in(text):
    """The numbers of the arguments that a format string uses."""
    names = [name for _, name, _, _ in string.Formatter().parse(text) if name is not None]
    return set(range(len(names))) if not any(names) else {int(name) for name in names}


@pytest.mark.parametrize("folder, language", CATALOGS)
def test_each_message_has_a_translation(folder, language):
    catalog = catalog_of(folder, language) | ({} if folder == CONSOLE else catalog_of(GRADER, language))
    wanted = messages_of(folder)
    if folder == CONSOLE and language != "ru":
        wanted = labels_in(file for name in IN_EACH_LANGUAGE.split() for file in folder.glob(f"page/{name}.mjs"))
    missing = sorted(repr(key[0]) for key in wanted if not all(catalog.get(key, [""])))
    assert not missing, f"{folder / language}.po lacks:\n" + "\n".join(missing)


@pytest.mark.parametrize("folder, language", CATALOGS)
def test_each_translation_has_a_message(folder, language):
    users = [GRADER, *dict(LABS)] if folder == GRADER else [GRADER, folder]
    unused = set(catalog_of(folder, language)).difference(*map(messages_of, users))
    assert not unused, "no source has:\n" + "\n".join(sorted(repr(key[0]) for key in unused))


@pytest.mark.parametrize("folder, language", CATALOGS)
def test_a_translation_has_the_arguments_and_plural_forms(folder, language):
    forms = int(re.search(r"nplurals=(\d)", (folder / f"{language}.po").read_text(encoding="utf-8"))[1])
    for (english, plural), translations in catalog_of(folder, language).items():
        assert [arguments_in(text) for text in translations] == [arguments_in(english)] * (forms if plural else 1), (
            english
        )


@pytest.mark.parametrize("folder", dict(LABS), ids=lambda folder: folder.name)
def test_a_translated_lab_has_its_readme_and_hints(folder):
    assert "ru" in languages_of(folder)
    english = [folder / "README.md", *(folder / "hints").glob("?.md")]
    wanted = [file.with_suffix(f".{language}.md") for language in languages_of(folder) for file in english]
    assert [file for file in wanted if not file.exists()] == []
