import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/** Prints client, name, type and default of each property of Apache Kafka's clients. */
public class ClientConfigs {
    public static void main(String[] arguments) {
        Map.of("P", ProducerConfig.configDef(), "C", ConsumerConfig.configDef(), "A", AdminClientConfig.configDef())
            .forEach((client, definition) -> definition.configKeys().forEach((name, key) -> System.out.println(
                String.join("\t", client, name, key.type.name(), text(key.hasDefault() ? key.defaultValue : null)))));
    }

    private static String text(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(ClientConfigs::text).collect(Collectors.joining(","));
        }
        return value instanceof Class<?> type ? type.getName() : value == null ? "" : value.toString();
    }
}
