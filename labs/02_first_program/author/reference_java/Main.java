// kafka-clients: send, flush, forward everything up to the end of the partition, commit.
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Main {
  /** The delivery report. flush() and close() only wait for it, and throw nothing. */
  static void stopOnError(RecordMetadata stored, Exception error) {
    if (error != null) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  static Properties settings() {
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    return settings;
  }

  static KafkaConsumer<String, String> newConsumer() {
    var settings = settings();
    settings.put("group.id", "shop");
    settings.put("enable.auto.commit", "false");
    settings.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  static boolean isAtEnd(KafkaConsumer<String, String> consumer, TopicPartition partition) {
    return consumer.assignment().contains(partition)
        && consumer.position(partition) == consumer.endOffsets(List.of(partition)).get(partition);
  }

  static void forwardPayments(Producer<String, String> producer) {
    try (var consumer = newConsumer()) {
      var payments = new TopicPartition("payments", 0);
      consumer.subscribe(List.of("payments"));
      while (!isAtEnd(consumer, payments)) {
        for (var payment : consumer.poll(Duration.ofSeconds(1))) {
          producer.send(new ProducerRecord<>("shipping", payment.value()), Main::stopOnError);
        }
      }
      producer.flush();
      consumer.commitSync();
    }
  }

  public static void main(String[] args) throws Exception {
    try (var producer =
        new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
      for (String order : Files.readAllLines(Path.of(System.getenv("LAB_DATA"), "orders.txt"))) {
        producer.send(new ProducerRecord<>("orders", order), Main::stopOnError);
      }
      producer.flush();
      forwardPayments(producer);
    }
  }
}
