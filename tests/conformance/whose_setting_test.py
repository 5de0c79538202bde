"""Whose value counts when the controller and the brokers have different settings."""

import contextlib
import signal
import uuid

import pytest

pytest.importorskip("kafka.protocol.schemas", reason="needs kafka-python 3")

from kafka.protocol.sasl import SaslHandshakeRequest  # noqa: E402

from support import nodes, own_tools  # noqa: E402
from support.cluster_metadata import await_topic, metadata  # noqa: E402
from support.clusters import Cluster, broker, controller, wait_until  # noqa: E402
from support.schemas import ask  # noqa: E402
from support.wire import Wire  # noqa: E402

TOPIC, GROUP = 2, 32
NO_ID = uuid.UUID(int=0)
PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_anna="secret";'

# The settings of the controller (1), and of two brokers. Broker 3 sets almost nothing.
SETTINGS = {
    1: {
        "num.partitions": 3,
        "default.replication.factor": 1,
        "auto.create.topics.enable": "false",
        "delete.topic.enable": "false",
        "offsets.topic.num.partitions": 4,
        "min.insync.replicas": 2,
        "log.retention.ms": 111_000,
        "log.roll.hours": 2,
        "log.cleaner.max.compaction.lag.ms": 1_000,
        "group.consumer.min.session.timeout.ms": 10_000,
        "controller.quota.window.num": 10_000,
        "delegation.token.secret.key": "key",
        "delegation.token.max.lifetime.ms": 9_000_000,
        "delegation.token.expiry.time.ms": 3_000_000,
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found": "true",
    },
    2: {
        "num.partitions": 5,
        "default.replication.factor": 2,
        "offsets.topic.num.partitions": 2,
        "min.insync.replicas": 1,
        "log.retention.ms": 222_000,
        "group.consumer.max.session.timeout.ms": 90_000,
        "controller.quota.window.num": 1,
        "delegation.token.secret.key": "key",
        "delegation.token.max.lifetime.ms": 2_000_000,
        "delegation.token.expiry.time.ms": 1_000_000,
    },
    3: {},
}


def cluster_with(kind, folder, settings):
    made = Cluster(folder, {1: controller(kind), 2: broker(kind), 3: broker(kind)})
    for node_id, own in settings.items():
        del made[node_id].properties["default.replication.factor"]
        made[node_id].properties.update(own)
    return made


@pytest.fixture(scope="module")
def cluster(either_kind, tmp_path_factory):
    made = cluster_with(either_kind, tmp_path_factory.mktemp(either_kind.name), SETTINGS)
    [made.sasl_port] = nodes.free_ports(1)
    for name in "listeners", "advertised.listeners":
        made[2].properties[name] += f",SASL://127.0.0.1:{made.sasl_port}"
    made[2].properties["listener.security.protocol.map"] += ",SASL:SASL_PLAINTEXT"
    made[2].properties.update({"sasl.enabled.mechanisms": "PLAIN", "listener.name.sasl.plain.sasl.jaas.config": PLAIN})
    with made:
        wait_until(lambda: metadata(made.bootstrap).brokers == {2, 3}, "both brokers are unfenced")
        yield made


def request(node, api, version, **fields):
    with contextlib.closing(Wire(node)) as wire:
        return ask(wire, api, version, **fields)


def create(node, name, partitions=-1, configs=()):
    configs = [{"Name": key, "Value": value} for key, value in configs]
    topic = {"Name": name, "NumPartitions": partitions, "ReplicationFactor": -1, "Configs": configs}
    return request(node, "CreateTopics", 7, Topics=[topic], timeoutMs=60_000)


def shape(cluster, name):
    await_topic(cluster.bootstrap, name)
    partitions = metadata(cluster.bootstrap).topics[name].partitions
    return len(partitions), len(partitions[0].replicas)


def described(node, kind, name, key):
    resource = {"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": [key]}
    return request(node, "DescribeConfigs", 4, Resources=[resource])["Results"][0]["Configs"][0]["Value"]


def altered(node, kind, name, key, value):
    resource = {"ResourceType": kind, "ResourceName": name, "Configs": [{"Name": key, "Value": value}]}
    return request(node, "IncrementalAlterConfigs", 1, Resources=[resource])["Responses"][0]["ErrorCode"]


@pytest.mark.parametrize(("asked", "expected"), [(2, (5, 2)), (3, (3, 1))])
def test_a_topic_on_demand_follows_the_broker_and_else_the_controller(cluster, asked, expected):
    name = f"on-demand-{asked}"
    request(cluster[asked], "Metadata", 12, Topics=[{"Name": name, "TopicId": NO_ID}], AllowAutoTopicCreation=True)
    assert shape(cluster, name) == expected


def test_create_topics_follows_the_controller(cluster):
    create(cluster[2], "created")
    assert shape(cluster, "created") == (3, 1)


def test_an_internal_topic_follows_the_broker(cluster):
    request(cluster[2], "FindCoordinator", 3, Key="group")
    assert shape(cluster, "__consumer_offsets") == (2, 2)


def test_only_the_controller_forbids_deletions(cluster):
    create(cluster[2], "kept")
    response = request(cluster[2], "DeleteTopics", 6, Topics=[{"Name": "kept", "TopicId": NO_ID}], TimeoutMs=60_000)
    assert response["Responses"][0]["ErrorCode"] == 73  # TOPIC_DELETION_DISABLED


def test_each_node_shows_its_own_defaults_of_a_topic(cluster):
    configs = create(cluster[2], "defaults")["Topics"][0]["Configs"]
    assert [one["Value"] for one in configs if one["Name"] == "retention.ms"] == ["111000"]
    await_topic(cluster.bootstrap, "defaults")
    assert [described(cluster[i], TOPIC, "defaults", "retention.ms") for i in (2, 3)] == ["222000", "604800000"]


def test_create_topics_says_where_the_controller_found_each_value(cluster):
    configs = create(cluster[2], "sources", configs=[("segment.bytes", "2000000")])["Topics"][0]["Configs"]
    sources = {one["Name"]: one["ConfigSource"] for one in configs}
    of_topic, of_cluster, of_file, default = 1, 3, 4, 5
    expected = {
        "segment.bytes": of_topic,
        "min.insync.replicas": of_cluster,
        "segment.ms": of_file,
        "flush.ms": default,
    }
    assert {name: sources[name] for name in expected} == expected


def test_the_controllers_min_isr_becomes_the_clusters_default(cluster):
    create(cluster[2], "in-sync")
    await_topic(cluster.bootstrap, "in-sync")
    assert described(cluster[2], TOPIC, "in-sync", "min.insync.replicas") == "2"


def test_a_topics_settings_must_fit_the_controllers_defaults(cluster):
    response = create(cluster[2], "lagging", configs=[("min.compaction.lag.ms", "5000")])
    assert response["Topics"][0]["ErrorCode"] == 40  # INVALID_CONFIG


def test_a_groups_settings_must_fit_the_controllers_bounds(cluster):
    errors = [altered(cluster[2], GROUP, "group", "consumer.session.timeout.ms", ms) for ms in ("20000", "70000")]
    assert errors == [0, 40]


def test_the_controllers_window_measures_mutations(cluster):
    entity = [{"EntityType": "client-id", "EntityName": "scene"}]
    change = {"Entity": entity, "Ops": [{"Key": "controller_mutation_rate", "Value": 0.1}]}
    assert request(cluster[2], "AlterClientQuotas", 1, Entries=[change])["Entries"][0]["ErrorCode"] == 0
    assert create(cluster[2], "burst", partitions=10)["ThrottleTimeMs"] == 0  # with the broker's window, 99 s


def test_the_controller_sets_a_tokens_lifetime(cluster):
    with contextlib.closing(Wire(None, cluster.sasl_port)) as wire:
        wire.send(SaslHandshakeRequest(mechanism="PLAIN"), 1)
        wire.frame()
        assert ask(wire, "SaslAuthenticate", 2, AuthBytes=b"\0anna\0secret")["ErrorCode"] == 0
        owner = {"OwnerPrincipalType": None, "OwnerPrincipalName": None}
        token = ask(wire, "CreateDelegationToken", 3, **owner, MaxLifetimeMs=-1)
    lifetimes = [token[name] - token["IssueTimestampMs"] for name in ("ExpiryTimestampMs", "MaxTimestampMs")]
    assert lifetimes == [3_000_000, 9_000_000]


def test_the_node_that_decides_a_request_authorizes_it(cluster):
    create(cluster[2], "guarded")
    resource = {"ResourceType": TOPIC, "ResourceName": "guarded", "ResourcePatternType": 3}
    deny_all = {**resource, "Principal": "User:*", "Host": "*", "Operation": 2, "PermissionType": 2}
    assert request(cluster[2], "CreateAcls", 3, Creations=[deny_all])["Results"][0]["ErrorCode"] == 0
    wait_until(lambda: altered(cluster[2], TOPIC, "guarded", "retention.ms", "5") == 29, "the controller denies it")
    assert shape(cluster, "guarded") == (3, 1)  # the brokers have no authorizer


def test_the_controllers_settings_decide_failovers(either_kind, tmp_path):
    of_controller = {
        "broker.session.timeout.ms": 3_000,
        "unclean.leader.election.enable": "true",
        "unclean.leader.election.interval.ms": 500,
        "leader.imbalance.check.interval.seconds": 1,
    }
    of_broker = {
        "broker.session.timeout.ms": 600_000,
        "broker.heartbeat.interval.ms": 200,
        "unclean.leader.election.enable": "false",
        "auto.leader.rebalance.enable": "false",
    }
    with cluster_with(either_kind, tmp_path, {1: of_controller, 2: of_broker, 3: of_broker}) as cluster:

        def await_partition(leader, in_sync):
            def is_reached():
                partition = metadata(cluster[leader].bootstrap).topics["orders"].partitions[0]
                return (partition.leader, set(partition.isrs)) == (leader, in_sync)

            wait_until(is_reached, f"broker {leader} leads, and {in_sync} are in sync")

        own_tools.create_topic(cluster.bootstrap, "orders", "--replica-assignment", "2:3")
        cluster[2].process.send_signal(signal.SIGSTOP)
        await_partition(3, {3})
        cluster[2].process.send_signal(signal.SIGCONT)
        await_partition(2, {2, 3})
        cluster[3].stop()
        await_partition(2, {2})
        cluster[2].stop()
        cluster[3].start()
        await_partition(3, {3})
