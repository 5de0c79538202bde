package adapter;

import static java.util.stream.Collectors.joining;

import adapter.Node.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.types.Password;
import scala.jdk.javaapi.CollectionConverters;

/** The server.properties of a node: the test's configuration, with real ports and only the roles that run. */
final class NodeProperties {
  private final Node node;
  private final Set<Role> roles;
  private final Properties properties = new Properties();

  NodeProperties(Node node, Set<Role> roles) {
    this.node = node;
    this.roles = roles;
  }

  /** Returns the broker's configuration for the tests, which compare its size with what DescribeConfigs lists. */
  static KafkaConfig withMetricsSettings(Node node) {
    return new KafkaConfig(node.shared().brokerConfig().props(), false) {
      @Override
      public Map<String, ?> nonInternalValues() {
        var values = new HashMap<String, Object>(super.nonInternalValues());
        values.putAll(metricsSettings(node));
        return values;
      }
    };
  }

  private static Map<String, String> metricsSettings(Node node) {
    return Map.of("kraftlab.metrics.host", "127.0.0.1", "kraftlab.metrics.port", text(node.ports().metrics()));
  }

  void write(Path file) throws IOException {
    node.config().originals().forEach((name, value) -> {
      if (value != null) {
        properties.put(name, text(value));
      }
    });
    properties.put("process.roles", text(roles).toLowerCase());
    properties.putAll(metricsSettings(node));
    // The older harness gives its controller no log.dirs, and all nodes would share the default directory.
    if (!properties.containsKey("log.dirs") && !properties.containsKey("log.dir")) {
      properties.put("log.dirs", node.config().metadataLogDir());
    }
    // With an empty persister, Apache Kafka keeps no share state. kraftlab needs a state topic that fits the cluster.
    if ("".equals(properties.get("group.share.persister.class.name"))) {
      for (String name : List.of("replication.factor", "min.isr", "num.partitions")) {
        properties.putIfAbsent("share.coordinator.state.topic." + name, "1");
      }
    }
    List<Endpoint> listeners = listenersOfRoles();
    setAddresses(listeners);
    node.principals().replaceBuilder(properties, listeners);
    Files.createDirectories(file.getParent());
    try (var output = Files.newOutputStream(file)) {
      properties.store(output, null);
    }
  }

  private List<Endpoint> listenersOfRoles() {
    List<String> ofController = node.config().controllerListenerNames();
    return CollectionConverters.asJava(node.config().listeners()).stream()
        .filter(endpoint -> roles.contains(ofController.contains(endpoint.listener()) ? Role.CONTROLLER : Role.BROKER))
        .toList();
  }

  private void setAddresses(List<Endpoint> listeners) {
    properties.put("listeners", listeners.stream().map(this::address).collect(joining(",")));
    if (!roles.contains(Role.BROKER) && node.config().getList("process.roles").contains("broker")) {
      properties.remove("advertised.listeners");
    }
    properties.computeIfPresent("advertised.listeners",
        (name, list) -> Arrays.stream(text(list).split(",")).map(this::withRealPort).collect(joining(",")));
    if (!properties.getProperty("controller.quorum.voters", "").isEmpty()) {
      properties.put("controller.quorum.voters", node.shared().controllerQuorumVotersFuture().join().entrySet().stream()
          .map(voter -> voter.getKey() + "@" + voter.getValue().getHostString() + ":" + voter.getValue().getPort())
          .collect(joining(",")));
    }
  }

  private String address(Endpoint endpoint) {
    String host = endpoint.host() == null ? "" : endpoint.host();
    return endpoint.listener() + "://" + host + ":" + node.ports().of(endpoint.listener());
  }

  private String withRealPort(String address) {
    String listener = address.strip().split(":")[0];
    return node.ports().has(listener) ? address.strip().replaceAll(":0$", ":" + node.ports().of(listener)) : address;
  }

  private static String text(Object value) {
    if (value instanceof Password password) {
      return password.value();
    }
    if (value instanceof Class<?> type) {
      return type.getName();
    }
    if (value instanceof Collection<?> list) {
      return list.stream().map(NodeProperties::text).collect(joining(","));
    }
    return value.toString();
  }
}
