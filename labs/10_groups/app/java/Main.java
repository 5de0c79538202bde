// Lab 10. A packer: reads parcels, packs each (which takes as long as it says), and sends it to
// `packed`. Three of these run at the same time, and should share the work.
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

volatile boolean stopping;

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  settings.put("client.id", System.getenv("CLIENT_ID")); // packer-1, packer-2, packer-3
  return settings;
}

KafkaProducer<String, String> newProducer() {
  var settings = settings();
  settings.put("linger.ms", "0"); // send each record at once, and do not wait for more
  return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
}

KafkaConsumer<String, String> newConsumer() {
  var settings = settings();
  settings.put("group.id", System.getenv("CLIENT_ID")); // TODO: who gets which parcels?
  settings.put("session.timeout.ms", "3000"); // then the group notices that a packer is dead
  settings.put("heartbeat.interval.ms", "250");
  settings.put("max.poll.interval.ms", "3000");
  settings.put("max.poll.records", "1");
  settings.put("auto.offset.reset", "earliest");
  settings.put("enable.auto.commit", "false");
  return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
}

/** "parcel xyz takes 20 ms": the work itself. */
void pack(String parcel) throws InterruptedException {
  Thread.sleep(Long.parseLong(parcel.split(" ")[3]));
}

/** After SIGTERM, Java waits for this method, so the consumer can leave its group. */
void stop(Thread packer) {
  stopping = true;
  try {
    packer.join();
  } catch (InterruptedException _) {
    Thread.currentThread().interrupt();
  }
}

void main() throws Exception {
  Thread packer = Thread.currentThread();
  Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(packer)));
  try (var producer = newProducer();
      var consumer = newConsumer()) {
    consumer.subscribe(List.of("parcels"));
    while (!stopping) {
      for (var parcel : consumer.poll(Duration.ofMillis(100))) {
        pack(parcel.value());
        producer.send(new ProducerRecord<>("packed", parcel.value())).get();
        try {
          consumer.commitSync();
        } catch (CommitFailedException | RebalanceInProgressException refused) {
          System.err.println("not committed, so a packer may get the parcel again: " + refused);
        }
      }
    }
  }
}
