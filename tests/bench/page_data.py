"""The data that pages.py shows in the console: the usual amount, or a multiple of it."""

import contextlib
import dataclasses
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Self

from confluent_kafka import Producer, admin
from growth.runs import multiplied

from support import clusters, nodes, security, stored_runs
from support.course_console import CourseConsole
from support.heartbeats import RawMember, coordinator_of
from support.registry import Registry, record

LAB = "12"
PASSED_RUN = "step_4"
LONG_RUN = f"{LAB}-20260102-000000-1"  # It is newer than the other runs, so the lab's result shows it.
TOPIC = "orders"
GROUP = "shipping"
SUBJECT = f"{TOPIC}-value"
HOUR_MS = "3600000"
PATIENCE_S = 120
NODES_MAX = 9  # of ./lab cluster


@dataclasses.dataclass(frozen=True)
class Sizes:
    """The defaults are the usual sizes, which README.md lists, too."""

    topics: int = 20
    partitions: int = 12
    records: int = 10_000
    requests: int = 2000
    groups: int = 10
    members: int = 6
    acls: int = 50
    subjects: int = 20
    versions: int = 5
    runs: int = 20
    run_copies: int = 1
    nodes: int = 3

    def times(self, factor: int) -> Self:
        larger = type(self)(*(factor * size for size in dataclasses.astuple(self)))
        return dataclasses.replace(larger, nodes=min(larger.nodes, NODES_MAX))


def create_topics(bootstrap: str, sizes: Sizes, replicas: int) -> None:
    client = admin.AdminClient({"bootstrap.servers": bootstrap})
    others = [admin.NewTopic(f"topic-{number}", 3, replicas) for number in range(1, sizes.topics)]
    for created in client.create_topics([admin.NewTopic(TOPIC, sizes.partitions, replicas), *others]).values():
        created.result(PATIENCE_S)


def create_acls(bootstrap: str, count: int) -> None:
    client = admin.AdminClient({"bootstrap.servers": bootstrap})
    topic = admin.ResourceType.TOPIC, TOPIC, admin.ResourcePatternType.LITERAL
    may_read = admin.AclOperation.READ, admin.AclPermissionType.ALLOW
    acls = [admin.AclBinding(*topic, f"User:user-{number}", "*", *may_read) for number in range(count)]
    for created in client.create_acls(acls).values():
        created.result(PATIENCE_S)


def register_schemas(bootstrap: str, folder: Path, sizes: Sizes) -> None:
    with Registry(bootstrap, folder) as registry:
        for number in range(1, sizes.subjects):
            registry.register(f"topic-{number}-value", record((f"id_{number}", "long")))
        for version in range(sizes.versions):
            registry.register(SUBJECT, record(("id", "long"), (f"note_{version}", "string", "")))


def write_records(bootstrap: str, sizes: Sizes) -> None:
    """Each flush sends one batch, and so one Produce request."""
    producer = Producer({"bootstrap.servers": bootstrap, "linger.ms": 1000})
    per_request = sizes.records // sizes.requests
    for request in range(sizes.requests):
        for number in range(request * per_request, (request + 1) * per_request):
            value = f'{{"order":{number},"note":"{"x" * 75}"}}'
            producer.produce(TOPIC, value, f"customer-{number % 100}", partition=request % sizes.partitions)
        assert producer.flush(PATIENCE_S) == 0


def create_groups(node: nodes.Node, console: CourseConsole, sizes: Sizes) -> None:
    wire = coordinator_of(node, GROUP)
    for group in [GROUP, *(f"group-{number}" for number in range(1, sizes.groups))]:
        topic, partitions = (TOPIC, sizes.partitions) if group == GROUP else (group.replace("group", "topic"), 3)
        offsets = [{"topic": topic, "partition": partition, "offset": 0} for partition in range(partitions)]
        console.json("POST", f"/api/groups/{group}/offsets", {"offsets": offsets})
    members = [RawMember(wire, GROUP, f"member-{number}") for number in range(sizes.members)]
    for member in members:
        assert member.join(TOPIC).error == 0

    def is_stable() -> bool:
        assert all(member.beat().error == 0 for member in members)
        return bool(console.json("GET", f"/api/groups/{GROUP}")["state"] == "Stable")

    clusters.wait_until(is_stable, "the members have their partitions")
    wire.close()


def store_runs(state: Path, sizes: Sizes) -> None:
    stored_runs.restore(state, LAB, PASSED_RUN)
    [first] = (state / "runs").iterdir()
    for number in range(1, sizes.runs - 1):
        shutil.copytree(first, first.with_name(f"{LAB}-20260101-{number:06}-1"))
    evidence = shutil.copytree(first, first.with_name(LONG_RUN)) / "evidence"
    evidence.write_bytes(multiplied(evidence.read_bytes(), sizes.run_copies))


@contextlib.contextmanager
def one_broker(folder: Path, sizes: Sizes) -> Iterator[CourseConsole]:
    live = str(folder / "live")
    properties = {
        "kraftlab.live.path": live,
        "authorizer.class.name": security.AUTHORIZER,
        "super.users": "User:ANONYMOUS",
        # The members send no heartbeats while the pages are measured.
        "group.consumer.session.timeout.ms": HOUR_MS,
        "group.consumer.max.session.timeout.ms": HOUR_MS,
    }
    store_runs(folder / "state", sizes)
    with (
        nodes.Kraftlab(folder / "node", properties) as node,
        CourseConsole(folder / "state", "--live", live, "--bootstrap", node.bootstrap) as console,
    ):
        console.order("start", LAB)
        create_topics(node.bootstrap, sizes, replicas=1)
        create_acls(node.bootstrap, sizes.acls)
        register_schemas(node.bootstrap, folder, sizes)
        create_groups(node, console, sizes)
        write_records(node.bootstrap, sizes)
        yield console


@contextlib.contextmanager
def cluster(folder: Path, sizes: Sizes) -> Iterator[CourseConsole]:
    live = str(folder / "live")
    parts = {
        number: (clusters.combined if number <= 3 else clusters.broker)(nodes.Kraftlab)
        for number in range(1, sizes.nodes + 1)
    }
    with (
        clusters.Cluster(folder, parts, properties={"kraftlab.live.path": live}) as started,
        CourseConsole(folder / "state", "--live", live, "--bootstrap", started.bootstrap) as console,
    ):
        create_topics(started.bootstrap, sizes, replicas=3)
        yield console
