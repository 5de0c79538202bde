"""A console for the page's tests: the files of the page, and answers that a test chooses. It listens
nowhere; the browser's requests are answered here.

    console = FakeConsole(page)
    console.answers["/api/runs/1"] = document
    console.open("/run/1")
"""

import json
import urllib.parse

from cluster_answers import NO_READINGS, cluster, node
from support.folders import ROOT

PAGE = ROOT / "labs/console/page"
TYPES = {".html": "text/html; charset=utf-8", ".mjs": "text/javascript", ".css": "text/css",
         ".json": "application/json",
         ".po": "text/plain; charset=utf-8"}
HOST = "http://console.test"
# As the real console sends it: what the policy forbids must not be needed.
POLICY = ("default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
          "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")


class FakeConsole:
    def __init__(self, page):
        self.page = page
        self.trouble = []    # what the browser complains about
        self.missing = set() # paths whose 404 is expected, whenever chromium reports it
        self.asked = []      # (method, path with query, body)
        self.sockets = []
        self.answers = {
            "/api/console": {"version": "1", "bootstrap": "127.0.0.1:9092", "read_only": False,
                             "live": True, "cluster": False, "language": "en", "languages": ["en", "bn", "ru"]},
            "/api/diagnoses": {"diagnoses": [], "past": [], "clients": [], "groups": [], "summary": ""},
            "/api/live/history": {"entries": [], "rows": []},
            "/api/quorum": {"now": None, "steps": []},
            "/api/topics": {"topics": []},
            "/api/customers": {"state": "none"},
            "/api/schemas": {"registry": False, "subjects": []},
            "/api/path": {"path": "", "steps": [], "paths": [], "ahead": [], "experiments": {}},
            "/api/failover": {"slow": False},
        }
        page.on("pageerror", lambda error: self.trouble.append(str(error)))
        page.on("console", self.note)
        page.route("**/*", self.answer)
        page.route_web_socket("**/api/**", self.sockets.append)

    def note(self, message):
        is_expected = "404" in message.text and urllib.parse.urlsplit(message.location["url"]).path in self.missing
        if message.type == "error" and not is_expected:
            self.trouble.append(message.text)

    def open(self, path):
        self.page.goto(HOST + path)

    def send(self, **message):
        """To everybody who listens."""
        for socket in self.sockets:
            socket.send(json.dumps(message))

    def asked_with(self, method):
        return [(path, body) for with_method, path, body in self.asked if with_method == method]

    def store_hello(self, first_offset):
        """The topic `hello` has what the page has sent to it."""
        address = "/api/topics/hello/records"

        def records():
            sent = [json.loads(body)["value"] for path, body in self.asked_with("POST") if path == address]
            return [{"partition": 0, "offset": offset, "timestamp_ms": offset, "key": None, "value": {"text": text}}
                    for offset, text in enumerate(sent, first_offset)]

        self.answers["/api/topics"] = lambda _: {"topics": [{"name": "hello"}] if records() else []}
        self.answers[address] = lambda _: records()[-1] | {"records": records()}
        self.answers["/api/topics/hello/log"] = lambda _: {"name": "hello", "topic_id": "A", "groups": [], "partitions": [
            {"index": 0, "leader": 1, "replicas": [1], "isr": [1], "start": first_offset, "records": records()}
            | dict.fromkeys(("stable", "end"), first_offset + len(records()))]}

    def answer(self, route):
        address = urllib.parse.urlsplit(route.request.url)
        name = urllib.parse.unquote(address.path)
        if name.startswith("/api/"):
            asked = name + (f"?{address.query}" if address.query else "")
            self.asked.append((route.request.method, asked, route.request.post_data))
            return self.answer_api(route, name, dict(urllib.parse.parse_qsl(address.query)))
        file = (PAGE.parent if name.endswith(".po") else PAGE) / name.lstrip("/")
        if file.suffix not in TYPES or not file.is_file():
            file = PAGE / "index.html"
        route.fulfill(body=file.read_bytes(), headers={"Content-Type": TYPES[file.suffix],
                                                       "Content-Security-Policy": POLICY})

    def answer_api(self, route, name, query):
        made = self.answers.get(name, NO_READINGS if name.startswith("/api/charts/") else None)
        if name == "/api/cluster" and "nodes" in query:  # the banner asks on every page
            made = made or cluster(node(1), commands=False)
        if name.endswith("/beginning"):
            made = made or {}
        if callable(made):
            made = made(query)
        status = 200 if made is not None else 404
        if isinstance(made, bytes):
            return route.fulfill(body=made, content_type="application/octet-stream")
        made = made if made is not None else {"error": f"there is no {name}", "next": "open /"}
        return route.fulfill(status=status, json=made)
