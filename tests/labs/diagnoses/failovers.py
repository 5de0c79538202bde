"""What a change of leader does to records."""

import time

from confluent_kafka import Producer

from labs.diagnoses.scenario import Scenarios, Steps, info, problem
from labs.diagnoses.scene import Scene, three_brokers
from labs.two_clients import TOPIC
from support.clusters import wait_until

scenarios = Scenarios()


def send_five_orders(producer: Producer) -> None:
    for number in range(5):
        producer.produce(TOPIC, b"order %d" % number)


def kill_the_leader(s: Scene) -> None:
    """A broker buffers its recording, so a kill right after a request would also lose that request."""
    wait_until(lambda: any(b"order 4" in part.read_bytes() for part in s.live.glob("1-*")), "node 1 has recorded them")
    s.cluster("kill 1")


@scenarios.add(
    "librdkafka",
    setup=three_brokers,
    lost=[problem("acknowledged-then-lost", "at least 5 acknowledged records", topic=TOPIC)],
    rejected=[problem("not-enough-replicas", "1 in-sync replica, and `acks=all` needs `min.insync.replicas=2`")],
    healed=[],
)
def lost_leader(s: Scene) -> Steps:
    s.tool(f"kafka-topics.sh --create --topic {TOPIC} --replica-assignment 1:2 --config min.insync.replicas=2")
    with s.producer(acks=1) as producer:
        s.send(producer, [None])
        s.cluster("cut 1 2")
        send_five_orders(producer)
        assert producer.flush(60) == 0
        kill_the_leader(s)
    yield "lost"
    s.write(acks="all", retries=0)
    yield "rejected"
    assert "not-enough-replicas" in s.lab("diagnose").stdout
    s.cluster("heal")
    s.cluster("restart 1")
    yield "healed"


@scenarios.add("librdkafka", setup=three_brokers, repeated=[problem("retry-duplicate", "5 records", topic=TOPIC)])
def retry_at_the_next_leader(s: Scene) -> Steps:
    s.tool(f"kafka-topics.sh --create --topic {TOPIC} --replica-assignment 1:2:3")
    with s.producer(acks="all", linger_ms=100) as producer:
        s.send(producer, [None])
        s.cluster("cut 1 3")
        send_five_orders(producer)
        logs = list(s.folder.glob(f"**/{TOPIC}-0/*.log"))
        wait_until(lambda: sum(b"order 4" in log.read_bytes() for log in logs) == 2, "node 2 has the records")
        kill_the_leader(s)
        assert producer.flush(60) == 0
    yield "repeated"


@scenarios.add(
    "librdkafka",
    setup=three_brokers,
    killed=[info("possible-loss", "acks=0", topic=TOPIC)],
    back=[problem("log-truncated", topic=TOPIC)],
)
def loss_without_acknowledgments(s: Scene) -> Steps:
    s.tool(f"kafka-topics.sh --create --topic {TOPIC} --replica-assignment 1:2")
    with s.producer(acks=0) as producer:
        s.send(producer, [None])
        s.cluster("cut 1 2")
        send_five_orders(producer)
        assert producer.flush(60) == 0
        kill_the_leader(s)
    yield "killed"
    s.cluster("heal")
    s.cluster("restart 1")
    yield "back"


BEHIND = problem("persistent-error", "`__consumer_offsets`, and its follower, node", "is behind")


@scenarios.add("librdkafka", setup=three_brokers, cut=[BEHIND])
def commits_that_wait_for_a_follower(s: Scene) -> Steps:
    s.tool(f"kafka-topics.sh --create --topic {TOPIC} --replica-assignment 1")
    s.write()
    with s.consumer(enable_auto_commit=True, auto_commit_interval_ms=1000) as consumer:
        s.read(consumer, 1)
        for pair in ("1 2", "1 3", "2 3"):
            s.cluster(f"cut {pair}")
        s.write()
        s.read(consumer, 1)
        time.sleep(11)  # after which a consumer that sends no commit would get `stuck-consumer`
        yield "cut"
        s.cluster("heal")


@scenarios.add(
    "librdkafka",
    setup=three_brokers,
    stopped=[problem("persistent-error", "partition 1, which is stored on node 2", error="LEADER_NOT_AVAILABLE")],
    started=[],
)
def partition_without_a_leader(s: Scene) -> Steps:
    s.tool(f"kafka-topics.sh --create --topic {TOPIC} --replica-assignment 1,2,3")
    s.cluster("stop 2")
    with s.producer() as producer:
        producer.produce(TOPIC, b"x", partition=1)
        yield "stopped"
        s.cluster("restart 2")
        assert producer.flush(60) == 0
    yield "started"


@scenarios.add("librdkafka", setup=three_brokers, ended=[])
def safe_round_of_the_two_broker_exercise(s: Scene) -> Steps:
    """The write times out at node 1 and succeeds at node 2."""
    s.tool(f"kafka-topics.sh --create --topic {TOPIC} --replica-assignment 1:2 --config min.insync.replicas=1")
    with s.producer(enable_idempotence=True, request_timeout_ms=1000) as producer:
        s.send(producer, [None])
        s.cluster("cut 1 2")
        send_five_orders(producer)
        wait_until(lambda: "REQUEST_TIMED_OUT" in s.summaries(), "a timeout", interval=0.5)
        kill_the_leader(s)
        s.cluster("heal")
        assert producer.flush(60) == 0
    s.cluster("restart 1")
    yield "ended"
