"""Learners copy the starters, so these must also handle input that no graded run contains."""

import os
import subprocess

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition

from support.folders import ROOT
from support.learner import environment_of

each_language = pytest.mark.parametrize("language", [pytest.param("cpp", marks=pytest.mark.long), "python"])


@pytest.fixture
def run_starter(node, tmp_path, compiled):
    def run(lab, language, **variables):
        variables |= {
            "PATH": f"{ROOT}/labs/runtime/bin:{os.environ['PATH']}",
            "BOOTSTRAP": node.bootstrap,
            "LAB_DATA": str(tmp_path),
            "LAB_CACHE": str(compiled),
        }
        folder = ROOT / "labs" / lab / "app" / language
        return subprocess.run(
            ["./run"], cwd=folder, env=environment_of(tmp_path) | variables, text=True, capture_output=True
        )

    return run


def end_offset(node, topic):
    consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "test"})
    _, end = consumer.get_watermark_offsets(TopicPartition(topic, 0), 60)
    consumer.close()
    return end


@each_language
def test_a_file_larger_than_the_clients_queue_is_sent(run_starter, node, tmp_path, language):
    (tmp_path / "morning.txt").write_text("payment\n" * 150_000)
    done = run_starter("13_two_brokers", language, STEP="morning", CLIENT_ID="test")
    assert done.returncode == 0, done.stderr
    assert end_offset(node, "payments") == 150_000


@each_language
def test_a_missing_file_is_an_error(run_starter, language):
    done = run_starter("13_two_brokers", language, STEP="morning", CLIENT_ID="test")
    assert done.returncode == 1 and ("cannot open" in done.stderr or "No such file" in done.stderr)


@pytest.mark.long
def test_a_sale_needs_a_number_but_no_key(run_starter, node):
    producer = Producer({"bootstrap.servers": node.bootstrap, "enable.idempotence": True})
    producer.produce("sales", "100")
    producer.produce("sales", "many", "shop")
    assert producer.flush(60) == 0
    done = run_starter("23_windows", "cpp", WINDOW_MS="60000", GRACE_MS="30000")
    assert done.returncode == 1 and "no number at offset 1" in done.stderr, done.stderr
    assert end_offset(node, "totals") == 1
