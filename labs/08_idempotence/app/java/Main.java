// Lab 08. Sends every line of $LAB_DATA/payments.txt to the topic `payments`, in order.
// The broker's answer to one request gets lost, and the client sends that request again.
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

KafkaProducer<String, String> newProducer() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  settings.put("batch.size", "400"); // small batches: a payment does not wait for many others
  settings.put("max.in.flight.requests.per.connection", "1"); // no batch overtakes another
  settings.put("enable.idempotence", "false"); // TODO: is a retry harmless like this?
  return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
}

void main() throws Exception {
  try (var producer = newProducer()) {
    var reports = new ArrayList<Future<RecordMetadata>>();
    for (String payment : Files.readAllLines(Path.of(System.getenv("LAB_DATA"), "payments.txt"))) {
      reports.add(producer.send(new ProducerRecord<>("payments", payment)));
    }
    for (var report : reports) {
      report.get(); // returns when the payment is stored, and throws if the client gives up
    }
  }
}
