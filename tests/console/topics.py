"""A topic whose messages a FakeConsole serves by the console's rules: newest first, by ranges."""


class Topic:
    """`records`: (key, value, more fields), in the order of their offsets, of one partition each."""

    def __init__(self, name, partitions, **fields):
        self.name, self.partitions, self.fields = name, partitions, fields

    def serve(self, console):
        console.answers[f"/api/topics/{self.name}"] = lambda query: self.details()
        console.answers[f"/api/topics/{self.name}/records"] = self.records
        console.answers[f"/api/topics/{self.name}/log"] = self.log

    def log(self, query):
        details = self.details()
        wanted = [int(query["partition"])] if "partition" in query else range(min(len(self.partitions), 6))
        for index in wanted:
            offsets = range(len(self.partitions[index]))[-20:]
            details["partitions"][index] |= {"from": offsets.start, "records": [self.record(index, at) for at in offsets]}
        return details

    def details(self):
        return {"name": self.name, "topic_id": "AAAAAAAAAAAAAAAAAAAAAA", "config": {},
                "partitions": [{"index": index, "leader": 1, "epoch": 0, "replicas": [1], "isr": [1],
                                "start": 0, "end": len(records), "stable": len(records)}
                               for index, records in enumerate(self.partitions)],
                "groups": [], "producers": []} | self.fields

    def records(self, query):
        limit = int(query.get("limit", 50))
        wanted = [int(query["partition"])] if "partition" in query else range(len(self.partitions))
        found, ranges, scanned = [], [], 0
        for index in wanted:
            records = self.partitions[index]
            start, to = offset_in(query.get("from"), index), offset_in(query.get("to"), index)
            if to is None:
                to = len(records) if start is None else min(start + limit, len(records))
            if start is None:
                start = max(to - limit, 0)
            for offset in range(start, min(to, len(records))):
                scanned += 1
                record = self.record(index, offset)
                if query.get("contains", "") in str(record["value"]):
                    found.append(record)
            ranges.append({"partition": index, "from": start, "to": to})
        found.sort(key=lambda record: -record["timestamp_ms"])
        return {"records": found[:limit], "ranges": ranges, "scanned": scanned, "more": False}

    def record(self, partition, offset):
        key, value, *more = self.partitions[partition][offset]
        return {"partition": partition, "offset": offset,
                "timestamp_ms": 1_790_000_000_000 + offset * 1000 + partition,
                "key": preview(key), "value": preview(value), "headers": [], "producer_id": -1,
                "transactional": False, "aborted": False} | (more[0] if more else {})


def offset_in(text, partition):
    """Reads "60", or "0:60,1:33"."""
    parts = [part.rpartition(":") for part in text.split(",")] if text else []
    return next((int(offset) for index, _, offset in parts if index in ("", str(partition))), None)


def preview(content):
    if content is None or isinstance(content, dict):
        return content
    return {"text": content, "size": len(content.encode())}
