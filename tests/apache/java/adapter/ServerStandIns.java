package adapter;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toMap;

import adapter.Node.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import kafka.server.ControllerApis;
import kafka.server.KafkaApis;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.BrokerRegistrationRequest;
import org.apache.kafka.common.requests.BrokerRegistrationResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.BrokerRegistrationReply;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.BrokerLifecycleManager;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Stand-ins for a node's listeners, request handlers, quorum and controller. */
public final class ServerStandIns {
  public static SocketServer socketServer(Node node, KafkaConfig config) {
    return StandIn.of(SocketServer.class)
        .returns("config", config)
        .answers("boundPort", call -> node.boundPort(call.<ListenerName>getArgument(0).value()))
        // The tests ask for the connections from localhost, and there are no others.
        .answers("connectionCount",
            call -> (int) MetricsPage.of(node).sum("kafka_server_socket_server_metrics_connection_count"))
        .answers("connectionQuotas", call -> QuotaStandIns.connectionQuotas(node))
        .build();
  }

  public static KafkaApis apis(Node node) {
    return StandIn.of(KafkaApis.class)
        .returns("brokerId", node.id())
        .returns("clusterId", node.shared().clusterId())
        .answers("authorizerPlugin", call -> SecurityStandIns.authorizer(node))
        .answers("metadataCache", call -> node.metadata().cache())
        .answers("quotas", call -> QuotaStandIns.managers(node))
        .answers("isConsumerGroupProtocolEnabled", call -> GroupStandIns.hasConsumerProtocol(node))
        .build();
  }

  public static ControllerApis controllerApis(Node node) {
    return StandIn.of(ControllerApis.class)
        .answers("authorizerPlugin", call -> SecurityStandIns.authorizer(node))
        .build();
  }

  public static BrokerLifecycleManager lifecycleManager(Node node) {
    return StandIn.of(BrokerLifecycleManager.class)
        .returns("initialUnfenceFuture", completedFuture(null)) // Node.start() returns when the broker is unfenced.
        .answers("brokerEpoch", call -> node.metadata().image().cluster().broker(node.id()).epoch())
        .build();
  }

  public static Controller controller(Node node) {
    MetadataLog metadata = node.metadata();
    return StandIn.of(QuorumController.class)
        .returns("nodeId", node.id())
        .answers("isActive", call -> metadata.isActiveController())
        .answers("curClaimEpoch", call -> metadata.isActiveController() ? epoch(node) : -1)
        .answers("findAllTopicIds", call -> completedFuture(new HashMap<>(metadata.cache().topicNamesToIds())))
        .answers("findTopicIds", call -> completedFuture(call.<Collection<String>>getArgument(1).stream()
            .collect(toMap(topic -> topic, topic -> ResultOrError.of(metadata.cache().getTopicId(topic))))))
        .answers("registerBroker", call -> completedFuture(register(node, call.getArgument(1))))
        .answers("incrementalAlterConfigs", call -> completedFuture(alter(node, call.getArgument(1))))
        .answers("waitForReadyBrokers", call -> {
          if (!Wait.until(Duration.ofMinutes(1), () -> unfencedBrokers(node) >= call.<Integer>getArgument(0))) {
            throw new AssertionError("Only " + unfencedBrokers(node) + " brokers are unfenced");
          }
          return completedFuture(null);
        })
        .build();
  }

  /** The tests compare these offsets to wait until every broker has the controller's metadata. */
  static void addQuorum(Node node) {
    node.shared().loader_$eq(StandIn.of(MetadataLoader.class)
        .answers("lastAppliedOffset", call -> node.isRunning() ? node.metadata().image().offset() : Long.MAX_VALUE)
        .build());
    @SuppressWarnings("unchecked")
    KafkaRaftManager<ApiMessageAndVersion> manager = StandIn.of(KafkaRaftManager.class)
        .answers("raftLog", call -> StandIn.of(RaftLog.class)
            .answers("endOffset", end -> new LogOffsetMetadata(node.metadata().endOffset()))
            .build())
        .answers("client", call -> StandIn.of(KafkaRaftClient.class)
            .answers("leaderAndEpoch", leader -> leaderAndEpoch(node))
            .does("shutdown", shutdown -> node.stop(Role.CONTROLLER))
            .build())
        .does("shutdown", call -> node.stop(Role.CONTROLLER))
        .build();
    node.shared().raftManager_$eq(manager);
  }

  private static LeaderAndEpoch leaderAndEpoch(Node node) {
    var active = node.cluster().running(Role.CONTROLLER).stream().filter(each -> each.metadata().isActiveController());
    return new LeaderAndEpoch(active.mapToInt(Node::id).findFirst(), epoch(node));
  }

  private static int epoch(Node node) { return node.metadata().image().provenance().lastContainedEpoch(); }

  private static long unfencedBrokers(Node node) {
    return node.metadata().image().cluster().brokers().values().stream().filter(broker -> !broker.fenced()).count();
  }

  private static Map<ConfigResource, ApiError> alter(
      Node node, Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> changes) throws IOException {
    var operations = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
    changes.forEach((resource, settings) -> operations.put(resource, settings.entrySet().stream()
        .map(each -> new AlterConfigOp(
            new ConfigEntry(each.getKey(), each.getValue().getValue()), each.getValue().getKey()))
        .toList()));
    var request = new IncrementalAlterConfigsRequest.Builder(operations.keySet(), operations, false).build();
    var response = (IncrementalAlterConfigsResponse) Requests.toController(node, request);
    return IncrementalAlterConfigsResponse.fromResponseData(response.data());
  }

  private static BrokerRegistrationReply register(Node node, BrokerRegistrationRequestData broker) throws IOException {
    var request = new BrokerRegistrationRequest.Builder(broker).build();
    var response = ((BrokerRegistrationResponse) Requests.toController(node, request)).data();
    Errors.forCode(response.errorCode()).maybeThrow();
    return new BrokerRegistrationReply(response.brokerEpoch());
  }
}
