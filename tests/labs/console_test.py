"""The console's server, asked as its page asks it: labs/console."""

import concurrent.futures
import contextlib
import itertools
import json
import pathlib
import socket
import struct
import urllib.parse

import confluent_kafka
import pytest

from support import nodes
from support.consoles import UPGRADE, Console
from support.folders import BUILD, ROOT
from support.grading import kraftlab


@pytest.fixture(scope="module")
def console(shared_node):
    with Console(bootstrap=shared_node.bootstrap) as started:
        yield started


def created(console, name, partitions=1, **config):
    console.json("POST", "/api/topics", {"name": name, "partitions": partitions, "replication_factor": 1,
                                         "config": config})
    return f"/api/topics/{name}"


def sent(console, topic, count, partition=0):
    for number in range(count):
        console.json("POST", f"{topic}/records",
                     {"partition": partition, "key": f"k{number}", "value": f"v{number}"})


def offsets(page):
    return [record["offset"] for record in page["records"]]


def test_a_record_comes_back_as_it_was_sent(console):
    topic = created(console, "whole")
    written = console.json("POST", f"{topic}/records", {
        "partition": None, "key": None, "value": {"base64": "/wE="}, "headers": {"trace": "7", "none": None}})
    assert written == {"partition": 0, "offset": 0}
    record, = console.json("GET", f"{topic}/records")["records"]
    assert record["key"] is None and record["value"] == {"base64": "/wE=", "size": 2}
    assert {"key": "none", "value": None} in record["headers"]
    assert record["producer_id"] is None and not record["transactional"]
    answer = console.ask("GET", f"{topic}/records/0/0/value")
    assert answer.body == b"\xff\x01" and "attachment" in answer.headers["Content-Disposition"]
    assert console.ask("GET", f"{topic}/records/0/1/value").status == 404


def test_pages_of_records_meet_exactly(console):
    topic = created(console, "paged")
    sent(console, topic, 10)
    newest = console.json("GET", f"{topic}/records?limit=4")
    assert offsets(newest) == [9, 8, 7, 6] and newest["more"]
    assert newest["ranges"] == [{"partition": 0, "from": 6, "to": 10}]
    older = console.json("GET", f"{topic}/records?limit=4&to=6")
    assert offsets(older) == [5, 4, 3, 2]
    assert offsets(console.json("GET", f"{topic}/records?partition=0&from=2&to=6")) == [5, 4, 3, 2]
    newer = console.json("GET", f"{topic}/records?limit=4&from=6")
    assert offsets(newer) == [9, 8, 7, 6] and not newer["more"]


def test_a_filter_says_how_much_it_searched(console):
    topic = created(console, "searched", partitions=2)
    sent(console, topic, 5, partition=0)
    sent(console, topic, 5, partition=1)
    found = console.json("GET", f"{topic}/records?contains=v3")
    assert [(record["partition"], record["offset"]) for record in found["records"]] == [(1, 3), (0, 3)]
    assert found["scanned"] == 10 and not found["more"]


def test_json_that_is_nested_too_deeply_is_refused_or_only_text(console):
    topic = created(console, "deep")
    deep = '{"value":' + "[" * 200_000 + "]" * 200_000 + "}"
    assert "1000 levels" in console.json("POST", f"{topic}/records", deep.encode(), status=400)["next"]
    console.json("POST", f"{topic}/records", {"value": deep})
    assert offsets(console.json("GET", f"{topic}/records?path=value&equals=7")) == []
    assert offsets(console.json("GET", f"{topic}/records?contains=value")) == [0]


def test_a_topic_is_described_listed_and_deleted(console):
    topic = created(console, "listed", partitions=3, **{"retention.ms": "1000000"})
    sent(console, topic, 2, partition=1)
    described = console.json("GET", topic)
    assert described["config"] == {"retention.ms": "1000000"}
    assert [(each["index"], each["end"], each["stable"]) for each in described["partitions"]] == [
        (0, 0, 0), (1, 2, 2), (2, 0, 0)]
    listed = {each["name"]: each for each in console.json("GET", "/api/topics")["topics"]}
    assert listed["listed"]["partitions"] == 3 and listed["listed"]["records"] == 2
    refused = console.json("POST", "/api/topics", {"name": "listed"}, status=409)
    assert "listed" in refused["error"]
    console.json("DELETE", topic)
    assert console.json("GET", topic, status=404)["error"]


def test_a_group_is_reset_to_an_offset(console):
    topic = created(console, "consumed")
    sent(console, topic, 6)
    wanted = {"topic": "consumed", "partition": 0, "offset": 2}
    console.json("POST", "/api/groups/billing/offsets", wanted)
    group = console.json("GET", "/api/groups/billing")
    offset, = group["offsets"]
    assert (offset["committed"], offset["end"], offset["lag"]) == (2, 6, 4)
    assert offset["lag_ms"] >= 0 and group["state"] == "Empty" and group["members"] == []
    listed = {each["id"]: each for each in console.json("GET", "/api/groups")["groups"]}
    assert listed["billing"]["lag"] == 4 and listed["billing"]["members"] == 0
    assert console.json("GET", topic)["groups"] == [{"id": "billing", "offsets": {"0": 2}}]
    assert console.json("GET", "/api/groups/nobody", status=404)["error"]


def test_the_cluster_has_its_quorum(console, shared_node):
    cluster = console.json("GET", "/api/cluster")
    broker, = cluster["brokers"]
    assert f'{broker["host"]}:{broker["port"]}' == shared_node.bootstrap and broker["alive"]
    assert cluster["controller"] == cluster["quorum"]["leader"] == broker["id"]
    assert cluster["quorum"]["high_watermark"] > 0
    assert cluster["commands"] is False


def test_every_answer_forbids_foreign_scripts_and_frames(console):
    for path in ["/", "/api/console", "/api/missing", "/t/a/0/1"]:
        headers = console.ask("GET", path).headers
        assert "script-src 'self'" in headers["Content-Security-Policy"], path
        assert "frame-ancestors 'none'" in headers["Content-Security-Policy"], path
        assert headers["X-Content-Type-Options"] == "nosniff", path


def test_other_pages_are_refused(console):
    topic = {"name": "forged", "partitions": 1, "replication_factor": 1}
    assert console.ask("GET", "/api/topics", Host="attacker.example").status == 403
    assert console.ask("POST", "/api/topics", topic, Origin="http://attacker.example").status == 403
    assert console.ask("POST", "/api/topics", topic, Origin=None).status == 403
    assert console.ask("POST", "/api/topics", topic, Content_Type="text/plain").status == 415
    assert console.ask("GET", "/api/live", Origin="http://attacker.example", **UPGRADE).status == 403
    assert "forged" not in str(console.json("GET", "/api/topics"))


def test_read_only_is_enforced_by_the_server(shared_node):
    with Console("--read-only", bootstrap=shared_node.bootstrap) as console:
        assert console.json("GET", "/api/console")["read_only"] is True
        refused = console.json("POST", "/api/topics", {"name": "refused"}, status=403)
        assert "--read-only" in refused["error"]
        assert console.ask("DELETE", "/api/topics/refused").status == 403


def test_another_address_than_loopback_needs_the_token():
    with Console("--address", "0.0.0.0") as console:
        assert console.ask("GET", "/api/console").status == 401
        target = urllib.parse.urlsplit(console.address)
        moved = console.ask("GET", f"/?{target.query}")
        assert moved.status == 303 and moved.headers["Location"] == "/"
        cookie = moved.headers["Set-Cookie"].split(";")[0]
        assert console.ask("GET", "/api/console", Cookie=cookie).status == 200


def test_a_broker_that_does_not_answer_is_named():
    with Console() as console:
        refused = console.json("GET", "/api/topics", status=503)
        assert console.bootstrap in refused["error"]
        for path in ("/api/topics", "/api/cluster"):  # a console without the labs, as in Compose
            assert console.json("GET", path, status=503)["next"] == "start the brokers; with Docker: docker compose start"


def test_a_broker_that_hangs_delays_only_those_who_ask_it():
    with socket.create_server(("127.0.0.1", 0)) as broker, concurrent.futures.ThreadPoolExecutor() as pool, \
            Console(bootstrap=f"127.0.0.1:{broker.getsockname()[1]}") as console:
        broker.settimeout(60)
        for_charts, _ = broker.accept()  # nobody has opened a page yet
        waiting = pool.submit(console.json, "GET", "/api/topics", status=503)
        connection, _ = broker.accept()
        with for_charts, connection:
            assert console.json("GET", "/api/console")["version"]
        assert "time limit" not in waiting.result()["error"]  # it was still waiting


def test_long_and_broken_requests_are_refused(console):
    assert console.ask("POST", "/api/topics", {"name": "a" * (3 << 20)}).status == 413
    assert console.ask("GET", "/api/topics/a/records?limit=0").status == 400
    assert console.ask("POST", "/api/topics", ["no", "object"]).status == 400
    assert console.json("GET", "/api/console")["version"]


def test_a_connection_past_the_limit_is_closed():
    with Console() as console, contextlib.ExitStack() as held:
        address = ("127.0.0.1", console.port)
        *_, last, refused = (held.enter_context(socket.create_connection(address, timeout=30)) for _ in range(257))
        assert refused.recv(1) == b""
        last.sendall(f"GET /api/console HTTP/1.1\r\nHost: {console.host}\r\n\r\n".encode())
        assert last.recv(12, socket.MSG_WAITALL) == b"HTTP/1.1 200"


def test_an_idle_console_is_small(console):
    console.json("GET", "/api/topics")
    status = pathlib.Path(f"/proc/{console.process.pid}/status").read_text()
    resident_kb = int(status.split("VmRSS:")[1].split()[0])
    assert resident_kb < (22_000 if nodes.is_quick_build() else 15_000)


def test_requests_are_seen_while_they_happen(tmp_path):
    live = tmp_path / "live"
    with nodes.Kraftlab(tmp_path / "node", {"kraftlab.live.path": str(live)}) as node, \
            Console("--live", str(live), bootstrap=node.bootstrap) as console:
        messages = console.listen("/api/live")
        assert next(messages) is None  # connected
        sent(console, created(console, "written-on-the-page"), 1)
        nodes.run([nodes.dist() / "bin/kafka-console-producer.sh", "--bootstrap-server", node.bootstrap,
                   "--topic", "followed"], stdin="hello <script>\n", check=True)
        entries = []
        while not any("hello <script>" in str(entry) for entry in entries):
            entries += next(messages)["entries"]
        produce = next(entry for entry in entries if "hello <script>" in str(entry))
        assert produce["api"] == "Produce"
        while not any(entry["kind"] == "more" and entry["frame"] == produce["frame"] for entry in entries):
            entries += next(messages)["entries"]
        # What a person does on the page is seen, and not how the page finds out what it shows.
        clients = {entry["client_id"] for entry in entries if entry["kind"] == "exchange"}
        assert "console-page" in clients and "kraftlab-console" not in clients
        history = console.json("GET", "/api/live/history")["entries"]
        assert produce["frame"] in [entry.get("frame") for entry in history]


def test_a_log_that_was_written_before_the_history_is_not_empty(tmp_path):
    live = tmp_path / "live"
    with nodes.Kraftlab(tmp_path / "node", {"kraftlab.live.path": str(live)}) as node, \
            Console("--live", str(live), bootstrap=node.bootstrap) as console:
        for topic, count in [("early", 1), ("busy", 2000)]:
            nodes.run([nodes.dist() / "bin/kafka-console-producer.sh", "--bootstrap-server", node.bootstrap,
                       "--topic", topic, "--sync", "--timeout", "0"], stdin="hello\n" * count, check=True)
        history = console.json("GET", "/api/live/history")
        logs = [entry for entry in history["entries"] if entry.get("event") == "log" and entry["topic"] == "early"]
        assert history["skipped"] > 0 and [log["log_end"] for log in logs] == [1]


def test_routine_requests_do_not_displace_the_others_in_the_history(tmp_path):
    live = tmp_path / "live"
    with nodes.Kraftlab(tmp_path / "node", {"kraftlab.live.path": str(live)}) as node, \
            Console("--live", str(live), bootstrap=node.bootstrap) as console:
        sent(console, created(console, "early"), 1)
        with socket.create_connection(node.bootstrap.split(":")) as check, check.makefile("rb") as responses:
            for number in range(2000):
                check.sendall(struct.pack(">ihhihi", 14, 3, 1, number, 0, 0))  # Metadata of no topic
                responses.read(int.from_bytes(responses.read(4), "big"))
        history = console.json("GET", "/api/live/history")
        apis = [entry.get("api") for entry in history["entries"]]
        assert {"CreateTopics", "Produce"} <= set(apis) and 1000 < apis.count("Metadata") < 1600


def test_a_graded_run_is_listed_and_shown(tmp_path):
    console = Console("--state", str(tmp_path), "--labs", str(BUILD / "kraftlab"),
                      environment={"KRAFTLAB_STATE": str(tmp_path)})
    with console:
        judged = console.listen("/api/runs/latest")
        assert next(judged) is None  # connected
        solution = ROOT / "labs/01_first_message/author/reference_console"
        graded = kraftlab(tmp_path, "grade", "01", "--solution", str(solution))
        assert graded.returncode == 0, graded.stdout
        listed = console.json("GET", "/api/runs")
        run, = listed["runs"]
        assert next(judged) == {"id": run["id"]}
        assert (run["lab"], run["outcome"]) == ("01", "PASS")
        assert {"id": "01", "title": "The first message", "state": "new"} in listed["labs"]
        shown = console.json("GET", f"/api/runs/{run['id']}")
        assert shown["verdict"]["outcome"] == "PASS"
        asks = [entry["asks"] for entry in shown["entries"] if "asks" in entry]
        frame = next(frame for _, frame, sender, *_ in asks
                     if isinstance(sender, dict) and sender["api"] == "Produce")
        whole = console.json("GET", f"/api/runs/{run['id']}?frame={frame}")
        assert (whole["frame"], whole["api"]) == (frame, "Produce") and "timeout_ms" in whole["request"]
        assert "no frame" in console.json("GET", f"/api/runs/{run['id']}?frame=999999", status=404)["error"]
        evidence = (tmp_path / "runs" / run["id"] / "evidence").read_bytes()
        answer = console.ask("POST", "/api/runs/read", evidence, Content_Type="application/octet-stream")
        assert json.loads(answer.body)["entries"] == shown["entries"]
        assert {file.name for file in (tmp_path / "console").iterdir()} == {"key", "token", "url"}  # no upload is kept
        refused = console.ask("POST", "/api/runs/read", b"no evidence", Content_Type="application/octet-stream")
        assert refused.status == 404 and b"not an evidence file" in refused.body
        assert console.json("GET", "/api/runs/01-missing", status=404)["error"]


def test_past_a_limit_the_answer_comes_before_the_rest_of_the_request(console):
    for body, header in ((b"", {"Content_Length": "3000000"}), (b"300000\r\nabc", {"Transfer_Encoding": "chunked"})):
        answer = console.ask("POST", "/api/topics", body, **header)
        assert answer.status == 413 and b"2097152 bytes" in answer.body
    assert console.ask("GET", "/api/topics?" + "a" * 20_000).status == 431
    cut_request = struct.pack(">BqQQIIIII", 10, 0, 1, 1, 1, 0, 200 << 20, 0, 0)
    evidence = b"KLEVID01" + (struct.pack(">I", len(cut_request)) + cut_request) * 6
    assert "1024 MiB" in console.json("POST", "/api/runs/read", evidence, status=413)["error"]


def test_every_field_of_a_body_may_hold_anything(console):
    topic = created(console, "anything")
    odd = [None, True, -2, 2**32, 2**63, 2**64, 1e308, "", "\0", "\ud800", "x" * 40_000, [], [[1]], {"": None},
           {"base64": "="}, {"x" * 40_000: "x" * 40_000}, json.loads("[" * 500 + "]" * 500)]
    bodies = {"/api/topics": {"name": "anything", "partitions": 1, "replication_factor": 1, "config": {}},
              f"{topic}/records": {"partition": 0, "key": "k", "value": "v", "headers": {}},
              "/api/groups/anything/offsets": {"topic": "anything", "partition": 0, "offset": 0}}
    for path, body in bodies.items():
        for field, value in itertools.product(body, odd):
            answer = console.ask("POST", path, body | {field: value})
            assert answer.status < 500, (path, field, str(value)[:40], answer.body)
    console.json("POST", f"{topic}/records", {"partition": 2**32}, status=400)  # not partition 0


def test_any_record_gives_a_short_page(shared_node):
    with Console(bootstrap=shared_node.bootstrap) as console:
        topic = created(console, "odd-records")
        producer = confluent_kafka.Producer({"bootstrap.servers": shared_node.bootstrap, "compression.type": "zstd",
                                             "message.max.bytes": 20_000_000})
        values = [b"[" + b"0," * 5_000_000 + b"0]", b"[1e999]", b'["\xff"]', b'["\\ud800"]', b"]" + b"[" * 99_999, b"[0]"]
        for value in values:
            producer.produce("odd-records", value)
        for headers in ([("", b"")] * 100_001, [("k" * 1_000_000, b"")], [("k", b"v")] * 5000):
            producer.produce("odd-records", headers=headers)
        assert producer.flush(60) == 0
        page = console.ask("GET", f"{topic}/records").body
        counts = [len(record["headers"]) + record.get("headers_omitted", 0) for record in json.loads(page)["records"]]
        assert len(page) < 50_000 and counts == [5000, 1, 100_001] + [0] * len(values)
        assert offsets(console.json("GET", f"{topic}/records?path=[0]&equals=0")) == [5]
        assert offsets(console.json("GET", f"{topic}/records?path=[{'9' * 30}]")) == []


def test_closed_pages_do_not_use_up_the_connections(tmp_path):
    with Console("--state", str(tmp_path), "--live", str(tmp_path)) as console:
        for path in ["/api/runs/latest", "/api/live"] * 70:
            messages = console.listen(path)
            assert next(messages) is None  # connected
            messages.close()


def test_a_forwarded_port_serves_only_its_own_page(console):
    for origin, status in (("localhost:18088", 200), ("localhost:3000", 403), (console.host, 403)):
        answer = console.ask("POST", "/api/topics", {"name": "forwarded"}, Host="localhost:18088", Origin=f"http://{origin}")
        assert answer.status == status, origin
