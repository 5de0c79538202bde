"""What lab 20 needs of the grader, beyond the solutions that labs_test.py grades."""

import base64
import json
import shutil

import pytest

from support.folders import ROOT
from support.grading import grade, kraftlab, skip_without, skip_without_sandbox

AUTHOR = ROOT / "labs/20_security/author"


def test_no_password_or_key_is_in_the_evidence(tmp_path):
    """The program keeps the old password. After the change, it also sends one with PLAIN."""
    mine = shutil.copytree(AUTHOR / "unusual_console_tools", tmp_path / "mine")
    with (mine / "acls.sh").open("a") as script:
        script.write('cp "$LAB_DATA/shop.password" "$LAB_DATA/old.password"\n')
    run = (mine / "run").read_text()
    sends = '    echo "$order" | tool console-producer --topic orders\n'
    leaks = """    cmp -s "$LAB_DATA/old.password" "$LAB_DATA/shop.password" ||
      kcat -L -b "$BOOTSTRAP_NO_TLS" -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN \\
        -X sasl.username=billing -X sasl.password="$(cat "$LAB_DATA/billing.password")"
"""
    (mine / "run").write_text(run.replace(sends, sends + leaks))
    skip_without("kcat")
    _, verdict = grade(tmp_path, "20", mine)
    assert "User:billing logs in with PLAIN" in verdict["findings"][0]["saw"], verdict

    folder = tmp_path / "runs" / verdict["run"]
    passwords = {file.read_bytes() for file in folder.glob("lab-data/*.password")}
    assert len(passwords) == 4
    recorded = (folder / "evidence").read_bytes() + json.dumps(verdict).encode()
    for secret in [*passwords, *map(base64.b64encode, passwords), b"PRIVATE KEY"]:
        assert secret not in recorded


def test_it_is_refused_on_apache_kafka(tmp_path):
    done = kraftlab(tmp_path, "grade", "20", "--engine", "kafka", "--solution", str(AUTHOR / "reference_python"))
    assert done.returncode == 1 and "leave out --engine kafka" in done.stderr


@pytest.mark.long
@pytest.mark.timeout(600)
@pytest.mark.parametrize(
    "solution, needs, failed",
    [
        ("reference_python", "python:confluent_kafka", []),
        ("reference_go", "go", []),
        ("wrong_plain_without_tls.patch", "python:confluent_kafka", ["with PLAIN and without TLS"]),
        ("wrong_host_unchecked.patch", "python:confluent_kafka", ["sends a request to the impostor"]),
    ],
)
def test_the_sandbox_reaches_every_listener_and_sees_the_new_password(solution, needs, failed, tmp_path):
    skip_without_sandbox()
    skip_without(needs)
    done = kraftlab(tmp_path, "grade", "20", "--sandbox", "--json", "--solution", str(AUTHOR / solution), timeout=580)
    verdict = json.loads(done.stdout)
    assert verdict["outcome"] == ("FAIL" if failed else "PASS"), verdict
    seen = [finding["saw"] for finding in verdict["findings"] if finding["outcome"] == "FAIL"]
    assert all(words in seen[0] for words in failed), verdict
