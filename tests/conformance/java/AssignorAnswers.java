// Writes what Apache Kafka's server-side assignors answer to made-up groups, as text that
// tests/unit/core/group/assignor_test.cc reads. Run it with Apache Kafka's jars:
//   java -cp "libs/*" AssignorAnswers.java > assignors.txt
//
// Each group is asked several times: members come, go and change their subscriptions in between, so that
// the answers show what each assignor keeps.
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.*;
import org.apache.kafka.coordinator.group.assignor.*;
import org.apache.kafka.coordinator.group.modern.*;

public class AssignorAnswers {
  record Topics(SortedMap<Uuid, Integer> partitions) implements SubscribedTopicDescriber {
    public int numPartitions(Uuid topic) { return partitions.getOrDefault(topic, -1); }
    public Set<String> racksForPartition(Uuid topic, int partition) { return Set.of(); }
  }

  static String text(Map<Uuid, Set<Integer>> partitions) {
    String all = new TreeMap<>(partitions).entrySet().stream().filter(e -> !e.getValue().isEmpty())
        .map(e -> e.getKey().getLeastSignificantBits() + ":"
            + new TreeSet<>(e.getValue()).stream().map(String::valueOf).collect(Collectors.joining(",")))
        .collect(Collectors.joining(";"));
    return all.isEmpty() ? "-" : all;
  }

  public static void main(String[] arguments) {
    Random random = new Random(848);
    for (int group = 0; group < 40; ++group) {
      boolean mixed = group % 2 == 1;
      boolean range = group % 4 >= 2;
      ConsumerGroupPartitionAssignor assignor = range ? new RangeAssignor() : new UniformAssignor();
      SortedMap<Uuid, Integer> partitions = new TreeMap<>();
      for (int i = 1; i <= 1 + random.nextInt(4); ++i) partitions.put(new Uuid(0, i), 1 + random.nextInt(9));
      SortedMap<String, Set<Uuid>> topics = new TreeMap<>();
      Map<String, Map<Uuid, Set<Integer>>> assigned = new HashMap<>();
      for (int round = 0; round < 4; ++round) {
        if (round > 0 && topics.size() > 1 && random.nextBoolean()) topics.remove(topics.firstKey());
        for (int i = 1 + random.nextInt(3); i > 0; --i) topics.put("m" + (10 + random.nextInt(89)), null);
        for (String member : topics.keySet()) {
          Set<Uuid> all = new TreeSet<>(partitions.keySet());
          if (mixed) all.removeIf(topic -> all.size() > 1 && random.nextInt(3) == 0);
          topics.put(member, all);
        }
        ask(assignor, partitions, topics, assigned);
      }
    }
  }

  static void ask(ConsumerGroupPartitionAssignor assignor, SortedMap<Uuid, Integer> partitions,
                  SortedMap<String, Set<Uuid>> topics, Map<String, Map<Uuid, Set<Integer>>> assigned) {
    SortedMap<String, MemberSubscriptionAndAssignmentImpl> members = new TreeMap<>();
    Map<Uuid, Map<Integer, String>> owners = new HashMap<>();
    SortedMap<Uuid, Integer> subscribed = new TreeMap<>();
    System.out.println("assignor " + assignor.name());
    topics.forEach((member, ids) -> {
      SortedMap<Uuid, Set<Integer>> has = new TreeMap<>(assigned.getOrDefault(member, Map.of()));
      boolean isStatic = member.endsWith("7");
      members.put(member, new MemberSubscriptionAndAssignmentImpl(Optional.empty(),
          isStatic ? Optional.of("i" + member) : Optional.empty(), ids, new Assignment(has)));
      has.forEach((topic, set) -> set.forEach(
          partition -> owners.computeIfAbsent(topic, t -> new HashMap<>()).put(partition, member)));
      ids.forEach(id -> subscribed.put(id, partitions.get(id)));
      System.out.println("member " + member + " " + (isStatic ? "i" + member : "-") + " "
          + ids.stream().map(id -> "" + id.getLeastSignificantBits()).collect(Collectors.joining(","))
          + " " + text(has));
    });
    System.out.println("topics " + subscribed.entrySet().stream()
        .map(e -> e.getKey().getLeastSignificantBits() + ":" + e.getValue()).collect(Collectors.joining(" ")));
    boolean same = new HashSet<>(topics.values()).size() == 1;
    GroupAssignment answer = assignor.assign(
        new GroupSpecImpl(members, same ? SubscriptionType.HOMOGENEOUS : SubscriptionType.HETEROGENEOUS, owners),
        new Topics(subscribed));
    assigned.clear();
    topics.keySet().forEach(member -> {
      MemberAssignment its = answer.members().get(member);
      SortedMap<Uuid, Set<Integer>> has = new TreeMap<>();
      if (its != null) its.partitions().forEach((topic, set) -> has.put(topic, new TreeSet<>(set)));
      assigned.put(member, has);
      System.out.println("gets " + member + " " + text(has));
    });
  }
}
