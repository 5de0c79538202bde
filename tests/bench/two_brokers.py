"""The longest waits of librdkafka's clients while one thing happens to two brokers and their separate controller.

README.md has the method.
"""

import argparse
import contextlib
import functools
import os
import signal
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

sys.path.append(str(Path(__file__).resolve().parents[1]))
from growth.cost import cpu_s

from support import clusters, nodes
from support.producers import RawProducer, error_codes

KINDS = {"ours": nodes.Kraftlab, "optimized": nodes.Optimized, "kafka": nodes.ApacheKafka}
ASSIGNMENTS = {"written": [[1, 2], [2, 1]], "idle": [[1, 2], [2, 1]], "__consumer_offsets": [[1, 2]]}
CONSUMERS = 60
PARTITIONS = 3000
PAUSE_S = 6

wait_until = functools.partial(clusters.wait_until, timeout=600, interval=0.2)


def settings(cluster):
    return {"bootstrap.servers": cluster.bootstrap, "log_level": 0}


@contextlib.contextmanager
def two_brokers(kind):
    parts = {1: clusters.broker(kind), 2: clusters.broker(kind), 3: clusters.controller(kind)}
    properties = {"offsets.topic.num.partitions": 1, "auto.leader.rebalance.enable": "false"}
    with tempfile.TemporaryDirectory() as folder, clusters.Cluster(folder, parts, properties=properties) as cluster:
        admin = AdminClient(settings(cluster))
        topics = [NewTopic(name, len(replicas), replica_assignment=replicas) for name, replicas in ASSIGNMENTS.items()]
        for created in admin.create_topics(topics).values():
            created.result()
        yield cluster


def write(cluster, partition, waits, over):
    producer, errors = Producer(settings(cluster)), []
    while not over.wait(0.1):
        began = time.monotonic()
        producer.produce("written", "x", partition=partition, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        if error := errors.pop():
            raise KafkaException(error)
        waits.append(time.monotonic() - began)


def commit(cluster, group, waits, over):
    own = {"group.id": group, "enable.auto.commit": False}
    with contextlib.closing(Consumer(settings(cluster) | own)) as consumer:
        consumer.subscribe(["idle"])
        while not consumer.assignment() and not over.is_set():
            consumer.poll(0.2)
        began = time.monotonic()
        while not over.is_set():
            try:
                consumer.commit(offsets=[TopicPartition("idle", 0, 0)], asynchronous=False)
            except KafkaException:  # the wait goes on
                consumer.poll(0.2)
                continue
            waits.append(time.monotonic() - began)
            consumer.poll(0.5)
            began = time.monotonic()


def longest_waits(cluster, event):
    """Of a write and of a commit, in seconds."""
    writes, commits, over = [[], []], [[] for _ in range(CONSUMERS)], threading.Event()

    def await_three_more():
        wanted = [(waits, len(waits) + 3) for waits in writes + commits]
        wait_until(
            lambda: any(client.done() for client in clients) or all(len(waits) >= count for waits, count in wanted),
            "every client makes progress",
        )

    with ThreadPoolExecutor(len(writes + commits)) as pool:
        clients = [pool.submit(write, cluster, n, waits, over) for n, waits in enumerate(writes)]
        clients += [pool.submit(commit, cluster, f"{event.__name__}{n}", one, over) for n, one in enumerate(commits)]
        try:
            await_three_more()
            for waits in writes + commits:
                waits.clear()
            event(cluster)
            await_three_more()
            longest = [max(max(waits, default=0) for waits in kind) for kind in (writes, commits)]
        finally:
            over.set()
    for client in clients:
        client.result()
    return longest


def ask(cluster, api, version, **fields):
    client = RawProducer(cluster[2])
    with contextlib.closing(client.wire):
        client.wire.socket.settimeout(600)
        return client.ask(api, version, **fields)


def partitions(cluster, *topics):
    described = ask(cluster, "Metadata", 9, Topics=[{"Name": topic} for topic in topics])
    return [partition for topic in described["Topics"] for partition in topic["Partitions"]]


def elect_preferred_leaders(cluster):
    def are_elected():
        named = [{"Topic": name, "Partitions": list(range(len(one)))} for name, one in ASSIGNMENTS.items()]
        ask(cluster, "ElectLeaders", 2, TopicPartitions=named, TimeoutMs=60_000)
        found = partitions(cluster, *ASSIGNMENTS)
        return all(one["LeaderId"] == one["ReplicaNodes"][0] and len(one["IsrNodes"]) == 2 for one in found)

    wait_until(are_elected, "the preferred leaders lead")


def await_large_logs(cluster, count):
    def logs(node):
        return sum(name.removeprefix("large-").isdigit() for name in os.listdir(node.data))

    wait_until(lambda: all(logs(node) == count for node in cluster.brokers), f"each broker has {count} logs")


def nothing(cluster):
    time.sleep(PAUSE_S)


def kill(cluster):
    cluster[1].kill()


def restart(cluster):
    cluster[1].start()
    elect_preferred_leaders(cluster)


def pause(cluster):
    cluster[1].process.send_signal(signal.SIGSTOP)
    time.sleep(PAUSE_S)
    cluster[1].process.send_signal(signal.SIGCONT)
    elect_preferred_leaders(cluster)


def reassignment(cluster):
    for replicas in ([2], [1, 2]):
        moves = [{"Name": name, "Partitions": [{"PartitionIndex": 0, "Replicas": replicas}]} for name in ASSIGNMENTS]
        assert not any(error_codes(ask(cluster, "AlterPartitionReassignments", 0, Topics=moves, TimeoutMs=60_000)))
        wait_until(
            lambda wanted=replicas: all(
                sorted(one["IsrNodes"]) == wanted
                for one in partitions(cluster, *ASSIGNMENTS)
                if not one["PartitionIndex"]
            ),
            "the replicas have moved",
        )
    elect_preferred_leaders(cluster)


def creation(cluster, count=PARTITIONS):
    topic = {"Name": "large", "NumPartitions": count, "ReplicationFactor": 2}
    assert not any(error_codes(ask(cluster, "CreateTopics", 7, Topics=[topic], timeoutMs=600_000)))
    await_large_logs(cluster, count)


def deletion(cluster):
    assert not any(error_codes(ask(cluster, "DeleteTopics", 5, TopicNames=["large"], TimeoutMs=60_000)))
    await_large_logs(cluster, 0)


def stop(cluster):
    cluster[1].stop(600)


def creation_cpu_s(count):
    """Of all nodes, until the last partition of each leader has replicated a record."""
    with two_brokers(nodes.Kraftlab) as cluster:
        before = sum(cpu_s(node.process.pid) for node in cluster.nodes.values())
        creation(cluster, count)
        producer, errors = Producer(settings(cluster)), []
        for partition in (count - 2, count - 1):
            producer.produce("large", "x", partition=partition, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        assert errors == [None, None], errors
        return sum(cpu_s(node.process.pid) for node in cluster.nodes.values()) - before


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", action="append", choices=[*KINDS, "growth"], help="repeatable; the default is all")
    chosen = parser.parse_args().only or [*KINDS, "growth"]
    if nodes.libs() is None:  # the jars also have the schemas of the requests
        parser.error("set KRAFTLAB_KAFKA_LIBS to the folder of Apache Kafka's jars")
    if "optimized" in chosen and not nodes.Optimized.tree().exists():
        parser.error("build the optimized broker with ./lab bench --smoke, or add --only ours")
    os.environ["KRAFTLAB_LOG_FILE"] = ""
    for kind in (kind for name, kind in KINDS.items() if name in chosen):
        with two_brokers(kind) as cluster:
            for event in (nothing, kill, restart, pause, reassignment, creation, deletion, stop):
                written, committed = longest_waits(cluster, event)
                print(
                    f"{kind.name:10}{event.__name__:13} write {written:6.2f} s, commit {committed:6.2f} s", flush=True
                )
    if "growth" in chosen:
        small, large = creation_cpu_s(800), creation_cpu_s(8000)
        print(f"CPU time to create 800 partitions: {small:.2f} s; 8,000: {large:.2f} s; ratio {large / small:.1f}")


if __name__ == "__main__":
    main()
