"""The tap and the grader's proxy between a client and a broker that are both newer than kraftlab."""

import contextlib
import json
import re
import socket
import socketserver
import struct
import subprocess
import threading

import pytest

from support import nodes
from support.diagnoses import Diagnoses
from support.folders import BUILD
from support.older_kafka import CURRENT, use_java_client

PRODUCE, METADATA, API_VERSIONS, UNKNOWN_API = 0, 3, 18, 999
UNSUPPORTED_VERSION = 35
NO_ACKS = b"\x00" + struct.pack(">h", 0)  # no transactional id


def receive(link):
    size = link.recv(4, socket.MSG_WAITALL)
    return size and link.recv(struct.unpack(">i", size)[0], socket.MSG_WAITALL)


def send(link, frame):
    link.sendall(struct.pack(">i", len(frame)) + frame)


def metadata_v4(port):
    return struct.pack(">iiih9sihhii", 0, 1, 1, 9, b"127.0.0.1", port, -1, -1, 1, 0)


def metadata_v13(port):
    """With the tags of the response header."""
    return struct.pack(">BiBiB9siBBBiBhB", 0, 0, 2, 1, 10, b"127.0.0.1", port, 0, 0, 0, 1, 1, 0, 0)


class FutureBroker(socketserver.BaseRequestHandler):
    """Takes every version of every API. Its response is the request's body, so each test chooses it."""

    def handle(self):
        while frame := receive(self.request):
            key, version = struct.unpack(">hh", frame[:4])
            body = frame[11:]
            if (key, version) == (METADATA, 4):  # the tap's own question
                body = metadata_v4(self.server.server_address[1])
            if key != PRODUCE or not body.startswith(NO_ACKS):
                send(self.request, frame[4:8] + body)


@contextlib.contextmanager
def proxy_before(broker_port, *options):
    """Yields its port."""
    command = [BUILD / "kraftlab-proxy", "--broker-port", str(broker_port), *options]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as proxy:
        try:
            yield int(re.search(r":(\d+)$", proxy.stdout.readline())[1])
        finally:
            proxy.terminate()
            proxy.communicate(timeout=60)
        assert proxy.returncode == 0


def exchanges_in(recording):
    printed = nodes.run([BUILD / "kraftlab", "evidence", recording, "--document"], check=True).stdout
    return [entry for entry in json.loads(printed)["entries"] if entry["kind"] == "exchange"]


class Client:
    def __init__(self, link):
        self.link, self.requests = link, 0

    def send(self, key, version, body):
        self.requests += 1
        send(self.link, struct.pack(">hhihB", key, version, self.requests, -1, 0) + body)

    def ask(self, key, version, body):
        self.send(key, version, body)
        response = receive(self.link)
        assert response[:4] == struct.pack(">i", self.requests), f"API {key} v{version} got {response}"
        return response[4:]


@pytest.fixture(params=["--live", "--evidence"], ids=["tap", "grader"])
def client(request, tmp_path):
    """Afterwards, the recording must be readable and have no secret."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), FutureBroker) as broker:
        threading.Thread(target=broker.serve_forever, args=[0.01], daemon=True).start()
        try:
            with (
                proxy_before(broker.server_address[1], request.param, tmp_path / "recorded") as port,
                socket.create_connection(("127.0.0.1", port), 60) as link,
            ):
                link.settimeout(None)  # otherwise MSG_WAITALL has no effect
                yield Client(link)
        finally:
            broker.shutdown()
    [recording] = [file for file in tmp_path.rglob("*") if file.is_file() and file.stat().st_size]
    assert exchanges_in(recording)
    assert b"open-sesame" not in recording.read_bytes()
    if request.param == "--live":
        Diagnoses(tmp_path / "recorded").current()


@pytest.mark.parametrize("version", [6, 32767])
def test_a_newer_api_versions_is_refused_so_that_the_client_asks_again(client, version):
    refusal = client.ask(API_VERSIONS, version, b"fields of the future")
    assert refusal == struct.pack(">hihhh", UNSUPPORTED_VERSION, 1, API_VERSIONS, 0, 5)
    offered = struct.pack(">hBhhhBhhhBiB", 0, 3, METADATA, 0, 20, 0, UNKNOWN_API, 0, 1, 0, 0, 0)
    assert client.ask(API_VERSIONS, 4, offered) == struct.pack(">hBhhhBiB", 0, 2, METADATA, 0, 13, 0, 0, 0)


def test_a_newer_version_of_any_other_api_is_passed_on(client):
    for key in set(range(100)) - {API_VERSIONS}:
        assert client.ask(key, 99, b"\x00\x01\x02 future") == b"\x00\x01\x02 future"
    assert client.ask(UNKNOWN_API, 0, b"open-sesame") == b"open-sesame"


def test_a_newer_produce_without_acks_has_no_response(client):
    client.send(PRODUCE, 99, NO_ACKS + b"fields of the future")
    assert client.ask(PRODUCE, 99, b"\x00\x00\x01") == b"\x00\x00\x01"


def test_a_newer_metadata_of_the_known_layout_keeps_the_client_on_the_proxy(client):
    port = client.link.getpeername()[1]
    assert client.ask(METADATA, 14, metadata_v13(1)) == metadata_v13(port)


@pytest.mark.long
@pytest.mark.usefixtures("kafka_libs")
def test_the_client_and_the_broker_of_kafka_4_4_work_through_the_tap(tmp_path):
    live = tmp_path / "live"
    with nodes.ApacheKafka(tmp_path / "kafka") as node, proxy_before(node.port, "--live", live) as port:
        use_java_client(f"127.0.0.1:{port}", CURRENT)
    recorded = {exchange["api"] for part in live.glob("*-*-*") for exchange in exchanges_in(part)}
    assert {"Produce", "Fetch", "TxnOffsetCommit", "ShareFetch", "DeleteGroups"} <= recorded
    assert Diagnoses(live).current(level="problem") == []
