"""Small recordings in the shape of labs/grader/story/run_document.h, for the tests of the console's page.

    made = Recording()
    made.produce(["a", "b"])                  # stored, answered
    made.produce(["c"], fault="lose ...")
    document = made.document()

Each request has a row and a beat of its own. tests/unit/labs/story_test.cc tests how the grader words and folds rows.
"""

import itertools
import re

START_US = 1_790_000_000_000_000


class Recording:
    """One broker, and a program that writes to one topic."""

    def __init__(self, topic="payments", client_id="writer"):
        self.topic, self.client_id = topic, client_id
        self.now = START_US
        self.end = 0
        self.entries = []
        self.rows = []
        self.frames = itertools.count(1)

    def wait(self, ms):
        self.now += ms * 1000

    def event(self, **fields):
        self.entries.append({"kind": "event", "time_us": self.now, "node": 0, "text": "", **fields})

    def row(self, **fields):
        number = len(self.rows) + 1
        self.rows.append({"id": number, "beat": number, "time_us": self.now, **fields})

    def mark(self, text, icon="note", **fields):
        self.row(text=text, icon=icon, **fields)

    def exchange(self, api, request, response, client_id=None, fault="", **words):
        """`words`: fields of its row; without any, it is routine."""
        frame = next(self.frames)
        entry = {"kind": "exchange", "time_us": self.now, "node": 0, "frame": frame,
                 "connection": "7", "listener": "PLAINTEXT", "peer": "127.0.0.1:5000",
                 "client_id": client_id or self.client_id, "api": api, "version": 9,
                 "correlation_id": frame, "request": request}
        if fault:
            entry["fault"] = fault
        if response is not None:
            entry |= {"response_time_us": self.now + 500, "response": response}
        self.entries.append(entry)
        plain = {"verb": api, "object": "", "facts": [], "answer": "", "tone": "ok", "is_routine": not words}
        self.row(frames=[frame], who=f"c:{entry['client_id']}", last_us=self.now, end_us=self.now + 500,
                 **plain | words)
        return frame

    def group(self, epoch, members, joined=None, kind="consumer", says=None):
        """members: { client: (epoch, partitions, partitions that it gives up) }"""
        def of_topic(partitions):
            return [[self.topic, partitions]] if partitions else []

        self.event(event="group", group="readers", exists=True, type=kind, generation=epoch,
                   members=len(members),
                   causes=[{"what": "joined", "member": f"id-of-{joined}"}] if joined else [],
                   assigned=[{"id": f"id-of-{client}", "epoch": at, "partitions": of_topic(has),
                              "revoking": of_topic(revoking)}
                             for client, (at, has, revoking) in members.items()])
        begun = {"word": f"epoch {epoch}", "generation": epoch, "members": self.entries[-1]["assigned"]}
        self.mark(says or f"readers: epoch {epoch}", "group", group="readers", **begun if joined else {})
        self.now += 1000

    def heartbeat(self, client, epoch=0):
        self.exchange("ConsumerGroupHeartbeat",
                      {"group_id": "readers", "member_id": f"id-of-{client}", "member_epoch": epoch},
                      {"error_code": 0, "member_id": f"id-of-{client}", "member_epoch": epoch + 1,
                       "assignment": None}, client_id=client)
        self.entries[-1]["connection"] = client
        self.now += 1000

    def end_transaction(self, transactional_id, committed):
        """With its marker, which has an offset of its own."""
        self.exchange("EndTxn", {"transactional_id": transactional_id, "producer_id": 7,
                                 "producer_epoch": 0, "committed": committed}, {"error_code": 0},
                      verb="Commit" if committed else "Abort", object=f"transaction of {transactional_id}",
                      answer="committed" if committed else "aborted")
        self.now += 1000
        self.end += 1
        self.event(event="log", topic=self.topic, partition=0, log_end=self.end,
                   high_watermark=self.end)

    def produce(self, values, base=None, fault="", key=None, producer_id=-1, error=0, client_id=None,
                transactional_id=None, **words):
        """`base`: the batch is there already, at this offset. Returns the frame."""
        batch = {"base_offset": 0, "count": len(values), "producer_id": producer_id,
                 "producer_epoch": 0, "sequence": self.end, "time_ms": self.now // 1000,
                 "bytes": 100, "codec": "none", "epoch": 0,
                 "records": [[place, 0, key, value] for place, value in enumerate(values)]}
        if base is not None:  # the same batch again
            batch["time_ms"] = self.first_time(values)
        answer = {"index": 0, "error_code": error,
                  "base_offset": -1 if error else self.end if base is None else base}
        first, more = answer["base_offset"], len(values) - 1
        stored = {"object": f"{self.topic}[0]", "facts": [f"{len(values)} records" if more else "1 record"],
                  "answer": f"stored at {first}–{first + more}" if more else f"stored at {first}"}
        frame = self.exchange(
            "Produce",
            {"acks": -1, "timeout_ms": 30000, "transactional_id": transactional_id,
             "topic_data": [{"name": self.topic,
                             "partition_data": [{"index": 0, "records": 100, "batches": [batch]}]}]},
            {"responses": [{"name": self.topic, "partition_responses": [answer]}]},
            client_id=client_id, fault=fault, **stored | words)
        if base is None and not error:
            self.end += len(values)
            self.now += 100
            self.event(event="log", topic=self.topic, partition=0, log_end=self.end,
                       high_watermark=self.end)
        self.now += 1000
        return frame

    def first_time(self, values):
        for entry in self.entries:
            if entry.get("api") == "Produce":
                batch = entry["request"]["topic_data"][0]["partition_data"][0]["batches"][0]
                if [record[3] for record in batch["records"]] == values:
                    return batch["time_ms"]
        return self.now // 1000

    def message(self, since_us=0):
        """As the live feed sends it."""
        return {"entries": [entry for entry in self.entries if entry["time_us"] >= since_us],
                "rows": [row for row in self.rows if row["time_us"] >= since_us]}

    def document(self, findings=(), outcome="PASS", lab="08"):
        for row in self.rows:
            row["rules"] = [each["rule"] for each in findings if set(each["frames"]) & set(row.get("frames", []))]
        return {"run": {"lab": lab, "nodes": [], "acts": [], "seed": 7},
                "end": {"began_us": START_US - 1000, "starts": [], "exit_code": 0},
                "verdict": {"lab": lab, "title": "idempotence", "run": f"{lab}-run", "seed": 7,
                            "outcome": outcome, "trouble": "", "first_error": {"text": ""},
                            "findings": list(findings)},
                "entries": self.entries, "story": {"clients": [], "rows": self.rows}}


def finding(rule, outcome, **fields):
    frames = [int(frame) for frame in re.findall(r"frame (\d+)", fields.get("saw", ""))]
    linked = {name: [int(part) if place % 2 else part
                     for place, part in enumerate(re.split(r"(?<=frame )(\d+)", fields.get(name, usual)))]
              for name, usual in (("saw", "all of them"), ("fault", ""), ("advice", ""))}
    return {"frames": frames, "rule": rule, "outcome": outcome, "sentence": "a retry must not append twice",
            "headline": "2 records are repeated in payments", "linked": linked,
            "expected": "each payment once", "saw": "all of them", "fault": "", "advice": "",
            **fields}


def shared_partitions():
    """A consumer group (KIP-848): till reads three partitions, then shop joins and gets one of them."""
    made = Recording(topic="orders")
    made.heartbeat("till")
    made.group(1, {"till": (1, [0, 1, 2], [])}, joined="till")
    made.wait(2000)
    made.heartbeat("shop")
    made.group(2, {"till": (1, [0, 1, 2], []), "shop": (2, [], [])}, joined="shop")
    made.wait(1000)
    made.group(2, {"till": (1, [0, 1], [2]), "shop": (2, [], [])}, says="till gives up orders[2]")
    made.wait(500)
    made.group(2, {"till": (2, [0, 1], []), "shop": (2, [2], [])}, says="shop gets orders[2]")
    return made


def retried_run(outcome="FAIL"):
    """The answer to frame 2 is lost. The retry is written again, or recognized."""
    made = Recording()
    is_idempotent = outcome == "PASS"
    made.produce(["one", "two"], producer_id=0 if is_idempotent else -1)
    made.wait(400)
    made.produce(["three", "four"], producer_id=0 if is_idempotent else -1,
                 fault="lose Produce of payments at record 3")
    made.rows[-1] |= {"answer": "stored at 2–3, answer lost", "tone": "lost", "fault": "answer lost"}
    made.wait(400)
    retry = made.produce(["three", "four"], producer_id=0 if is_idempotent else -1,
                         base=2 if is_idempotent else None, retry_of=2, tone="known" if is_idempotent else "twice",
                         answer="already stored at 2–3" if is_idempotent else "stored again at 4–5")
    if not is_idempotent:  # it has the times of the first try
        made.entries[-2]["request"]["topic_data"][0]["partition_data"][0]["batches"][0]["time_ms"] = \
            made.first_time(["three", "four"])
    made.wait(10)
    made.produce(["five"], producer_id=0 if is_idempotent else -1)
    decided = finding("08.3", outcome, saw=f"frame {retry}: offsets 2 and 4",
                      advice="" if is_idempotent else "enable.idempotence")
    return made.document([finding("08.1", "PASS"), decided], outcome)
