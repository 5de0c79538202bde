// Lab 06. Creates the topics on day 1, and writes the visits and addresses of each day. The rest is
// yours: the forecast on day 7, and the address book on day 9.
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final int DAY = Integer.parseInt(System.getenv("DAY"));

/** The delivery report. flush() and close() only wait for it, and throw nothing. */
void stopOnError(RecordMetadata stored, Exception error) {
  if (error != null) {
    error.printStackTrace();
    System.exit(1);
  }
}

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  return settings;
}

KafkaProducer<String, String> newProducer() {
  return new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
}

KafkaConsumer<String, String> newConsumer() {
  var settings = settings();
  settings.put("auto.offset.reset", "earliest");
  return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
}

List<String> linesOf(String topic, int day) throws IOException {
  return Files.readAllLines(Path.of(System.getenv("LAB_DATA"), topic + "-" + day + ".txt"));
}

void createTopics() throws Exception {
  // TODO 2, TODO 3: which settings does each topic need? Add them with .configs(Map.of("name", "value")).
  var visits = new NewTopic("visits", 1, (short) 1);
  var addresses = new NewTopic("addresses", 1, (short) 1);
  try (var admin = Admin.create(settings())) {
    admin.createTopics(List.of(visits, addresses)).all().get();
  }
}

void sendDay(Producer<String, String> producer) throws IOException {
  for (String line : linesOf("addresses", DAY)) {
    String[] words = line.split(" ", 3);
    // TODO: three events: "moved NAME ADDRESS", "unknown NAME" and "left NAME".
    //   Which values do they need?
    String address = words.length > 2 ? words[2] : "";
    producer.send(new ProducerRecord<>("addresses", words[1], address), this::stopOnError);
  }
  for (String line : linesOf("visits", DAY)) {
    producer.send(new ProducerRecord<>("visits", line), this::stopOnError);
  }
}

void sendForecast(Producer<String, String> producer) throws IOException {
  // TODO 4: calculate these two offsets.
  int start = 0; // the first offset of visits on day 9
  int end = 0; // the offset that the next record of addresses gets on day 9
  producer.send(
      new ProducerRecord<>("forecast", "visits", Integer.toString(start)), this::stopOnError);
  producer.send(
      new ProducerRecord<>("forecast", "addresses", Integer.toString(end)), this::stopOnError);
}

/** The current address of each customer. */
Map<String, String> readAddresses() {
  var book = new HashMap<String, String>();
  var addresses = new TopicPartition("addresses", 0);
  try (var consumer = newConsumer()) {
    consumer.assign(List.of(addresses)); // reads this partition without joining a group
    long end = consumer.endOffsets(List.of(addresses)).get(addresses);
    while (consumer.position(addresses) < end) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        // TODO 5: what does this record say about its customer?
      }
    }
  }
  return book;
}

void main() throws Exception {
  if (DAY == 1) {
    createTopics();
  }
  try (var producer = newProducer()) {
    if (DAY == 9) {
      for (var entry : readAddresses().entrySet()) {
        producer.send(
            new ProducerRecord<>("book", entry.getKey(), entry.getValue()), this::stopOnError);
      }
    } else {
      sendDay(producer);
    }
    if (DAY == 7) {
      sendForecast(producer);
    }
  }
}
