"""Kafka Streams is the standard answer to lab 12, although it makes its own transactional ids."""

import subprocess

import pytest

from support.grading import grade, skip_without

MAIN = """import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

public class Main {
  public static void main(String[] args) {
    String worker = System.getenv("WORKER");
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    settings.put("application.id", worker);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("main.consumer.group.instance.id", worker);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    var topology = new StreamsBuilder();
    topology.stream(System.getenv("SOURCE")).mapValues(value -> worker + ": " + value).to(System.getenv("SINK"));
    new KafkaStreams(topology.build(), settings).start();
  }
}
"""


@pytest.mark.long
@pytest.mark.timeout(900)
def test_kafka_streams_passes_lab_12(kafka_libs, tmp_path):
    skip_without("java")
    run = tmp_path / "program/run"
    run.parent.mkdir()
    (run.parent / "Main.java").write_text(MAIN)
    subprocess.run(["javac", "-proc:none", "-cp", f"{kafka_libs}/*", "Main.java"], cwd=run.parent, check=True)
    java = f"java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.io.tmpdir={tmp_path}"
    run.write_text(f"#!/bin/sh\nexec {java} -cp '{kafka_libs}/*:.' Main\n")
    run.chmod(0o755)
    _, verdict = grade(tmp_path, "12", run.parent, timeout=800)
    assert verdict["outcome"] == "PASS", verdict
    assert "its group fenced it" in verdict["findings"][2]["saw"]
