// kafka-clients: a batch waits a quarter of a second, and is compressed as one piece.
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

public class Main {
  /** The delivery report. flush() and close() only wait for it, and throw nothing. */
  static void stopOnError(RecordMetadata stored, Exception error) {
    if (error != null) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  static KafkaProducer<String, String> newProducer() {
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    settings.put("linger.ms", "250");
    settings.put("compression.type", "lz4");
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  public static void main(String[] args) throws Exception {
    long gap = Long.parseLong(System.getenv("GAP_MS"));
    try (var producer = newProducer()) {
      for (String reading : Files.readAllLines(Path.of(System.getenv("LAB_DATA"), "readings.txt"))) {
        producer.send(new ProducerRecord<>("readings", reading), Main::stopOnError);
        Thread.sleep(gap);
      }
      producer.flush();
    }
  }
}
