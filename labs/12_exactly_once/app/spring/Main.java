// Lab 12. Reads SOURCE and writes one record to SINK for each record that it reads.
// The producer is idempotent. Is that exactly-once?
// Its settings are in application.properties.
package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootApplication
class Main {
  private final KafkaTemplate<String, String> kafka;

  Main(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
    // TODO 2: create a producer here, before the first record.
  }

  @KafkaListener(topics = "${SOURCE}")
  void handle(String input) {
    kafka.send(System.getenv("SINK"), System.getenv("WORKER") + ": " + input).join();
  }

  // TODO 4: exit after a failed transaction, and when the container stops.

  static void main(String[] args) {
    SpringApplication.run(Main.class, args);
  }
}
