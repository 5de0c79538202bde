package kafka.server;

import adapter.Node;
import adapter.Node.Role;
import adapter.QuotaStandIns;
import adapter.SecurityStandIns;
import adapter.ServerStandIns;
import java.util.concurrent.CompletableFuture;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.quota.QuotaFactory;
import scala.Option;

/** Replaces Apache Kafka's class, which comes later on the class path. The controller is a process of kraftlab. */
public class ControllerServer {
  private final SharedServer shared;
  private final BootstrapMetadata bootstrap;
  private final Node node;

  public ControllerServer(SharedServer shared, KafkaConfigSchema schema, BootstrapMetadata bootstrap) {
    this.shared = shared;
    this.bootstrap = bootstrap;
    node = Node.of(shared);
    node.formatWith(bootstrap);
  }

  public void startup() { node.start(Role.CONTROLLER); }
  public void shutdown() { node.stop(Role.CONTROLLER); }
  public void awaitShutdown() { node.awaitStop(Role.CONTROLLER); }

  public SharedServer sharedServer() { return shared; }
  public BootstrapMetadata bootstrapMetadata() { return bootstrap; }
  public String clusterId() { return shared.clusterId(); }
  public KafkaRaftManager<?> raftManager() { return shared.raftManager(); }
  public CompletableFuture<Integer> socketServerFirstBoundPortFuture() { return node.firstPort(); }
  public KafkaConfig config() { return node.metadata().withDynamicSettings(shared.controllerConfig()); }
  public KRaftMetadataCache metadataCache() { return node.metadata().cache(); }

  public SocketServer socketServer() { return ServerStandIns.socketServer(node, shared.controllerConfig()); }
  public Controller controller() { return ServerStandIns.controller(node); }
  public ControllerApis controllerApis() { return ServerStandIns.controllerApis(node); }
  public Option<?> authorizerPlugin() { return SecurityStandIns.authorizer(node); }
  public CredentialProvider credentialProvider() { return SecurityStandIns.credentials(node); }
  public DelegationTokenCache tokenCache() { return SecurityStandIns.tokens(node); }
  public QuotaFactory.QuotaManagers quotaManagers() { return QuotaStandIns.managers(node); }
}
