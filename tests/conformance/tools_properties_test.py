"""The tools' table of client properties agrees with Apache Kafka's clients, with the code and with the manual."""

import fnmatch
import re

from support import nodes
from support.folders import ROOT

TABLE = ROOT / "broker/client/property_table.cc"
LIBRDKAFKA_TABLE = ROOT / "broker/client/librdkafka_names.cc"
ROW = re.compile(r'\{"([\w.]+)",\s+"([PCA]+)",\s+(\w+),\s+"([^"]*)",\s+(\w+)')
HEADINGS = {"Honored": "Honored", "Replaced": "Replaced by the tool", "WithoutMeaning": "Without meaning"}


def rows(*files):
    text = re.sub(r'"\s+"', "", "".join(file.read_text() for file in files))  # literals that span lines
    return ROW.findall(text)


def test_the_table_is_apache_kafkas(kafka_libs, tmp_path):
    nodes.compile_java("conformance/java/ClientConfigs.java", tmp_path)
    printed = nodes.run(nodes.java("ClientConfigs", classes=tmp_path), check=True).stdout
    ours = [
        "\t".join([client, name, kind.upper(), default])
        for name, clients, kind, default, _ in rows(TABLE)
        for client in clients
    ]
    assert sorted(ours) == sorted(printed.splitlines())


def test_every_honored_property_is_read():
    rooms = ("broker/client", "broker/credentials", "broker/tools")
    files = [file for room in rooms for file in (ROOT / room).rglob("*.[ch]*")]
    sources = [file for file in files if file not in (TABLE, LIBRDKAFKA_TABLE)]
    code = "".join(file.read_text() for file in sources)
    read = set(re.findall(r'"([\w.]+)"', code))
    honored = {name for name, *_, support in rows(TABLE, LIBRDKAFKA_TABLE) if support == "Honored"}
    assert len(honored) > 80
    assert honored - read == set()


def test_the_manual_lists_every_property():
    sections = re.split(r"(?m)^#+ (.*)\n", (ROOT / "notes/manual/tools.md").read_text())
    listed = {
        title: re.findall(r"`([\w.*]+)`", text) for title, text in zip(sections[1::2], sections[2::2], strict=True)
    }
    missing = [
        (name, support)
        for name, *_, support in rows(TABLE)
        if not any(fnmatch.fnmatch(name, pattern) for pattern in listed[HEADINGS.get(support, support)])
    ]
    assert rows(TABLE) and missing == []
