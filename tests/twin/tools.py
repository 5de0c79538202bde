"""Command lines of the tools. Each broker gets its own tools, and each setting is given in one of its ways, or in two.

In a command line, `@` stands for the history's prefix of names, and BROKER for the address.
"""

import tempfile
from typing import NamedTuple

from support import own_tools
from support.java_tools import JavaTools

TOPIC, SPARE_TOPIC, GROUPS = "t", "u", ("v", "x")  # only for tools, which also create and delete the spare topic
RECORDS = 9  # in the topic before the first tool runs
PROPERTY = "--command-property"
STDIN = "key\tvalue\n"  # one record, so that no timer decides about batches


class Setting(NamedTuple):
    name: str
    values: tuple
    option: str | None = None  # {} stands for the value
    as_property: str | None = PROPERTY
    in_file: str = "--command-config"
    chance: float = 0.4


class Tool(NamedTuple):
    name: str
    lines: tuple  # one of these, and then the settings
    settings: tuple
    weight: int = 1


BOOLEANS = ("true", "false")
BOOTSTRAP = Setting("bootstrap.servers", ("BROKER",), "--bootstrap-server {}", chance=1)
ADMIN = (BOOTSTRAP._replace(as_property=None), Setting("request.timeout.ms", (60_000, 60_000, "soon"), None, None))
PRODUCER = (BOOTSTRAP, Setting("enable.idempotence", BOOLEANS), Setting("linger.ms", (0, 5, 5, "soon"), chance=0.2))
CONSUMER = (
    BOOTSTRAP,
    Setting("group.id", ("@v", "@v", "@v", "@x"), "--group {}", chance=0.8),
    Setting("group.protocol", ("classic", "consumer"), chance=0.3),
    Setting("enable.auto.commit", BOOLEANS, chance=0.3),
)
READ = "--topic @t --max-messages 2 --timeout-ms 60000"
TOOLS = (
    Tool(
        "kafka-console-consumer",
        (READ, f"{READ} --partition 0 --offset 5", f"{READ} --partition 0 --offset earliest"),
        (
            *CONSUMER,
            Setting("auto.offset.reset", ("earliest",), "--from-beginning", chance=1),
            Setting("isolation.level", ("read_committed", "read_uncommitted"), "--isolation-level {}"),
            Setting("print.offset", BOOLEANS, None, "--formatter-property", "--formatter-config", 0.8),
        ),
        weight=4,
    ),
    Tool(
        "kafka-console-producer",
        ("--topic @t", "--topic @t --sync", "--topic @t --compression-codec gzip"),
        (
            *PRODUCER,
            Setting("acks", (0, 0, 1, "all", 2), "--request-required-acks {}", chance=0.7),
            Setting("batch.size", (0, 1000, -1), "--batch-size {}", chance=0.2),
            Setting("parse.key", BOOLEANS, None, "--reader-property", "--reader-config"),
        ),
        weight=2,
    ),
    Tool(
        "kafka-producer-perf-test",
        ("--topic @t --num-records 1 --throughput -1 --payload-monotonic",),
        (*PRODUCER, Setting("acks", (0, 1, "all", 2))),
    ),
    Tool("kafka-consumer-perf-test", ("--topic @t --num-records 1 --timeout 60000",), CONSUMER),
    Tool(
        "kafka-consumer-groups",
        (
            "--group @v --topic @t --reset-offsets --shift-by 3 --execute",
            "--group @v --all-topics --reset-offsets --to-latest --dry-run",
            "--group @v --topic @t --delete-offsets",
            "--group @v --delete",
        ),
        ADMIN,
    ),
    Tool("kafka-topics", tuple(f"--topic @u {a}" for a in ("--create", "--delete", "--alter --partitions 2")), ADMIN),
    Tool(
        "kafka-configs",
        ("--alter --topic @t", "--alter --entity-type topics --entity-name @t"),
        (*ADMIN, Setting("segment.ms", (10**9, -7), "--add-config segment.ms={}", None, "--add-config-file", 1)),
    ),
)


def draw(random):
    """The arguments of a step: a command line, and the lines of the file of each option that takes one."""
    [tool] = random.choices(TOOLS, [tool.weight for tool in TOOLS])
    words, files = [tool.name, random.choice(tool.lines)], {}
    for setting in tool.settings:
        if random.random() >= setting.chance:
            continue
        ways = [way for way in (setting.option, setting.as_property, setting.in_file) if way]
        ways = random.sample(ways, min(random.choice((1, 1, 1, 2)), len(ways)))
        if setting.name == BOOTSTRAP.name and random.random() < 0.85:  # most tools refuse the other ways alone
            ways = dict.fromkeys([setting.option, *ways])
        for way in ways:
            value = random.choice(setting.values)
            if value == "consumer" and "--offset" in words[1]:  # that Java consumer sometimes hangs after a seek
                value = "classic"
            if way == setting.in_file:
                files.setdefault(way, []).append(f"{setting.name}={value}")
            else:
                words.append(way.format(value) if way == setting.option else f"{way} {setting.name}={value}")
    if tool.name == "kafka-producer-perf-test":  # Apache Kafka's keeps only the last of repeated options
        properties = [word.removeprefix(PROPERTY).strip() for word in words if word.startswith(PROPERTY)]
        words = [word for word in words if not word.startswith(PROPERTY)] + (
            [PROPERTY, *properties] if properties else []
        )
    return {"line": " ".join(words), "files": files}


def run(session, line, files):
    """Whether the tool succeeded. kafka-consumer-groups reports some failures with status 0."""

    def filled(text):
        return text.replace("@", session.prefix).replace("BROKER", session.node.bootstrap)

    tool, *arguments = filled(line).split()
    with tempfile.TemporaryDirectory(prefix="twin-tool-") as folder:
        for option, lines in files.items():
            arguments += [option, f"{folder}/{option}"]
            with open(arguments[-1], "w") as file:
                file.write(filled("\n".join(lines)))
        tools = JavaTools.shared() if session.node.name == "kafka" else own_tools
        ended = tools.run(tool, *arguments, stdin=STDIN, timeout=180)
    read = ended.out if tool == "kafka-console-consumer" and ended.code == 0 else None
    refused = ended.code != 0 or "Error: Executing consumer group command failed" in ended.out + ended.err
    session.observe(tool, "its end", refused=refused, read=read, remark=ended.err[:300] if refused else "")
    return not refused
