"""Compose and properties files of ZooKeeper's time, made from a seed and decorated at random.

Each comes with the lines that `./lab modernize` has no reason to touch."""

import dataclasses
import json
import random
import re


@dataclasses.dataclass
class OldFile:
    name: str
    data: bytes
    kept: list[str]  # lines that must stay, in this order
    beside: dict[str, str] = dataclasses.field(default_factory=dict)  # files that it names
    clusters: list[list[str]] = dataclasses.field(default_factory=list)  # the brokers that use ZooKeeper
    unrelated: list[str] = dataclasses.field(default_factory=list)  # services that must mean the same afterwards
    needs_nothing: bool = False


@dataclasses.dataclass
class Node:
    """A value with what YAML can say about it."""

    value: object
    keep: bool = False
    anchor: str = ""
    alias: str = ""


def keep(value: object) -> Node:
    return Node(value, keep=True)


class Writer:
    """Lines with random comments, and the bytes that an editor saves them as."""

    def __init__(self, chance: random.Random) -> None:
        self.chance, self.lines, self.kept = chance, [], []

    def comment(self) -> str:
        return f'# note {len(self.lines)}-{self.chance.randrange(10**6)}: it\'s "é", zookeeper:2181'

    def line(self, text: str, is_kept: bool) -> None:
        self.lines.append(text)
        if is_kept:
            self.kept.append(text)

    def decorate(self, indent: str) -> None:
        if self.chance.random() < 0.12:
            self.line(self.chance.choice([indent, ""]) + self.comment(), True)
        if self.chance.random() < 0.06:
            self.line("", True)

    def saved(self) -> bytes:
        end = self.chance.choice(["\n", "\n", "\r\n"])
        return (
            self.chance.choice(["", "", "\ufeff"]) + end.join(self.lines) + self.chance.choice([end, end, ""])
        ).encode()


class YamlWriter(Writer):
    def __init__(self, chance: random.Random) -> None:
        super().__init__(chance)
        self.step = " " * chance.choice([2, 2, 3, 4])

    def scalar(self, text: object, in_flow: bool) -> str:
        if text is None or isinstance(text, int):
            return "" if text is None else str(text)
        styles = [json.dumps(text), "'" + text.replace("'", "''") + "'"]
        if re.fullmatch(r"[a-zA-Z][\w.-]*" if in_flow else r"[a-zA-Z/$][\w.,:/=${}@ -]*\w", text) and ": " not in text:
            styles += [text] * 3
        return self.chance.choice(styles)

    def flow(self, node: object) -> str:
        node = node if isinstance(node, Node) else Node(node)
        start = f"&{node.anchor} " if node.anchor else ""
        if node.alias:
            return f"*{node.alias} "
        if isinstance(node.value, dict):
            return start + "{" + ", ".join(f"{key}: {self.flow(each)}" for key, each in node.value.items()) + "}"
        if isinstance(node.value, list):
            return start + "[" + ", ".join(map(self.flow, node.value)) + "]"
        return start + self.scalar(node.value, True)

    def entry(self, head: str, node: object, indent: str, is_kept: bool = False) -> None:
        node = node if isinstance(node, Node) else Node(node)
        is_kept, value = is_kept or node.keep, node.value
        self.decorate(indent)
        behind = "  " + self.comment() if self.chance.random() < 0.1 else ""
        start = f"{indent}{head} " + (f"&{node.anchor} " if node.anchor else "")
        style = self.chance.random()
        if node.alias or (isinstance(value, dict | list) and (not value or (indent and style < 0.12))):
            self.line(f"{indent}{head} {self.flow(node)}{behind}", is_kept)
        elif isinstance(value, list) and style < 0.2:
            self.line(f"{start}[{behind}", is_kept)
            for each in value:
                self.line(f"{indent}{self.step}{self.flow(each)},  {self.comment()}", is_kept)
            self.line(f"{indent}{self.step}]", is_kept)
        elif isinstance(value, dict | list):
            self.line(start.rstrip() + behind, is_kept)
            inner = indent + ("" if isinstance(value, list) and style > 0.8 else self.step)
            for key, each in value.items() if isinstance(value, dict) else (("", each) for each in value):
                self.entry(f"{key}:" if key else "-", each, inner, is_kept)
        elif isinstance(value, str) and " && " in value and style < 0.6:
            self.line(f"{start}{self.chance.choice(['>', '>-'])}{behind}", is_kept)
            for part in value.replace(" && ", " &&\n").splitlines():
                self.line(indent + self.step + part, is_kept or part.startswith("echo"))
        else:
            self.line((start + self.scalar(value, False)).rstrip() + behind, is_kept)


class ComposeMaker:
    def __init__(self, seed: int) -> None:
        self.chance = random.Random(seed)
        self.top, self.services, self.volumes = {}, {}, {}
        self.file = OldFile(self.chance.choice(["compose.yaml", "docker-compose.yml", "DOCKER-COMPOSE.YML"]), b"", [])

    def maybe(self, share: float) -> bool:
        return self.chance.random() < share

    def environment(self, variables: dict) -> dict | list:
        items = list(variables.items())
        self.chance.shuffle(items)
        if "<<" in variables or self.maybe(0.6):
            return dict(items)
        return [keep(f"{name}={each.value}") if isinstance(each, Node) else f"{name}={each}" for name, each in items]

    def depends_on(self, names: list[str]) -> dict | list:
        return list(names) if self.maybe(0.6) else {name: {"condition": "service_started"} for name in names}

    def add_zookeepers(self, tag: str) -> list[str]:
        names = [f"zk{tag}{i}" for i in range(self.chance.choice([1, 1, 3]))]
        for name in names:
            self.services[name] = {
                "image": self.chance.choice(["zookeeper:3.8", "confluentinc/cp-zookeeper:7.5.0"]),
                "environment": {"ZOO_SERVERS": " ".join(f"{each}:2888:3888" for each in names)},
            }
        if self.maybe(0.3):  # an anchor in a service that goes away
            self.services[names[0]]["logging"] = Node(
                {"driver": "local", "options": {"max-size": "5m"}}, anchor=f"log{tag}"
            )
            self.services[f"cache{tag}"] = {"image": keep("redis:7"), "logging": Node(None, alias=f"log{tag}")}
            self.file.unrelated.append(f"cache{tag}")
        return names

    def addresses(self, name: str, number: int, prefix: str) -> dict:
        inner, outer = self.chance.choice([29092, 9093, 9094]), 9192 + number
        if self.maybe(0.2):
            return {
                f"{prefix}ADVERTISED_HOST_NAME": "localhost",
                f"{prefix}ADVERTISED_PORT": outer,
                f"{prefix}PORT": outer,
            }
        made = {
            f"{prefix}ADVERTISED_LISTENERS": f"IN://{name}:{inner},OUT://${{HOST:-localhost}}:${{PORT{number}:-{outer}}}",
            f"{prefix}LISTENER_SECURITY_PROTOCOL_MAP": "IN:PLAINTEXT,OUT:PLAINTEXT",
            f"{prefix}INTER_BROKER_LISTENER_NAME": "IN",
        }
        if self.maybe(0.5):
            made[f"{prefix}LISTENERS"] = f"IN://0.0.0.0:{inner},OUT://:{outer}"
        return made

    def broker_fields(self, name: str, number: int, data: str, zookeeper: str) -> dict:
        port = self.chance.choice(
            [
                f"${{PORT{number}:-{9192 + number}}}:{9192 + number}",
                "9100-9101:9100-9101",
                {"target": 9192 + number, "published": 9192 + number},
            ]
        )
        fields = {"ports": keep([port]), "restart": keep("unless-stopped")}
        if self.maybe(0.4):
            self.volumes[f"{name}-data"] = keep(None)
            mount = (
                f"{name}-data:{data}"
                if self.maybe(0.6)
                else {"type": "volume", "source": f"{name}-data", "target": data}
            )
            fields["volumes"] = [mount, keep("./certs:/certs:ro")]
        if self.maybe(0.4):
            fields["healthcheck"] = {
                "interval": keep("5s"),
                "test": self.chance.choice(
                    [
                        ["CMD", "kafka-topics", "--zookeeper", zookeeper, "--list"],
                        ["CMD-SHELL", "jps | grep Kafka"],
                        f"kafka-topics.sh --bootstrap-server localhost:{9192 + number} --list || exit 1",
                    ]
                ),
            }
        if self.maybe(0.15):
            fields["command"] = self.chance.choice(["start-kafka.sh", "sh -c 'sleep 5 && /etc/confluent/docker/run'"])
        return fields

    def add_cluster(self, tag: str) -> None:
        zookeepers = self.add_zookeepers(tag)
        image, prefix, data = self.chance.choice(
            [
                ("confluentinc/cp-kafka:7.5.0", "KAFKA_", "/var/lib/kafka/data"),
                ("bitnami/kafka:2.8", "KAFKA_CFG_", "/bitnami/kafka"),
                ("wurstmeister/kafka", "KAFKA_", "/kafka"),
            ]
        )
        names = [f"kafka{tag}{i}" for i in range(self.chance.choice([1, 1, 2, 3, 4]))]
        self.file.clusters.append(names)
        connect = ",".join(f"{each}:2181" for each in zookeepers[: self.chance.choice([1, 3])])
        common = {
            f"{prefix}ZOOKEEPER_CONNECT": connect,
            f"{prefix}LOG_MESSAGE_FORMAT_VERSION": "2.2",
            f"{prefix}NUM_PARTITIONS": keep(7) if prefix == "KAFKA_" else 7,
            "KAFKA_HEAP_OPTS": keep("-Xmx${HEAP:-1g}"),
        }
        shared = {"image": image, "depends_on": self.depends_on(zookeepers)}
        how = self.chance.choice(["", "", "template", "anchor", "env_file", "extends"])
        if how == "template":
            self.top[f"x-env{tag}"] = Node(common, anchor=f"env{tag}")
            self.top[f"x-broker{tag}"] = Node(shared, anchor=f"broker{tag}")
        if how == "env_file":
            self.file.beside[f"{tag}.env"] = "".join(
                f"{key}={getattr(each, 'value', each)}\n" for key, each in common.items()
            )
        for number, name in enumerate(names):
            own = (
                self.addresses(name, number, prefix)
                if how not in ("anchor", "extends")
                else {f"{prefix}ADVERTISED_LISTENERS": f"PLAINTEXT://{name}:{9192 + number}"}
            )
            if how in ("anchor", "extends") or self.maybe(0.7):
                own[f"{prefix}BROKER_ID"] = 10 + number
            service = {"<<": Node(None, alias=f"broker{tag}")} if how == "template" else dict(shared)
            if how == "template" or (how == "anchor" and number > 0):
                service["environment"] = self.environment({"<<": Node(None, alias=f"env{tag}"), **own})
            elif how == "anchor":
                service["environment"] = Node({**common, **own}, anchor=f"env{tag}")
            elif how == "extends" and number > 0:
                service = {"extends": {"service": names[0]}, "environment": self.environment(own)}
            else:
                service["environment"] = self.environment(own if how == "env_file" else {**common, **own})
            service |= {"env_file": keep(f"{tag}.env")} if how == "env_file" else {}
            self.services[name] = service | self.broker_fields(name, number, data, f"{zookeepers[0]}:2181")
        self.add_neighbors(tag, names, zookeepers, image)

    def add_neighbors(self, tag: str, brokers: list[str], zookeepers: list[str], image: str) -> None:
        create = f"kafka-topics --zookeeper {zookeepers[0]}:2181 --create --topic orders"
        if self.maybe(0.5):
            self.services[f"init{tag}"] = {
                "image": image,
                "depends_on": self.depends_on([zookeepers[0], brokers[0]]),
                "command": self.chance.choice(
                    [
                        create,
                        create.split(),
                        ["sh", "-c", f"sleep 1 && {create}"],
                        f"bash -c 'cub zk-ready {zookeepers[0]}:2181 9 && echo run kafka-topics && {create}'",
                    ]
                ),
            }
        if self.maybe(0.2):
            self.services[f"search{tag}"] = keep(
                {"image": "solr:9", "depends_on": [zookeepers[0]], "environment": {"ZK_HOST": f"{zookeepers[0]}:2181"}}
            )
            self.file.unrelated.append(f"search{tag}")
        if self.maybe(0.4):
            self.services[f"app{tag}"] = {
                "build": keep("."),
                "depends_on": self.depends_on([zookeepers[-1], brokers[0]]),
            }

    def make(self) -> OldFile:
        kind = self.chance.choice(["old"] * 7 + ["two", "two", "kraft", "none"])
        self.file.needs_nothing = kind in ("kraft", "none")
        for tag in {"old": "a", "two": "ab"}.get(kind, ""):
            self.add_cluster(tag)
        if kind == "kraft":
            image = self.chance.choice(["apache/kafka:4.3.0", "confluentinc/cp-kafka:7.6.0"])
            self.services["kafka"] = {
                "image": image,
                "volumes": ["./data:/var/lib/kafka/data"],
                "environment": self.environment(
                    {"KAFKA_PROCESS_ROLES": "broker", **self.addresses("kafka", 0, "KAFKA_")}
                ),
            }
        self.services["db"] = keep(
            {
                "image": "postgres:16",
                "ports": ["5432:5432"],
                "command": "echo a && echo 'b \\ #c'",
                "environment": self.environment({"PASSWORD": "${PASSWORD:-a b}", "TZ": "UTC"}),
            }
        )
        self.file.unrelated.append("db")
        writer = YamlWriter(self.chance)
        if self.maybe(0.3):
            writer.line("---", True)
        parts = {"version": keep("3.8"), **self.top, "services": self.services, "volumes": self.volumes}
        for key, each in parts.items():
            if each:
                writer.entry(f"{key}:", each, "")
        writer.decorate("")
        self.file.data, self.file.kept = writer.saved(), writer.kept
        return self.file


def old_compose(seed: int) -> OldFile:
    return ComposeMaker(seed).make()


def old_properties(seed: int) -> OldFile:
    chance = random.Random(seed)
    kept = {
        "num.partitions": "7",
        "log.retention.hours": "72",
        "my.plugin.path": r"C:\\plugins\\caf\u00e9",
        "broker.rack": "a b",
    }
    needs_nothing = chance.random() < 0.15
    if needs_nothing:
        kept |= chance.choice(
            [{"process.roles": "broker", "node.id": "3", "log.dirs": "/data"}, {"spring.name": "shop"}]
        )
    old = (
        {}
        if needs_nothing
        else {
            "broker.id": "7",
            "zookeeper.connect": "zk:2181/kafka",
            "zookeeper.session.timeout.ms": "6000",
            "log.dirs": chance.choice([r"C:\\kafka\\temp", r"D\:\\caf\u00e9,E\:\\logs", "/var/a,/var/b"]),
            **chance.choice(
                [
                    {},
                    {"port": "9093", "advertised.host.name": "localhost"},
                    {"inter.broker.protocol.version": "2.1"},
                    {
                        "listeners": "PLAINTEXT://:9092,CONTROLLER://:9093",
                        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
                    },
                ]
            ),
        }
    )
    items = list((kept | old).items())
    chance.shuffle(items)
    writer = Writer(chance)
    for key, value in ([("broker.id", "1")] if old and chance.random() < 0.2 else []) + items:  # the last one counts
        writer.decorate("")
        if chance.random() < 0.1:
            writer.line("! a comment does not go on in the next line \\", True)
        line = chance.choice(["", "", "  "]) + key + chance.choice(["=", "=", " = ", ":", ": ", " ", "\t"])
        line += chance.choice([value, value, "\\\n    " + value, value.replace(",", ",\\\n  ")])
        for each in line.split("\n"):
            writer.line(each, key in kept)
    name = chance.choice(["server.properties", "SERVER.PROPERTIES"])
    return OldFile(name, writer.saved(), writer.kept, needs_nothing=needs_nothing)
