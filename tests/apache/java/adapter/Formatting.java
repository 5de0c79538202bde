package adapter;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kafka.server.SharedServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

/** The test has formatted a node's directories with Apache Kafka's class. kraftlab's kafka-storage.sh does it again. */
final class Formatting {
  private static final String FIRST_SNAPSHOT = "00000000000000000000-0000000000.checkpoint";

  private final SharedServer shared;
  private final BootstrapMetadata bootstrap; // It is null for a node that is no controller.
  private final Path metadataDirectory;
  private final Path metadataLog;

  Formatting(SharedServer shared, BootstrapMetadata bootstrap) {
    this.shared = shared;
    this.bootstrap = bootstrap;
    metadataDirectory = Path.of(shared.brokerConfig().metadataLogDir());
    metadataLog = metadataDirectory.resolve(MetadataLog.DIRECTORY);
  }

  void run(Path properties) throws IOException {
    if (!Segments.of(metadataLog.toFile()).isEmpty()) {
      return; // The test restarts a node with a new SharedServer.
    }
    var command = new ArrayList<>(List.of(NodeProcess.script("kafka-storage.sh"), "format"));
    command.addAll(List.of("-t", shared.clusterId(), "-c", properties.toString()));
    command.addAll(featureOptions());
    List<String> quorum = takeQuorumOptions();
    command.addAll(quorum);
    var directories = shared.metaPropsEnsemble().logDirProps();
    for (String directory : directories.keySet()) {
      Files.deleteIfExists(Path.of(directory, "meta.properties"));
    }
    Process tool = Ports.start(new ProcessBuilder(command).redirectErrorStream(true));
    String output = new String(tool.getInputStream().readAllBytes());
    if (Wait.forExit(tool) != 0) {
      throw new KafkaException("kafka-storage.sh failed: " + output.strip());
    }
    // The tests know the directories by the ids that they hold in memory.
    for (var directory : directories.entrySet()) {
      try (var file = Files.newOutputStream(Path.of(directory.getKey(), "meta.properties"))) {
        directory.getValue().toProperties().store(file, null);
      }
    }
    writeScramUsers(quorum);
  }

  /** The tests' default is an unreleased version, which kraftlab does not have. */
  private MetadataVersion version() {
    boolean isReleased = bootstrap != null && bootstrap.metadataVersion().isProduction();
    return isReleased ? bootstrap.metadataVersion() : MetadataVersion.LATEST_PRODUCTION;
  }

  private List<String> featureOptions() {
    var options = new ArrayList<>(List.of("--release-version", version().version()));
    for (Feature feature : Feature.PRODUCTION_FEATURES) {
      if (bootstrap != null && feature != Feature.KRAFT_VERSION) {
        String name = feature.featureName();
        options.addAll(List.of("--feature", name + "=" + bootstrap.featureLevel(name)));
      }
    }
    return options;
  }

  /** The voters of a dynamic quorum are in the first snapshot, which this method removes. */
  private List<String> takeQuorumOptions() throws IOException {
    Path snapshot = metadataLog.resolve(FIRST_SNAPSHOT);
    var voters = new ArrayList<String>();
    if (Files.exists(snapshot)) {
      for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(snapshot))).batches()) {
        for (var record : batch) {
          if (batch.isControlBatch() && ControlRecordType.parse(record.key()) == ControlRecordType.KRAFT_VOTERS) {
            for (var voter : ControlRecordUtils.deserializeVotersRecord(record).voters()) {
              var address = voter.endpoints().iterator().next();
              voters.add("%d@%s:%d:%s"
                  .formatted(voter.voterId(), address.host(), address.port(), voter.voterDirectoryId()));
            }
          }
        }
      }
      Files.delete(snapshot);
      Files.delete(metadataLog);
    }
    if (!voters.isEmpty()) {
      return List.of("--initial-controllers", String.join(",", voters));
    }
    boolean joinsLater = bootstrap != null && shared.brokerConfig().quorumConfig().voters().isEmpty();
    return joinsLater ? List.of("--no-initial-controllers") : List.of();
  }

  /** Only the keys of these users are known, and the command line cannot take keys. */
  private void writeScramUsers(List<String> quorum) throws IOException {
    if (bootstrap == null
        || bootstrap.records().stream().allMatch(each -> each.message() instanceof FeatureLevelRecord)) {
      return;
    }
    var records = new ArrayList<ApiMessageAndVersion>();
    for (ApiMessageAndVersion record : bootstrap.records()) {
      if (record.message() instanceof FeatureLevelRecord level && level.name().equals(MetadataVersion.FEATURE_NAME)) {
        FeatureLevelRecord released = level.duplicate().setFeatureLevel(version().featureLevel());
        records.add(new ApiMessageAndVersion(released, record.version()));
      } else {
        records.add(record);
      }
    }
    Files.delete(metadataLog.resolve(FIRST_SNAPSHOT));
    Optional<DynamicVoters> voters = quorum.stream().skip(1).findFirst().map(DynamicVoters::parse);
    short kraftVersion = (short) (quorum.isEmpty() ? 0 : 1);
    Formatter.writeBoostrapSnapshot(metadataDirectory.toString(), BootstrapMetadata.fromRecords(records, "test"),
        voters, kraftVersion, shared.brokerConfig().controllerListenerNames().get(0));
  }
}
