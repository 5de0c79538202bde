package adapter;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/**
 * Some tests name the principal of a connection in a Java class, which kraftlab cannot load. With TLS, mapping rules
 * give the same names. Other listeners get SASL PLAIN and a hidden port, and a LoginProxy on the advertised port
 * authenticates as the user that the class would name.
 */
final class Principals {
  static final String INTER_BROKER = "ADAPTER";
  static final String BROKER = "broker";
  static final String PASSWORD = "secret";
  private static final String BUILDER = "principal.builder.class";
  private static final String SERVER_RULE = "RULE:^O=A (server,CN=.*|.*,CN=super-user)$/server/";
  private static final List<String> USERS =
      List.of(BROKER, "client", "ANONYMOUS", "ThrottledPrincipal", "UnboundedPrincipal");

  private final Node node;
  private final Map<String, LoginProxy> proxies = new ConcurrentHashMap<>();
  private volatile boolean isReplaced;

  Principals(Node node) {
    this.node = node;
  }

  boolean isReplaced() { return isReplaced; }

  void close() { proxies.values().forEach(LoginProxy::close); }

  /** An unknown builder stays in the properties, and the node refuses to start. */
  void replaceBuilder(Properties properties, List<Endpoint> listeners) throws IOException {
    String builder = properties.getProperty(BUILDER, "");
    // This subclass only adds hooks, which a few of the tests use.
    properties.replace("authorizer.class.name", "kafka.api.SslAdminIntegrationTest$TestableStandardAuthorizer",
        StandardAuthorizer.class.getName());
    if (builder.endsWith(".SslEndToEndAuthorizationTest$TestPrincipalBuilder")) {
      useMappingRules(properties, SERVER_RULE + ",DEFAULT");
    } else if (builder.endsWith("SslAdminIntegrationTest$TestPrincipalBuilder")) {
      useMappingRules(properties, SERVER_RULE + ",RULE:^O=A .*,CN=client$/client/,RULE:^.*$/ANONYMOUS/");
    } else if (builder.endsWith("ReturningAuthorized")) {
      // The SCRAM request tests have this builder and an authorizer, which only allow everything.
      properties.remove(BUILDER);
      properties.remove("authorizer.class.name");
    } else if (builder.endsWith("AbstractAuthorizerIntegrationTest$PrincipalBuilder")) {
      useSasl(properties, listeners, true, listener -> listener.equals("BROKER") ? BROKER : "client");
    } else if (builder.endsWith("GroupAuthorizerIntegrationTest$GroupPrincipalBuilder")) {
      turnGroupsIntoUsers(builder.split("\\$")[0]);
      useSasl(properties, listeners, true, listener -> listener.equals("BROKER") ? BROKER : "client");
    } else if (builder.endsWith("ControllerMutationQuotaTest$TestPrincipalBuilder")) {
      useSasl(properties, listeners, false,
          listener -> principal("kafka.server.ControllerMutationQuotaTest$", "principal").getName());
    }
  }

  private static void useMappingRules(Properties properties, String rules) {
    properties.remove(BUILDER);
    properties.put("ssl.principal.mapping.rules", rules);
  }

  private void useSasl(Properties properties, List<Endpoint> listeners, boolean alsoOnController,
      UnaryOperator<String> userOfListener) throws IOException {
    isReplaced = true;
    properties.remove(BUILDER);
    properties.remove("security.inter.broker.protocol");
    properties.remove("inter.broker.listener.name");
    properties.put("super.users", "User:" + BROKER);
    properties.put("sasl.enabled.mechanisms", "PLAIN");
    properties.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    properties.put("sasl.mechanism.controller.protocol", "PLAIN");
    var secured = new ArrayList<>(List.of(INTER_BROKER));
    var bound = new ArrayList<String>();
    var advertised = new ArrayList<String>();
    for (String listener : listeners.stream().map(Endpoint::listener).toList()) {
      int port = node.ports().of(listener);
      if (node.config().controllerListenerNames().contains(listener)) {
        bound.add(address(listener, port));
        continue;
      }
      if (!proxies.containsKey(listener)) {
        var proxy = new LoginProxy(port, node.ports().hidden(listener), () -> userOfListener.apply(listener));
        proxies.put(listener, proxy);
      }
      secured.add(listener);
      bound.add(address(listener, node.ports().hidden(listener)));
      advertised.add(address(listener, port));
    }
    if (!advertised.isEmpty()) {
      String interBroker = address(INTER_BROKER, node.ports().hidden(INTER_BROKER));
      bound.add(0, interBroker);
      advertised.add(0, interBroker);
      properties.put("inter.broker.listener.name", INTER_BROKER);
      properties.put("advertised.listeners", String.join(",", advertised));
    }
    properties.put("listeners", String.join(",", bound));
    setProtocols(properties, secured, alsoOnController);
  }

  private static void setProtocols(Properties properties, List<String> secured, boolean alsoOnController) {
    var protocols = new ArrayList<>(alsoOnController ? List.<String>of() : List.of("CONTROLLER:PLAINTEXT"));
    String jaas = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\" %s;"
        .formatted(BROKER, PASSWORD,
            USERS.stream().map(user -> "user_%s=\"%s\"".formatted(user, PASSWORD)).collect(joining(" ")));
    Stream.concat(secured.stream(), alsoOnController ? Stream.of("CONTROLLER") : Stream.empty()).forEach(listener -> {
      protocols.add(listener + ":SASL_PLAINTEXT");
      properties.put("listener.name." + listener.toLowerCase() + ".plain.sasl.jaas.config", jaas);
    });
    properties.put("listener.security.protocol.map", String.join(",", protocols));
  }

  private static String address(String listener, int port) { return listener + "://localhost:" + port; }

  /** The principals of this test have the type Group, but SASL yields only the type User. */
  private static void turnGroupsIntoUsers(String test) {
    try {
      Field type = KafkaPrincipal.class.getDeclaredField("principalType");
      type.setAccessible(true);
      type.set(principal(test, "BROKER_PRINCIPAL"), KafkaPrincipal.USER_TYPE);
      type.set(principal(test, "CLIENT_PRINCIPAL"), KafkaPrincipal.USER_TYPE);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private static KafkaPrincipal principal(String className, String staticField) {
    try {
      Field field = Class.forName(className).getDeclaredField(staticField);
      field.setAccessible(true);
      return (KafkaPrincipal) field.get(null);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }
}
