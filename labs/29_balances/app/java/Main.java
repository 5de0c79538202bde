// Lab 29. The program is yours to build: README.md says what it must do.
import java.util.Properties;

public class Main {
  public static void main(String[] args) {
    var settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    // TODO: add up transfers, and write each new sum to balances.
  }
}
