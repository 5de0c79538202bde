"""Directories and clusters that kraftlab's broker shares with Apache Kafka, and the requests that 4.4 added."""

import contextlib
import re

import pytest

from support import own_tools
from support.cluster_metadata import view_of
from support.clusters import Cluster, broker, controller, wait_until
from support.nodes import CLUSTER_ID, ApacheKafka, Kraftlab
from support.older_kafka import OlderKafka
from support.schemas import ask
from support.traffic import create_topic
from support.wire import Wire

pytestmark = pytest.mark.usefixtures("kafka_libs")

EITHER = [Kraftlab, pytest.param(ApacheKafka, marks=pytest.mark.long)]
INVALID_REQUEST, REBOOTSTRAP_REQUIRED = 42, 129


def levels(node):
    described = own_tools.check("kafka-features", "--bootstrap-server", node.bootstrap, "describe")
    found = dict(re.findall(r"Feature: (\S+).*FinalizedVersionLevel: (\S+)", described))
    return found["metadata.version"], found["share.version"]


@pytest.mark.long
@pytest.mark.parametrize(("first", "second"), [(Kraftlab, ApacheKafka), (ApacheKafka, Kraftlab)])
def test_each_broker_starts_a_directory_that_the_other_has_only_formatted(tmp_path, first, second):
    formatter = first(tmp_path)
    formatter.write_properties()
    formatter.format()
    with second(tmp_path) as node:
        assert levels(node) == ("4.4-IV2", "2")


@pytest.mark.long
def test_a_directory_of_4_3_keeps_its_levels_until_it_is_upgraded(tmp_path):
    older = OlderKafka(tmp_path)
    older.write_properties()
    older.format()
    with Kraftlab(tmp_path) as node:
        assert levels(node) == ("4.3-IV0", "1")
        own_tools.check("kafka-features", "--bootstrap-server", node.bootstrap, "upgrade", "--release-version", "4.4")
        wait_until(lambda: levels(node) == ("4.4-IV2", "2"), "the broker knows the new levels")


@pytest.mark.long
@pytest.mark.parametrize(
    ("active", "leader"), [(Kraftlab, ApacheKafka), (ApacheKafka, Kraftlab), (Kraftlab, OlderKafka)]
)
def test_a_follower_rejoins_a_mixed_cluster_after_the_minimum_isr_has_changed(tmp_path, active, leader):
    cluster = Cluster(tmp_path, {1: controller(active), 2: broker(leader), 3: broker(Kraftlab)})
    if leader is OlderKafka:
        cluster[1].format_options += ["--release-version", "4.3"]

    def await_isr(isr):
        def has_it():
            return sorted(view_of(cluster[2].port).topics["t"].partitions[0].isrs) == isr

        wait_until(has_it, f"the ISR is {isr}", 60)

    with cluster:
        create_topic(cluster.bootstrap, "t", assignment=[[2, 3]], min_insync_replicas=2)
        cluster[3].stop()
        await_isr([2])
        change = ["--alter", "--topic", "t", "--add-config", "min.insync.replicas=1"]
        own_tools.check("kafka-configs", "--bootstrap-server", cluster[2].bootstrap, *change)
        cluster[3].start()
        await_isr([2, 3])


@pytest.mark.parametrize("kind", EITHER)
def test_a_client_that_expects_another_broker_is_told_to_bootstrap_again(tmp_path, kind):
    def error(node, cluster_id, node_id):
        with contextlib.closing(Wire(node)) as wire:
            names = {"ClientSoftwareName": "test", "ClientSoftwareVersion": "1"}
            return ask(wire, "ApiVersions", 5, **names, ClusterId=cluster_id, NodeId=node_id)["ErrorCode"]

    with kind(tmp_path) as node:
        own_id = int(node.properties["node.id"])
        assert error(node, CLUSTER_ID, own_id) == 0
        assert error(node, None, -1) == 0
        assert error(node, "another", own_id) == REBOOTSTRAP_REQUIRED
        assert error(node, CLUSTER_ID, own_id + 1) == REBOOTSTRAP_REQUIRED
        assert error(node, CLUSTER_ID, -1) == INVALID_REQUEST


@pytest.mark.parametrize("kind", EITHER)
def test_a_removed_controller_is_unregistered(tmp_path, kind):
    with Cluster(tmp_path, {1: controller(kind), 2: broker(kind)}, dynamic=True) as cluster:
        observer = cluster.add_controller(kind, 4)

        def is_listed():
            words = ["list-endpoints", "--bootstrap-controller", cluster[1].bootstrap_controller]
            return bool(re.search(r"(?m)^4 ", own_tools.check("kafka-cluster", *words)))

        unregister = ["unregister-controller", "--bootstrap-server", cluster.bootstrap, "--id", "4"]
        wait_until(is_listed, "controller 4 has registered")
        observer.stop()
        assert own_tools.check("kafka-cluster", *unregister) == "Controller 4 is no longer registered.\n"
        wait_until(lambda: not is_listed(), "controller 4 is no longer listed")
        assert "not currently registered" in own_tools.run("kafka-cluster", *unregister).err


def test_what_4_4_deprecates_works_with_a_warning(tmp_path):
    with Kraftlab(tmp_path, {"broker.id": "1"}) as node:
        old = own_tools.run("kafka-broker-api-versions", "--bootstrap-server", node.bootstrap)
        new = own_tools.run("kafka-cluster", "api-versions", "--bootstrap-server", node.bootstrap)
    assert "Produce(0)" in old.out and (old.code, old.out, "") == (new.code, new.out, new.err)
    assert "deprecated" in old.err and "kafka-cluster.sh api-versions" in old.err
    assert re.search(r"WARN.*broker\.id is deprecated.*node\.id", node.log_text())


@pytest.mark.long
def test_both_cluster_tools_list_the_same_versions(node, java_tools):
    words = ("kafka-cluster", "api-versions", "--bootstrap-server", node.bootstrap)
    assert own_tools.check(*words) == java_tools.check(*words)
