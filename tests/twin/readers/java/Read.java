// Reads partitions with the Java consumer. ../../clients.py describes the input and output.

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

public class Read {
  public static void main(String[] arguments) throws Exception {
    var json = new ObjectMapper();
    JsonNode plan = json.readTree(System.in);
    var pool = Executors.newFixedThreadPool(plan.get("concurrency").asInt());
    var results = new ArrayList<Future<Map<String, Object>>>();
    for (JsonNode read : plan.get("reads")) {
      results.add(pool.submit(() -> outcome(plan, read)));
    }
    pool.shutdown();
    for (var result : results) {
      System.out.println(json.writeValueAsString(result.get()));
    }
  }

  static Map<String, Object> outcome(JsonNode plan, JsonNode read) {
    var records = new ArrayList<long[]>();
    String end;
    try {
      end = consume(plan, read, records) ? "complete" : "hangs";
    } catch (RuntimeException error) {
      end = "raises " + error;
    }
    return Map.of("id", read.get("id"), "records", records, "end", end);
  }

  static boolean consume(JsonNode plan, JsonNode read, List<long[]> records) {
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", plan.get("bootstrap").asText(),
        "isolation.level", read.get("committed").asBoolean() ? "read_committed" : "read_uncommitted",
        "auto.offset.reset", "none",
        "fetch.max.wait.ms", 100,
        "metric.reporters", "",
        "enable.metrics.push", false);
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
      var partition = new TopicPartition(read.get("topic").asText(), read.get("partition").asInt());
      consumer.assign(List.of(partition));
      consumer.seek(partition, read.get("start").asLong());
      long deadline = System.currentTimeMillis() + plan.get("patience_ms").asLong();
      while (System.currentTimeMillis() < deadline) {
        for (var one : consumer.poll(Duration.ofMillis(500))) {
          records.add(new long[] {one.offset(), one.timestamp(), checksum(one.key()),
              checksum(one.value()), one.headers().toArray().length});
          if (one.offset() >= read.get("last").asLong()) {
            return true;
          }
        }
      }
      return false;
    }
  }

  static long checksum(byte[] data) {
    var crc = new CRC32();
    if (data != null) {
      crc.update(data);
    }
    return crc.getValue();
  }
}
