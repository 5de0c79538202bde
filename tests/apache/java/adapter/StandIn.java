package adapter;

import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import org.mockito.MockMakers;
import org.mockito.Mockito;
import org.mockito.invocation.InvocationOnMock;
import org.mockito.stubbing.Answer;

/** Builds an object in place of a part of Apache Kafka's broker. A call of a method that it lacks fails the test. */
final class StandIn<T> {
  private final Class<T> type;
  private final Map<String, Answer<?>> methods = new HashMap<>();

  private StandIn(Class<T> type) {
    this.type = type;
    returns("toString", type.getSimpleName());
  }

  static <T> StandIn<T> of(Class<T> type) { return new StandIn<>(type); }

  /** Returns the error to throw. The run fails even if the test catches it. */
  static Error missing(String what) {
    var error = new Error("The adapter has no stand-in for " + what);
    Cluster.current().report(error);
    return error;
  }

  StandIn<T> returns(String method, Object value) { return answers(method, call -> value); }

  StandIn<T> answers(String method, Answer<?> answer) {
    methods.put(method, answer);
    return this;
  }

  StandIn<T> does(String method, Action action) {
    return answers(method, call -> {
      action.run(call);
      return null;
    });
  }

  T build() {
    String maker = Modifier.isFinal(type.getModifiers()) ? MockMakers.INLINE : MockMakers.SUBCLASS;
    return Mockito.mock(type, Mockito.withSettings().stubOnly().mockMaker(maker).defaultAnswer(this::dispatch));
  }

  private Object dispatch(InvocationOnMock call) throws Throwable {
    String name = call.getMethod().getName();
    if (methods.containsKey(name)) {
      return methods.get(name).answer(call);
    }
    if (name.contains("$default$")) {
      return call.callRealMethod(); // Scala computes a default argument with such a method.
    }
    throw missing(type.getSimpleName() + "." + name);
  }

  interface Action {
    void run(InvocationOnMock call) throws Exception;
  }
}
