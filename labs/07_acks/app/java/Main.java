// Lab 07. Send the lines of $LAB_DATA/orders.txt to `orders`, and write into `ledger` those that are
// stored. This program writes all of them.
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/** The delivery report. flush() and close() only wait for it, and throw nothing. */
void stopOnError(RecordMetadata stored, Exception error) {
  if (error != null) {
    error.printStackTrace();
    System.exit(1);
  }
}

KafkaProducer<String, String> newProducer() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  settings.put("batch.size", "400"); // bytes: about ten orders
  settings.put("acks", "1"); // TODO 2: which replicas must have the record?
  return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
}

void main() throws Exception {
  var sent = new ArrayList<String>();
  try (var producer = newProducer()) {
    for (String order : Files.readAllLines(Path.of(System.getenv("LAB_DATA"), "orders.txt"))) {
      // TODO 3: only its delivery report says whether an order is stored.
      producer.send(new ProducerRecord<>("orders", order));
      sent.add(order);
    }
    producer.flush();
  }
  try (var ledger = newProducer()) {
    for (String order : sent) {
      ledger.send(new ProducerRecord<>("ledger", order), this::stopOnError);
    }
    ledger.flush();
  }
}
