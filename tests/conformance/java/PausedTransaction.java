// A producer that pauses in a transaction until it has timed out, as at a breakpoint. Then it
// sends, aborts and begins again. Arguments: the brokers to do this on, one after the other.
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

public class PausedTransaction {
  static final String NAME = "paused"; // of the topic and the transactional id

  public static void main(String[] addresses) throws Exception {
    for (String address : addresses) {
      Map<String, Object> config =
          Map.of("bootstrap.servers", address, "transactional.id", NAME, "transaction.timeout.ms", 2000);
      try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
          var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address))) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(NAME, "before")).get();
        while (stateOf(admin) != TransactionState.COMPLETE_ABORT) {
          Thread.sleep(50);
        }
        try {
          producer.send(new ProducerRecord<>(NAME, "too late")).get();
        } catch (ExecutionException refusal) {
          System.out.println("refused: " + refusal.getCause().getClass().getSimpleName());
        }
        producer.abortTransaction();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(NAME, "again"));
        producer.commitTransaction();
        System.out.println("committed");
      }
    }
  }

  static TransactionState stateOf(Admin admin) throws Exception {
    return admin.describeTransactions(List.of(NAME)).description(NAME).get().state();
  }
}
