"""What lab 18 needs of the grader, beyond the solutions that labs_test.py grades, and what its references can do."""

import contextlib
import os
import re
import shutil
import socket
import subprocess
import sys
import time

import pytest

from support import nodes
from support.folders import BUILD, ROOT
from support.grading import grade, kraftlab, skip_without
from support.java_tools import JavaTools
from support.learner import environment_of

LAB = ROOT / "labs/18_own_broker"
SERVER = """#!/bin/sh
exec lab-python - <<'END'
import os, socket, time
listener = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
while True:
    connection = listener.accept()[0]
    if request := connection.recv(4096):
        {}
END
"""

pytestmark = pytest.mark.skipif(not shutil.which("kcat"), reason="kcat is not installed")


def first_failure(verdict):
    assert verdict["outcome"] == "FAIL", verdict
    return next(finding for finding in verdict["findings"] if finding["outcome"] == "FAIL")


@pytest.mark.parametrize(
    "run, saw",
    [
        pytest.param("#!/bin/sh\nexit 3\n", "it ended with status 3", id="ends"),
        pytest.param("#!/bin/sh\nexec sleep 99\n", "nothing listens", id="deaf", marks=pytest.mark.long),
        pytest.param(SERVER.format("time.sleep(99)"), "no answer came", id="hangs"),
        pytest.param(SERVER.format("os.abort()"), "closed the connection|ended with status 134", id="crashes"),
        pytest.param(SERVER.format("connection.send(b'HTTP/1.1 400')"), "impossible size", id="nonsense"),
        pytest.param(SERVER.format("connection.send(request)"), "correlation_id is", id="echo"),
        pytest.param(
            SERVER.format("connection.send(bytes([0, 0, 0, 4]) + request[8:12] + bytes(2))"),
            "answer no request",
            id="surplus",
        ),
    ],
)
def test_a_broken_server_fails_the_first_stage(run, saw, tmp_path):
    (tmp_path / "mine").mkdir()
    (tmp_path / "mine/run").write_text(run)
    (tmp_path / "mine/run").chmod(0o755)
    failed = first_failure(grade(tmp_path, "18", tmp_path / "mine")[1])
    assert failed["rule"] == "18.1" and re.search(saw, failed["saw"]), failed


def test_a_wrong_field_is_shown_in_its_bytes_and_the_hints_follow_the_stage(tmp_path):
    assert kraftlab(tmp_path, "start", "18", "--in", "python").returncode == 0
    work = tmp_path / "work/18-own-broker"
    linked = re.findall(r"\]\((stages/.*?)\)", (work / "README.md").read_text())
    assert len(linked) == 15 and sorted(f"stages/{text.name}" for text in (work / "stages").iterdir()) == linked
    assert re.match(r"Hint 1 .*\n\nStage 1\. [^<]*$", kraftlab(tmp_path, "hint", "18").stdout)

    shutil.copytree(LAB / "author/reference_python", work, dirs_exist_ok=True)
    main = work / "main.py"
    main.write_text(main.read_text().replace("return brokers + int32(NODE_ID)", "return brokers + int32(258)"))
    shown = kraftlab(tmp_path, "grade", "18").stdout
    assert re.search(r"00 00 01 02 +controller_id +258\n +\^{11} should be 00 00 00 01\n", shown), shown
    assert "1 to 2 pass; 3 of 15 fails: read stages/03_metadata.md" in shown
    assert max(map(len, shown.splitlines())) <= 80
    for step in (1, 2):
        assert re.match(rf"Hint {step} .*\n\nStage 3\. [^<]*$", kraftlab(tmp_path, "hint", "18").stdout)


def test_each_stage_has_its_hints_and_the_same_bytes_in_russian(tmp_path):
    for hint in (LAB / "hints").iterdir():
        assert re.findall(r"<!-- stage (\d+) -->", hint.read_text()) == [str(stage) for stage in range(1, 16)]
    assert kraftlab(tmp_path, "start", "18", "--lang", "ru").returncode == 0
    for russian in (tmp_path / "work/18-own-broker/stages").iterdir():
        texts = [russian.read_text(), (LAB / "stages" / russian.name).read_text()]
        assert texts[0].startswith("# Этап")
        assert len({tuple(re.findall(r"(?m)^[ \d]*(?:[0-9a-f]{2} )+|kcat -b .*", text)) for text in texts}) == 1


def test_without_kcat_the_verdict_says_what_to_install(tmp_path):
    done = subprocess.run(
        [BUILD / "kraftlab", "grade", "18", "--solution", LAB / "author/reference_python"],
        env=environment_of(tmp_path) | {"PATH": "/nonexistent"},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 2 and "apt-get install kcat" in " ".join(done.stdout.split()), done


@pytest.mark.parametrize("option", [["--sandbox"], ["--engine", "kafka"]])
def test_what_needs_another_broker_is_refused(option, tmp_path):
    done = kraftlab(tmp_path, "grade", "18", "--solution", str(LAB / "author/reference_python"), *option)
    assert done.returncode == 1 and "the learner's program is the broker" in done.stderr


@contextlib.contextmanager
def running(reference, port, log_dir, compiled):
    """Ends with a kill."""
    variables = {
        "PORT": str(port),
        "LOG_DIR": str(log_dir),
        "LAB_CACHE": str(compiled),
        "LAB_PYTHON": sys.executable,
        "PATH": f"{ROOT}/labs/runtime/bin:{os.environ['PATH']}",
    }
    with subprocess.Popen(["./run"], cwd=LAB / "author" / reference, env=os.environ | variables) as broker:
        try:
            while broker.poll() is None:
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", port)) == 0:
                        break
                time.sleep(0.05)
            yield
        finally:
            broker.kill()


@pytest.mark.parametrize("reference", ["reference_python", "reference_cpp", "reference_java"])
@pytest.mark.long
def test_kcat_uses_a_reference_and_apache_kafka_reads_its_files(reference, tmp_path, compiled):
    """The commands at the end of the lab's README, with no recorder in between."""
    skip_without("java" if reference == "reference_java" else "")
    [port] = nodes.free_ports(1)

    def kcat(words, stdin=None):
        return nodes.run(["kcat", "-b", f"127.0.0.1:{port}", *words.split()], stdin, check=True).stdout

    for lines in ("tea\nmilk\n", "rice\n"):
        with running(reference, port, tmp_path, compiled):
            kcat("-P -t orders -p 0 -X enable.idempotence=true", lines)
            assert kcat("-G billing -X auto.offset.reset=earliest -e orders") == lines

    skip_without("kafka-jars")
    segment = tmp_path / f"orders-0/{0:020}.log"
    dumped = JavaTools.shared().run("kafka-dump-log", "--print-data-log", "--files", segment)
    records = re.findall(r"\| offset: (\d+) .* payload: (\w+)", dumped.out)
    assert records == [("0", "tea"), ("1", "milk"), ("2", "rice")], dumped
    assert "isvalid: true" in dumped.out and "isvalid: false" not in dumped.out and not dumped.err, dumped
