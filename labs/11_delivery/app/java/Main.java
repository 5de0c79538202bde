// Lab 11. A worker: reads SOURCE, and for each record has an effect, a record in SINK.
// The grader kills it often in each mode, and starts it again.
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final String SOURCE = System.getenv("SOURCE");
final String SINK = System.getenv("SINK");
final KafkaProducer<String, String> producer = newProducer();
final KafkaConsumer<String, String> consumer = newConsumer();

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  return settings;
}

KafkaProducer<String, String> newProducer() {
  var settings = settings();
  settings.put("linger.ms", "0");
  return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
}

KafkaConsumer<String, String> newConsumer() {
  var settings = settings();
  settings.put("group.id", "workers-" + SOURCE);
  settings.put("group.instance.id", "worker-1"); // a restart gets its partition back at once
  settings.put("auto.offset.reset", "earliest");
  settings.put("enable.auto.commit", "false");
  return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
}

/** The effect. Returns when it is stored. */
void act(ConsumerRecord<String, String> record) throws Exception {
  producer.send(new ProducerRecord<>(SINK, record.value())).get();
}

/** Commits the offset after the record. Returns when the broker has answered. */
void commit(ConsumerRecord<String, String> record) {
  var partition = new TopicPartition(record.topic(), record.partition());
  consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
}

void main() throws Exception {
  boolean atLeastOnce = System.getenv("MODE").equals("at-least-once");
  long count = Long.parseLong(System.getenv("COUNT"));
  // After a restart the group may have committed the end already: then there is nothing to do.
  var source = new TopicPartition(SOURCE, 0);
  var committed = consumer.committed(Set.of(source)).get(source);
  long next = committed == null ? 0 : committed.offset();
  consumer.subscribe(List.of(SOURCE));
  while (next < count) {
    for (var record : consumer.poll(Duration.ofSeconds(1))) {
      // TODO: MODE says what must not happen: a lost effect, or a repeated one. See atLeastOnce.
      commit(record);
      act(record);
      next = record.offset() + 1;
    }
  }
  consumer.close();
}
