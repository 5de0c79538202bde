"""The drills' files: each text has a Russian version that says the same, and its links exist."""

import re
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest

from support.drills import CATALOG, DRILLS, OnCall
from support.folders import ROOT

FILES = sorted(CATALOG.rglob("*.toml"))


def texts_in(node: object) -> Iterator[dict[str, str]]:
    if isinstance(node, dict) and ("en" in node or "ru" in node):
        yield node
    for child in node.values() if isinstance(node, dict) else node if isinstance(node, list) else []:
        yield from texts_in(child)


def links_in(text: str) -> list[str]:
    return re.findall(r"\]\((.*?)\)", text)


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_each_text_has_a_russian_version_with_its_variables_and_links(file: Path) -> None:
    texts = list(texts_in(tomllib.loads(file.read_text(encoding="utf-8"))))
    assert texts
    for text in texts:
        english, russian = text["en"], text["ru"]
        assert set(re.findall(r"\{\w+\}", russian)) == set(re.findall(r"\{\w+\}", english)), english
        assert links_in(russian) == [link.replace(".md", ".ru.md") for link in links_in(english)], english
        assert [link for link in links_in(english + russian) if not (ROOT / link).is_file()] == []


def test_the_list_has_each_drill_and_one_of_them_ends_the_course(learner: OnCall) -> None:
    drills = learner("list")["drills"]
    assert sorted(drill["name"] for drill in drills) == DRILLS
    assert [drill["name"] for drill in drills if drill["ends_course"]] == ["porto"]
    assert "Заказы не оформляются" in learner.lab("drill", "list", "--lang", "ru").stdout
