package adapter;

import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/** Stand-ins for the group coordinator. The tests use it to create the offsets topic, and to wait for settings. */
public final class GroupStandIns {
  public static GroupCoordinator coordinator(Node node) {
    int partitions = node.config().getInt("offsets.topic.num.partitions");
    return StandIn.of(GroupCoordinator.class)
        .answers("groupMetadataTopicConfigs", call -> offsetsTopicSettings(node))
        .answers("groupConfig", call -> config(node, call.getArgument(0)))
        .answers("partitionFor", call -> Utils.abs(call.getArgument(0).hashCode()) % partitions)
        .build();
  }

  public static GroupConfigManager configManager(Node node) {
    return StandIn.of(GroupConfigManager.class)
        .answers("groupConfig", call -> config(node, call.getArgument(0)))
        .build();
  }

  static boolean hasConsumerProtocol(Node node) {
    return node.config().getList("group.coordinator.rebalance.protocols").contains("consumer")
        && node.metadata().image().features().finalizedVersions().getOrDefault("group.version", (short) 0) > 0;
  }

  private static Properties offsetsTopicSettings(Node node) {
    var settings = new Properties();
    settings.put("cleanup.policy", "compact");
    settings.put("compression.type", "producer");
    settings.put("segment.bytes", String.valueOf(node.config().getInt("offsets.topic.segment.bytes")));
    return settings;
  }

  private static Optional<GroupConfig> config(Node node, String group) {
    Properties settings = node.metadata().cache().config(new ConfigResource(ConfigResource.Type.GROUP, group));
    return settings.isEmpty() ? Optional.empty() : Optional.of(new GroupConfig(settings));
  }
}
