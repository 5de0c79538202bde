// Lab 15. The runbook. The grader starts it in five situations: STEP is healthy, leader_isolated,
// one_dead, two_dead and healed. Each time, it does three things:
//   1. find out which controller leads the quorum
//   2. try to create the topic $TOPIC
//   3. report it: one record "$STEP leader=N" (or leader=none) to the topic events
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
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

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  return settings;
}

KafkaProducer<String, String> newProducer() {
  return new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
}

void main() throws Exception {
  var topic = new NewTopic(System.getenv("TOPIC"), 1, (short) 1);
  var settings = settings();
  String leader = "1";
  try (var admin = Admin.create(settings)) {
    // TODO 3: ask which controller leads, and put its id into leader.

    // TODO 4: limit each request to about five seconds, and go on after its error.

    admin.createTopics(List.of(topic)).all().get();
  }
  try (var producer = newProducer()) {
    producer.send(new ProducerRecord<>("events", System.getenv("STEP") + " leader=" + leader),
        this::stopOnError);
  }
}
