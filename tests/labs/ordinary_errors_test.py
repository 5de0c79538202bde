"""Each ordinary programming error gets its own cause, in each language. Syntax is in what_went_wrong_test.py."""

import re
import subprocess

import pytest

from support.folders import DIST, ROOT
from support.grading import kraftlab, skip_without
from support.lab_script import Lab

SOURCES = {"sh": "run", "python": "main.py", "cpp": "main.cc", "go": "main.go", "java": "Main.java"}
BEGINNINGS = {
    "sh": "set -e.*",
    "python": "from confluent_kafka import.*",
    "cpp": r"int main\(.*",
    "go": r"func main\(.*",
    "java": r"void main\(.*",
}


def edited_reference(state, language, pattern, replacement):
    """Returns the number of the line in which the replacement ends."""
    skip_without({"go": "go", "java": "java"}.get(language, ""))
    assert kraftlab(state, "start", "01", "--in", language).returncode == 0
    source = state / "work/01-first-message" / SOURCES[language]
    reference = "console" if language == "sh" else language
    text = (ROOT / f"labs/01_first_message/author/reference_{reference}" / source.name).read_text()
    source.write_text(re.sub(pattern, replacement, text))
    match = re.search(pattern, text)
    return match and (text[: match.start()] + match.expand(replacement)).count("\n") + 1


def failure(state):
    done = kraftlab(state, "grade", "01")
    assert done.returncode == 1, done
    return " ".join(done.stdout[re.search("(?m)^(FAIL|TODO) ", done.stdout).start() :].split())


@pytest.mark.parametrize(
    "language, statement, cause",
    [
        ("sh", "fi", "the script has a syntax error.*yntax error"),
        ("sh", "kill -SEGV $$", "the program crashed"),
        ("python", "{}['absent']", "main.py, line LINE: KeyError"),
        ("cpp", "*static_cast<volatile int*>(nullptr) = 1;", "the program crashed.*main.cc, line LINE: .*egmentation"),
        pytest.param(
            "go",
            "var p *int; *p = 1",
            "the program crashed.*main.go, line LINE: .*nil pointer",
            marks=pytest.mark.long,
        ),
        pytest.param(
            "java",
            "((String) null).length();",
            "Main.java, line LINE: .*NullPointerException",
            marks=pytest.mark.long,
        ),
    ],
)
def test_a_crash(language, statement, cause, tmp_path):
    line = edited_reference(tmp_path, language, BEGINNINGS[language], rf"\g<0>\n{statement}")
    shown = failure(tmp_path)
    assert re.search(cause.replace("LINE", str(line)), shown) and "look at" not in shown, shown


@pytest.mark.parametrize(
    "language, right, wrong",
    [
        ("sh", "from-beginning", "from-begining"),
        ("python", "auto.offset.reset", "auto.ofset.reset"),
        pytest.param("cpp", "auto.offset.reset", "auto.ofset.reset", marks=pytest.mark.long),
        pytest.param("go", "ConsumeTopics", "ConsumeTopic", marks=pytest.mark.long),
        pytest.param("java", "earliest", "earlist", marks=pytest.mark.long),
    ],
)
def test_a_wrong_option(language, right, wrong, tmp_path):
    edited_reference(tmp_path, language, right, wrong)
    assert wrong in failure(tmp_path)


@pytest.fixture
def other_broker(tmp_path):
    lab = Lab(tmp_path)
    address = lab.up()
    topics = [DIST / "bin/kafka-topics.sh", "--bootstrap-server", address]
    subprocess.run([*topics, "--create", "--topic", "cities"], check=True)  # as the program's first run did
    yield address
    lab("down")


@pytest.mark.parametrize(
    "language", ["sh", "python", *(pytest.param(one, marks=pytest.mark.long) for one in ("cpp", "go", "java"))]
)
def test_a_wrong_address(language, tmp_path, other_broker):
    edited_reference(tmp_path, language, r'"\$BOOTSTRAP"|[\w.]+[(\[]"BOOTSTRAP"[)\]]', f'"{other_broker}"')
    if language == "cpp":
        header = tmp_path / "work/01-first-message/setup.h"
        header.write_text(header.read_text().replace('environment("BOOTSTRAP")', f'"{other_broker}"'))
    shown = failure(tmp_path)
    assert "did not connect to $BOOTSTRAP" in shown and "exists" not in shown, shown
