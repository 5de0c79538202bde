package adapter;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** The adapter's own requests. They use no client, because the tests count the threads of clients. */
final class Requests {
  /** Sends the request to the broker's inter-broker listener. */
  static AbstractResponse toBroker(Node node, AbstractRequest request) {
    if (node.config().interBrokerSecurityProtocol() != SecurityProtocol.PLAINTEXT) {
      throw StandIn.missing("a request to a secured listener");
    }
    boolean authenticates = node.principals().isReplaced();
    String listener = node.config().interBrokerListenerName().value();
    int port = authenticates ? node.ports().hidden(Principals.INTER_BROKER) : node.ports().of(listener);
    try (var socket = new Socket("localhost", port)) {
      if (authenticates) {
        authenticate(socket, Principals.BROKER);
      }
      return exchange(socket, request);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  static AbstractResponse toController(Node node, AbstractRequest request) throws IOException {
    try (var socket = new Socket("localhost", node.ports().of(node.config().controllerListenerNames().get(0)))) {
      return exchange(socket, request);
    }
  }

  static void authenticate(Socket socket, String user) throws IOException {
    var token = new SaslAuthenticateRequestData().setAuthBytes(("\0" + user + "\0" + Principals.PASSWORD).getBytes());
    exchange(socket, new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN")).build());
    exchange(socket, new SaslAuthenticateRequest.Builder(token).build());
  }

  private static AbstractResponse exchange(Socket socket, AbstractRequest request) throws IOException {
    var header = new RequestHeader(request.apiKey(), request.version(), "adapter", 1);
    ByteBuffer bytes = request.serializeWithHeader(header);
    ByteBuffer frame = ByteBuffer.allocate(4 + bytes.remaining()).putInt(bytes.remaining()).put(bytes);
    socket.getOutputStream().write(frame.array());
    var input = new DataInputStream(socket.getInputStream());
    return AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
  }
}
