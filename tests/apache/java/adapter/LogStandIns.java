package adapter;

import static java.util.stream.Collectors.toMap;

import java.io.File;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import kafka.cluster.Partition;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.server.HostedPartition;
import org.apache.kafka.storage.internals.log.LogCleaner;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.mockito.invocation.InvocationOnMock;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/** Stand-ins for a broker's partitions, logs and log directories. */
public final class LogStandIns {
  public static LogManager logManager(Node node) {
    return StandIn.of(LogManager.class)
        .answers("getLog",
            call -> OptionConverters.toJava(
                log(replica(node, call), call.getArguments().length > 1 && call.<Boolean>getArgument(1))))
        .answers("liveLogDirs", call -> LogDirectories.online(node))
        .answers("isLogDirOnline", call -> LogDirectories.isOnline(node, call.getArgument(0)))
        .answers("currentDefaultConfig", call -> new LogConfig(logDefaults(node)))
        .answers("cleaner", call -> cleaner(node))
        .build();
  }

  public static ReplicaManager replicaManager(Node node) {
    return StandIn.of(ReplicaManager.class)
        .returns("config", node.config())
        .answers("metadataCache", call -> node.metadata().cache())
        .answers("logManager", call -> logManager(node))
        .answers("localLog", call -> log(replica(node, call), false))
        .answers("getLog", call -> log(replica(node, call), false))
        .answers("localLogOrException", call -> orException(log(replica(node, call), false)))
        .answers("getLogEndOffsetLag",
            call -> Math.max(replica(node, call).highWatermark() - call.<Long>getArgument(1), 0))
        .answers("onlinePartition", call -> partition(replica(node, call)))
        .answers("getPartitionOrException", call -> orException(partition(replica(node, call))))
        .answers("getPartition", call -> {
          Option<Partition> partition = partition(replica(node, call));
          return partition.isEmpty() ? new HostedPartition.None<>() : new HostedPartition.Online<>(partition.get());
        })
        .does("handleLogDirFailure", call -> LogDirectories.fail(node, call.getArgument(0)))
        .does("checkpointHighWatermarks", call -> awaitCheckpoint(node))
        .build();
  }

  public static LogDirFailureChannel failureChannel(Node node) {
    return StandIn.of(LogDirFailureChannel.class)
        .does("maybeAddOfflineLogDir", call -> LogDirectories.fail(node, call.getArgument(0)))
        .answers("hasOfflineLogDir", call -> !LogDirectories.isOnline(node, call.getArgument(0)))
        .build();
  }

  private static Replica replica(Node node, InvocationOnMock call) {
    return new Replica(node, call.<TopicPartition>getArgument(0));
  }

  private static <T> T orException(Option<T> found) {
    if (found.isEmpty()) {
      throw new NotLeaderOrFollowerException("The broker has no replica of the partition");
    }
    return found.get();
  }

  /** No request causes a checkpoint, so this waits for the broker's next one. The test then checks the files. */
  private static void awaitCheckpoint(Node node) {
    if (node.config().logDirs().stream().anyMatch(directory -> !new File(directory).isDirectory())) {
      return; // The test only wants the broker to notice the broken directory, which kraftlab's does by itself.
    }
    Wait.until(Duration.ofSeconds(30), () -> node.metadata().image().topics().topicsByName().values().stream()
        .flatMap(topic -> topic.partitions().keySet().stream().map(index -> new TopicPartition(topic.name(), index)))
        .map(partition -> new Replica(node, partition))
        .filter(replica -> replica.directory(false).isPresent())
        .allMatch(replica -> replica.checkpointed("replication-offset-checkpoint") == replica.highWatermark()));
  }

  private static Map<String, Object> logDefaults(Node node) {
    return node.metadata().withDynamicSettings(node.config()).extractLogConfigMap();
  }

  private static LogCleaner cleaner(Node node) {
    return StandIn.of(LogCleaner.class)
        .answers("awaitCleaned", call -> Wait.until(Duration.ofMillis(call.<Long>getArgument(2)),
            () -> replica(node, call).checkpointed("cleaner-offset-checkpoint") >= call.<Long>getArgument(1)))
        .build();
  }

  private static Option<Partition> partition(Replica replica) {
    return OptionConverters.toScala(replica.directory(false).map(directory -> StandIn.of(Partition.class)
        .returns("topicPartition", replica.partition())
        .answers("isLeader", call -> replica.isLeader())
        .answers("log", call -> log(replica, false))
        .answers("localLogOrException", call -> orException(log(replica, false)))
        .answers("leaderLogIfLocal", call -> replica.isLeader() ? log(replica, false) : Option.empty())
        .answers("leaderIdIfLocal", call -> replica.isLeader() ? Option.apply(replica.node().id()) : Option.empty())
        .answers("leaderReplicaIdOpt",
            call -> OptionConverters.toScala(replica.state().map(LeaderAndIsr::leader).filter(id -> id >= 0)))
        .answers("getLeaderEpoch", call -> replica.state().orElseThrow().leaderEpoch())
        .answers("inSyncReplicaIds", call -> CollectionConverters.asScala(replica.state().orElseThrow().isr()).toSet())
        .build()));
  }

  private static Option<UnifiedLog> log(Replica replica, boolean isFuture) {
    MetadataLog metadata = replica.node().metadata();
    String topic = replica.partition().topic();
    return OptionConverters.toScala(replica.directory(isFuture).map(directory -> StandIn.of(UnifiedLog.class)
        .returns("topicPartition", replica.partition())
        .returns("isFuture", isFuture)
        .returns("dir", directory)
        .returns("name", directory.getName())
        .returns("parentDir", directory.getParent())
        .returns("parentDirFile", directory.getParentFile())
        .answers("logStartOffset", call -> replica.startOffset())
        .answers("logEndOffset", call -> replica.endOffset())
        .answers("highWatermark", call -> replica.highWatermark())
        .answers("size", call -> Segments.size(directory))
        .answers("numberOfSegments", call -> Segments.of(directory).size())
        .answers("logSegments", call -> Segments.of(directory).stream().map(LogStandIns::segment).toList())
        .answers("topicId", call -> Optional.of(metadata.cache().getTopicId(topic)))
        .answers("config",
            call -> LogConfig.fromProps(logDefaults(replica.node()), metadata.cache().topicConfig(topic)))
        .answers("producerStateManager", call -> producers(replica))
        .does("roll", call -> replica.roll())
        .build()));
  }

  private static ProducerStateManager producers(Replica replica) {
    return StandIn.of(ProducerStateManager.class)
        .answers("activeProducers", call -> replica.producers().stream().collect(toMap(
            producer -> producer.producerId(),
            producer -> StandIn.of(ProducerStateEntry.class)
                .returns("producerId", producer.producerId())
                .returns("producerEpoch", (short) producer.producerEpoch())
                .build())))
        .build();
  }

  private static LogSegment segment(File file) {
    return StandIn.of(LogSegment.class)
        .returns("baseOffset", Segments.baseOffset(file))
        .returns("size", (int) file.length())
        .answers("log", call -> FileRecords.open(file, false))
        .build();
  }
}
