// For each line [reader, writer], prints [reader's text, writer's text, verdict]. An invalid schema
// has the text null.
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

public class AvroJudge {
  static Schema parsed(String text) {
    try {
      return new Schema.Parser().parse(text);
    } catch (RuntimeException invalid) {
      return null;
    }
  }

  static boolean reads(Schema reader, Schema writer) {
    try {
      return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType()
          == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE;
    } catch (AvroRuntimeException ambiguous) {
      return false;
    }
  }

  static String text(Schema schema) {
    return schema == null ? null : schema.toString();
  }

  public static void main(String[] files) throws Exception {
    var json = new ObjectMapper();
    var lines = new ArrayList<String>();
    for (String line : Files.readAllLines(Path.of(files[0]))) {
      String[] texts = json.readValue(line, String[].class);
      Schema reader = parsed(texts[0]);
      Schema writer = parsed(texts[1]);
      boolean verdict = reader != null && writer != null && reads(reader, writer);
      lines.add(json.writeValueAsString(Arrays.asList(text(reader), text(writer), verdict)));
    }
    Files.write(Path.of(files[1]), lines);
  }
}
