import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Lab 19. A worker of the checkout: it charges each order, and writes the total to done. */
final class Worker {
  private Worker() {}

  private static Map<String, Object> settings(Map<String, Object> own) {
    Map<String, Object> all = new HashMap<>(own);
    all.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    all.put("client.id", System.getenv("CLIENT_ID"));
    all.put("metric.reporters", "");
    all.put("enable.metrics.push", false);
    return all;
  }

  /** Returns when the broker has confirmed what the order needs. */
  private static AcknowledgeType handle(
      ConsumerRecord<String, String> order, Producer<String, String> producer)
      throws ExecutionException, InterruptedException {
    String[] words = order.value().split(" "); // kafumi: 3 x 12 EUR cash
    if (words[3].equals("?")) {
      producer.send(new ProducerRecord<>("rejected", order.value())).get();
      return AcknowledgeType.REJECT;
    }
    if (words[5].equals("card") && order.deliveryCount().orElseThrow() == 1) {
      return AcknowledgeType.RELEASE; // the bank is busy
    }
    int total = Integer.parseInt(words[1]) * Integer.parseInt(words[3]);
    producer.send(new ProducerRecord<>("done", words[0] + " " + total + " EUR")).get();
    return AcknowledgeType.ACCEPT;
  }

  public static void main(String[] arguments) throws ExecutionException, InterruptedException {
    var producer =
        new KafkaProducer<>(
            settings(Map.of("linger.ms", 0)), new StringSerializer(), new StringSerializer());
    producer.partitionsFor("done"); // before any lock starts
    Map<String, Object> sharing =
        Map.of(
            "group.id", System.getenv("GROUP"),
            "share.acknowledgement.mode", "explicit",
            "share.acquire.mode", "record_limit",
            "max.poll.records", 1);
    var consumer =
        new KafkaShareConsumer<>(
            settings(sharing), new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    while (true) { // the grader stops the program
      for (var order : consumer.poll(Duration.ofSeconds(1))) {
        consumer.acknowledge(order, handle(order, producer));
      }
      // Usually the lock has expired, and another worker has the order.
      consumer.commitSync().values().forEach(error -> error.ifPresent(System.err::println));
    }
  }
}
