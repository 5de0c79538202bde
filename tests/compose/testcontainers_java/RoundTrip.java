import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** RoundTrip MODULE IMAGE: starts the image with that module, and prints a record that a group reads back. */
public class RoundTrip {
  @SuppressWarnings("deprecation")
  public static void main(String[] arguments) throws Exception {
    DockerImageName image = DockerImageName.parse(arguments[1]);
    DockerImageName confluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
    switch (arguments[0]) {
      case "apache" -> {
        try (var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
          kafka.start();
          readBack(kafka.getBootstrapServers());
        }
      }
      case "confluent" -> {
        try (var kafka = new ConfluentKafkaContainer(confluent)) {
          kafka.start();
          readBack(kafka.getBootstrapServers());
        }
      }
      case "old-zookeeper", "old-kraft" -> {
        try (var kafka = new org.testcontainers.containers.KafkaContainer(confluent)) {
          if (arguments[0].equals("old-kraft")) {
            kafka.withKraft();
          }
          kafka.start();
          readBack(kafka.getBootstrapServers());
        }
      }
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  static void readBack(String bootstrap) throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", bootstrap, "group.id", "readers", "auto.offset.reset", "earliest");
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      producer.send(new ProducerRecord<>("orders", "hello")).get();
      consumer.subscribe(List.of("orders"));
      consumer.poll(Duration.ofSeconds(60)).forEach(record -> System.out.println(record.value()));
    }
  }
}
