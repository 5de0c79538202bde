package adapter;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import kafka.server.SharedServer;
import org.apache.kafka.common.Endpoint;
import scala.jdk.javaapi.CollectionConverters;

/** The ports of a node. They stay the same when it restarts. */
final class Ports {
  // The JVM has its network namespace to itself, and the kernel hands out no port in this range.
  private static final int FIRST_PRIVATE = 20_000;
  private static final int PRIVATE_COUNT = 10_000;
  private static final AtomicInteger USED = new AtomicInteger();
  // A child process holds copies of the JVM's sockets until its start returns. A port that is released meanwhile stays in use.
  private static final Object INHERITED_SOCKETS = new Object();

  private final SharedServer shared;
  private final Map<String, Integer> listeners = new ConcurrentHashMap<>();
  private final Map<String, Integer> hidden = new ConcurrentHashMap<>();
  private final int metrics = nextPrivate();

  Ports(SharedServer shared) {
    this.shared = shared;
  }

  /** Takes over the ports that the test kit has reserved, and returns the port of the first listener. */
  int choose() throws IOException {
    List<Endpoint> endpoints = CollectionConverters.asJava(shared.brokerConfig().listeners());
    for (Endpoint endpoint : endpoints) {
      if (!has(endpoint.listener())) {
        var address = new InetSocketAddress("localhost", endpoint.port() == 0 ? nextPrivate() : endpoint.port());
        synchronized (INHERITED_SOCKETS) {
          try (var reserved = shared.socketFactory().openServerSocket(endpoint.listener(), address, 50, -1)) {
            listeners.put(endpoint.listener(), reserved.socket().getLocalPort());
          }
        }
      }
    }
    return of(endpoints.get(0).listener());
  }

  /** Starts a process while no port is being released. */
  static Process start(ProcessBuilder builder) throws IOException {
    synchronized (INHERITED_SOCKETS) {
      return builder.start();
    }
  }

  boolean has(String listener) { return listeners.containsKey(listener.toUpperCase()); }
  int of(String listener) { return listeners.get(listener.toUpperCase()); }
  int metrics() { return metrics; }

  /** Returns a port for the listener that the test does not know. */
  int hidden(String listener) { return hidden.computeIfAbsent(listener, name -> nextPrivate()); }

  private static int nextPrivate() { return FIRST_PRIVATE + USED.getAndIncrement() % PRIVATE_COUNT; }
}
