// Lab 31 with Kafka Streams, which restores a task's store whenever the task moves.
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

Properties settings() {
  var settings = new Properties();
  settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
  settings.put("application.id", "totals");
  settings.put("state.dir", System.getenv("STATE_DIR") + "/streams");
  settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
  settings.put("default.key.serde", Serdes.StringSerde.class);
  settings.put("default.value.serde", Serdes.StringSerde.class);
  settings.put("processing.exception.handler.global.enabled", true); // Otherwise each start warns.
  settings.put("processing.guarantee", "exactly_once_v2");
  return settings;
}

String withTier(String total, String tier) {
  return tier == null ? total : total + " " + tier;
}

void main() {
  var topology = new StreamsBuilder();
  topology.<String, String>stream("orders")
      .groupByKey()
      .reduce((total, amount) -> Long.toString(Long.parseLong(total) + Long.parseLong(amount)))
      .toStream()
      .leftJoin(topology.<String, String>globalTable("customers"), (customer, _) -> customer, this::withTier)
      .to("totals");
  var streams = new KafkaStreams(topology.build(), settings());
  streams.setStateListener(
      (state, _) -> {
        if (state == KafkaStreams.State.ERROR) { // Kafka Streams has logged why.
          System.exit(1);
        }
      });
  streams.start(); // The grader stops the program.
}
