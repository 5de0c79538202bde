import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A member of a share group. It releases every tenth record once, and accepts all others. It prints
 * "got PARTITION OFFSET" for each delivery, and "done PARTITION OFFSET" when the broker has confirmed an
 * accept. It runs until it is killed.
 *
 *   ShareWorker BOOTSTRAP GROUP TOPIC
 */
public class ShareWorker {
  public static void main(String[] arguments) {
    var consumer = new KafkaShareConsumer<>(
        Map.<String, Object>of("bootstrap.servers", arguments[0], "group.id", arguments[1],
            "share.acknowledgement.mode", "explicit", "max.poll.records", 20, "share.acquire.mode", "record_limit"),
        new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(arguments[2]));
    var released = new HashSet<List<Long>>();  // not by delivery count: a restart may lose the first delivery
    while (true) {
      var accepted = new ArrayList<long[]>();
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        System.out.println("got " + record.partition() + " " + record.offset());
        boolean fails = record.offset() % 10 == 0 && released.add(List.of((long) record.partition(), record.offset()));
        consumer.acknowledge(record, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        if (!fails) {
          accepted.add(new long[] {record.partition(), record.offset()});
        }
      }
      consumer.commitSync(Duration.ofSeconds(10)).forEach((partition, error) -> {
        for (long[] record : accepted) {
          if (error.isEmpty() && record[0] == partition.partition()) {
            System.out.println("done " + record[0] + " " + record[1]);
          }
        }
      });
    }
  }
}
