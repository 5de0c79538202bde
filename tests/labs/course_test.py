"""What every lab must have: help in each starter's language, references in several clients, known mistakes."""

import re

import pytest

from support.grading import LABS, kraftlab, skip_without

each_lab = pytest.mark.parametrize("folder, lab", LABS, ids=[folder.name for folder, _ in LABS])
# The program of lab 18 is a broker: it has no client library, and its requests are the lab's subject.
each_client_lab = pytest.mark.parametrize(
    "folder, lab", [pytest.param(folder, lab, id=folder.name) for folder, lab in LABS if lab["id"] != "18"]
)
LIBRARIES = {
    "librdkafka": r"confluent_kafka|librdkafka|kcat ",
    "franz-go": r"franz-go",
    "kafka-python": r"from kafka\b",
    "aiokafka": r"from aiokafka",
}
CODE = {
    "java": r"```java|Duration\.of|ProducerRecord",
    "cpp": r"RdKafka::|std::|\w->\w",
    "python": r"\bimport |\bNone\b|\bTrue\b|\bFalse\b",
    "go": r"\bkgo\.|err := ",
}
MAIN_FILES = {
    "java": "Main.java",
    "spring": "Main.java",
    "cpp": "main.cc",
    "python": "main.py",
    "go": "main.go",
    "notebook": "orders.ipynb",
    "sh": "run",
}


@each_client_lab
def test_no_rule_decodes_a_request(folder, lab):
    """The fixtures of labs 19 and 20 are no rules: they send requests of their own."""
    clients = {"19": {"letter_reader.cc"}, "20": {"intruder.cc", "run_security.cc"}}.get(lab["id"], set())
    assert {file.name for file in folder.glob("*.[ch]*") if "protocol/api/" in file.read_text()} == clients


def test_no_lab_reads_its_version():
    reads_version = re.compile(r"\w(\.|->)lab_version\b")
    sources = [file for folder, _ in LABS for file in folder.glob("*.[ch]*")]
    readers = {file.name for file in sources if reads_version.search(file.read_text())}
    assert sources and not readers


@each_client_lab
def test_references_use_three_libraries_and_old_protocol_versions(folder, lab):
    sources = "".join(file.read_text() for file in folder.glob("author/reference_*/*") if file.is_file())
    used = {name for name, pattern in LIBRARIES.items() if re.search(pattern, sources)}
    if lab["id"] in ("24", "25"):  # the learner runs Apache Kafka's own programs
        assert re.search("connect-distributed.sh|kafka-reassign-partitions.sh", sources)
    elif "task" in lab:  # the challenges share their rules, so each has two references
        assert "confluent_kafka" in sources and "RdKafka::" in sources
    elif lab["id"] == "19":  # the others have no share consumer
        assert used >= {"librdkafka", "franz-go"}
    else:
        assert len(used) >= 3 and ("aiokafka" in used or "api_version" in sources)


@pytest.mark.parametrize("folder, lab", [pytest.param(*one, id=one[0].name) for one in LABS if "task" not in one[1]])
def test_each_beginners_mistake_has_the_words_that_name_it(folder, lab):
    mistakes = [solution for solution in lab["solutions"] if "/mistake_" in solution["path"]]
    assert len(mistakes) >= (10 if lab["id"] <= "04" else 5)
    assert all(mistake.get("says") for mistake in mistakes)


@each_lab
def test_alternatives_cover_every_starter(folder, lab):
    starters = {starter.name for starter in (folder / "app").iterdir()} - {"notebook"}
    needed = starters - {"spring"}  # it gets Java's text unless it has its own
    for file in [*folder.glob("README*.md"), *folder.glob("hints/*.md")]:
        for part in file.read_text().split("<!-- for all -->"):
            words = " ".join(re.findall(r"(?m)^ *<!-- for (.*) -->$", part)).split()
            named = set(words)
            assert len(named) == len(words), f"{file}: a learner gets only the first alternative with their language"
            assert not named or needed <= named <= starters | {"kafka-python", "aiokafka"}, file


@each_lab
def test_steps_hints_and_solution_are_in_the_starters_language(folder, lab, tmp_path):
    skip_without("go")
    skip_without("javac")
    for starter in (folder / "app").iterdir():
        state = tmp_path / starter.name
        assert kraftlab(state, "start", lab["id"], "--in", starter.name).returncode == 0
        [readme] = state.glob("work/*/README.md")
        hints = [kraftlab(state, "hint", lab["id"]).stdout for _ in folder.glob("hints/?.md")]
        own = starter.name.replace("notebook", "python")
        foreign = "|".join(["<!--", *(pattern for language, pattern in CODE.items() if language != own)])
        assert not re.findall(f".*(?:{foreign}).*", readme.read_text() + "".join(hints)), starter.name
        with (state / "progress.tsv").open("a") as progress:
            progress.write(f"passed\t{lab['id']}\t2026-01-01T00:00:00Z\trun\n")
        solution = kraftlab(state, "solution", lab["id"]).stdout
        is_without = "task" in lab and own in ("go", "java")
        assert ("author/reference_cpp" if is_without else f"-- {MAIN_FILES[starter.name]}\n") in solution, starter.name
        assert own != "python" or not re.search("from (aio)?kafka", solution)


@each_lab
def test_each_text_has_a_diagram_and_each_diagram_is_used(folder, lab):
    used = set()
    for readme in folder.glob("README*.md"):
        paths = re.findall(r"!\[[^]]+\]\((images/.+?\.svg)\)", readme.read_text())
        assert paths and all(path.endswith(".ru.svg") == (readme.name == "README.ru.md") for path in paths), readme
        used |= {folder / path for path in paths}
    assert used == set(folder.glob("images/*.svg"))
    assert all("prefers-color-scheme: dark" in file.read_text() for file in used)
