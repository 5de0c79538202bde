import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes a, b and c to the topic `letters`, and sends a rejected record again with the same producer. */
public class Resend {
  public static void main(String[] args) throws InterruptedException {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", args[0], "enable.idempotence", args[1]);
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(settings, text, text)) {
      for (String letter : List.of("a", "b", "c")) {
        for (int attempt = 0; attempt < 10; attempt++) {
          try {
            producer.send(new ProducerRecord<>("letters", letter)).get();
            break;
          } catch (ExecutionException error) {
            System.out.println(error.getCause());
          }
        }
      }
    }
  }
}
