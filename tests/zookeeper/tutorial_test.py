"""Tutorials of ZooKeeper's time, typed as they are, on a machine whose ports and /tmp are unused."""

import re

from support import nodes
from support.zookeeper import shell_on_a_new_machine

STARTED = "until grep -qs 'Kafka Server started' {}; do sleep 0.05; done"


def typed(*commands):
    """All that they print. Each must succeed."""
    ended = nodes.run([*shell_on_a_new_machine(), "-ec", "\n".join(("exec 2>&1", *commands))])
    assert ended.returncode == 0, ended.stdout + ended.stderr
    return ended.stdout


def test_a_first_topic():
    printed = typed(
        "cd /tmp",
        "kafka/bin/zookeeper-server-start.sh config/zookeeper.properties >zookeeper.log & zookeeper=$!",
        "kafka/bin/kafka-server-start.sh config/server.properties >broker.log & broker=$!",
        STARTED.format("broker.log"),
        "cd kafka",
        "sh bin/kafka-topics.sh --create --bootstrap-server localhost:9092 --topic cities --partitions 1"
        " --replication-factor 1",
        "bin/kafka-topics.sh --describe --zookeeper localhost:2181 --topic cities",
        "echo Paris | bin/kafka-console-producer.sh --broker-list localhost:9092 --topic cities",
        "echo Dhaka | bin/kafka-console-producer.sh --bootstrap-server localhost:9092 --topic cities",
        "bin/kafka-console-producer.sh --bootstrap-server localhost:9092 --topic cities --from-begining || echo failed",
        "bin/kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic cities --from-beginning"
        " --max-messages 2",
        "ls /tmp/kafka-logs/cities-0/*.log",
        "bin/kafka-server-stop.sh; wait $broker; bin/zookeeper-server-stop.sh; wait $zookeeper",
    )
    assert "Created topic cities." in printed
    assert re.search(r"Topic: cities\tPartition: 0\tLeader: 0\tReplicas: 0\tIsr: 0", printed), printed
    assert re.search(r"kafka-console-consumer\.sh.*failed\n", printed, re.DOTALL), printed
    assert "Paris\nDhaka\n" in printed
    assert "/tmp/kafka-logs/cities-0/00000000000000000000.log" in printed


def test_three_brokers_from_copies_of_the_file():
    copies = [
        f"(cat config/server.properties; echo broker.id={n}; echo listeners=PLAINTEXT://:909{n + 2};"
        f" echo log.dirs=/tmp/kafka-logs-{n}) >/tmp/server-{n}.properties"
        for n in (1, 2)
    ]
    printed = typed(
        *copies,
        "bin/zookeeper-server-start.sh -daemon config/zookeeper.properties",
        "bin/kafka-server-start.sh config/server.properties >/tmp/0.log &",
        *(f"bin/kafka-server-start.sh /tmp/server-{n}.properties >/tmp/{n}.log &" for n in (1, 2)),
        *(STARTED.format(f"/tmp/{n}.log") for n in (0, 1, 2)),
        "bin/kafka-topics.sh --create --zookeeper localhost:2181 --replication-factor 3 --partitions 1 --topic t",
        "echo one | bin/kafka-console-producer.sh --broker-list localhost:9093 --topic t",
        "kill -9 %2",
        "bin/kafka-console-consumer.sh --bootstrap-server localhost:9094 --topic t --partition 0 --offset 0"
        " --max-messages 1",
    )
    assert "Created topic t." in printed and "\none\n" in printed.replace(">", "\n")


def test_the_same_file_is_its_own_controller_once_it_is_formatted():
    printed = typed(
        "bin/zookeeper-server-start.sh -daemon config/zookeeper.properties",
        "bin/kafka-storage.sh format --standalone -t 5L6g3nShT-eMCtK--X86sw -c config/server.properties",
        "bin/kafka-server-start.sh -daemon config/server.properties",
        STARTED.format("logs/kafkaServer.out"),
        "cat logs/kafkaServer.out",
    )
    assert "[ControllerServer id=1] Leading the metadata quorum" in printed
    assert "ZooKeeper" not in printed and "WARN" not in printed


def test_without_zookeeper_and_without_formatting_both_ways_are_named():
    printed = typed("! bin/kafka-server-start.sh config/server.properties")
    assert "bin/zookeeper-server-start.sh config/zookeeper.properties" in printed
    assert "kafka-storage.sh format" in printed
