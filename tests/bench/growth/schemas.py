"""The schema registry: it loads its topic, and answers for a tenth of the versions."""

import json

from transactions import started

from growth.cost import Cost, cpu_s, memory_mb
from growth.row import Bench, Row


def schema_of(number: int) -> str:
    fields = [{"name": f"field_{number}_{at}", "type": "long", "default": 0} for at in range(5)]
    return json.dumps({"type": "record", "name": "Order", "fields": fields}, separators=(",", ":"))


def loaded(bench: Bench, versions: int, subjects: int) -> Cost:
    from confluent_kafka import Producer

    from support.registry import Registry  # after `run` has named the distribution

    started(bench, "ours")
    bootstrap, folder = f"127.0.0.1:{bench.server.port}", bench.new_folder("registry")
    folder.mkdir(parents=True, exist_ok=True)
    with Registry(bootstrap, folder) as empty:
        fixed = Cost(cpu_s(empty.process.pid), memory_mb(empty.process.pid))
    producer = Producer({"bootstrap.servers": bootstrap, "queue.buffering.max.messages": 0})
    for number in range(versions):
        place = {"subject": f"s{number % subjects}", "version": number // subjects + 1}
        key = json.dumps({"keytype": "SCHEMA", **place, "magic": 1}, separators=(",", ":"))
        producer.produce("_schemas", json.dumps({**place, "id": number + 1, "schema": schema_of(number)}), key)
    producer.flush()
    with Registry(bootstrap, folder) as registry:
        for number in range(0, versions, 10):
            subject = f"s{number % subjects}"
            if registry.text(registry.register(subject, schema_of(number))) != schema_of(number):
                raise RuntimeError(f"schema {number} is lost")
            if number % 100 == 0 and registry.register(subject, schema_of(versions + number)) <= versions:
                raise RuntimeError("an id is given twice")
        return Cost(cpu_s(registry.process.pid) - fixed.cpu_s, memory_mb(registry.process.pid) - fixed.memory_mb)


ROWS = [
    Row("subjects", "versions, ten in a subject", 10_000, lambda bench, size: loaded(bench, size, size // 10)),
    Row("versions", "versions of one subject", 10_000, lambda bench, size: loaded(bench, size, 1)),
]
