package adapter;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The state of a broker's log directories, as the broker has logged it. */
final class LogDirectories {
  private static final String LOGGED_FAILURE = "Stopping serving logs in dir ";

  static List<File> online(Node node) {
    return node.config().logDirs().stream()
        .filter(directory -> isOnline(node, directory))
        .map(directory -> new File(directory).getAbsoluteFile())
        .toList();
  }

  /** The broker may have a relative path where the test has an absolute one. */
  static boolean isOnline(Node node, String directory) {
    String name = new File(directory).getName() + ":";
    return node.output().stream().noneMatch(line -> line.contains(LOGGED_FAILURE) && line.contains(name));
  }

  /** A test tells Apache Kafka's broker that a directory has failed. Here the directory really disappears. */
  static void fail(Node node, String directory) throws IOException {
    Files.move(Path.of(directory), Path.of(directory + "-failed"));
    if (!Wait.until(Duration.ofSeconds(30), () -> !isOnline(node, directory))) {
      throw new AssertionError("Broker " + node.id() + " has not noticed that " + directory + " is gone");
    }
  }
}
