"""The procedures of Apache Kafka's operations manual, one after the other, while a producer writes."""

import json

from support import nodes, own_tools
from support.cluster_metadata import metadata
from support.clusters import wait_until
from support.security import Keys
from support.traffic import Traffic
from twin.cluster.shape import NodeShape, Shape, make_cluster


class Operator:
    def __init__(self, cluster, folder):
        self.cluster, self.folder = cluster, folder

    def run(self, words):
        name, *arguments = words.split()
        at = 1 if name == "cluster" else 0  # this tool takes its subcommand first
        arguments[at:at] = ["--bootstrap-server", self.cluster[1].bootstrap]
        return own_tools.run(f"kafka-{name}", *arguments)

    def tool(self, words):
        ended = self.run(words)
        assert ended.code == 0, f"{words}: {ended.out}{ended.err}"
        return ended.out

    def partition(self):
        return metadata(self.cluster.bootstrap).topics["t"].partitions[0]

    def reassign(self, replicas, options="", **more):
        plan = {"version": 1, "partitions": [{"topic": "t", "partition": 0, "replicas": replicas, **more}]}
        (self.folder / "plan").write_text(json.dumps(plan))
        command = f"reassign-partitions --reassignment-json-file {self.folder / 'plan'}"
        self.tool(f"{command} --execute {options}")
        wait_until(lambda: "progress" not in self.tool(f"{command} --verify"), "the reassignment completes")
        wait_until(lambda: self.partition().replicas == replicas, "the brokers know it")

    def roll(self, change):
        for number in (1, 2, 3):
            change(self.cluster[number].properties)
            self.cluster[number].restart()
            wait_until(lambda: len(self.partition().isrs) == 3, "all replicas are in sync")

    def change_topics(self):
        own_tools.create_topic(self.cluster.bootstrap, "other", "--replication-factor", 2)
        self.tool("topics --alter --topic other --partitions 3")
        self.tool("configs --alter --topic t --add-config segment.ms=1000")
        self.tool("configs --alter --topic t --delete-config segment.ms")
        self.tool("topics --delete --topic other")

    def increase_replication_factor(self):
        self.reassign([1, 2, 3], "--throttle 1000000")

    def expand_and_balance_leaders(self):
        self.cluster[4].start()
        self.reassign([4, 2, 3])
        self.tool("leader-election --election-type preferred --all-topic-partitions")
        wait_until(lambda: self.partition().leader == 4, "the preferred replica leads")

    def decommission_broker(self):
        self.tool("configs --alter --broker 4 --add-config cordoned.log.dirs=*")
        self.reassign([1, 2, 3])
        self.cluster[4].stop()
        self.tool("cluster unregister --id 4")

    def decommission_directory(self):
        node = self.cluster[2]
        kept, old = node.directories
        self.reassign([1, 2, 3], log_dirs=["any", str(old), "any"])
        self.tool(f"configs --alter --broker 2 --add-config cordoned.log.dirs={old}")
        self.reassign([1, 2, 3], log_dirs=["any", str(kept), "any"])
        node.stop()
        controller = ("--bootstrap-controller", self.cluster[1].bootstrap_controller)
        own_tools.check("kafka-configs", *controller, "--alter", "--broker", 2, "--delete-config", "cordoned.log.dirs")
        node.properties["log.dirs"] = kept
        node.start()
        wait_until(lambda: len(self.partition().isrs) == 3, "the broker is in sync")

    def set_quotas(self):
        self.tool("configs --alter --entity-type clients --entity-default --add-config producer_byte_rate=1000000")

    def manage_groups(self):
        self.tool("console-consumer --topic t --group g --from-beginning --max-messages 1")
        assert "LAG" in self.tool("consumer-groups --describe --group g")
        self.tool("consumer-groups --reset-offsets --group g --topic t --to-earliest --execute")
        self.tool("consumer-groups --delete --group g")

    def upgrade_to_a_dynamic_quorum(self):
        upgrade = "features upgrade --feature kraft.version=1"
        wait_until(lambda: self.run(f"{upgrade} --dry-run").code == 0, "the leader knows every voter's versions")
        self.tool(upgrade)
        servers = ",".join(self.cluster[node].bootstrap_controller for node in (1, 2, 3))
        self.roll(
            lambda own: own.update({"controller.quorum.voters": "", "controller.quorum.bootstrap.servers": servers})
        )

    def remove_and_add_a_controller(self):
        node = self.cluster[3]
        directory = (node.folder / "metadata/meta.properties").read_text().split("directory.id=")[1].split()[0]
        self.tool(f"metadata-quorum remove-controller -i 3 -d {directory}")
        node.restart()
        self.tool(f"metadata-quorum --command-config {node.file} add-controller")
        wait_until(lambda: len(self.partition().isrs) == 3, "the broker is in sync")

    def add_racks_and_tls(self):
        keys = Keys(self.folder)

        def add_listener(own):
            [port] = nodes.free_ports(1)
            for setting in ("listeners", "advertised.listeners"):
                own[setting] += f",SSL://127.0.0.1:{port}"
            own["listener.security.protocol.map"] += ",SSL:SSL"
            own.update(keys.properties() | {"broker.rack": f"rack-{own['node.id']}"})

        self.roll(add_listener)
        self.roll(lambda own: own.update({"security.inter.broker.protocol": "SSL"}))


def test_no_procedure_loses_an_acknowledged_record(tmp_path):
    roles = ["broker,controller"] * 3 + ["broker"]
    shape = Shape({node: NodeShape(own, ("PLAINTEXT",), 2, 1) for node, own in enumerate(roles, 1)}, "static", 4)
    cluster = make_cluster(shape, nodes.Kraftlab, tmp_path, {"offsets.topic.num.partitions": 1})
    operator = Operator(cluster, tmp_path)
    try:
        cluster.each([cluster[node] for node in (1, 2, 3)], nodes.Kraftlab.start)
        operator.tool("topics --create --topic t --replica-assignment 1:2 --config min.insync.replicas=2")
        with Traffic(cluster.bootstrap, "t", pause=0.01) as traffic:
            for procedure in (
                operator.change_topics,
                operator.increase_replication_factor,
                operator.expand_and_balance_leaders,
                operator.decommission_broker,
                operator.decommission_directory,
                operator.set_quotas,
                operator.manage_groups,
                operator.upgrade_to_a_dynamic_quorum,
                operator.remove_and_add_a_controller,
                operator.add_racks_and_tls,
            ):
                procedure()
                traffic.more(10)
        traffic.check()
    finally:
        cluster.kill()
