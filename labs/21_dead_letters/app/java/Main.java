// Lab 21. A worker: reads SOURCE, and charges each order at the bank. The grader starts one worker
// for the topic orders and one for the topic retry. It kills both often, and starts them again.
import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final String CLIENT_ID = System.getenv("CLIENT_ID");
final long PAUSE_MS = Long.parseLong(System.getenv("PAUSE_MS"));
final int ATTEMPTS = Integer.parseInt(System.getenv("ATTEMPTS"));
final KafkaProducer<String, String> producer = newProducer();
final KafkaConsumer<String, String> consumer = newConsumer();
final Bank bank = new Bank();

/** The bank's client. You do not have to change it. */
class Bank {
  final KafkaConsumer<String, String> answers =
      new KafkaConsumer<>(
          settings(CLIENT_ID + "-bank"), new StringDeserializer(), new StringDeserializer());

  Bank() {
    var partition = new TopicPartition("answers", 0);
    answers.assign(List.of(partition));
    answers.seek(partition, 0);
  }

  /** One attempt. Returns the bank's answer, which begins with "paid", "busy" or "declined". */
  String charge(String order) throws Exception {
    long offset = producer.send(new ProducerRecord<>("charges", order)).get().offset();
    while (true) {
      for (var answer : answers.poll(Duration.ofSeconds(1))) {
        if (Long.toString(offset).equals(answer.key())) {
          return answer.value();
        }
      }
    }
  }
}

Properties settings(String clientId) {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  settings.put("client.id", clientId);
  settings.put("metric.reporters", ""); // without metrics, the worker starts faster
  settings.put("enable.metrics.push", "false");
  return settings;
}

KafkaProducer<String, String> newProducer() {
  var settings = settings(CLIENT_ID);
  settings.put("linger.ms", "0");
  return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
}

KafkaConsumer<String, String> newConsumer() {
  var settings = settings(CLIENT_ID);
  settings.put("group.id", System.getenv("GROUP"));
  settings.put("group.instance.id", CLIENT_ID); // a restart gets its partition back at once
  settings.put("auto.offset.reset", "earliest");
  settings.put("enable.auto.commit", "false");
  return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
}

/** Returns when the record is stored. */
void write(String topic, String key, String value, Map<String, String> headers)
    throws Exception {
  var record = new ProducerRecord<>(topic, key, value);
  headers.forEach((name, text) -> record.headers().add(name, text.getBytes(UTF_8)));
  producer.send(record).get();
}

/** Commits the offset after the record. Returns when the broker has answered. */
void commit(ConsumerRecord<String, String> record) {
  var partition = new TopicPartition(record.topic(), record.partition());
  consumer.commitSync(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
}

Map<String, String> headersOf(ConsumerRecord<String, String> record) {
  var headers = new HashMap<String, String>();
  for (var header : record.headers()) {
    headers.put(header.key(), header.value() == null ? "" : new String(header.value(), UTF_8));
  }
  return headers;
}

void sleepUntil(long timestampMs) throws InterruptedException {
  Thread.sleep(Math.max(0, timestampMs - System.currentTimeMillis()));
}

void handle(ConsumerRecord<String, String> record) throws Exception {
  // TODO 3: a retry must wait for its pause.
  String answer = bank.charge(record.value());
  if (answer.startsWith("paid")) {
    write("paid", record.key(), answer, Map.of());
  } else {
    // TODO 4: where did this order come from, and why did it fail?
    // TODO 2: this order is lost. Where should it go?
    IO.println("skipped: " + record.value() + " " + answer);
  }
  commit(record);
}

void main() throws Exception {
  consumer.subscribe(List.of(System.getenv("SOURCE")));
  while (true) {
    for (var record : consumer.poll(Duration.ofSeconds(1))) {
      handle(record);
    }
  }
}
