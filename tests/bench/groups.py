"""A consumer group (KIP-848) of 1,000 members that join, leave and die: how long it takes until everybody has
its share again, and what it costs the coordinator. The members are those of members.cc."""
import json
import subprocess
from pathlib import Path

from transactions import started

SESSION_MS = 6_000
HEARTBEAT_MS = 1_000


def measures(bench, kind):
    try:
        import confluent_kafka  # noqa: F401
    except ImportError as missing:
        print(f"SKIPPED: groups: {missing} (tests/clients/requirements.txt)", flush=True)
        return {}
    bootstrap = started(bench, kind, **{
        "group.consumer.session.timeout.ms": SESSION_MS, "group.consumer.min.session.timeout.ms": SESSION_MS,
        "group.consumer.heartbeat.interval.ms": HEARTBEAT_MS,
        "group.consumer.min.heartbeat.interval.ms": HEARTBEAT_MS})
    members = bench.sizes["members"]
    bench.load("create", topic="read", topics=1, partitions=2 * members)
    coordinator_is_there(bootstrap)

    def run(group, count):
        command = [Path(bench.options.programs) / "bench-members"]
        for name, value in {"port": bench.server.port, "pid": bench.server.pid, "group": group, "topic": "read-0",
                            "partitions": 2 * members, "members": count, "session-ms": SESSION_MS}.items():
            command += [f"--{name}", str(value)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=600)
        if done.returncode != 0:
            raise RuntimeError(f"{bench.server.name}: {done.stderr}\n{bench.server.last_words()}")
        return json.loads(done.stdout)

    run("warm", max(members // 10, 10))  # a JVM compiles
    bench.settle()
    found = run("measured", members)
    bench.server.remove()
    return {f"members.{name}": found[name] for name in ("join_s", "change_s", "death_s", "cpu_s")}


def coordinator_is_there(bootstrap):
    """The first question makes __consumer_offsets."""
    from confluent_kafka import Consumer, KafkaException, TopicPartition
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "first", "log_level": 0})
    for left in reversed(range(20)):
        try:
            consumer.committed([TopicPartition("honest", 0)], 5)
            break
        except KafkaException:
            if left == 0:
                raise
    consumer.close()
