package adapter;

import adapter.Node.Role;
import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.MetricsRegistry;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.function.DoubleSupplier;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/**
 * Stand-ins for the broker's metrics. Each reports what the real node did. It reads the node's own metrics, counts
 * lines of the node's log, or reads the throttle times that the test's clients have got in the node's responses.
 */
public final class MetricStandIns {
  // adapter_test.py checks that the broker's sources have the words of each constant named LOGGED_*.
  private static final String LOGGED_EXPIRY = "its SASL session is over";
  private static final String LOGGED_FAILURE = "Failed authentication: ";
  private static final String LOGGED_SUCCESS = " is authenticated as ";

  private static final String PRODUCERS = "kafka.producer:type=producer-metrics,client-id=";
  private static final String CONSUMERS = "kafka.consumer:type=consumer-fetch-manager-metrics,client-id=";

  public static Metrics metrics(Node node) {
    return StandIn.of(Metrics.class)
        .answers("metricName", call -> {
          int last = call.getArguments().length - 1;
          Map<String, String> tags = call.getArguments()[last] instanceof Map ? call.getArgument(last) : Map.of();
          return new MetricName(call.getArgument(0), call.getArgument(1), "", tags);
        })
        .answers("metrics", call -> new KnownMetrics(node))
        .build();
  }

  /** A test finds the counters of authentications by iteration, and a client's throttle time by its name. */
  private static final class KnownMetrics extends HashMap<MetricName, KafkaMetric> {
    KnownMetrics(Node node) {
      add("expired-connections-killed-count", () -> linesWith(node, LOGGED_EXPIRY));
      add("successful-authentication-total", () -> linesWith(node, LOGGED_SUCCESS));
      add("failed-authentication-total", () -> linesWith(node, LOGGED_FAILURE));
      // The log does not tell the two kinds of failure apart. The tests expect none, so counting both is stricter.
      add("failed-reauthentication-total", () -> linesWith(node, LOGGED_FAILURE));
    }

    private void add(String name, DoubleSupplier value) {
      var metricName = new MetricName(name, "socket-server-metrics", "", Map.of());
      put(metricName, metric(metricName, value));
    }

    @Override
    public KafkaMetric get(Object key) {
      var name = (MetricName) key;
      boolean isProduce = name.group().equals("Produce");
      if (!name.name().equals("throttle-time") || !(isProduce || name.group().equals("Fetch"))) {
        throw StandIn.missing("the metric " + name.name() + " of " + name.group());
      }
      String clientId = Sanitizer.jmxSanitize(name.tags().get("client-id"));
      return metric(name, () -> {
        double milliseconds = longestThrottleMs(isProduce, clientId);
        return milliseconds > 0 ? milliseconds : Double.NaN; // Apache Kafka's is an average of no samples then.
      });
    }
  }

  /** The tests look these metrics up in the one registry that all nodes in Apache Kafka's JVM share. */
  static void registerYammerMetrics(Cluster cluster) {
    register("kafka.controller", "ControllerStats", "UncleanLeaderElectionsPerSec", Map.of(), yammerMetric(Meter.class)
        .returns("stop", null)
        .answers("count", call -> uncleanElections(cluster))
        .build());
    register("kafka.network", "SocketServer", "ExpiredConnectionsKilledCount", Map.of(), new Gauge<Double>() {
      @Override
      public Double value() {
        return cluster.running(Role.BROKER).stream().mapToDouble(node -> linesWith(node, LOGGED_EXPIRY)).sum();
      }
    });
    for (String request : new String[] {"Produce", "FetchConsumer"}) {
      var times = yammerMetric(Histogram.class)
          .answers("max", call -> longestThrottleMs(request.equals("Produce"), "*"));
      register("kafka.network", "RequestMetrics", "ThrottleTimeMs", Map.of("request", request), times.build());
    }
  }

  /** The JMX reporter visits each metric with processWith(). */
  private static <T> StandIn<T> yammerMetric(Class<T> type) { return StandIn.of(type).returns("processWith", null); }

  /** The registry's own methods accept only the meters and histograms that it has made. */
  @SuppressWarnings("unchecked")
  private static void register(String group, String type, String name, Map<String, String> tags, Object metric) {
    try {
      Field metrics = MetricsRegistry.class.getDeclaredField("metrics");
      metrics.setAccessible(true);
      ((Map<Object, Object>) metrics.get(KafkaYammerMetrics.defaultRegistry()))
          .put(new KafkaMetricsGroup(group, type).metricName(name, tags), metric);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private static KafkaMetric metric(MetricName name, DoubleSupplier value) {
    Measurable measurable = (config, now) -> value.getAsDouble();
    return new KafkaMetric(new Object(), name, measurable, new MetricConfig(), Time.SYSTEM);
  }

  private static long uncleanElections(Cluster cluster) {
    return (long) cluster.running(Role.CONTROLLER).stream()
        .mapToDouble(node -> MetricsPage.of(node).sum("kafka_controller_controllerstats_uncleanleaderelections_total"))
        .sum();
  }

  private static long linesWith(Node node, String words) {
    return node.output().stream().filter(line -> line.contains(words)).count();
  }

  /** The client id "*" stands for all producers, or all consumers. */
  private static double longestThrottleMs(boolean isProducer, String clientId) {
    var server = ManagementFactory.getPlatformMBeanServer();
    String attribute = isProducer ? "produce-throttle-time-max" : "fetch-throttle-time-max";
    try {
      var clients = server.queryNames(new ObjectName((isProducer ? PRODUCERS : CONSUMERS) + clientId), null);
      if (clients.isEmpty()) {
        throw StandIn.missing("the throttle time of the unknown client " + clientId);
      }
      double longest = 0;
      for (ObjectName client : clients) {
        double milliseconds = (Double) server.getAttribute(client, attribute);
        longest = Double.isNaN(milliseconds) ? longest : Math.max(longest, milliseconds);
      }
      return longest;
    } catch (JMException error) {
      throw new IllegalStateException(error);
    }
  }
}
