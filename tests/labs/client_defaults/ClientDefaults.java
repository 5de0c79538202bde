import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** Prints the Java client's defaults, and the partition of each key among three. */
public class ClientDefaults {
  public static void main(String[] keys) throws ReflectiveOperationException {
    Map<String, Object> defaults = new HashMap<>(ProducerConfig.configDef().defaultValues());
    defaults.putAll(ConsumerConfig.configDef().defaultValues());

    StringJoiner strategies = new StringJoiner(",");
    for (Object type : (List<?>) defaults.get("partition.assignment.strategy")) {
      Object assignor = ((Class<?>) type).getConstructor().newInstance();
      strategies.add(((ConsumerPartitionAssignor) assignor).name());
    }
    defaults.put("partition.assignment.strategy", strategies);

    StringBuilder partitions = new StringBuilder();
    for (String key : keys) {
      partitions.append(BuiltInPartitioner.partitionForKey(key.getBytes(StandardCharsets.UTF_8), 3));
    }
    defaults.put("partitioner", partitions);
    defaults.put("version", AppInfoParser.getVersion());
    defaults.forEach((name, value) -> System.out.println(name + "=" + value));
  }
}
