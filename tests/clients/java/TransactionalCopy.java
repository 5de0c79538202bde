import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * What transactional_copy.py does, with Apache Kafka's client.
 *
 *   TransactionalCopy BOOTSTRAP RECORDS_PER_TRANSACTION
 */
public class TransactionalCopy {
  static final TopicPartition IN = new TopicPartition("in", 0);

  public static void main(String[] arguments) {
    var producer = new KafkaProducer<String, String>(
        Map.of("bootstrap.servers", arguments[0], "transactional.id", "copier"),
        new StringSerializer(), new StringSerializer());
    producer.initTransactions();  // ends what a former life left open
    var consumer = new KafkaConsumer<String, String>(
        Map.of("bootstrap.servers", arguments[0], "group.id", "copiers", "enable.auto.commit", "false",
            "isolation.level", "read_committed", "auto.offset.reset", "earliest", "max.poll.records", arguments[1]),
        new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(IN));
    long end = consumer.endOffsets(List.of(IN)).get(IN);
    while (consumer.position(IN) < end) {
      ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(500));
      if (records.isEmpty()) {
        continue;
      }
      producer.beginTransaction();
      for (ConsumerRecord<String, String> record : records) {
        producer.send(new ProducerRecord<>("out", 0, null, record.value()));
      }
      producer.sendOffsetsToTransaction(
          Map.of(IN, new OffsetAndMetadata(consumer.position(IN))), consumer.groupMetadata());
      producer.commitTransaction();
      System.out.println("committed " + consumer.position(IN));
    }
    System.exit(0);
  }
}
