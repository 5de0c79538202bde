"""The steps of a Player that change the cluster's shape. A producer writes meanwhile, and must lose nothing."""

import contextlib
import time

from support import own_tools
from support.traffic import Traffic, create_topic
from twin.cluster.view import eventually, require

LOAD = "load"


class Reshaping:
    @contextlib.contextmanager
    def under_load(self):
        bootstrap = ",".join(self.cluster[node].bootstrap for node in self.view.running)
        create_topic(bootstrap, LOAD, replicas=len(self.view.running))
        self.view.settle()
        with Traffic(bootstrap, LOAD, pause=0.05) as traffic:
            yield
            traffic.more(3)
        traffic.check()
        # A controller that loses its leadership cannot say whether the deletion will be committed.
        eventually(lambda: self.tool("kafka-topics", "--delete", "--if-exists", "--topic", LOAD))

    def tool(self, name, *arguments):
        ended = own_tools.run(name, "--bootstrap-server", self.cluster[self.view.running[0]].bootstrap, *arguments)
        require(ended.code == 0, f"{name}: {ended.out}{ended.err}")

    def add_voter(self, node):
        command = ("kafka-metadata-quorum", "--command-config", self.cluster[node].file, "add-controller")
        with self.under_load():
            eventually(lambda: self.tool(*command))  # it is refused until the node has caught up
        self.voters.append(node)

    def remove_voter(self, node):
        folder = self.cluster[node].properties.get("metadata.log.dir", self.cluster[node].data)
        directory = (folder / "meta.properties").read_text().split("directory.id=")[1].split()[0]
        with self.under_load():
            self.tool("kafka-metadata-quorum", "remove-controller", "-i", node, "-d", directory)
            # A broker that does not find the next controller is fenced after this time.
            time.sleep(self.cluster[node].properties["broker.session.timeout.ms"] / 1000 + 1)
        self.voters.remove(node)

    def add_broker(self, node):
        with self.under_load():
            self.restart(node)
        self.brokers.append(node)

    def remove_broker(self, node):
        with self.under_load():
            self.stop(node)
            self.accepted("UnregisterBroker", str(node), self.view.ask("UnregisterBroker", 0, BrokerId=node))
        self.brokers.remove(node)

    def set_fetchers(self, node, count):
        configs = [{"Name": "num.replica.fetchers", "Value": str(count)}]
        change = [{"ResourceType": 4, "ResourceName": str(node), "Configs": configs}]
        with self.under_load():
            [result] = self.view.ask("IncrementalAlterConfigs", 1, node, Resources=change)["Responses"]
        self.observe("IncrementalAlterConfigs", str(node), error=result["ErrorCode"])

    def roll_out(self, name, value):
        with self.under_load():
            for node in self.view.running:
                self.stop(node)
                self.cluster[node].properties[name] = value
                self.restart(node)
                self.view.settle()
