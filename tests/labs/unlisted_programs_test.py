"""Programs that no lab keeps in its author folder, and what a verdict has to say of them: correct ones
that are made otherwise, and wrong ones whose result looks right."""

import json
import pathlib
import re
import shutil
import socket
import subprocess

import pytest

from support import stored_runs
from support.fixed_ports import fixed_ports
from support.folders import BUILD, ROOT
from support.grading import grade, kraftlab, skip_without
from support.learner import environment_of

CONFLUENT = """#!/bin/sh
exec lab-python - <<'END'
import os, time
from confluent_kafka import Consumer, Producer
BOOTSTRAP = os.environ.get("BOOTSTRAP")
def lines(name):
    return open(os.environ["LAB_DATA"] + "/" + name).read().splitlines()
"""


def judged(tmp_path, lab, run, files=()):
    folder = tmp_path / "program"
    folder.mkdir()
    for name, text in (("run", run), *files):
        (folder / name).write_text(text)
    (folder / "run").chmod(0o755)
    _, verdict = grade(tmp_path, lab, folder)
    return verdict


def expect_fail(verdict, rule, saw):
    failed = next((f for f in verdict["findings"] if f["outcome"] == "FAIL"), None)
    assert verdict["outcome"] == "FAIL" and failed["rule"] == rule, verdict
    assert saw in failed["saw"], failed


# 08: what a lost answer leaves open

PAY_ONE_BY_ONE = CONFLUENT + """
producer = Producer({"bootstrap.servers": BOOTSTRAP, "acks": "all", "retries": 0, "linger.ms": 0,
                     "enable.idempotence": False})
def is_stored(payment):
    reader = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": "reader",
                       "auto.offset.reset": "earliest", "enable.partition.eof": True})
    reader.subscribe(["payments"])
    found = False
    while True:
        message = reader.poll(1)
        if message is not None and message.error():
            reader.close()
            return found
        found = found or message is not None and message.value().decode() == payment
for payment in lines("payments.txt"):
    while True:
        errors = []
        producer.produce("payments", payment, on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        if errors[0] is None or errors[0].name() != "NOT_ENOUGH_REPLICAS" and ARRIVED:
            break
        time.sleep(0.2)
"""


def test_a_guess_that_the_batch_arrived_is_no_way_to_pay(tmp_path):
    for turn in range(6):  # in one run of nine librdkafka sends the batch again by itself, in spite of retries=0
        (tmp_path / str(turn)).mkdir()
        verdict = judged(tmp_path / str(turn), "08", PAY_ONE_BY_ONE.replace("ARRIVED", "True"))
        if verdict["findings"][0]["outcome"] == "FAIL":
            break
    expect_fail(verdict, "08.1", "it was sent and got no answer")


def test_who_reads_the_log_before_paying_again_needs_no_producer_id(tmp_path):
    verdict = judged(tmp_path, "08", PAY_ONE_BY_ONE.replace("ARRIVED", "is_stored(payment)"))
    assert verdict["outcome"] == "PASS", verdict


@pytest.mark.parametrize("change, saw, advice", [
    ('"acks": 0', "acks = 0", "acks=all"),
    ('"acks": "all"', "the program did not send it to", "read the file to its end"),
])
def test_what_is_missing_has_its_own_advice(change, saw, advice, tmp_path):
    verdict = judged(tmp_path, "08", CONFLUENT + """
producer = Producer({"bootstrap.servers": BOOTSTRAP, CHANGE})
for payment in lines("payments.txt")[:-3]:
    producer.produce("payments", payment)
producer.flush()
""".replace("CHANGE", change))
    expect_fail(verdict, "08.1", saw)
    assert advice in verdict["findings"][0]["advice"]


# A program that cannot be started, or that does not end as it should

@pytest.mark.parametrize("run, said", [
    ("#!/bin/sh\r\necho hi\r\n", "Windows line endings"),
    ("#!/bin/sh\nset -e\r\necho hi\r\n", "Windows line endings"),
    ("echo hi\n", "#!/bin/sh"),
    ("#!/usr/bin/no-such-shell -e\n", "that program does not exist"),
])
def test_what_cannot_be_started_is_refused_with_the_reason(run, said, tmp_path):
    (tmp_path / "run").write_bytes(run.encode())
    (tmp_path / "run").chmod(0o755)
    done = kraftlab(tmp_path, "grade", "01", "--solution", str(tmp_path))
    assert done.returncode == 1 and said in done.stderr, done
    (tmp_path / "run").chmod(0o644)
    done = kraftlab(tmp_path, "grade", "01", "--json", "--solution", str(tmp_path))
    assert done.returncode == 1 and "chmod +x" in json.loads(done.stdout)["error"], done
    assert not (tmp_path / "runs").exists()


def course_with_time_limit(root, lab, seconds):
    """A copy of the labs in which one has another time limit."""
    shutil.copytree(ROOT / "labs", root / "labs", symlinks=True)
    [toml] = (root / "labs").glob(f"{lab}_*/lab.toml")
    toml.write_text(re.sub(r"time_limit_s = \d+", f"time_limit_s = {seconds}", toml.read_text()))
    return root


@pytest.mark.parametrize("lab, run, said", [
    ("01", "kill -SEGV $$", "SIGSEGV"),
    ("01", "exit 3", "status 3"),
    ("01", "exit 0", ""),
    ("03", "sleep 60", "time limit"),
])
def test_a_verdict_says_how_the_program_ended(lab, run, said, tmp_path, monkeypatch):
    if said == "time limit":
        monkeypatch.setenv("KRAFTLAB_ROOT", str(course_with_time_limit(tmp_path / "course", lab, 2)))
    compose = (ROOT / "labs/03_listeners/author/reference_cpp/compose.yml").read_text()
    verdict = judged(tmp_path, lab, f"#!/bin/sh\n{run}\n", [("compose.yml", compose)])
    assert verdict["outcome"] == "FAIL"
    assert said in verdict["program"] and bool(said) == bool(verdict["program"]), verdict
    shown = kraftlab(tmp_path, "replay", verdict["run"], "--lang", "ru").stdout
    assert bool(said) == ("программа" in shown)


# 01 to 05: what looks as it should and is not, or is as it should and looks otherwise

MORE_PARTITIONS = """#!/bin/sh
kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic cities --replica-assignment 1,1,1
kafka-console-producer.sh --bootstrap-server "$BOOTSTRAP" --topic cities < "$LAB_DATA/cities.txt"
"""
TWO_ATTEMPTS = """#!/bin/sh
for partitions in 3 1; do
  kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --create --topic cities --partitions $partitions
done
"""
UNACKNOWLEDGED = """
producer = Producer({"bootstrap.servers": BOOTSTRAP, "acks": 0})
for line in lines(NAME): producer.produce(TOPIC, line)
producer.flush()
"""
WITHOUT_THE_GROUP = CONFLUENT + """
from confluent_kafka import TopicPartition
producer = Producer({"bootstrap.servers": BOOTSTRAP})
for order in lines("orders.txt"): producer.produce("orders", order)
producer.flush()
reader = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": "other"})
reader.assign([TopicPartition("orders", 0, 0)])
print(len(reader.consume(len(lines("orders.txt")), 10)))
shop = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": "shop"})
shop.commit(offsets=[TopicPartition("orders", 0, len(lines("orders.txt")))], asynchronous=False)
"""
RECEIPTS = CONFLUENT + """
producer = Producer({"bootstrap.servers": BOOTSTRAP, "partitioner": "murmur2_random"})
def receipt(error, order):
    producer.produce("receipts", f"{order.partition()}/{order.offset()}", key=order.key())
for line in lines("orders.txt"):
    customer, order = line.split("\\t")
    producer.produce("orders", order, key=customer, on_delivery=receipt)
producer.flush()
producer.produce(*EXTRA)
producer.flush()
"""


@pytest.mark.parametrize("lab, run, rule, saw", [
    ("01", MORE_PARTITIONS, "01.1", "num_partitions = 3"),
    ("01", TWO_ATTEMPTS, "01.1", "num_partitions = 3, replication_factor = -1"),
    ("01", "#!/bin/sh\nkafka-topics.sh --bootstrap-server $BOOTSTRAP --create --topic cities\n"
     + CONFLUENT.removeprefix("#!/bin/sh\n")
     + UNACKNOWLEDGED.replace("NAME", "'cities.txt'").replace("TOPIC", "'cities'"), "01.3",
     "no consumer asked for the records of more-cities"),
    ("02", WITHOUT_THE_GROUP, "02.3", "no consumer asked for the records of payments"),
    ("04", RECEIPTS.replace("EXTRA", "('orders', b'order', b'key')"), "04.1", "does not belong in orders"),
    ("04", RECEIPTS.replace("EXTRA", "('receipts', b'0/99', b'key')"), "04.6", "does not belong in receipts"),
    ("05", CONFLUENT + UNACKNOWLEDGED.replace("NAME", "'segments.txt'").replace("TOPIC", "'decoded'"),
     "05.1", "is not the value of a record"),
], ids=["01-three-partitions", "01-two-attempts", "01-acks-0", "02-no-group", "04-no-order",
        "04-no-receipt", "05-acks-0"])
def test_what_looks_as_it_should(lab, run, rule, saw, tmp_path):
    expect_fail(judged(tmp_path, lab, run), rule, saw)


COMPOSE = ROOT / "labs/03_listeners/author/reference_cpp/compose.yml"


def test_each_place_sends_its_own_orders(tmp_path):
    verdict = judged(tmp_path, "03", CONFLUENT + """
place = os.environ["PLACE"]
address = {"inside": "broker:9092", "outside": "localhost:9094"}[place]
producer = Producer({"bootstrap.servers": address, "client.id": place})
producer.list_topics(timeout=5)
for order in lines("inside.txt") + lines("outside.txt") if place == "outside" else []:
    producer.produce("orders", order)
producer.flush()
""", [("compose.yml", COMPOSE.read_text())])
    expect_fail(verdict, "03.6", "another program sent orders of inside")


def test_a_socket_for_both_kinds_of_addresses_sees_the_names_as_well(tmp_path):
    """As Java's clients dial: an IPv4 address in an IPv6 socket."""
    verdict = judged(tmp_path, "03", CONFLUENT + """
import socket, struct
place = os.environ["PLACE"]
host, port = {"inside": ("broker", 9092), "outside": ("localhost", 9094)}[place]
address = socket.getaddrinfo(host, port, socket.AF_INET, socket.SOCK_STREAM)[0][4][0]
with socket.socket(socket.AF_INET6) as client:
    client.connect(("::ffff:" + address, port))
    name = place.encode()
    body = struct.pack(">hhih", 3, 0, 1, len(name)) + name + struct.pack(">i", 0)
    client.sendall(struct.pack(">i", len(body)) + body)
    client.recv(4096)
""", [("compose.yml", COMPOSE.read_text())])
    expect_fail(verdict, "03.6", "orders lacks")


@pytest.mark.long
def test_the_users_own_database_is_left_alone(tmp_path, monkeypatch):
    skip_without("postgresql")
    skip_without("python:kafka")
    (tmp_path / "services").write_text(f"[mine]\nhost={tmp_path}\n")  # no server is there
    monkeypatch.setenv("PGSERVICEFILE", str(tmp_path / "services"))
    monkeypatch.setenv("PGSERVICE", "mine")
    monkeypatch.setenv("PGPORT", "1")
    _, verdict = grade(tmp_path, "16", ROOT / "labs/16_postgres/author/reference_python")
    assert verdict["outcome"] == "PASS", verdict


def test_nothing_is_left_running(tmp_path):
    """A child in a session of its own, which no signal to the program's group reaches."""
    judged(tmp_path, "01", "#!/bin/sh\nsetsid sleep 321.$$ > /dev/null 2>&1 &\n"
           f"while ! pgrep -f sleep.321.$$ > {tmp_path}/pids; do :; done\n")
    pids = (tmp_path / "pids").read_text().split()
    assert pids
    for pid in pids:
        stat = pathlib.Path(f"/proc/{pid}/stat")
        assert not stat.exists() or stat.read_text().split()[2] == "Z"


@pytest.mark.parametrize("lab, log", [("01", "broker.log"), ("13", "1/server.log")])
def test_the_death_of_the_broker_is_not_the_programs_failure(tmp_path, lab, log):
    settings = pathlib.Path(log).with_name("server.properties")
    verdict = judged(tmp_path, lab, f'#!/bin/sh\npkill -KILL -f "$(dirname "$LAB_DATA")/{settings}"\n')
    assert verdict["outcome"] == "INCONCLUSIVE", verdict
    assert "ended by signal 9" in verdict["trouble"] and verdict["trouble"].endswith(log)


def test_an_earlier_runs_evidence_is_not_this_ones(tmp_path, monkeypatch):
    monkeypatch.setenv("KRAFTLAB_GRADE_SEED", str(stored_runs.SEED + 1))
    passed = stored_runs.restore(tmp_path, "08", "unusual_one_transaction")
    evidence = tmp_path / "runs" / passed["run"] / "evidence"
    assert passed["outcome"] == "PASS"
    verdict = judged(tmp_path, "08", f"#!/bin/sh\ncp {evidence} $LAB_DATA/../evidence\n")
    assert verdict["outcome"] == "INCONCLUSIVE" and "another run" in verdict["trouble"], verdict


def test_a_request_that_is_too_long_to_be_kept_is_the_programs_to_mend(tmp_path):
    (tmp_path / "run").write_text(CONFLUENT + """
producer = Producer({"bootstrap.servers": BOOTSTRAP})
producer.produce("payments", os.urandom(200000))
producer.flush()
END
""")
    (tmp_path / "run").chmod(0o755)
    done = kraftlab(tmp_path, "grade", "08", "--solution", str(tmp_path))
    assert done.returncode == 2 and "send smaller requests" in " ".join(done.stdout.split()), done
    assert "change that" in done.stdout and "problem in the grader" not in done.stdout


def test_a_port_that_somebody_else_has_is_no_fault_of_the_compose_file(tmp_path):
    with fixed_ports(), socket.create_server(("", 9093)):
        done = subprocess.run(
            [BUILD / "kraftlab", "grade", "03", "--solution",
             str(ROOT / "labs/03_listeners/author/reference_cpp")],
            env=environment_of(tmp_path), text=True, capture_output=True)
    assert done.returncode == 2 and "port 9093 is already in use" in done.stdout, done


@pytest.mark.parametrize("language", ["python", "cpp", "go"])
@pytest.mark.timeout(300)
@pytest.mark.long
def test_each_starter_of_lab_14_has_a_reader_to_repair(language, tmp_path):
    """Newer clients find by themselves where two logs diverge."""
    skip_without({"python": "python:confluent_kafka", "cpp": "", "go": "go"}[language])
    assert kraftlab(tmp_path, "start", "14", "--in", language).returncode == 0
    [work] = (tmp_path / "work").iterdir()
    first, rest = (work / "run").read_text().split("\n", 1)
    (work / "run").write_text(f"""{first}
[ "$STEP" != morning ] || kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics \\
  --entity-name clicks --add-config unclean.leader.election.enable=true
{rest}""")
    (work / "answers.txt").write_text("clicks_survive_up_to=fetched\n")
    findings = grade(tmp_path, "14", work)[1]["findings"]
    assert next(one["rule"] for one in findings if one["outcome"] == "FAIL") in ("14.3", "14.4"), findings
