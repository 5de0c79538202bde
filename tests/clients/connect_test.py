"""Pipelines of Kafka Connect, while its worker and the brokers are killed:

    file -> topic -> file            PostgreSQL -> Debezium -> topic -> PostgreSQL

Sources write exactly once (exactly.once.source.support), and the topics are checked for it. For sinks Connect
promises no more than at least once: the file may have lines again that it had, the table has each row once,
because rows are set by key.

By default on one broker; KRAFTLAB_LONG=1: also on three, with more kills."""

import json

import pytest
from confluent_kafka import Consumer, TopicPartition

from support import nodes
from support.clusters import Cluster, combined, wait_until
from support.connect import Worker
from support.postgres import Postgres, programs
from support.traffic import QUIET, create_topic

FILE_SOURCE = "org.apache.kafka.connect.file.FileStreamSourceConnector"
FILE_SINK = "org.apache.kafka.connect.file.FileStreamSinkConnector"
DEBEZIUM = "io.debezium.connector.postgresql.PostgresConnector"
JSON = "org.apache.kafka.connect.json.JsonConverter"
CHANGES = 50  # are written at a time


class Committed:
    """The values in the committed records of a topic with one partition."""

    def __init__(self, bootstrap, topic, parse=bytes.decode):
        self.consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "audit", "enable.auto.commit": False,
                                  "isolation.level": "read_committed", **QUIET})
        self.consumer.assign([TopicPartition(topic, 0, 0)])
        self.parse, self.values = parse, []

    def read(self, count):
        """Waits until there are so many."""
        while len(self.values) < count:
            message = self.consumer.poll(120)
            assert message is not None, f"no record came after {len(self.values)} of {count}"
            if not message.error():
                self.values.append(message.value() and self.parse(message.value()))
        return self.values


class Files:
    """Lines with numbers."""

    def __init__(self, folder, bootstrap):
        self.source, self.copy, self.written = folder / "source.txt", folder / "copy.txt", 0
        self.source.touch()
        self.copy.touch()
        self.topic = Committed(bootstrap, "lines")

    def connect(self, worker):
        worker.put("file-source", {"connector.class": FILE_SOURCE, "file": str(self.source), "topic": "lines",
                                   "exactly.once.support": "required"})
        worker.put("file-sink", {"connector.class": FILE_SINK, "file": str(self.copy), "topics": "lines"})

    def write(self):
        with open(self.source, "a") as file:
            file.writelines(f"{number}\n" for number in range(self.written, self.written + CHANGES))
        self.written += CHANGES

    def check(self):
        wanted = [str(number) for number in range(self.written)]
        assert self.topic.read(self.written) == wanted
        wait_until(lambda: wanted[-1] in self.copy.read_text().splitlines(), "the file is not copied", timeout=120)
        assert list(dict.fromkeys(self.copy.read_text().splitlines())) == wanted  # each line's first time


def change_of(event):
    """The number of the change that made this event; None for a deletion."""
    row = json.loads(event)["payload"]["after"]
    return row and row["change"]


class Tables:
    """Orders that are added, changed and deleted. Each change has a number."""

    def __init__(self, postgres, bootstrap):
        self.postgres, self.written = postgres, 0
        for table in ("orders", "copies"):
            postgres.run(f"create table {table} (id int primary key, change int not null, item text)")
        self.topic = Committed(bootstrap, "shop.public.orders", change_of)

    def connect(self, worker):
        json_converters = {"key.converter": JSON, "value.converter": JSON}
        worker.put("orders", {
            "connector.class": DEBEZIUM, "plugin.name": "pgoutput", "database.hostname": "127.0.0.1",
            "database.port": str(self.postgres.port), "database.user": self.postgres.user, "database.password": "",
            "database.dbname": "postgres", "topic.prefix": "shop", "table.include.list": "public.orders",
            "publication.autocreate.mode": "filtered", "exactly.once.support": "required", **json_converters})
        worker.put("copies", {
            "connector.class": "TableSink", "topics": "shop.public.orders", "table": "copies",
            "url": f"jdbc:postgresql://127.0.0.1:{self.postgres.port}/postgres?user={self.postgres.user}",
            "transforms": "row", "transforms.row.type": "io.debezium.transforms.ExtractNewRecordState",
            "transforms.row.delete.tombstone.handling.mode": "tombstone", **json_converters})

    def write(self):
        first = self.written + 1
        statements = []
        for change in range(first, first + CHANGES):
            order = change % 100
            if change % 7 == 0:
                statements.append(f"delete from orders where id = {order};")
            else:
                statements.append(f"insert into orders values ({order}, {change}, 'item {change}') on conflict (id) "
                                  f"do update set change = excluded.change, item = excluded.item;")
        self.postgres.run("\n".join(statements))
        self.written += CHANGES

    def check(self):
        wanted = [change for change in range(1, self.written + 1) if change % 7 != 0]
        while wanted[-1] not in self.topic.values[-3:]:  # a deletion and its tombstone may follow
            self.topic.read(len(self.topic.values) + 1)
        assert [change for change in self.topic.values if change is not None] == wanted

        def rows(table):
            return self.postgres.run(f"select * from {table} order by id")

        wait_until(lambda: rows("copies") == rows("orders"), "the table is not copied", timeout=120)


def pump(folder, servers, bootstrap, pipelines, rounds, replicas=1):
    """Each round ends a server and the worker, or one of them, in the middle of the work."""
    services = folder / "META-INF/services"
    services.mkdir(parents=True)
    (services / "org.apache.kafka.connect.sink.SinkConnector").write_text("TableSink\n")
    nodes.compile_java("clients/java/TableSink.java", folder)
    with Worker(folder, bootstrap, replicas, classes=folder) as worker:
        for pipeline in pipelines:
            pipeline.connect(worker)
        for kill in range(rounds):
            for _ in range(10):
                for pipeline in pipelines:
                    pipeline.topic.read(pipeline.written - CHANGES)
                    pipeline.write()
            server = servers[kill % len(servers)]
            if kill % 3 != 1:
                server.kill()
            if kill % 3 != 2:
                worker.kill()
                worker.start()
            if kill % 3 != 1:
                server.start()
        for pipeline in pipelines:
            pipeline.check()


SHORT_SESSIONS = {"group.min.session.timeout.ms": "1000"}


@pytest.fixture
def postgres():
    if programs() is None:
        pytest.skip("PostgreSQL is not installed")
    with Postgres() as started:
        yield started


def copy_files_and_tables(folder, postgres, servers, bootstrap, rounds, replicas=1):
    for topic in ("lines", "shop.public.orders"):
        create_topic(bootstrap, topic, replicas=replicas)
    pump(folder, servers, bootstrap, [Files(folder, bootstrap), Tables(postgres, bootstrap)], rounds, replicas)


@pytest.mark.long
def test_files_and_tables_are_copied(kafka_libs, tmp_path, postgres):
    with nodes.Kraftlab(tmp_path / "kraftlab", SHORT_SESSIONS) as node:
        copy_files_and_tables(tmp_path, postgres, [node], node.bootstrap, rounds=1)


@pytest.mark.timeout(900)
@pytest.mark.long
def test_files_and_tables_are_copied_by_a_cluster(kafka_libs, tmp_path, postgres):
    replicated = {"transaction.state.log.replication.factor": "3", "transaction.state.log.min.isr": "2",
                  "min.insync.replicas": "2", **SHORT_SESSIONS}
    with Cluster(tmp_path, {i: combined(nodes.Kraftlab) for i in (1, 2, 3)}, properties=replicated) as cluster:
        copy_files_and_tables(tmp_path, postgres, cluster.brokers, cluster.bootstrap, rounds=6, replicas=3)
