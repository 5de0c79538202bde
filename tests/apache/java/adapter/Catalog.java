package adapter;

import io.github.classgraph.ClassGraph;
import io.github.classgraph.ClassInfo;
import io.github.classgraph.MethodInfo;
import io.github.classgraph.ScanResult;
import java.util.Set;
import java.util.TreeSet;

/** Prints CLASS#METHOD for each test in Apache Kafka's jars that starts a cluster. It loads none of their classes. */
public final class Catalog {
  private static final Set<String> CLUSTER_TESTS = Set.of("ClusterTest", "ClusterTests", "ClusterTemplate");
  private static final Set<String> OTHER_TESTS = Set.of("Test", "ParameterizedTest", "RepeatedTest");

  public static void main(String[] arguments) {
    var tests = new TreeSet<String>();
    var jars = new ClassGraph().acceptJars("kafka*-test.jar", "kafka-test-common-runtime-*.jar");
    try (ScanResult scan = jars.enableAllInfo().enableInterClassDependencies().scan()) {
      for (ClassInfo type : scan.getAllStandardClasses().filter(type -> !type.isAbstract())) {
        boolean startsCluster = startsClusterItself(type);
        for (MethodInfo method : type.getMethodInfo()) {
          if (isMarked(method, CLUSTER_TESTS) || (startsCluster && isMarked(method, OTHER_TESTS))) {
            tests.add(type.getName() + "#" + method.getName());
          }
        }
      }
    }
    tests.forEach(System.out::println);
  }

  private static boolean startsClusterItself(ClassInfo type) {
    return type.extendsSuperclass("kafka.server.QuorumTestHarness")
        || type.getClassDependencies().containsName("org.apache.kafka.common.test.KafkaClusterTestKit");
  }

  private static boolean isMarked(MethodInfo method, Set<String> annotations) {
    return method.getAnnotationInfo().directOnly().getNames().stream()
        .anyMatch(name -> annotations.contains(name.substring(name.lastIndexOf('.') + 1)));
  }
}
