"""A schema registry for tests.

with Registry(node.bootstrap, tmp_path) as registry:
    registry.register("orders-value", '"long"')   # its id
    registry.ask("GET", "/subjects")
"""

import http.client
import json
import re
import subprocess
import tempfile
import threading

from support import nodes
from support.clusters import wait_until


class RefusedError(Exception):
    def __init__(self, status, answer):
        super().__init__(f"{answer['error_code']} {answer['message']}")
        self.status, self.code = status, answer["error_code"]


def body_of(schema, kind="AVRO", **more):
    return {"schema": schema if isinstance(schema, str) else json.dumps(schema), "schemaType": kind, **more}


def record(*fields, name="Order"):
    """Of fields such as ("id", "long") and ("note", "string", "its default")."""
    keys = ("name", "type", "default")
    return {"type": "record", "name": name, "fields": [dict(zip(keys, field, strict=False)) for field in fields]}


def proto(body):
    return f'syntax = "proto3"; package shop; {body}'


def refusal(call, *arguments, **named):
    """The error code and the message of a request that must fail."""
    try:
        response = call(*arguments, **named)
    except RefusedError as error:
        assert str(error.code).startswith(str(error.status))
        return str(error)
    raise AssertionError(f"the request succeeded: {response}")


class RegistryClient:
    def __init__(self, url):
        self.url, self.of_thread = url, threading.local()

    def ask(self, method, path, body=None, **headers):
        if not hasattr(self.of_thread, "connection"):
            self.of_thread.connection = http.client.HTTPConnection(self.url.removeprefix("http://"), timeout=60)
        connection = self.of_thread.connection
        connection.request(method, path, body if isinstance(body, bytes | None) else json.dumps(body), headers)
        answer = connection.getresponse()
        parsed = json.loads(answer.read())
        if answer.status != 200:
            raise RefusedError(answer.status, parsed)
        return parsed

    def register(self, subject, schema, kind="AVRO", **more):
        return self.ask("POST", f"/subjects/{subject}/versions", body_of(schema, kind, **more))["id"]

    def obstacles(self, subject, schema, kind="AVRO", **more):
        path = f"/compatibility/subjects/{subject}/versions?verbose=True"
        answer = self.ask("POST", path, body_of(schema, kind, **more))
        assert answer["is_compatible"] == (not answer["messages"])
        return answer["messages"]

    def text(self, schema_id):
        return self.ask("GET", f"/schemas/ids/{schema_id}")["schema"]


class Registry(RegistryClient):
    """`settings` are properties, with _ for each dot."""

    def __init__(self, bootstrap, folder, **settings):
        given = {"listeners": "http://127.0.0.1:0", "kafkastore_bootstrap_servers": bootstrap} | settings
        options = [f"--override={name.replace('_', '.')}={value}" for name, value in given.items()]
        self.command, self.folder = [nodes.dist() / "bin/schema-registry-start", *options], folder

    def __enter__(self):
        with tempfile.NamedTemporaryFile(dir=self.folder, suffix=".log", delete=False) as log:
            self.process, self.log = subprocess.Popen(self.command, stdout=log, stderr=log), log.name
        wait_until(lambda: "Server started" in self.said() or self.process.poll() is not None, "it starts", 90, 0.002)
        assert self.process.poll() is None, self.said()
        super().__init__(re.search(r"Schema Registry: (\S+)", self.said())[1])
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def restart(self):
        self.__exit__()
        self.__enter__()

    def said(self):
        with open(self.log, errors="replace") as log:
            return log.read()
