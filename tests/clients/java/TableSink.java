import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/**
 * A sink connector of Kafka Connect: keeps a table like the one that the records come from. A record sets the
 * row with its key, and one without a value deletes it. Connect may bring records again after a crash; the last
 * one of each key decides, so the table is right in the end.
 *
 *   url    of the database      table    its name
 */
public class TableSink extends SinkConnector {
  private Map<String, String> config;

  @Override public void start(Map<String, String> properties) { config = properties; }
  @Override public Class<? extends Task> taskClass() { return Writer.class; }
  @Override public List<Map<String, String>> taskConfigs(int tasks) { return List.of(config); }
  @Override public void stop() {}
  @Override public String version() { return "1"; }
  @Override public ConfigDef config() {
    return new ConfigDef()
        .define("url", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "The database, for JDBC.")
        .define("table", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "The table's name.");
  }

  public static class Writer extends SinkTask {
    private Connection database;
    private String table;

    @Override public String version() { return "1"; }

    @Override public void start(Map<String, String> config) {
      table = config.get("table");
      try {
        database = DriverManager.getConnection(config.get("url"));
        database.setAutoCommit(false);
      } catch (SQLException error) {
        throw new RetriableException(error);
      }
    }

    @Override public void put(Collection<SinkRecord> records) {
      try {
        for (SinkRecord record : records) {
          Struct key = (Struct) record.key();
          if (record.value() == null) {
            run("delete from " + table + " where " + names(key, " = ? and ") + " = ?", key);
          } else {
            set(key, (Struct) record.value());
          }
        }
        database.commit();
      } catch (SQLException error) {
        throw new RetriableException(error);
      }
    }

    private void set(Struct key, Struct row) throws SQLException {
      String places = row.schema().fields().stream().map(field -> "?").collect(Collectors.joining(", "));
      String changes = row.schema().fields().stream()
          .map(field -> field.name() + " = excluded." + field.name()).collect(Collectors.joining(", "));
      run("insert into " + table + " (" + names(row, ", ") + ") values (" + places + ") on conflict ("
          + names(key, ", ") + ") do update set " + changes, row);
    }

    private static String names(Struct row, String between) {
      return row.schema().fields().stream().map(Field::name).collect(Collectors.joining(between));
    }

    private void run(String statement, Struct values) throws SQLException {
      try (PreparedStatement prepared = database.prepareStatement(statement)) {
        int place = 0;
        for (Field field : values.schema().fields()) {
          prepared.setObject(++place, values.get(field));
        }
        prepared.executeUpdate();
      }
    }

    @Override public void stop() {
      try {
        database.close();
      } catch (SQLException error) {
        throw new RetriableException(error);
      }
    }
  }
}
