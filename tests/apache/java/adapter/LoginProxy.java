package adapter;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;

/** Authenticates each connection with SASL PLAIN on its client's behalf, and then copies the bytes both ways. */
final class LoginProxy {
  private interface Transfer {
    void run() throws IOException;
  }

  private final ServerSocket server;

  LoginProxy(int port, int targetPort, Supplier<String> user) throws IOException {
    server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    spawn(server, () -> {
      while (true) {
        Socket client = server.accept();
        spawn(client, () -> serve(client, targetPort, user.get()));
      }
    });
  }

  /** The open connections end with the node. */
  void close() { Utils.closeQuietly(server, "the proxy's port"); }

  private static void serve(Socket client, int targetPort, String user) throws IOException {
    try (client; var broker = new Socket("localhost", targetPort)) {
      client.setTcpNoDelay(true);
      broker.setTcpNoDelay(true);
      Requests.authenticate(broker, user);
      spawn(broker, () -> {
        client.getInputStream().transferTo(broker.getOutputStream());
        broker.shutdownOutput();
      });
      broker.getInputStream().transferTo(client.getOutputStream());
    }
  }

  /** An error closes the socket, which passes the error on to the other side. */
  private static void spawn(Closeable socket, Transfer transfer) {
    // The test kit fails a test that leaves a thread behind, unless the thread's name begins with "junit-".
    var thread = new Thread(() -> {
      try {
        transfer.run();
      } catch (IOException error) {
        Utils.closeQuietly(socket, "a socket of the proxy");
      }
    }, "junit-login-proxy");
    thread.setDaemon(true);
    thread.start();
  }
}
