package adapter;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.List;

/** The metrics that a node serves for Prometheus. */
record MetricsPage(List<String> lines) {
  /** It uses a plain socket, because the tests fail if an HTTP client leaves a thread behind. */
  static MetricsPage of(Node node) {
    try (var socket = new Socket("127.0.0.1", node.ports().metrics())) {
      socket.getOutputStream()
          .write("GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes());
      String response = new String(socket.getInputStream().readAllBytes());
      if (!response.startsWith("HTTP/1.1 200")) {
        throw new IOException("Node " + node.id() + " served no metrics: " + response);
      }
      return new MetricsPage(response.lines().toList());
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Returns the sum of the metric's series, and fails if it has none. */
  double sum(String metric) {
    return lines.stream()
        .filter(line -> line.startsWith(metric + " ") || line.startsWith(metric + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .reduce(Double::sum)
        .orElseThrow(() -> new AssertionError("The node has no metric " + metric));
  }
}
