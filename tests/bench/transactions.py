"""Transactions, compacted topics and Kafka Streams: what they cost a broker.

The clients are those of the tests: librdkafka from Python, and the word count of tests/clients/java. Without
them a measure is left out, aloud.
"""
import contextlib
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from statistics import median, quantiles

sys.path.append(str(Path(__file__).resolve().parents[1]))
from support import nodes  # noqa: E402

MEGABYTE = 1_000_000
VALUE = b"x" * 1000
KEYS = 10_000


def measures(bench, kind):
    try:
        import confluent_kafka  # noqa: F401
    except ImportError as missing:
        print(f"SKIPPED: transactions: {missing} (tests/clients/requirements.txt)", flush=True)
        return {}
    return {**small_transactions(bench, kind), **cleaning(bench, kind), **streams(bench, kind)}


def started(bench, kind, **properties):
    """A server with some properties more; returns its address."""
    server = bench.server = bench.make(kind)
    with open(server.properties, "a") as file:
        file.writelines(f"{name.replace('_', '.')}={value}\n" for name, value in properties.items())
    server.format()
    bench.first_ack(server.start, "honest", create=1)
    return f"127.0.0.1:{server.port}"


def producer_of(bootstrap, **options):
    from confluent_kafka import Producer
    return Producer({"bootstrap.servers": bootstrap, "linger.ms": 0, "log_level": 0,
                     **{name.replace("_", "."): value for name, value in options.items()}})


def write(bootstrap, topic, records):
    """Keys and values, to the first partition."""
    producer = producer_of(bootstrap, linger_ms=5)
    for key, value in records:
        while True:
            try:
                producer.produce(topic, value, key=key, partition=0)
                break
            except BufferError:  # as much waits as may
                producer.poll(0.1)
        producer.poll(0)
    assert producer.flush(120) == 0


def small_transactions(bench, kind):
    """One record in each transaction, one transaction after the other."""
    bootstrap = started(bench, kind)
    producer = producer_of(bootstrap, transactional_id="bench")
    producer.init_transactions(60)

    def run(count):
        """Milliseconds of each."""
        took = []
        for _ in range(count):
            begun = time.perf_counter()
            producer.begin_transaction()
            producer.produce("honest", VALUE[:100])
            producer.commit_transaction(60)
            took.append((time.perf_counter() - begun) * 1e3)
        return took

    count = bench.sizes["transactions"]
    run(count // 4)
    before = bench.usage()["cpu_s"]
    took = run(count)
    spent = bench.usage()["cpu_s"] - before
    bench.server.remove()
    return {"transaction.cpu_us": spent / count * 1e6, "transaction.p50_ms": median(took),
            "transaction.p99_ms": quantiles(took, n=100)[98]}


def cleaning(bench, kind):
    """A compacted topic is filled, then its cleaning is allowed. Then smaller ones are cleaned beside a client
    that writes one record at a time. The client also runs alone before and after each: the difference between
    these two is the machine's own."""
    bootstrap = started(bench, kind, log_cleaner_backoff_ms=50)
    fill_table(bootstrap, "table", bench.sizes["cleaned"])
    bench.settle()
    begun, spent = time.monotonic(), bench.usage()["cpu_s"]
    clean(bench, bootstrap, "table", lambda: time.sleep(0.005))
    seconds, spent = time.monotonic() - begun, bench.usage()["cpu_s"] - spent

    def write_one_by_one(took_ns, requests=1000):
        took_ns += bench.load("produce", pid=bench.server.pid, topic="honest", records=1, size=100, in_flight=1,
                              amount=requests, warmup=50, each=1)["each_ns"]

    tables = [f"table-{number}" for number in range(20)]
    table_bytes = bench.sizes["cleaned"] / 10
    for table in tables:
        fill_table(bootstrap, table, table_bytes)
    os.sync()  # the kernel would write these records to disk during the measurement
    bench.settle()
    took_ns = {"before": [], "beside": [], "after": []}
    seconds_beside = 0
    with processors_awake():
        write_one_by_one([], 25_000)  # a JVM compiles this path first
        for table in tables:
            for _ in range(8):
                write_one_by_one(took_ns["before"])
            begun = time.monotonic()
            clean(bench, bootstrap, table, lambda: write_one_by_one(took_ns["beside"]))
            seconds_beside += time.monotonic() - begun
            for _ in range(8):
                write_one_by_one(took_ns["after"])
    seconds_paced = clean_beside_paced_producer(bench, bootstrap, table_bytes)
    bench.server.remove()
    found = {"cleaning.paced_mb_s": table_bytes / MEGABYTE / seconds_paced,
             "cleaning.mb_s": bench.sizes["cleaned"] / MEGABYTE / seconds,
             "cleaning.cpu_s_per_gb": spent / bench.sizes["cleaned"] * 1e9,
             "cleaning.beside_mb_s": len(tables) * table_bytes / MEGABYTE / seconds_beside}
    for when, took in took_ns.items():
        thousandths = quantiles(took, n=1000)
        found[f"cleaning.{when}_p99_us"] = thousandths[989] / 1e3
        found[f"cleaning.{when}_p999_us"] = thousandths[998] / 1e3
    return found


def clean_beside_paced_producer(bench, bootstrap, size):
    """The seconds that one cleaning takes while a producer sends 200 records a second."""
    fill_table(bootstrap, "table-paced", size)
    os.sync()
    producer = producer_of(bootstrap)

    def send():
        producer.produce("honest", VALUE[:100])
        assert producer.flush(60) == 0
        time.sleep(0.005)

    send()
    begun = time.monotonic()
    clean(bench, bootstrap, "table-paced", send)
    return time.monotonic() - begun


def fill_table(bootstrap, table, size):
    """A compacted topic of `size` bytes that may not be cleaned yet."""
    from support.traffic import create_topic
    create_topic(bootstrap, table, cleanup_policy="compact", segment_bytes=1 << 24, min_cleanable_dirty_ratio=0.01,
                 min_compaction_lag_ms=1 << 40)
    write(bootstrap, table, ((str(number % KEYS), VALUE) for number in range(int(size / len(VALUE)))))


def clean(bench, bootstrap, table, meanwhile):
    """Allows the topic's first cleaning, and calls `meanwhile` again and again until it is done."""
    from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource
    lag = ConfigEntry("min.compaction.lag.ms", "0", incremental_operation=AlterConfigOpType.SET)
    topic = ConfigResource(ConfigResource.Type.TOPIC, table, incremental_configs=[lag])
    admin = AdminClient({"bootstrap.servers": bootstrap, "log_level": 0})  # outlives its future
    admin.incremental_alter_configs([topic])[topic].result(30)
    checkpoint = bench.server.folder / "data/cleaner-offset-checkpoint"
    deadline = time.monotonic() + 120
    while not (checkpoint.exists() and re.search(rf"^{table} 0 [1-9]", checkpoint.read_text(), re.MULTILINE)):
        meanwhile()
        if time.monotonic() > deadline:
            raise RuntimeError(f"{bench.server.name} does not clean\n{bench.server.last_words()}")


@contextlib.contextmanager
def processors_awake():
    """An endless loop at idle priority for each processor. A virtual processor that sleeps may need a millisecond
    to wake up, and that would hide what the broker does to a p99."""
    spin = ("import os, sys; os.sched_setaffinity(0, {int(sys.argv[1])}); parent = os.getppid()\n"
            "os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))\n"
            "while os.getppid() == parent: pass")
    loops = [subprocess.Popen([sys.executable, "-c", spin, str(cpu)]) for cpu in os.sched_getaffinity(0)]
    try:
        yield
    finally:
        for loop in loops:
            loop.kill()
            loop.wait()


def streams(bench, kind):
    """The word count of the tests, with exactly_once_v2: from its first committed count to the last one."""
    from confluent_kafka import Consumer, TopicPartition
    from support.traffic import create_topic
    if nodes.libs() is None or not list(nodes.libs().glob("kafka-streams-*.jar")):
        print("SKIPPED: streams: its jars are not there (tests/conformance/pom.xml)", flush=True)
        return {}
    bootstrap = started(bench, kind)
    words = bench.sizes["words"]
    for topic in ("lines", "counts"):
        create_topic(bootstrap, topic)
    lines = (" ".join(f"word{(first + i) % 997}" for i in range(10)) for first in range(0, words, 10))
    write(bootstrap, "lines", ((None, line) for line in lines))
    classes = bench.server.folder / "classes"
    nodes.compile_java("clients/java/WordCount.java", classes)
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "bench", "isolation.level": "read_committed"})
    consumer.assign([TopicPartition("counts", 0, 0)])

    def read(count):
        while count > 0:
            messages = consumer.consume(min(count, 1000), 60)
            if not messages:
                raise RuntimeError(f"{bench.server.name}: the word count stands still\n{bench.server.last_words()}")
            count -= sum(message.error() is None for message in messages)

    command = nodes.java("WordCount", bootstrap, f"state.dir={classes}/state", classes=classes)
    with open(bench.server.folder / "streams.log", "wb") as log, \
            subprocess.Popen(command, stdout=log, stderr=log) as counting:
        try:
            read(words // 4)
            begun, before = time.monotonic(), bench.usage()["cpu_s"]
            read(words - words // 4)
            seconds, spent = time.monotonic() - begun, bench.usage()["cpu_s"] - before
        finally:
            counting.kill()
    consumer.close()
    bench.server.remove()
    counted = words - words // 4
    return {"streams.words_s": counted / seconds, "streams.cpu_us": spent / counted * 1e6}
