"""Three nodes with TLS, SASL and an authorizer on every listener, of which the active controller dies."""

import pytest
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AclBinding, AdminClient, NewTopic

from support import nodes, own_tools
from support.clusters import Cluster, combined, wait_until
from support.security import AUTHORIZER, PASSWORDS, SCRAM, SCRAM_USERS, Keys, jaas_properties
from support.traffic import QUIET


def secured_cluster(folder, keys, kinds):
    """The nodes log in to each other as boris, with SCRAM and PLAIN, and do so again every few seconds."""
    login = f'username=boris password="{PASSWORDS["boris"]}"'
    properties = keys.properties() | jaas_properties("PLAINTEXT", login) | jaas_properties("CONTROLLER", login)
    properties |= {
        "listener.security.protocol.map": "PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL",
        "inter.broker.listener.name": "PLAINTEXT",
        "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
        "sasl.mechanism.controller.protocol": "PLAIN",
        "listener.name.controller.ssl.client.auth": "required",
        "connections.max.reauth.ms": "3000",
        "min.insync.replicas": "2",
        "authorizer.class.name": AUTHORIZER,
        "super.users": "User:boris",
    }
    cluster = Cluster(folder, {i: combined(kind) for i, kind in enumerate(kinds, 1)}, properties=properties)
    for node in cluster.nodes.values():
        node.format_options += SCRAM_USERS
    return cluster


def client(cluster, keys, user):
    options = {"bootstrap.servers": cluster.bootstrap, "security.protocol": "SASL_SSL", **QUIET}
    options |= {"ssl.ca.location": keys / "ca.pem", "sasl.mechanism": "SCRAM-SHA-256"}
    return options | {"sasl.username": user, "sasl.password": PASSWORDS[user]}


def as_boris(keys, node, tool, *arguments):
    file = keys.folder / "boris.properties"
    file.write_text(
        f"security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location={keys / 'ca.pem'}\n"
        f'sasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config={SCRAM} username=boris password="{PASSWORDS["boris"]}";\n'
    )
    return own_tools.check(tool, "--bootstrap-server", node.bootstrap, "--command-config", file, *arguments)


def active_controller(keys, node):
    status = as_boris(keys, node, "kafka-metadata-quorum", "describe", "--status")
    return int(status.split("LeaderId:")[1].split()[0])


def allow_anna(admin, operation, topic):
    binding = AclBinding("TOPIC", topic, "LITERAL", "User:anna", "*", operation, "ALLOW")
    admin.create_acls([binding])[binding].result(60)


def errors_of_writing(options, topic, values, first=0):
    """Each value goes to the next of the three partitions."""
    producer, errors = Producer(options), set()
    for number, value in enumerate(values, first):
        producer.produce(topic, value, partition=number % 3, on_delivery=lambda e, _: errors.add(e and e.code()))
    assert producer.flush(120) == 0
    return errors - {None}


def is_denied_on_each_partition(options, topic):
    """With a producer for each: after one denial, librdkafka fails the topic's other records by itself."""
    errors = [errors_of_writing(options, topic, [b"one"], partition) for partition in range(3)]
    return errors == [{KafkaError.TOPIC_AUTHORIZATION_FAILED}] * 3


@pytest.mark.parametrize(
    "third", [nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)], ids=lambda kind: kind.name
)
def test_nothing_is_lost_and_acls_hold_when_the_controller_dies(tmp_path, third):
    keys = Keys(tmp_path)
    with secured_cluster(tmp_path, keys, [nodes.Kraftlab, third, nodes.Kraftlab]) as cluster:
        admin, anna = AdminClient(client(cluster, keys, "boris")), client(cluster, keys, "anna")
        for name in ("orders", "salaries"):
            topic = NewTopic(name, 3, replica_assignment=[[1, 2, 3], [2, 3, 1], [3, 1, 2]])
            admin.create_topics([topic])[name].result(60)
        for operation in ("WRITE", "READ"):
            allow_anna(admin, operation, "orders")
        allow_anna(admin, "DESCRIBE", "salaries")
        for node in cluster.nodes.values():
            wait_until(lambda node=node: "salaries" in as_boris(keys, node, "kafka-acls", "--list"), "it has the ACLs")

        sent = [f"{number:5000}".encode() for number in range(600)]
        assert not errors_of_writing(anna | {"enable.idempotence": True}, "orders", sent[:300])
        assert is_denied_on_each_partition(anna, "salaries")

        victim = active_controller(keys, cluster[1])  # like every node, it leads a partition
        cluster[victim].kill()
        survivors = [node for node in cluster.nodes.values() if node.process]
        assert not errors_of_writing(anna | {"enable.idempotence": True}, "orders", sent[300:])
        assert is_denied_on_each_partition(anna, "salaries")
        assert active_controller(keys, survivors[0]) != victim
        allow_anna(admin, "WRITE", "salaries")
        wait_until(lambda: not errors_of_writing(anna, "salaries", sent[:3]), "the new controller's ACL applies")

        consumer = Consumer(anna | {"group.id": "readers", "enable.auto.commit": False})
        consumer.assign([TopicPartition("orders", partition, 0) for partition in range(3)])
        read = []

        def has_read_all():  # she has no right on the group, which is reported as an error in between
            read.extend(message.value() for message in consumer.consume(len(sent), 0.2) if not message.error())
            return len(read) >= len(sent)

        wait_until(has_read_all, "all records are read")
        consumer.close()
        assert sorted(read) == sorted(sent)
        assert not any("Failed authentication" in node.log_text() for node in survivors)
