package kafka.server;

import adapter.GroupStandIns;
import adapter.LogStandIns;
import adapter.MetricStandIns;
import adapter.Node;
import adapter.Node.Role;
import adapter.QuotaStandIns;
import adapter.SecurityStandIns;
import adapter.ServerStandIns;
import java.time.Duration;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.BrokerLifecycleManager;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogManager;
import scala.Option;

/** Replaces Apache Kafka's class, which comes later on the class path. The broker is a process of kraftlab. */
public class BrokerServer implements KafkaBroker {
  private final SharedServer shared;
  private final Node node;

  public BrokerServer(SharedServer shared) {
    this.shared = shared;
    node = Node.of(shared);
  }

  public void startup() { node.start(Role.BROKER); }
  public void shutdown() { node.stop(Role.BROKER); }
  public void shutdown(Duration timeout) { node.stop(Role.BROKER); }
  public void awaitShutdown() { node.awaitStop(Role.BROKER); }
  public boolean isShutdown() { return !node.runs(Role.BROKER); }

  /** Apache Kafka's broker stays in the state SHUTTING_DOWN after it has stopped. */
  public BrokerState brokerState() {
    if (!isShutdown()) {
      return BrokerState.RUNNING;
    }
    return node.hasStarted() ? BrokerState.SHUTTING_DOWN : BrokerState.NOT_RUNNING;
  }

  public SharedServer sharedServer() { return shared; }
  public String clusterId() { return shared.clusterId(); }
  public Time time() { return shared.time(); }
  public KafkaRaftManager<?> raftManager() { return shared.raftManager(); }
  public int boundPort(ListenerName listener) { return node.boundPort(listener.value()); }
  public KafkaConfig config() { return node.metadata().withDynamicSettings(node.config()); }
  public KRaftMetadataCache metadataCache() { return node.metadata().cache(); }
  public Option<?> remoteLogManagerOpt() { return Option.empty(); }

  public SocketServer socketServer() { return ServerStandIns.socketServer(node, node.config()); }
  public KafkaApis dataPlaneRequestProcessor() { return ServerStandIns.apis(node); }
  public BrokerLifecycleManager lifecycleManager() { return ServerStandIns.lifecycleManager(node); }
  public LogManager logManager() { return LogStandIns.logManager(node); }
  public ReplicaManager replicaManager() { return LogStandIns.replicaManager(node); }
  public LogDirFailureChannel logDirFailureChannel() { return LogStandIns.failureChannel(node); }
  public GroupCoordinator groupCoordinator() { return GroupStandIns.coordinator(node); }
  public GroupConfigManager groupConfigManager() { return GroupStandIns.configManager(node); }
  public Option<?> authorizerPlugin() { return SecurityStandIns.authorizer(node); }
  public CredentialProvider credentialProvider() { return SecurityStandIns.credentials(node); }
  public DelegationTokenCache tokenCache() { return SecurityStandIns.tokens(node); }
  public QuotaFactory.QuotaManagers quotaManagers() { return QuotaStandIns.managers(node); }
  public Metrics metrics() { return MetricStandIns.metrics(node); }

  @Override
  public String toString() { return "broker " + node.id(); }
}
