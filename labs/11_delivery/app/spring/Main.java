// Lab 11. A worker: reads SOURCE, and for each record has an effect, a record in SINK.
// The grader kills it often in each mode, and starts it again.
// Its settings are in application.properties.
package shop;

import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConsumerSeekAware;

@SpringBootApplication
class Main implements ConsumerSeekAware {
  static final boolean AT_LEAST_ONCE = System.getenv("MODE").equals("at-least-once");
  static final long COUNT = Long.parseLong(System.getenv("COUNT"));
  static final CountDownLatch done = new CountDownLatch(1);

  private final KafkaTemplate<String, String> kafka;

  Main(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  /** The effect. Returns when it is stored, and throws if the write fails. */
  void act(ConsumerRecord<String, String> record) {
    kafka.send(System.getenv("SINK"), record.value()).join();
  }

  @KafkaListener(topics = "${SOURCE}")
  void handle(ConsumerRecord<String, String> record) {
    // TODO: MODE says what must not happen: a lost effect, or a repeated one. See AT_LEAST_ONCE.
    act(record);
    if (record.offset() == COUNT - 1) {
      done.countDown();
    }
  }

  // TODO: if handle() throws ten times, the default error handler skips the record.

  /** After a restart the group may have committed the end already: then there is nothing to do. */
  @Override
  public void onPartitionsAssigned(Map<TopicPartition, Long> positions, ConsumerSeekCallback seek) {
    if (positions.containsValue(COUNT)) {
      done.countDown();
    }
  }

  static void main(String[] args) throws InterruptedException {
    var application = SpringApplication.run(Main.class, args);
    done.await();
    application.close(); // lets the container finish its poll
  }
}
