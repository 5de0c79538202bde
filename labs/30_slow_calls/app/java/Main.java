// Lab 30. A worker: reads orders, charges each at a slow bank, and writes the receipts to paid.
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final String CLIENT_ID = System.getenv("CLIENT_ID");
final int CALLS = Integer.parseInt(System.getenv("CALLS"));
final int ORDERS_MAX = 500;
final KafkaProducer<String, String> producer = newProducer();
final KafkaConsumer<String, String> consumer = newConsumer();
final Bank bank = new Bank();
final List<Order> orders = new ArrayList<>(); // read but not yet committed, oldest first

class Order {
  final ConsumerRecord<String, String> record;
  Long call; // the number of the order's call, or null until it has begun
  boolean isPaid; // whether the receipt is stored in paid

  Order(ConsumerRecord<String, String> record) {
    this.record = record;
  }
}

/** The bank's client. It can have many open calls. You do not have to change it. */
class Bank {
  final KafkaConsumer<String, String> answers =
      new KafkaConsumer<>(
          settings(CLIENT_ID + "-bank"), new StringDeserializer(), new StringDeserializer());

  Bank() {
    var partition = new TopicPartition("answers", 0);
    answers.assign(List.of(partition));
    answers.seek(partition, 0);
  }

  /** Begins a call, and returns its number. It does not wait for the answer. */
  long begin(String order) throws Exception {
    return producer.send(new ProducerRecord<>("charges", order)).get().offset();
  }

  /** Waits up to 50 ms. Returns the receipts that have arrived, by the numbers of their calls. */
  Map<Long, String> answers() {
    var receipts = new HashMap<Long, String>();
    for (var answer : answers.poll(Duration.ofMillis(50))) {
      receipts.put(Long.valueOf(answer.key()), answer.value());
    }
    return receipts;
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
  settings.put("auto.offset.reset", "earliest");
  settings.put("enable.auto.commit", "false");
  return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
}

/** Commits the offset after the order. Returns when the broker has answered. */
void commit(Order order) {
  var partition = new TopicPartition(order.record.topic(), order.record.partition());
  consumer.commitSync(Map.of(partition, new OffsetAndMetadata(order.record.offset() + 1)));
}

/** Polls for new orders. A paused consumer gets none, but stays in its group. */
void takeOrders() {
  if (orders.size() >= ORDERS_MAX) {
    consumer.pause(consumer.assignment());
  } else {
    consumer.resume(consumer.paused());
  }
  for (var record : consumer.poll(Duration.ofMillis(50))) {
    orders.add(new Order(record));
  }
}

void beginCalls() throws Exception {
  var unpaid = orders.stream().filter(order -> !order.isPaid).toList();
  // TODO 1: only the oldest unpaid order gets a call, so every other customer waits for it.
  if (!unpaid.isEmpty() && unpaid.getFirst().call == null) {
    unpaid.getFirst().call = bank.begin(unpaid.getFirst().record.value());
  }
}

void finishCalls() throws Exception {
  var receipts = bank.answers();
  for (var order : orders) {
    if (receipts.containsKey(order.call)) {
      String receipt = receipts.get(order.call);
      producer.send(new ProducerRecord<>("paid", order.record.key(), receipt)).get();
      order.isPaid = true;
    }
  }
}

void commitOrders() {
  // TODO 2: this commits each paid order, whatever has become of the orders before it.
  for (var order : orders) {
    if (order.isPaid) {
      commit(order);
    }
  }
  orders.removeIf(order -> order.isPaid);
}

void main() throws Exception {
  consumer.subscribe(List.of("orders"));
  // TODO 3: SIGTERM ends the program at once, in the middle of its calls.
  while (true) {
    takeOrders();
    beginCalls();
    finishCalls();
    commitOrders();
  }
}
