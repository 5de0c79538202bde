"""The shape of a seed's cluster: its nodes, their roles, listeners, directories and settings, and its quorum."""

from typing import NamedTuple

from support import nodes
from support.clusters import Cluster, Part

ROLES = ("broker,controller", "broker,controller", "broker", "controller")
BETWEEN_BROKERS = ("PLAINTEXT", "INTERNAL")


class NodeShape(NamedTuple):
    roles: str
    listeners: tuple  # of its broker. Clients use PLAINTEXT, and nobody can reach what EXTERNAL advertises.
    directories: int
    fetchers: int


class Shape(NamedTuple):
    nodes: dict
    quorum: str  # static, dynamic, or standalone: dynamic, and only the first controller is a voter at the start
    spare: int | None  # a broker that starts later

    def having(self, role):
        return [node for node, one in self.nodes.items() if role in one.roles and node != self.spare]

    @property
    def voters(self):
        return self.having("controller")[: 1 if self.quorum == "standalone" else None]


def draw_shape(random):
    roles = []
    while not all(role in ",".join(roles) for role in ("broker", "controller")):
        roles = random.choices(ROLES, k=random.choice((1, 2, 2, 3, 3, 3, 4)))
    has_spare = len(roles) < 4 and random.random() < 0.3
    listeners = [*BETWEEN_BROKERS[: random.choice((1, 2, 2))]]
    drawn = {}
    for node, own in enumerate(roles + ["broker"] * has_spare, 1):
        names = listeners + ["EXTERNAL"] * random.randint(0, 1)
        drawn[node] = NodeShape(own, tuple(random.sample(names, len(names))), *random.choices((1, 2), k=2))
    return Shape(drawn, random.choice(("static", "dynamic", "standalone")), len(drawn) if has_spare else None)


def set_listeners(node, names):
    ports = dict(zip(("INTERNAL", "EXTERNAL", "nowhere"), nodes.free_ports(3), strict=True))
    ports |= {"PLAINTEXT": node.port, "CONTROLLER": node.controller_port}
    names = [*names, *["CONTROLLER"] * ("controller" in node.roles)]
    for setting, own in (("listeners", ports), ("advertised.listeners", ports | {"EXTERNAL": ports["nowhere"]})):
        node.properties[setting] = ",".join(f"{name}://127.0.0.1:{own[name]}" for name in names)
    node.properties["listener.security.protocol.map"] += ",INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT"


def make_cluster(shape, kind, folder, settings):
    """No node of it runs yet."""
    parts = {node: Part(kind, one.roles) for node, one in shape.nodes.items()}
    replicas = {"offsets.topic.replication.factor": len(shape.having("broker"))}
    cluster = Cluster(folder, parts, shape.quorum != "static", replicas | settings)
    for number, node in cluster.nodes.items():
        one = shape.nodes[number]
        if shape.quorum == "standalone":
            node.format_options = ["--standalone" if number in shape.voters else "--no-initial-controllers"]
        if "broker" in one.roles:
            set_listeners(node, one.listeners)
            node.directories = [node.data, node.folder / "more"][: one.directories]
            node.properties["log.dirs"] = ",".join(map(str, node.directories))
            node.properties["num.replica.fetchers"] = one.fetchers
            # It keeps its vote and its metadata when it loses its data disks.
            node.properties["metadata.log.dir"] = node.folder / "metadata"
            node.format_options.append("--ignore-formatted")
    return cluster
