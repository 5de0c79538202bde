// Prints a metadata log with every type of record, and the state that Apache Kafka derives from it.
// Each line is a record in hex: "log HEX" is the log's next record, and the "state HEX" lines behind it are
// a snapshot of the image after that record. tests/golden/regenerate.sh runs it.
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.image.writer.RecordListWriter;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

public class DerivedState {
  static final Uuid ORDERS = new Uuid(7, 1);
  static final Uuid PAYMENTS = new Uuid(7, 2);

  public static void main(String[] args) {
    var log = new ArrayList<ApiMessage>();
    log.addAll(features());
    log.addAll(nodes());
    log.addAll(topics());
    log.addAll(settingsAndAccess());
    // The loader handles transactions, so their records never reach an image.
    var missing = EnumSet.complementOf(EnumSet.of(MetadataRecordType.BEGIN_TRANSACTION_RECORD,
        MetadataRecordType.END_TRANSACTION_RECORD, MetadataRecordType.ABORT_TRANSACTION_RECORD));
    log.forEach(record -> missing.remove(MetadataRecordType.fromId(record.apiKey())));
    if (!missing.isEmpty()) {
      throw new IllegalStateException("Add records of these types to the log: " + missing);
    }
    MetadataImage image = MetadataImage.EMPTY;
    for (ApiMessage record : log) {
      System.out.println("log " + hex(new ApiMessageAndVersion(record, record.highestSupportedVersion())));
      MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
      delta.replay(record);
      image = delta.apply(MetadataProvenance.EMPTY);
      var snapshot = new RecordListWriter();
      image.write(snapshot, new ImageWriterOptions.Builder(image).build());
      snapshot.records().forEach(each -> System.out.println("state " + hex(each)));
    }
  }

  static String hex(ApiMessageAndVersion record) {
    var sizes = new ObjectSerializationCache();
    var bytes = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, sizes));
    MetadataRecordSerde.INSTANCE.write(record, sizes, new ByteBufferAccessor(bytes));
    return HexFormat.of().formatHex(bytes.array());
  }

  static FeatureLevelRecord level(String name, int level) {
    return new FeatureLevelRecord().setName(name).setFeatureLevel((short) level);
  }

  static List<ApiMessage> features() {
    return List.of(
        level("metadata.version", MetadataVersion.LATEST_PRODUCTION.featureLevel()),
        level("eligible.leader.replicas.version", 1),
        level("group.version", 1),
        level("group.version", 0),
        level("kraft.version", 1),
        new NoOpRecord(),
        new ZkMigrationStateRecord());
  }

  static Uuid directory(int broker, int number) {
    return new Uuid(broker, 100 + number);
  }

  static RegisterBrokerRecord broker(int id, long epoch) {
    var record = new RegisterBrokerRecord().setBrokerId(id).setBrokerEpoch(epoch).setRack("a").setFenced(true)
        .setIncarnationId(new Uuid(id, epoch)).setLogDirs(List.of(directory(id, 1), directory(id, 2)));
    record.endPoints().add(new RegisterBrokerRecord.BrokerEndpoint().setName("A").setHost("h").setPort(9092));
    record.features().add(
        new RegisterBrokerRecord.BrokerFeature().setName("group.version").setMaxSupportedVersion((short) 1));
    return record;
  }

  static BrokerRegistrationChangeRecord changeOfBroker() {
    return new BrokerRegistrationChangeRecord().setBrokerId(1).setBrokerEpoch(10);
  }

  static List<ApiMessage> nodes() {
    return List.of(
        broker(1, 10),
        new UnfenceBrokerRecord().setId(1).setEpoch(10),
        new FenceBrokerRecord().setId(1).setEpoch(10),
        changeOfBroker().setFenced((byte) -1),
        changeOfBroker().setCordonedLogDirs(List.of(directory(1, 1))),
        changeOfBroker().setLogDirs(List.of(directory(1, 2))),
        changeOfBroker().setCordonedLogDirs(List.of()),
        changeOfBroker().setInControlledShutdown((byte) 1),
        changeOfBroker().setFenced((byte) 1),
        broker(1, 11),
        new UnregisterBrokerRecord().setBrokerId(1).setBrokerEpoch(11),
        new RegisterControllerRecord().setControllerId(3).setIncarnationId(new Uuid(3, 1)),
        new RegisterControllerRecord().setControllerId(3).setIncarnationId(new Uuid(3, 2)),
        new UnregisterControllerRecord().setControllerId(3));
  }

  static PartitionRecord partition(Uuid topic, int index) {
    return new PartitionRecord().setTopicId(topic).setPartitionId(index).setReplicas(List.of(1, 2))
        .setIsr(List.of(1, 2)).setLeader(1).setLeaderEpoch(0).setPartitionEpoch(0)
        .setDirectories(List.of(directory(1, 1), directory(2, 1)));
  }

  static PartitionChangeRecord change(Uuid topic) {
    return new PartitionChangeRecord().setTopicId(topic).setPartitionId(0);
  }

  static List<ApiMessage> topics() {
    return List.of(
        new TopicRecord().setName("orders").setTopicId(ORDERS),
        partition(ORDERS, 0),
        partition(ORDERS, 1),
        new TopicRecord().setName("payments").setTopicId(PAYMENTS),
        partition(PAYMENTS, 0),
        change(ORDERS).setIsr(List.of(1)).setEligibleLeaderReplicas(List.of(2)),
        change(PAYMENTS).setIsr(List.of()).setLeader(-1).setLastKnownElr(List.of(1)),
        new ClearElrRecord().setTopicName("orders"),
        new ClearElrRecord().setTopicName("orders"),
        new ClearElrRecord(),
        change(PAYMENTS).setIsr(List.of(2)).setLeader(2).setLeaderRecoveryState((byte) 1),
        change(PAYMENTS).setLeaderRecoveryState((byte) 0),
        change(ORDERS).setLeader(1),
        change(ORDERS),
        change(ORDERS).setReplicas(List.of(3, 1, 2)).setAddingReplicas(List.of(3)).setRemovingReplicas(List.of(2))
            .setDirectories(List.of(directory(3, 1), directory(1, 1), directory(2, 1))),
        partition(ORDERS, 0).setLeaderEpoch(1).setPartitionEpoch(1000),
        setting(2, "payments", "retention.ms", "5"),
        new RemoveTopicRecord().setTopicId(PAYMENTS));
  }

  static ConfigRecord setting(int type, String resource, String name, String value) {
    return new ConfigRecord().setResourceType((byte) type).setResourceName(resource).setName(name).setValue(value);
  }

  static ClientQuotaRecord quota(String user) {
    var entity = new ClientQuotaRecord.EntityData().setEntityType("user").setEntityName(user);
    return new ClientQuotaRecord().setEntity(List.of(entity)).setKey("producer_byte_rate").setValue(1024);
  }

  static UserScramCredentialRecord password(int iterations) {
    return new UserScramCredentialRecord().setName("anna").setMechanism((byte) 1).setIterations(iterations)
        .setSalt(new byte[] {1}).setStoredKey(new byte[] {2}).setServerKey(new byte[] {3});
  }

  static DelegationTokenRecord token(long expires) {
    return new DelegationTokenRecord().setTokenId("t").setOwner("User:anna").setRequester("User:ben")
        .setRenewers(List.of("User:cleo")).setIssueTimestamp(1).setMaxTimestamp(9).setExpirationTimestamp(expires);
  }

  static List<ApiMessage> settingsAndAccess() {
    var acl = new AccessControlEntryRecord().setId(new Uuid(8, 1)).setResourceType((byte) 2).setResourceName("orders")
        .setPatternType((byte) 3).setPrincipal("User:anna").setHost("10.0.0.0/8").setOperation((byte) 3)
        .setPermissionType((byte) 3);
    return List.of(
        setting(4, "", "min.insync.replicas", "1"),
        setting(4, "", "min.insync.replicas", "2"),
        setting(4, "", "min.insync.replicas", null),
        setting(32, "readers", "share.auto.offset.reset", "earliest"),
        quota("anna"),
        quota(null),
        quota("anna").setRemove(true),
        new ProducerIdsRecord().setBrokerId(1).setBrokerEpoch(11).setNextProducerId(1000),
        acl,
        new RemoveAccessControlEntryRecord().setId(acl.id()),
        password(4096),
        password(8192),
        new RemoveUserScramCredentialRecord().setName("anna").setMechanism((byte) 1),
        token(2),
        token(3),
        new RemoveDelegationTokenRecord().setTokenId("t"));
  }
}
