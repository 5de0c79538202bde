"""What a server is made to do, and what it costs: the measures of `run` and `compare`."""
import contextlib
import json
import os
import signal
import subprocess
import tempfile
import time
from pathlib import Path
from statistics import median

import cluster
import compressed
import groups
import growth.table
import security
import transactions
from servers import NAMES, ApacheKafka, Floor, Optimized, Ours, free_ports

MEGABYTE = 1_000_000
BATCH_BYTES = 100 * 1000
CONNECTIONS = 5  # one after another, for each measure of load
FETCH_CONNECTIONS = 25  # the share of the kernel's work that is the server's jumps most there


def end(number, _):
    raise SystemExit(128 + number)  # through every `finally`: no server outlives the bench


@contextlib.contextmanager
def on_processor(at):
    """What is started meanwhile runs on that processor alone, where there is more than one."""
    allowed = os.sched_getaffinity(0)
    if len(allowed) > 1:
        os.sched_setaffinity(0, {sorted(allowed)[at]})
    yield
    os.sched_setaffinity(0, allowed)


def more_by(costs, others):
    """Per cent by which the first cost more than the others of the same turn: the median."""
    return (median(one / other for one, other in zip(costs, others)) - 1) * 100


class Bench:
    BATCH_BYTES = BATCH_BYTES

    def __init__(self, options, sizes):
        self.options = options
        self.sizes = sizes
        self.folder = tempfile.mkdtemp(prefix="kraftlab-bench-", dir=options.data)
        self.started = 0
        self.server = None

    # ---- programs ----

    def load(self, command, **values):
        done = subprocess.run(self.load_command(command, values), capture_output=True, text=True,
                              timeout=300)
        if done.returncode != 0:
            raise RuntimeError(f"{self.server.name}: {command}: {done.stderr.strip()}\n"
                               f"{self.server.last_words()}")
        return json.loads(done.stdout)

    def load_command(self, command, values):
        arguments = [str(Path(self.options.programs) / "bench-load"), command]
        for name, value in {"port": self.server.port, **values}.items():
            arguments += ["--" + name.replace("_", "-"), str(value)]
        return arguments

    def new_folder(self, kind):
        self.started += 1
        return Path(self.folder) / f"{kind}-{self.started}"

    def ports(self):
        base = self.options.port_base
        return (base, base + 1) if base else free_ports(2)

    def make(self, kind, ports=None):
        folder = self.new_folder(kind)
        ports = ports or self.ports()
        if kind == "floor":
            return Floor(folder, ports, self.options.programs)
        if kind == "ours":
            return Ours(folder, ports, self.options.ours)
        if kind == "optimized":
            return Optimized(folder, ports, cluster.KINDS[kind].tree())
        return ApacheKafka(folder, ports, self.options.kafka_libs)

    def usage(self):
        return self.load("usage", pid=self.server.pid)

    def resident_mb(self):
        return self.usage()["resident_kb"] * 1024 / MEGABYTE

    def settle(self):
        """Until the server has used less than 5 ms of CPU time in half a second, 10 s at most."""
        for _ in range(20):
            before = self.usage()["cpu_s"]
            time.sleep(0.5)
            if self.usage()["cpu_s"] - before < 0.005:
                return

    def first_ack(self, act, topic, create=0):
        """Nanoseconds from act() to the first acknowledged record; somebody waits for it already."""
        waiting = subprocess.Popen(
            self.load_command("first-ack", {"topic": topic, "create": create}),
            stdout=subprocess.PIPE, text=True)
        time.sleep(0.05)
        begun = time.monotonic_ns()
        act()
        output, _ = waiting.communicate(timeout=180)
        if waiting.returncode != 0:
            raise RuntimeError(f"{self.server.name} did not get ready\n{self.server.last_words()}")
        return json.loads(output)["acknowledged_ns"] - begun

    def repeat(self, amount, command, connections=CONNECTIONS, **values):
        """The same load on several connections, one after another: which process does the kernel's
        part of the work on loopback differs from one to the next."""
        share = amount // connections
        return [self.load(command, amount=share, warmup=share // 4, **values)
                for _ in range(connections)]

    # ---- measures ----

    def load_measures(self, kind):
        found = {}
        self.server = self.make(kind)
        self.server.format()
        if kind == "floor":
            self.server.start()
        else:
            self.first_ack(self.server.start, "bench", create=1)
        pid, sizes = self.server.pid, self.sizes
        os.sync()  # what was written before is not written back while this one is measured
        self.settle()
        found["memory.idle_mb"] = self.resident_mb()

        self.load("produce", pid=pid, topic="bench", records=10, size=100, in_flight=5,
                  amount=sizes["warm_requests"], warmup=0)

        def produce(records, size, in_flight, requests):
            return self.repeat(requests, "produce", pid=pid, topic="bench", records=records,
                               size=size, in_flight=in_flight)

        big = produce(100, 1000, 5, int(sizes["produce"] / BATCH_BYTES))
        found["produce.cpu_s_per_gb"] = median(one["cpu_s"] / one["bytes"] * 1e9 for one in big)
        found["produce.mb_s"] = median(one["bytes"] / MEGABYTE / one["seconds"] for one in big)

        fetched = self.repeat(int(sizes["fetch"]), "fetch", FETCH_CONNECTIONS, pid=pid,
                              topic="bench", max_bytes=1 << 20)
        found["fetch.cpu_s_per_gb"] = median(one["cpu_s"] / one["bytes"] * 1e9 for one in fetched)
        found["fetch.mb_s"] = median(one["bytes"] / MEGABYTE / one["seconds"] for one in fetched)

        small = produce(10, 100, 5, sizes["small"])
        found["small.cpu_us"] = median(one["cpu_s"] * 1e6 / one["requests"] for one in small)

        single = produce(1, 100, 1, sizes["single"])
        for name in ("p50_us", "p99_us", "p999_us"):
            found[f"single.{name}"] = median(one[name] for one in single)
        found["memory.loaded_mb"] = self.resident_mb()
        self.server.remove()
        return found

    def start_measures(self, kind):
        found = {}
        self.server = self.make(kind)

        def format_and_start():
            self.server.format()
            self.server.start()

        milliseconds = 1e6
        found["start.fresh_ms"] = self.first_ack(format_and_start, "start", 1) / milliseconds
        self.server.stop()
        found["start.warm_ms"] = self.first_ack(self.server.start, "start") / milliseconds
        self.server.stop(signal.SIGKILL)
        found["start.killed_ms"] = self.first_ack(self.server.start, "start") / milliseconds
        self.server.remove()
        return found

    def partition_measures(self, kind, partitions):
        key = f"partitions_{partitions}"
        self.server = self.make(kind)
        self.server.format()
        self.first_ack(self.server.start, "ready", 1)
        created = self.load("create", topic="many", topics=partitions // 2000, partitions=2000)
        if partitions == 2000:
            self.settle()
            found = {f"{key}.idle_mb": self.resident_mb()}
        else:
            self.server.stop()
            restart = self.first_ack(self.server.start, "many-0")
            self.settle()
            found = {f"{key}.create_s": created["seconds"], f"{key}.restart_s": restart / 1e9,
                     f"{key}.resident_mb": self.resident_mb()}
        self.server.remove()
        return found

    def evidence_measures(self):
        """Three of ours side by side, one of them with a recording: what it adds to the broker's CPU
        time. They get the same small load in turns, so that whatever else the machine does meets all
        three; brokers and load have a processor each, or the kernel's work moves between them."""
        servers = {}
        with on_processor(0):
            for how in ("off", "on", "again"):  # `again` is off: what differs by chance
                self.server = servers[how] = self.make("ours")
                if how == "on":
                    self.server.record(self.server.folder / "evidence")
                self.server.format()
                self.first_ack(self.server.start, "bench", create=1)
        os.sync()
        self.settle()
        with on_processor(1):
            spent = self.recording_turns(servers)
        for self.server in servers.values():
            self.server.remove()
        found = {}
        for at, name in enumerate(("produce", "fetch")):
            costs = {how: [one[at] for one in ones] for how, ones in spent.items()}
            without = [(one + other) / 2 for one, other in zip(costs["off"], costs["again"])]
            found[f"evidence.{name}.off_cpu_s_per_gb"] = median(without)
            found[f"evidence.{name}.on_cpu_s_per_gb"] = median(costs["on"])
            found[f"evidence.{name}.cost_percent"] = more_by(costs["on"], without)
            found[f"evidence.{name}.chance_percent"] = more_by(costs["again"], costs["off"])
        return found

    def recording_turns(self, servers):
        """CPU seconds per GB [produced, fetched] of each server in each turn."""
        spent = {how: [] for how in servers}
        for turn in range(self.sizes["evidence_turns"] + 1):
            order = list(servers)
            for how in order[turn % 3:] + order[:turn % 3]:
                self.server = servers[how]
                done = self.load("produce", pid=self.server.pid, topic="bench", records=100,
                                 size=1000, in_flight=5, amount=400, warmup=40)
                read = self.load("fetch", pid=self.server.pid, topic="bench", max_bytes=1 << 20,
                                 amount=int(0.2e9), warmup=int(0.02e9))
                if turn > 0:  # the first one pays for what is still cold
                    spent[how].append([one["cpu_s"] / one["bytes"] * 1e9 for one in (done, read)])
        return spent

    def round(self, kinds):
        measured = {}
        for kind in kinds:
            name = NAMES[kind]
            found = measured[name] = {}
            if "load" in self.options.only:
                found.update(self.load_measures(kind))
            if kind == "ours" and "evidence" in self.options.only:
                found.update(self.evidence_measures())
            if kind != "floor" and "start" in self.options.only:
                found.update(self.start_measures(kind))
            if kind != "floor" and "partitions" in self.options.only:
                for partitions in self.sizes["partitions"]:
                    found.update(self.partition_measures(kind, partitions))
            if kind != "floor" and "cluster" in self.options.only:
                found.update(cluster.measures(self, kind))
            if kind != "floor" and "transactions" in self.options.only:
                found.update(transactions.measures(self, kind))
            if kind != "floor" and "groups" in self.options.only:
                found.update(groups.measures(self, kind))
            if kind == "ours" and "growth" in self.options.only:
                found.update(growth.table.measures(self))
        if "codecs" in self.options.only:
            for name, found in compressed.measures(self, kinds).items():
                measured[name].update(found)
        if "security" in self.options.only:
            for name, found in security.measures(self, kinds).items():
                measured[name].update(found)
        return measured

    def close(self):
        if self.server is not None and self.server.folder.exists():
            self.server.remove()
        os.rmdir(self.folder)
