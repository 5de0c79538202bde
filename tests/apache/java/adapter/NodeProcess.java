package adapter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import scala.jdk.javaapi.CollectionConverters;

/** One run of kafka-server-start.sh. A crash, an unexpected exit or a failed stop fails the test. */
final class NodeProcess {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int SIGNALED = 128;
  private static final int SIGTERM = 15;

  private final Node node;
  private final Path log;
  private final Process process;
  private volatile boolean hasStarted;
  private boolean hasEnded;

  NodeProcess(Node node, Path properties, Path log) throws IOException {
    this.node = node;
    this.log = log;
    var builder = new ProcessBuilder(script("kafka-server-start.sh"), properties.toString());
    if (CollectionConverters.asJava(node.config().listeners()).stream()
        .anyMatch(listener -> listener.securityProtocol().name.startsWith("SASL"))) {
      builder.command().add("--log-level"); // MetricStandIns counts the successful authentications in the log.
      builder.command().add("DEBUG");
    }
    builder.environment().put("KAFKA_OPTS", securityOptions());
    builder.environment().put("KRAFTLAB_LOG_FILE", "");
    process = Ports.start(builder.redirectErrorStream(true).redirectOutput(log.toFile()));
  }

  static String script(String name) {
    return Path.of(System.getenv("KRAFTLAB_DIST"), "bin", name).toString();
  }

  /** Apache Kafka's broker would share these system properties with the test. */
  private static String securityOptions() {
    return Stream.of(
            "java.security.auth.login.config",
            "org.apache.kafka.sasl.oauthbearer.allowed.urls",
            "org.apache.kafka.sasl.oauthbearer.allowed.files")
        .filter(name -> System.getProperty(name) != null)
        .map(name -> "-D" + name + "=" + System.getProperty(name))
        .collect(Collectors.joining(" "));
  }

  boolean isServing() { return hasStarted && process.isAlive(); }

  String output() {
    try {
      return new String(Files.readAllBytes(log));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  void awaitStart() {
    Wait.until(TIMEOUT, () -> !process.isAlive() || output().contains("Kafka Server started"));
    if (!output().contains("Kafka Server started")) {
      if (!process.isAlive()) {
        acceptExit();
      }
      throw new KafkaException(describe("did not start"));
    }
    hasStarted = true;
  }

  /** For a test that expects the node to exit by itself. */
  void awaitExit() {
    if (!Wait.until(TIMEOUT, () -> !process.isAlive())) {
      throw new AssertionError(describe("did not exit"));
    }
    acceptExit();
  }

  void stop() {
    if (!beginEnding()) {
      return;
    }
    process.destroy();
    try {
      if (!Wait.until(TIMEOUT, () -> !process.isAlive())) {
        report("did not stop");
      } else if (process.exitValue() != 0 && process.exitValue() != SIGNALED + SIGTERM) {
        report("stopped with status " + process.exitValue());
      }
    } finally {
      kill();
    }
  }

  void kill() {
    beginEnding();
    Wait.forExit(process.destroyForcibly());
  }

  private synchronized void acceptExit() {
    if (!hasEnded && process.exitValue() > SIGNALED) {
      report("crashed with status " + process.exitValue());
    }
    hasEnded = true;
  }

  /** Returns whether there is a process to end. */
  private synchronized boolean beginEnding() {
    boolean isAlive = process.isAlive();
    if (!hasEnded && !isAlive) {
      report("exited by itself with status " + process.exitValue());
    }
    hasEnded = true;
    return isAlive;
  }

  private void report(String event) {
    node.cluster().report(new AssertionError(describe(event)));
  }

  private String describe(String event) {
    String output = output().strip();
    return "Node " + node.id() + " " + event + ": " + output.substring(Math.max(0, output.length() - 400));
  }
}
