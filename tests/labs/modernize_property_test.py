"""`./lab modernize` does no harm: the rule of notes/manual/zookeeper.md, on generated files.

Each test's name has its seed. KRAFTLAB_LONG=1 runs more seeds."""

import os
import re
import subprocess

import pytest
import yaml

from support import nodes
from support.folders import BUILD, DIST
from support.old_files import old_compose, old_properties

MORE = 25 if os.environ.get("KRAFTLAB_LONG") else 1


def run_modernize(file):
    return subprocess.run([BUILD / "kraftlab", "modernize", file], capture_output=True, timeout=120, check=False)


def modernized(old, folder):
    """The new text, after the checks that hold for every kind of file. None: the file needs nothing."""
    for name, text in old.beside.items():
        (folder / name).write_text(text)
    file = folder / old.name
    file.write_bytes(old.data)
    done = run_modernize(file)
    if old.needs_nothing:
        assert done.stdout == old.data
        assert b"nothing was changed" in done.stderr
        return None
    assert done.returncode == 0, done.stderr
    before, text = old.data.decode(), done.stdout.decode()
    assert text.startswith("\ufeff") == before.startswith("\ufeff")
    assert text.endswith("\n") == before.endswith("\n")
    lines = text.removeprefix("\ufeff").split("\r\n" if "\r\n" in before else "\n")
    assert not [line for line in lines if "\n" in line or "\r" in line], "mixed line ends"
    rest = iter(lines)
    assert not [line for line in old.kept if line not in rest], text
    assert not [note for note in re.findall(r"# note [^\r\n]*", before) if note not in text], text
    assert done.stderr.decode().count("\n  line ") == text.count("NOT TRANSLATED")
    file.write_bytes(done.stdout)
    assert run_modernize(file).stdout == done.stdout, "its own output changes again"
    return text.removeprefix("\ufeff")


def assert_broker_accepts(properties, folder, *options):
    """kafka-storage.sh reads and checks the configuration as the broker does."""
    file = folder / "checked.properties"
    file.write_text(f"{properties}\n\nlog.dirs={folder}/data-{len(list(folder.iterdir()))}\n")
    done = nodes.run([DIST / "bin/kafka-storage.sh", "format", "-t", nodes.CLUSTER_ID, "-c", file, *options])
    assert done.returncode == 0, done.stderr + properties


def as_map(environment):
    return (
        environment
        if isinstance(environment, dict)
        else {each.partition("=")[0]: each.partition("=")[2] if "=" in each else None for each in environment}
    )


def resolved(services, name, beside):
    """The service as Docker Compose sees it."""
    own = services[name]
    base = resolved(services, own["extends"]["service"], beside) if "extends" in own else {}
    variables = as_map(beside.get(own.get("env_file"), "").splitlines())
    variables |= base.get("environment", {}) | as_map(own.get("environment", {}))
    mounts = [*base.get("volumes", []), *own.get("volumes", [])]
    by_target = {each["target"] if isinstance(each, dict) else each.split(":")[1]: each for each in mounts}
    return (
        base
        | own
        | ({"volumes": list(by_target.values())} if mounts else {})
        | {
            "environment": {
                key: re.sub(r"\$\{\w+:-([^}]*)\}", r"\1", str(value))
                for key, value in variables.items()
                if value is not None
            }
        }
    )


def assert_nothing_is_dropped_silently(before, after, text):
    comments = "\n".join(re.findall(r"#.*|\w+(?=:? +# no value)|\w+(?=: null|\"?[],])", text))
    for name, value in before["environment"].items():
        today = name.replace("KAFKA_CFG_", "KAFKA_").replace("BROKER_ID", "NODE_ID")
        assert after["environment"].get(today, "").startswith(value) or name in comments, name
    assert after["environment"]["KAFKA_NUM_PARTITIONS"] == "7"
    assert not [name for name in after["environment"] if re.search("ZOOKEEPER|BROKER_ID|_CFG_|HOST_NAME", name)]
    for key in before.keys() - {"image", "environment", "depends_on", "volumes", "healthcheck", "command"}:
        assert after[key] == before[key]
    assert ("healthcheck" in after) == ("healthcheck" in before)
    assert "command" in after or before.get("command", "") in text.replace("''", "'") or "NOT TRANSLATED" in text
    assert ("./certs:/certs:ro" in after.get("volumes", [])) == ("volumes" in before)


def assert_one_cluster(brokers, folder):
    variables = {name: each["environment"] for name, each in brokers.items()}
    assert len({each["KAFKA_NODE_ID"] for each in variables.values()}) == len(brokers)
    [voters] = {each["KAFKA_CONTROLLER_QUORUM_VOTERS"] for each in variables.values()}
    assert set(voters.split(",")) == {
        f"{each['KAFKA_NODE_ID']}@{name}:{re.search(r'CONTROLLER://:([0-9]+)', each['KAFKA_LISTENERS'])[1]}"
        for name, each in variables.items()
        if "controller" in each["KAFKA_PROCESS_ROLES"]
    }
    for each in variables.values():
        assert int(each.get("KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", 3)) <= len(brokers)
        assert_broker_accepts(
            "\n".join(
                f"{name[6:].lower().replace('_', '.')}={value}"
                for name, value in each.items()
                if name.startswith("KAFKA_")
            ),
            folder,
        )


def assert_tools_reach(command, brokers):
    """A tool is in the image, and asks an address that a broker advertises under its own name."""
    command = command if isinstance(command, str) else " ".join(command)
    assert "zk" not in command and "cub" not in command and "jps" not in command, command
    if waits := re.fullmatch(r"nc -z (\w+) (\d+)", command):
        assert waits[2] in re.findall(r":(\d+)", brokers[waits[1]]["environment"]["KAFKA_LISTENERS"])
        return
    [(host, port)] = re.findall(r"/opt/kafka/bin/[a-z-]+\.sh --bootstrap-server (\w+):(\d+)", command)
    assert host == "localhost" or f"://{host}:{port}" in brokers[host]["environment"]["KAFKA_ADVERTISED_LISTENERS"]


@pytest.mark.parametrize("seed", range(30 * MORE))
def test_a_compose_file_is_not_harmed(seed, tmp_path):
    old = old_compose(seed)
    text = modernized(old, tmp_path)
    if text is None:
        return
    old_file, new_file = yaml.safe_load(old.data), yaml.safe_load(text)
    before, after = (
        {name: resolved(each["services"], name, old.beside) for name in each["services"]}
        for each in (old_file, new_file)
    )
    assert {name: after[name] for name in old.unrelated} == {name: before[name] for name in old.unrelated}
    assert set(after) == {name for name in before if not name.startswith("zk") or f"search{name[2]}" in before}
    for name, service in after.items():
        assert set(service.get("depends_on", [])) == set(before[name].get("depends_on", [])) & set(after)
    for names in old.clusters:
        brokers = {name: after[name] for name in names}
        assert_one_cluster(brokers, tmp_path)
        data = [mount for each in brokers.values() for mount in each.get("volumes", []) if mount != "./certs:/certs:ro"]
        assert len(set(data)) == len(data), "two brokers share a volume"
        for name, broker in brokers.items():
            assert broker["image"] == "apache/kafka:4.4.0"
            assert_nothing_is_dropped_silently(before[name], broker, text)
            for mount in set(broker.get("volumes", [])) - {"./certs:/certs:ro"}:
                assert mount.split(":")[0] in new_file["volumes"].keys() - old_file["volumes"].keys()
            if "healthcheck" in broker:
                assert_tools_reach(broker["healthcheck"]["test"], brokers)
        if init := after.get(f"init{names[0][5]}"):
            assert_tools_reach(init["command"], brokers)
            assert not init["environment"]
    assert len({after[names[0]]["environment"].get("CLUSTER_ID") for names in old.clusters}) == len(old.clusters)


def properties_in(text):
    """Keys and values as they are written, with their escapes."""
    text = re.sub(r"(?m)^[ \t]*[#!].*$", "", text.replace("\r", ""))
    return dict(re.findall(r"(?m)^ *([\w.]+)[ \t]*[=:]?[ \t]*(.*)$", re.sub(r"\\\n *", "", text)))


@pytest.mark.parametrize("seed", range(20 * MORE))
def test_a_properties_file_is_not_harmed(seed, tmp_path):
    old = old_properties(seed)
    text = modernized(old, tmp_path)
    if text is None:
        return
    before, after = properties_in(old.data.decode("utf-8-sig")), properties_in(text)
    assert after["node.id"] == "7"
    assert after["log.dirs"] == ",".join(f"{each}-kraft" for each in before.pop("log.dirs").split(","))
    assert not [key for key in after if re.match("zookeeper|broker.id|port", key)]
    for key, value in before.items():
        assert after.get(key, "").startswith(value) or re.search(rf"(?m)^#.*{key}", text), key
    assert_broker_accepts(text, tmp_path, "--standalone")
