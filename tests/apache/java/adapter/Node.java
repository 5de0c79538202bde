package adapter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kafka.server.KafkaConfig;
import kafka.server.SharedServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;

/** A node of kraftlab in place of the BrokerServer and the ControllerServer of one SharedServer. */
public final class Node {
  public enum Role { BROKER, CONTROLLER }

  private static final String LOGGED_LISTENER = "Added the listener ";

  private final Cluster cluster;
  private final SharedServer shared;
  private final Ports ports;
  private final KafkaConfig config;
  private final Principals principals;
  private final MetadataLog metadata;
  private final Set<Role> roles = new ConcurrentSkipListSet<>();
  private final CompletableFuture<Integer> firstPort = new CompletableFuture<>();
  private volatile BootstrapMetadata bootstrap;
  private volatile NodeProcess process;

  Node(Cluster cluster, SharedServer shared) {
    this.cluster = cluster;
    this.shared = shared;
    ports = new Ports(shared);
    config = NodeProperties.withMetricsSettings(this);
    principals = new Principals(this);
    metadata = new MetadataLog(this);
    ServerStandIns.addQuorum(this);
    MetricStandIns.registerYammerMetrics(cluster);
  }

  public static Node of(SharedServer shared) { return Cluster.current().nodeOf(shared); }

  public int id() { return shared.nodeId(); }
  public KafkaConfig config() { return config; }
  public MetadataLog metadata() { return metadata; }
  public CompletableFuture<Integer> firstPort() { return firstPort; }
  public void formatWith(BootstrapMetadata bootstrap) { this.bootstrap = bootstrap; }
  public boolean hasStarted() { return process != null; }
  public boolean runs(Role role) { return roles.contains(role) && isRunning(); }

  Cluster cluster() { return cluster; }
  SharedServer shared() { return shared; }
  Ports ports() { return ports; }
  Principals principals() { return principals; }
  boolean isRunning() { return process != null && process.isServing(); }

  /** Returns what the latest process has logged. */
  List<String> output() { return process.output().lines().toList(); }

  /** If a test has added the listener to the running broker, only the broker's log has the port. */
  public int boundPort(String listener) {
    if (ports.has(listener)) {
      return ports.of(listener);
    }
    Matcher added = Pattern.compile(LOGGED_LISTENER + listener + " on port (\\d+)").matcher(process.output());
    if (!added.find()) {
      throw new KafkaException("Node " + id() + " has no listener " + listener);
    }
    return Integer.parseInt(added.group(1));
  }

  /** The first call starts all roles of the node. */
  public synchronized void start(Role role) {
    if (runs(role)) {
      return;
    }
    try {
      if (hasStarted()) {
        process.stop();
        roles.add(role);
      } else {
        firstPort.complete(ports.choose());
        config().getList("process.roles").forEach(name -> roles.add(Role.valueOf(name.toUpperCase())));
      }
      launch();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  public void stop(Role role) {
    // The test kit closes a cluster from its own threads. Nothing looks at the nodes afterwards.
    if (Thread.currentThread().getName().startsWith("kafka-cluster-test-kit-")) {
      close();
    } else {
      stopRole(role);
    }
  }

  public void awaitStop(Role role) {
    if (roles.contains(role) && hasStarted()) {
      process.awaitExit();
    }
  }

  void close() {
    if (hasStarted()) {
      process.kill();
    }
    principals.close();
  }

  /** In Apache Kafka's JVM, the other half of a combined node keeps running. Here it starts again, alone. */
  private synchronized void stopRole(Role role) {
    if (!roles.remove(role) || !hasStarted()) {
      return;
    }
    boolean wasRunning = isRunning();
    process.stop();
    if (wasRunning && !roles.isEmpty()) {
      try {
        launch();
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }
  }

  private void launch() throws IOException {
    Path name = cluster.nextProcessName(id());
    Path properties = Path.of(name + ".properties");
    new NodeProperties(this, roles).write(properties);
    if (!hasStarted()) {
      new Formatting(shared, bootstrap).run(properties);
    }
    process = new NodeProcess(this, properties, Path.of(name + ".log"));
    process.awaitStart();
  }
}
