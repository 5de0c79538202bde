"""Signals that end a broker or a console tool: nothing is left half done. SIGHUP comes when a terminal
is closed or an ssh session is lost."""

import array
import contextlib
import fcntl
import os
import pty
import signal
import subprocess
import termios

import pytest
from confluent_kafka import ConsumerGroupTopicPartitions, TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec
from support import nodes
from support.clusters import wait_until
from support.traffic import QUIET, create_topic

ENDINGS = [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with nodes.Kraftlab(tmp_path_factory.mktemp("node")) as started:
        yield started


@pytest.fixture(scope="module")
def admin(node):
    return AdminClient({"bootstrap.servers": node.bootstrap, **QUIET})


def console(node, tool, topic, *arguments, **options):
    command = [nodes.dist() / f"bin/kafka-console-{tool}.sh", "--bootstrap-server", node.bootstrap, "--topic", topic]
    return subprocess.Popen([*command, *arguments], **options)


def produce(node, topic, lines):
    with console(node, "producer", topic, stdin=subprocess.PIPE) as producer:
        producer.communicate(lines)
    assert producer.returncode == 0


def end_offsets(admin, topic, partitions):
    asked = {TopicPartition(topic, p): OffsetSpec.latest() for p in range(partitions)}
    return {at.partition: future.result(30).offset for at, future in admin.list_offsets(asked).items()}


def committed(admin, group):
    found = admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)])[group].result(30)
    return {at.partition: at.offset for at in found.topic_partitions}


def members(admin, group):
    return len(admin.describe_consumer_groups([group])[group].result(30).members)


@contextlib.contextmanager
def inherited(number, action):
    before = signal.signal(number, action)
    try:
        yield
    finally:
        signal.signal(number, before)


def test_a_lost_terminal_stops_the_broker_cleanly_and_one_of_nohup_goes_on(tmp_path):
    broker = nodes.Kraftlab(tmp_path / "heard")
    broker.start()
    assert broker.end(signal.SIGHUP, 10) == 0
    assert (broker.data / ".kafka_cleanshutdown").exists()
    assert "due to signal SIGHUP" in broker.log_text()
    broker = nodes.Kraftlab(tmp_path / "ignored")
    with inherited(signal.SIGHUP, signal.SIG_IGN):  # as from nohup
        broker.start()
    broker.process.send_signal(signal.SIGHUP)
    create_topic(broker.bootstrap, "after")
    assert broker.stop() == 0
    assert "SIGHUP" not in broker.log_text()


def test_a_broker_that_is_still_starting_heeds_a_signal(tmp_path):
    """Also as the first process of a container, for which no signal has a default."""
    properties = tmp_path / "server.properties"
    os.mkfifo(properties)  # whoever reads it waits
    process = subprocess.Popen([nodes.dist() / "bin/kafka-server-start.sh", properties])
    with open(properties, "wb"):  # opened once the broker has opened it, too
        process.terminate()
        assert process.wait(10) == 128 + signal.SIGTERM


@pytest.mark.parametrize("sent", ENDINGS)
def test_a_producer_sends_what_it_has_read(node, admin, sent):
    topic = f"read-{sent}"
    create_topic(node.bootstrap, topic)
    producer = console(node, "producer", topic, stdin=subprocess.PIPE)
    os.write(producer.stdin.fileno(), b"one\ntwo\nhalf")
    unread = array.array("i", [1])
    wait_until(lambda: (fcntl.ioctl(producer.stdin, termios.FIONREAD, unread), unread[0] == 0)[1], "the lines are read", 20)
    producer.send_signal(sent)
    assert producer.wait(20) == 128 + sent
    assert end_offsets(admin, topic, 1) == {0: 2}


def test_a_consumer_whose_terminal_is_closed_leaves_its_group(node, admin):
    create_topic(node.bootstrap, "typed")
    produce(node, "typed", b"one\n")
    server, terminal = pty.openpty()

    def take_terminal():
        os.setsid()
        fcntl.ioctl(terminal, termios.TIOCSCTTY, 0)

    command = [nodes.dist() / "bin/kafka-console-consumer.sh", "--bootstrap-server", node.bootstrap, "--topic", "typed",
               "--group", "readers", "--from-beginning"]
    consumer = subprocess.Popen(command, stdin=terminal, stdout=terminal, stderr=terminal, preexec_fn=take_terminal)
    os.close(terminal)
    with open(server, "rb", closefd=False) as screen:  # a terminal passes a line and its end on separately
        assert screen.read(5) == b"one\r\n"
    assert members(admin, "readers") == 1
    os.close(server)
    assert consumer.wait(20) in (0, 128 + signal.SIGHUP)  # 0: it saw first that nobody takes its output
    assert members(admin, "readers") == 0
    assert committed(admin, "readers") == {0: 1}


@pytest.mark.parametrize("ending", ["--max-messages", "--timeout-ms", "signal"])
def test_a_group_gets_an_offset_for_every_partition(node, admin, ending):
    """As Apache Kafka's console consumer leaves it: the lag is what was not read, everywhere."""
    topic, group = f"wide{ending}", f"group{ending}"
    create_topic(node.bootstrap, topic, partitions=4)
    produce(node, topic, b"".join(b"%d\n" % i for i in range(15)))  # one batch: into one partition
    options = {"--max-messages": ["--max-messages", "2"], "--timeout-ms": ["--timeout-ms", "6000"], "signal": []}[ending]
    reset = [] if ending == "--timeout-ms" else ["--from-beginning"]
    consumer = console(node, "consumer", topic, "--group", group, *reset, *options, stdout=subprocess.PIPE,
                       stderr=subprocess.DEVNULL)
    if ending == "signal":
        for _ in range(15):
            consumer.stdout.readline()
        consumer.send_signal(signal.SIGINT)
    consumer.communicate(timeout=30)
    ends, offsets = end_offsets(admin, topic, 4), committed(admin, group)
    assert set(offsets) == set(ends)
    lag = sum(ends[p] - offsets[p] for p in ends)
    assert lag == {"--max-messages": 13, "--timeout-ms": 0, "signal": 0}[ending]
