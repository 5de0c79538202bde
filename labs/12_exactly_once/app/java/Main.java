// Lab 12. Reads SOURCE and writes one record to SINK for each record that it reads.
// The producer is idempotent. Is that exactly-once?
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final String WORKER = System.getenv("WORKER");

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  return settings;
}

KafkaProducer<String, String> newProducer() {
  var settings = settings();
  settings.put("linger.ms", "0");
  settings.put("enable.idempotence", "true"); // the default
  return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
}

KafkaConsumer<String, String> newConsumer() {
  var settings = settings();
  settings.put("group.id", WORKER);
  settings.put("group.instance.id", WORKER); // a restart gets its partition back at once
  settings.put("auto.offset.reset", "earliest");
  settings.put("enable.auto.commit", "false");
  // TODO 4: which records may this consumer get?
  return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
}

void main() throws Exception {
  var producer = newProducer();
  // TODO 2: prepare the transactions once, here. Each output needs a transaction.
  var consumer = newConsumer();
  consumer.subscribe(List.of(System.getenv("SOURCE")));
  while (true) { // the grader stops the program
    for (var record : consumer.poll(Duration.ofSeconds(1))) {
      String output = WORKER + ": " + record.value();
      var partition = new TopicPartition(record.topic(), record.partition());
      var next = Map.of(partition, new OffsetAndMetadata(record.offset() + 1));
      producer.send(new ProducerRecord<>(System.getenv("SINK"), output)).get();
      // TODO 3: add the offset to the transaction here, before its commit.
      consumer.commitSync(next);
    }
  }
}
