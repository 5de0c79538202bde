"""A worker of Kafka Connect, as `connect-distributed.sh` runs it. Its connectors come from the jars of
tests/conformance/pom.xml and from tests/clients/java.

    with Worker(folder, bootstrap) as worker:
        worker.put("orders", {"connector.class": ...})
        worker.kill()                               # kill -9
        worker.start()                              # the connectors go on
"""

import http.client
import json

from support import nodes
from support.clusters import wait_until


class Worker(nodes.Program):
    def __init__(self, folder, bootstrap, replicas=1, classes=""):
        [self.port] = nodes.free_ports(1)
        properties = {
            "bootstrap.servers": bootstrap,
            "listeners": f"http://127.0.0.1:{self.port}",
            "group.id": "connect",
            "exactly.once.source.support": "enabled",
            "plugin.discovery": "service_load",
            "key.converter": "org.apache.kafka.connect.storage.StringConverter",
            "value.converter": "org.apache.kafka.connect.storage.StringConverter",
            "offset.flush.interval.ms": "200",
            # What was killed is given up after three seconds, and its work goes to the next one at once.
            "scheduled.rebalance.max.delay.ms": "0",
        }
        for member in ("", "consumer."):
            properties.update({f"{member}session.timeout.ms": "3000", f"{member}heartbeat.interval.ms": "500"})
        for topic in ("config", "offset", "status"):
            properties[f"{topic}.storage.topic"] = f"connect-{topic}"
            properties[f"{topic}.storage.replication.factor"] = str(replicas)
        properties.update({"offset.storage.partitions": "1", "status.storage.partitions": "1"})
        file = folder / "worker.properties"
        file.write_text("".join(f"{name}={value}\n" for name, value in properties.items()))
        command = nodes.java("org.apache.kafka.connect.cli.ConnectDistributed", file, classes=classes)
        command[1:1] = ["-Dorg.slf4j.simpleLogger.log.org.apache.kafka.connect=info"]
        super().__init__(command, folder / "worker.log")

    def ask(self, method, path, body=None):
        """The status and the answer; None while the worker cannot be reached."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=90)
        try:
            connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()

    def put(self, name, config):
        """Makes a connector; waits until the worker can."""
        starting = (None, 404, 409, 500, 503)

        def accepted():
            assert self.process.poll() is None, self.log.read_text()[-3000:]
            answer = self.ask("PUT", f"/connectors/{name}/config", config)
            assert answer is None or answer[0] in (200, 201, *starting), answer
            return answer is not None and answer[0] in (200, 201)

        wait_until(accepted, f"Kafka Connect does not take the connector {name}", timeout=120)
