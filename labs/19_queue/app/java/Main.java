// Lab 19. A worker of the checkout: it charges each order, and writes the total to done.
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final KafkaProducer<String, String> producer = newProducer();
final KafkaShareConsumer<String, String> consumer = newConsumer();

/** The next delivery of the order can succeed. */
@SuppressWarnings("serial")
static class BankIsBusy extends Exception {}

/** No delivery of the order can succeed. */
@SuppressWarnings("serial")
static class NoPrice extends Exception {}

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  settings.put("client.id", System.getenv("CLIENT_ID"));
  return settings;
}

KafkaProducer<String, String> newProducer() {
  var settings = settings();
  settings.put("linger.ms", "0");
  return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
}

KafkaShareConsumer<String, String> newConsumer() {
  var settings = settings();
  settings.put("group.id", System.getenv("GROUP"));
  settings.put("share.acknowledgement.mode", "explicit");
  return new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
}

/** The line for done. Leave this method as it is: it simulates the bank. */
String charge(ConsumerRecord<String, String> order) throws BankIsBusy, NoPrice {
  String[] words = order.value().split(" "); // kafumi: 3 x 12 EUR cash
  if (!words[3].matches("\\d+")) {
    throw new NoPrice();
  }
  if (words[5].equals("card") && order.deliveryCount().orElseThrow() == 1) {
    throw new BankIsBusy();
  }
  return words[0] + " " + Integer.parseInt(words[1]) * Integer.parseInt(words[3]) + " EUR";
}

/** Returns when the cluster has stored the group's settings. */
void configureGroup(String group, Map<String, String> values) throws Exception {
  Collection<AlterConfigOp> changes = new ArrayList<>();
  values.forEach((name, value) ->
      changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
  try (var admin = Admin.create(settings())) {
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
  }
}

/** Returns when the broker has confirmed the record. */
void write(String topic, String value) throws Exception {
  producer.send(new ProducerRecord<>(topic, value)).get();
}

void acknowledge(ConsumerRecord<String, String> order, AcknowledgeType outcome) {
  consumer.acknowledge(order, outcome);
  for (var error : consumer.commitSync().values()) {
    if (error.isPresent()) { // usually the lock has expired, and another worker has the order
      System.err.println("offset " + order.offset() + " is not acknowledged: " + error.get());
    }
  }
}

void handle(ConsumerRecord<String, String> order) throws Exception {
  acknowledge(order, AcknowledgeType.ACCEPT);
  try {
    write("done", charge(order));
  } catch (BankIsBusy | NoPrice error) {
    System.err.println("skipped " + order.value() + ": " + error);
  }
}

void main() throws Exception {
  producer.partitionsFor("done"); // looks the topic up before any lock starts
  consumer.subscribe(List.of("orders"));
  while (true) { // the grader stops the program
    for (var order : consumer.poll(Duration.ofSeconds(1))) {
      handle(order);
    }
  }
}
