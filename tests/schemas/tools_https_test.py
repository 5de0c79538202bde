"""The console tools reach a registry behind a TLS proxy."""

import http.server
import ssl
import threading

from support import nodes
from support.security import Keys


class OneSchema(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = rb'{"schema": "\"int\""}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def test_https_needs_the_trust_store_of_the_registry(node, tmp_path):
    keys, context = Keys(tmp_path), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(keys / "broker.pem", keys / "broker.key")
    nodes.tool("kafka-topics.sh", "--bootstrap-server", node.bootstrap, "--create", "--topic", "t")
    with http.server.HTTPServer(("127.0.0.1", 0), OneSchema) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        command = [nodes.dist() / "bin/kafka-avro-console-producer", "--bootstrap-server", node.bootstrap, "--topic=t"]
        command += [
            f"--property=schema.registry.url=https://127.0.0.1:{server.server_port}",
            "--property=value.schema.id=1",
        ]
        refused = nodes.run(command, stdin="7\n")
        trusted = nodes.run(
            [*command, f"--property=schema.registry.ssl.truststore.location={keys / 'ca.pem'}"], stdin="7\n"
        )
        server.shutdown()
    assert refused.returncode == 1 and "schema.registry.ssl.truststore.location" in refused.stderr
    assert (trusted.returncode, trusted.stderr) == (0, "")
