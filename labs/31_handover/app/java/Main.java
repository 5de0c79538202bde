// Lab 31. Writes each customer's running total, but keeps the totals only in its memory.
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

// `offset` is that of the last order that the total includes.
record Entry(long offset, long total) {}

final List<Integer> ALL_PARTITIONS = List.of(0, 1, 2, 3);
final Map<String, Entry> state = new HashMap<>();
final Map<String, String> tiers = new HashMap<>();

// Loads the customers of these partitions into `state`.
void restore(List<Integer> partitions) {
  // TODO 1: read these partitions of totals.
}

class Rebalance implements ConsumerRebalanceListener {
  // The consumer calls this inside poll(), before it returns any order of the assigned partitions.
  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
    var partitions = assigned.stream().map(TopicPartition::partition).toList();
    IO.println("assigned: " + partitions);
    // TODO 2: another instance may have changed their totals.
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}
}

// Loads each customer's tier into `tiers`.
void loadTiers() {
  // TODO 3: read customers.
}

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  return settings;
}

// Returns the records of these partitions, from the beginning to the end.
List<ConsumerRecord<String, String>> readAll(String topic, List<Integer> partitions) {
  var settings = settings();
  settings.put("fetch.max.wait.ms", 10);
  var records = new ArrayList<ConsumerRecord<String, String>>();
  try (var reader = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
    var logs = partitions.stream().map(partition -> new TopicPartition(topic, partition)).toList();
    reader.assign(logs);
    reader.seekToBeginning(logs);
    var ends = reader.endOffsets(logs);
    while (logs.stream().anyMatch(log -> reader.position(log) < ends.get(log))) {
      reader.poll(Duration.ofMillis(100)).forEach(records::add);
    }
  }
  return records;
}

// Parses a record of totals.
Entry entryIn(ConsumerRecord<String, String> record) {
  var offset = new String(record.headers().lastHeader("offset").value());
  return new Entry(Long.parseLong(offset), Long.parseLong(record.value().split(" ")[0]));
}

void count(ConsumerRecord<String, String> order, KafkaProducer<String, String> producer) throws Exception {
  var customer = order.key();
  var old = state.getOrDefault(customer, new Entry(-1, 0));
  if (order.offset() <= old.offset()) {
    return; // The total already includes this order, whose commit was lost.
  }
  long total = old.total() + Long.parseLong(order.value());
  var value = tiers.containsKey(customer) ? total + " " + tiers.get(customer) : Long.toString(total);
  var output = new ProducerRecord<>("totals", order.partition(), customer, value);
  output.headers().add("offset", Long.toString(order.offset()).getBytes());
  producer.send(output).get();
  state.put(customer, new Entry(order.offset(), total));
}

void main() throws Exception {
  var reading = settings();
  reading.put("group.id", "totals");
  reading.put("auto.offset.reset", "earliest");
  reading.put("enable.auto.commit", false);
  try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
      var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
    loadTiers();
    restore(ALL_PARTITIONS);
    consumer.subscribe(List.of("orders"), new Rebalance());
    while (true) { // The grader stops the program. An error ends it, too.
      var orders = consumer.poll(Duration.ofSeconds(1));
      for (var order : orders) {
        count(order, producer);
      }
      if (!orders.isEmpty()) {
        consumer.commitSync();
      }
    }
  }
}
