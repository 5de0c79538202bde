package adapter;

import java.io.File;
import java.io.UncheckedIOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.KRaftVersion;
import scala.Option;

/**
 * What a node knows about the cluster. Apache Kafka's classes replay the node's own copy of the metadata log, up to
 * the high watermark that the node reports. This works behind any listener, and also checks the format of the log.
 */
public final class MetadataLog {
  static final String DIRECTORY = "__cluster_metadata-0";

  private final Node node;
  private final File directory;
  private final KRaftMetadataCache cache;
  private final Map<KafkaConfig, List<Properties>> dynamicSettings = new IdentityHashMap<>();
  private MetadataImage image = MetadataImage.EMPTY;
  private long replayedBytes;
  private int leaderId = -1;

  MetadataLog(Node node) {
    this.node = node;
    directory = new File(node.config().metadataLogDir(), DIRECTORY);
    cache = new KRaftMetadataCache(node.id(), () -> KRaftVersion.KRAFT_VERSION_0);
  }

  public synchronized KRaftMetadataCache cache() {
    catchUp();
    return cache;
  }

  synchronized MetadataImage image() {
    catchUp();
    return image;
  }

  synchronized boolean isActiveController() {
    catchUp();
    return node.runs(Node.Role.CONTROLLER) && leaderId == node.id();
  }

  long endOffset() { return Segments.endOffset(directory); }

  /** Applies the dynamic settings of the log to the test's configuration of the node, and returns that. */
  public synchronized KafkaConfig withDynamicSettings(KafkaConfig config) {
    var settings = List.of(brokerSettings(""), brokerSettings(String.valueOf(node.id())));
    var applied = dynamicSettings.getOrDefault(config, List.of(new Properties(), new Properties()));
    if (!settings.equals(applied)) {
      if (dynamicSettings.put(config, settings) == null) {
        config.dynamicConfig().initialize(Option.empty());
      }
      config.dynamicConfig().updateDefaultConfig(settings.get(0), false);
      config.dynamicConfig().updateBrokerConfig(node.id(), settings.get(1), false);
    }
    return config;
  }

  private Properties brokerSettings(String name) {
    return image().configs().configProperties(new ConfigResource(ConfigResource.Type.BROKER, name));
  }

  private void catchUp() {
    long bytes = Segments.size(directory);
    if (bytes == replayedBytes || !node.isRunning()) {
      return;
    }
    long highWatermark;
    try {
      highWatermark = (long) MetricsPage.of(node).sum("kafka_server_raftmetrics_high_watermark");
    } catch (UncheckedIOException stopping) {
      return; // A node closes its ports before it exits, and applies no more records then.
    }
    for (RecordBatch batch : Segments.batches(directory)) {
      if (batch.lastOffset() >= highWatermark) {
        return;
      }
      if (batch.baseOffset() > image.offset()) {
        replay(batch);
      }
    }
    replayedBytes = bytes;
  }

  private void replay(RecordBatch batch) {
    if (batch.baseOffset() != image.offset() + 1) {
      throw StandIn.missing("a snapshot of the metadata log");
    }
    MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
    for (var record : batch) {
      if (!batch.isControlBatch()) {
        var bytes = new ByteBufferAccessor(record.value());
        ApiMessage message = MetadataRecordSerde.INSTANCE.read(bytes, record.valueSize()).message();
        if (!message.getClass().getSimpleName().endsWith("TransactionRecord")) {
          delta.replay(message);
        }
      } else if (ControlRecordType.parse(record.key()) == ControlRecordType.LEADER_CHANGE) {
        leaderId = ControlRecordUtils.deserializeLeaderChangeMessage(record).leaderId();
      }
    }
    image = delta.apply(new MetadataProvenance(batch.lastOffset(), batch.partitionLeaderEpoch(), 0, true));
    cache.setImage(image);
  }
}
