// Uses each kind of Java client once, in one JVM, and throws if a result is wrong. Then it prints
// the client's version. The broker must not have the topics and groups "tour*" yet.
//
//   Tour BOOTSTRAP

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Tour {
  static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  static final TopicPartition INPUT = new TopicPartition("tour", 0);
  static String bootstrap;

  public static void main(String[] args) throws Exception {
    bootstrap = args[0];
    try (var admin = Admin.create(settings())) {
      var topics =
          List.of(new NewTopic("tour", 1, (short) 1), new NewTopic("tour-copy", 1, (short) 1));
      admin.createTopics(topics).all().get();
      var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
      var group = new ConfigResource(ConfigResource.Type.GROUP, "tour-share");
      var change = List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET));
      admin.incrementalAlterConfigs(Map.of(group, change)).all().get();

      for (String codec : CODECS) {
        try (var producer = producer("compression.type", codec)) {
          producer.send(new ProducerRecord<>("tour", codec)).get();
        }
      }
      copyInTransactions();
      var offsets = admin.listConsumerGroupOffsets("tour").partitionsToOffsetAndMetadata().get();
      expect((long) CODECS.size(), offsets.get(INPUT).offset());
      try (var consumer = consumer("tour-copy", "consumer")) {
        expect(CODECS, read(consumer::poll));
        consumer.commitSync();
      }
      var text = new StringDeserializer();
      try (var worker = new KafkaShareConsumer<>(settings("group.id", "tour-share"), text, text)) {
        worker.subscribe(List.of("tour"));
        expect(CODECS, read(worker::poll));
        worker.commitSync();
      }
      admin.deleteConsumerGroups(List.of("tour")).all().get();
    }
    var release = new Properties();
    release.load(Admin.class.getResourceAsStream("/kafka/kafka-version.properties"));
    System.out.println("kafka-clients " + release.get("version"));
  }

  static void copyInTransactions() throws Exception {
    try (var consumer = consumer("tour", "classic");
        var producer = producer("transactional.id", "tour")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("tour-copy", "aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      for (String value : read(consumer::poll)) {
        producer.send(new ProducerRecord<>("tour-copy", value));
      }
      var next = Map.of(INPUT, new OffsetAndMetadata(consumer.position(INPUT)));
      producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
      producer.commitTransaction();
    }
  }

  static List<String> read(Function<Duration, ConsumerRecords<String, String>> poll) {
    var values = new ArrayList<String>();
    for (int polls = 0; polls < 120 && values.size() < CODECS.size(); ++polls) {
      poll.apply(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
    }
    return values;
  }

  static KafkaProducer<String, String> producer(String... more) {
    return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
  }

  /** The group has the name of its topic. */
  static KafkaConsumer<String, String> consumer(String topic, String protocol) {
    var settings = settings("group.id", topic, "group.protocol", protocol);
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", "false");
    settings.put("isolation.level", "read_committed");
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  static Map<String, Object> settings(String... namesAndValues) {
    var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap));
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return settings;
  }

  static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new IllegalStateException("expected " + expected + ", but got " + actual);
    }
  }
}
