package adapter;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import kafka.network.ConnectionQuotas;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.ClientRequestQuotaManager;
import org.apache.kafka.server.quota.ControllerMutationQuotaManager;
import org.apache.kafka.server.quota.QuotaFactory.QuotaManagers;
import org.apache.kafka.server.quota.ReplicationQuotaManager;

/** Stand-ins with which the tests wait until a node knows a quota. They read the node's metadata log. */
public final class QuotaStandIns {
  public static QuotaManagers managers(Node node) {
    return new QuotaManagers(
        manager(node, ClientQuotaManager.class, "consumer_byte_rate"),
        manager(node, ClientQuotaManager.class, "producer_byte_rate"),
        manager(node, ClientRequestQuotaManager.class, "request_percentage"),
        manager(node, ControllerMutationQuotaManager.class, "controller_mutation_rate"),
        throttle(node, "leader.replication.throttled.rate"),
        throttle(node, "follower.replication.throttled.rate"),
        throttle(node, "replica.alter.log.dirs.io.max.bytes.per.second"),
        Optional.empty());
  }

  static ConnectionQuotas connectionQuotas(Node node) {
    return StandIn.of(ConnectionQuotas.class)
        .answers("connectionRateForIp", call -> {
          String address = call.<InetAddress>getArgument(0).getHostAddress();
          var entities = List.of(Map.of(IP, address), Collections.<String, String>singletonMap(IP, null));
          return first(node, entities, "connection_creation_rate").map(Double::intValue).orElse(Integer.MAX_VALUE);
        })
        .answers("maxConnectionsPerIpOverrideForIp",
            call -> scala.Option.apply(connectionsOverride(node, call.getArgument(0)).orElse(null)))
        .answers("maxConnectionsPerIpForIp", call -> connectionsOverride(node, call.getArgument(0))
            .orElseGet(() -> node.metadata().withDynamicSettings(node.config()).getInt("max.connections.per.ip")))
        .build();
  }

  private static Optional<Integer> connectionsOverride(Node node, InetAddress address) {
    String list = node.metadata().withDynamicSettings(node.config()).getString("max.connections.per.ip.overrides");
    return Arrays.stream(list.split(","))
        .map(entry -> entry.trim().split(":"))
        .filter(entry -> entry[0].equals(address.getHostAddress()) || entry[0].equals(address.getHostName()))
        .map(entry -> Integer.valueOf(entry[1]))
        .findFirst();
  }

  private static ReplicationQuotaManager throttle(Node node, String setting) {
    return StandIn.of(ReplicationQuotaManager.class)
        .answers("upperBound", call -> {
          Object rate = node.metadata().withDynamicSettings(node.config()).originals().get(setting);
          return rate == null ? Long.MAX_VALUE : Long.parseLong(rate.toString());
        })
        .answers("isThrottled", call -> {
          TopicPartition partition = call.getArgument(0);
          Properties topic = node.metadata().cache().topicConfig(partition.topic());
          var replicas = List.of(topic.getProperty(setting.replace(".rate", ".replicas"), "").split(","));
          return replicas.contains("*") || replicas.contains(partition.partition() + ":" + node.id());
        })
        .build();
  }

  private static <T> T manager(Node node, Class<T> type, String quota) {
    return StandIn.of(type).answers("quota", call -> {
      Object user = call.getArgument(0);
      String name = user instanceof KafkaPrincipal principal ? principal.getName() : (String) user;
      Optional<Double> limit = first(node, byPrecedence(name, call.getArgument(1)), quota);
      return Quota.upperBound(limit.orElse((double) Long.MAX_VALUE));
    }).build();
  }

  /** Returns the entities that apply to a client, the most specific first. The name null is the default entity. */
  private static List<Map<String, String>> byPrecedence(String user, String clientId) {
    var entities = new ArrayList<Map<String, String>>();
    for (String userName : Arrays.asList(user, null)) {
      for (String clientName : Arrays.asList(clientId, null)) {
        var both = new HashMap<String, String>();
        both.put(USER, userName);
        both.put(CLIENT_ID, clientName);
        entities.add(both);
      }
      entities.add(Collections.singletonMap(USER, userName));
    }
    entities.add(Collections.singletonMap(CLIENT_ID, clientId));
    entities.add(Collections.singletonMap(CLIENT_ID, null));
    return entities;
  }

  private static Optional<Double> first(Node node, List<Map<String, String>> entities, String quota) {
    var stored = node.metadata().image().clientQuotas().entities();
    return entities.stream()
        .map(entity -> stored.get(new ClientQuotaEntity(entity)))
        .filter(Objects::nonNull)
        .map(image -> image.quotas().get(quota))
        .filter(Objects::nonNull)
        .findFirst();
  }
}
