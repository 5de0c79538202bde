// Lab 28. The program is yours to build: README.md says what it must do.
import java.util.Properties;

public class Main {
  public static void main(String[] args) {
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    // TODO: copy each record of events to clicks, purchases or dead-letters.
  }
}
