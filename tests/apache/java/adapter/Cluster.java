package adapter;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import kafka.server.SharedServer;

/** The nodes of the test that is running. */
final class Cluster {
  private static volatile Cluster current;

  private final Path logs;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final List<Throwable> problems = new CopyOnWriteArrayList<>();
  private final AtomicInteger processes = new AtomicInteger();

  private Cluster(Path logs) {
    this.logs = logs;
  }

  static void begin(Path logs) { current = new Cluster(logs); }
  static Cluster current() { return current; }

  Path logs() { return logs; }
  List<Node> nodes() { return nodes; }
  List<Throwable> problems() { return problems; }

  /** Fails the run, even if the test does not notice the problem or catches it. */
  void report(Throwable problem) { problems.add(problem); }

  /** The broker and the controller of a combined node have the same SharedServer. */
  synchronized Node nodeOf(SharedServer shared) {
    for (Node node : nodes) {
      if (node.shared() == shared) {
        return node;
      }
    }
    var node = new Node(this, shared);
    nodes.add(node);
    return node;
  }

  List<Node> running(Node.Role role) {
    return nodes.stream().filter(node -> node.runs(role)).toList();
  }

  /** Returns the name, without an extension, for the configuration and the output of a node's next process. */
  Path nextProcessName(int nodeId) {
    return logs.resolve(processes.incrementAndGet() + "-node" + nodeId);
  }

  void close() { nodes.forEach(Node::close); }
}
