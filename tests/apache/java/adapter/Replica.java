package adapter;

import adapter.Node.Role;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.metadata.LeaderAndIsr;

/** A partition on one broker, as the broker's files and responses show it. */
record Replica(Node node, TopicPartition partition) {
  /** A future log is the copy that a move to another log directory makes. */
  Optional<File> directory(boolean isFuture) {
    for (String parent : node.config().logDirs()) {
      File[] found = new File(parent).listFiles((ignored, name) ->
          isFuture ? name.startsWith(partition + ".") && name.endsWith("-future") : name.equals(partition.toString()));
      if (found != null && found.length > 0) {
        return Optional.of(found[0].getAbsoluteFile());
      }
    }
    return Optional.empty();
  }

  Optional<LeaderAndIsr> state() {
    return node.metadata().cache().getLeaderAndIsr(partition.topic(), partition.partition());
  }

  boolean isLeader() {
    return node.runs(Role.BROKER) && state().filter(state -> state.leader() == node.id()).isPresent();
  }

  long endOffset() { return directory(false).map(Segments::endOffset).orElse(0L); }

  long startOffset() {
    return listOffset(ListOffsetsRequest.EARLIEST_TIMESTAMP, ListOffsetsRequest.DEBUGGING_REPLICA_ID);
  }

  /** Only a leader reports its high watermark. A follower's is at most that, and at most its own end offset. */
  long highWatermark() {
    for (Node broker : node.cluster().running(Role.BROKER)) {
      var replica = new Replica(broker, partition);
      if (replica.isLeader()) {
        long ofLeader = replica.listOffset(ListOffsetsRequest.LATEST_TIMESTAMP, ListOffsetsRequest.CONSUMER_REPLICA_ID);
        return Math.min(endOffset(), ofLeader);
      }
    }
    return 0;
  }

  List<ProducerState> producers() {
    var request = new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
    request.addTopic(partition.topic()).setPartitionIndexes(List.of(partition.partition()));
    var response = (DescribeProducersResponse) Requests.toBroker(node, request.build());
    return response.data().topics().get(0).partitions().get(0).activeProducers();
  }

  /** No request rolls a log, so the broker restarts with an empty last segment. */
  void roll() throws IOException {
    node.stop(Role.BROKER);
    new File(directory(false).orElseThrow(), "%020d.log".formatted(endOffset())).createNewFile();
    node.start(Role.BROKER);
  }

  /** Returns the partition's offset in a checkpoint file of its log directory, or 0. */
  long checkpointed(String fileName) {
    Path file = directory(false).orElseThrow().toPath().resolveSibling(fileName);
    String prefix = partition.topic() + " " + partition.partition() + " ";
    try {
      return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of()).stream()
          .filter(line -> line.startsWith(prefix))
          .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
          .sum();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private long listOffset(long timestamp, int replicaId) {
    short version = 7;
    var topic = new ListOffsetsTopic().setName(partition.topic()).setPartitions(
        List.of(new ListOffsetsPartition().setPartitionIndex(partition.partition()).setTimestamp(timestamp)));
    var builder = ListOffsetsRequest.Builder.forReplica(version, replicaId).setTargetTimes(List.of(topic));
    var response = (ListOffsetsResponse) Requests.toBroker(node, builder.build(version));
    return response.topics().get(0).partitions().get(0).offset();
  }
}
