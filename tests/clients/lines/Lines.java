import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes each line to a topic with one producer, and prints "stored" or the error. */
public class Lines {
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, Object> settings = Map.of("bootstrap.servers", args[0]);
    var text = new StringSerializer();
    var input = new BufferedReader(new InputStreamReader(System.in));
    try (var producer = new KafkaProducer<>(settings, text, text)) {
      for (String line; (line = input.readLine()) != null; ) {
        try {
          producer.send(new ProducerRecord<>(args[1], line)).get();
          System.out.println("stored");
        } catch (ExecutionException error) {
          System.out.println(error.getCause());
        }
      }
    }
  }
}
