package adapter;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Worker LOGS: runs each CLASS#METHOD that it reads from its input. It prints a line of JSON for each run of the
 * method, and then "ready", or "exiting" if the method has left threads behind, which would fail the next tests.
 * A failed run keeps its stack trace and the output of its nodes in LOGS/CLASS#METHOD.
 */
public final class Worker implements TestExecutionListener {
  private static final Pattern HARMLESS_THREADS =
      Pattern.compile("^(junit-|process reaper|metrics-meter-tick|scala-|ForkJoinPool|Keep-Alive)");
  private static final PrintStream RESULTS = System.out;

  private final Path logs;
  private int runs;
  private boolean hasFailed;
  private long beganNanos = System.nanoTime();

  private Worker(Path logs) {
    this.logs = logs;
  }

  public static void main(String[] arguments) throws Exception {
    System.setOut(System.err);
    // Apache Kafka's filter would leave out the tests that it has marked as flaky.
    Launcher launcher =
        LauncherFactory.create(LauncherConfig.builder().enablePostDiscoveryFilterAutoRegistration(false).build());
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String test = input.readLine(); test != null; test = input.readLine()) {
      Set<Thread> before = Thread.getAllStackTraces().keySet();
      var worker = new Worker(Path.of(arguments[0], test));
      worker.run(launcher, test);
      if (worker.hasFailed && hasNewThreads(before)) {
        RESULTS.println("exiting");
        break;
      }
      RESULTS.println("ready");
    }
    Runtime.getRuntime().halt(0);
  }

  private static boolean hasNewThreads(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> !before.contains(thread) && !HARMLESS_THREADS.matcher(thread.getName()).find());
  }

  private void run(Launcher launcher, String test) throws ClassNotFoundException {
    String[] names = test.split("#");
    Class<?> type = Class.forName(names[0], false, Worker.class.getClassLoader());
    var request = LauncherDiscoveryRequestBuilder.request()
        .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
        .configurationParameter("junit.jupiter.execution.timeout.default", "240s");
    ReflectionSupport.findMethods(type, method -> method.getName().equals(names[1]), HierarchyTraversalMode.TOP_DOWN)
        .forEach(method -> request.selectors(DiscoverySelectors.selectMethod(type, method)));
    launcher.execute(request.build(), this);
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    print(test, "disabled", reason);
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isTest()) {
      beganNanos = System.nanoTime();
      Cluster.begin(logs.resolve(String.valueOf(++runs)));
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    var errors = new ArrayList<Throwable>();
    result.getThrowable().ifPresent(errors::add);
    try {
      if (test.isTest()) {
        finishRun(test, errors);
      } else if (!errors.isEmpty() && !hasFailed) {
        fail(test, errors, logs);
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private void finishRun(TestIdentifier test, List<Throwable> errors) throws IOException {
    Cluster cluster = Cluster.current();
    cluster.close();
    errors.addAll(cluster.problems());
    if (!errors.isEmpty()) {
      fail(test, errors, cluster.logs());
      return;
    }
    print(test, cluster.nodes().isEmpty() ? "no node" : "passed", "");
    Utils.delete(cluster.logs().toFile());
  }

  private void fail(TestIdentifier test, List<Throwable> errors, Path folder) throws IOException {
    hasFailed = true;
    var messages = new ArrayList<String>();
    try (var file = new PrintStream(Files.createDirectories(folder).resolve("failure.txt").toFile())) {
      file.println(test.getDisplayName());
      for (Throwable error : errors) {
        error.printStackTrace(file);
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
          messages.add(cause.toString());
        }
      }
    }
    print(test, "failed", String.join("\n", messages.stream().distinct().toList()));
  }

  private void print(TestIdentifier test, String outcome, String message) {
    RESULTS.println(JsonNodeFactory.instance.objectNode()
        .put("name", test.getDisplayName())
        .put("outcome", outcome)
        .put("message", message)
        .put("seconds", (System.nanoTime() - beganNanos) / 1e9));
  }
}
