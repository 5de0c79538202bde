"""Makes tests/released/COMMIT/schemas.tar.xz with the programs of that commit:

    cd tests && KRAFTLAB_ROOT=CHECKOUT ../.lab/venv/bin/python -m released.make_schemas released/COMMIT

data/              a broker's data directory, with the topic _schemas
registered.json    each registration, and the response that the release gave for its version
"""

import json
import sys
import tarfile
import tempfile
from pathlib import Path

from released.make_files import without_owner
from support import nodes
from support.registry import Registry, body_of, record

DECIMAL = {"type": "bytes", "logicalType": "decimal", "scale": 2, "precision": 9}
PARCEL = """syntax = "proto3";
package shop;
import "google/protobuf/timestamp.proto";
message Parcel {
  map<string, int32> counts = 3;
  message Address { string city = 1; }
  Address to = 1;
  oneof state { google.protobuf.Timestamp sent = 2; string problem = 4; }
}"""
REFERENCES = [{"name": "Order", "subject": "orders-value", "version": 1}]
SCHEMAS = [
    ("orders-value", body_of(record(("id", "long")))),
    ("orders-value", body_of(record(("id", "long"), ("note", "string", "")))),
    ("invoices-value", body_of(record(("order", "Order"), ("sum", DECIMAL), name="Invoice"), references=REFERENCES)),
    ("parcels-value", body_of(PARCEL, "PROTOBUF")),
    ("clicks-value", body_of({"type": "object", "properties": {"x": {"type": "number", "maximum": 1.5}}}, "JSON")),
]


def main(target):
    with tempfile.TemporaryDirectory() as name:
        folder, registered = Path(name), []
        with nodes.Kraftlab(folder) as node, Registry(node.bootstrap, folder) as registry:
            for subject, body in SCHEMAS:
                registry.ask("POST", f"/subjects/{subject}/versions", body)
                registered.append([body, registry.ask("GET", f"/subjects/{subject}/versions/latest")])
            registry.ask("PUT", "/config/orders-value", {"compatibility": "FULL"})
            registry.register("deleted-value", '"long"')
            registry.ask("DELETE", "/subjects/deleted-value")
        (folder / "registered.json").write_text(json.dumps(registered, indent=1))
        with tarfile.open(target / "schemas.tar.xz", "w:xz") as archive:
            for part in ("data", "registered.json"):
                archive.add(folder / part, part, filter=without_owner)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
