package kafka.server;

/**
 * BrokerServer is compiled against this interface, and runs against Apache Kafka's. So it need not have every method
 * of that interface. A test that calls a missing one gets an AbstractMethodError.
 */
public interface KafkaBroker {
  org.apache.kafka.metadata.MetadataCache metadataCache();
}
