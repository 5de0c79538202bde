#include "labs/grader/diagnoses/remedies.h"

#include <map>
#include <string_view>

namespace kraftlab::diagnoses {
namespace remedy_table {
namespace {

using enum Library;
using enum Remedy;

struct Row {
  Remedy remedy;
  std::string_view beginning;
  std::map<Library, std::string_view> endings;
};

// Each remedy has an ending for Unknown, which also serves the libraries that need no words of their own.
const Row rows[] = {
    {ReadFromStart,
     "To read earlier records, ",
     {{Unknown, "start at the earliest offset, which is `auto.offset.reset=earliest` in Java."},
      {ConsoleTool, "use `--from-beginning`."},
      {LibrdkafkaBinding, "use `auto.offset.reset=earliest`."},
      {KafkaPython, "use `auto_offset_reset='earliest'`."},
      {KafkaJs, "pass `fromBeginning: true` to `consumer.subscribe()`."},
      {Sarama, "set `config.Consumer.Offsets.Initial = sarama.OffsetOldest`."},
      {KafkaGo, "set `StartOffset: kafka.FirstOffset`."},
      {FranzGo, "use `kgo.ConsumeStartOffset(kgo.NewOffset().AtStart())`."}}},
    {Commit,
     "To store the progress, ",
     {{Unknown,
       "commit after you process a record. With auto-commit, close the consumer before the program "
       "exits."},
      {ConsoleTool, "use `enable.auto.commit=true`."},
      {LibrdkafkaBinding,
       "commit each record after you process it, in Python with `consumer.commit(message=message, "
       "asynchronous=False)`. With auto-commit, close the consumer before the program exits."},
      {Java,
       "call `consumer.commitSync()` after you process the records. With auto-commit, close the "
       "consumer before the program exits. With Spring's manual acknowledgment, call "
       "`acknowledgment.acknowledge()`."},
      {KafkaPython,
       "call `consumer.commit()` after you process the records. With auto-commit, close the "
       "consumer before the program exits."},
      {Aiokafka,
       "call `await consumer.commit()` after you process the records. With auto-commit, call "
       "`await consumer.stop()` before the program exits."},
      {KafkaJs,
       "let your handler return without an error. KafkaJS then commits, unless `autoCommit` is "
       "off."},
      {Sarama,
       "call `session.MarkMessage(message, \"\")` after you process a record. If auto-commit is "
       "off, also call `session.Commit()`."},
      {KafkaGo,
       "call `reader.CommitMessages(ctx, message)` after you process a record from "
       "`FetchMessage`."},
      {FranzGo, "call `client.CommitRecords(ctx, record)` after you process a record."}}},
    {CommitNextOffset,
     "After you process a record, ",
     {{Unknown, "commit its offset plus one."},
      {Java, "commit `record.offset() + 1`."},
      {KafkaPython, "commit `message.offset + 1`."},
      {KafkaJs, "commit `(BigInt(message.offset) + 1n).toString()`, because offsets are strings."},
      {Sarama, "call `session.MarkMessage(message, \"\")`, which adds one."},
      {KafkaGo, "pass it unchanged to `reader.CommitMessages`, which adds one."},
      {FranzGo, "pass it unchanged to `client.CommitRecords`, which adds one."}}},
    {CloseConsumer,
     "Before the program exits, also on SIGINT and SIGTERM, ",
     {{Unknown, "close the consumer."},
      {Java, "call `consumer.close()`. Spring does that by itself, unless it is killed."},
      {KafkaPython, "call `consumer.close()`."},
      {Aiokafka, "call `await consumer.stop()`."},
      {KafkaJs, "call `await consumer.disconnect()`."},
      {Sarama, "call `Close()` on the consumer group."},
      {KafkaGo, "call `reader.Close()`."},
      {FranzGo, "call `client.CommitUncommittedOffsets(ctx)` and `client.Close()`."}}},
    {PollSooner,
     "Process the records faster, or ",
     {{Unknown, "allow more time, which is `max.poll.interval.ms` in Java."},
      {LibrdkafkaBinding, "raise `max.poll.interval.ms`."},
      {Java,
       "lower `max.poll.records`, or raise `max.poll.interval.ms`. In Spring Boot, use "
       "`spring.kafka.consumer.properties.max.poll.interval.ms`."},
      {KafkaPython, "lower `max_poll_records`, or raise `max_poll_interval_ms`."},
      {Aiokafka, "raise `max_poll_interval_ms` and `rebalance_timeout_ms`."},
      {KafkaJs, "raise `rebalanceTimeout`."},
      {Sarama,
       "raise `config.Consumer.Group.Rebalance.Timeout`. Return from `ConsumeClaim` when "
       "`session.Context()` is done."},
      {KafkaGo, "raise `RebalanceTimeout`."},
      {FranzGo, "raise `kgo.RebalanceTimeout`."}}},
    {SessionTimeout,
     "",
     {{Unknown, "Change the session timeout, which is `session.timeout.ms` in Java."},
      {LibrdkafkaBinding, "Change `session.timeout.ms`."},
      {KafkaPython, "Change `session_timeout_ms`."},
      {KafkaJs, "Change `sessionTimeout`."},
      {Sarama, "Change `config.Consumer.Group.Session.Timeout`."},
      {KafkaGo, "Change `SessionTimeout`."},
      {FranzGo, "Change `kgo.SessionTimeout`."}}},
    {KeepSession,
     "",
     {{Unknown,
       "Keep the session timeout longer than any pause of the process, and at least three times "
       "the heartbeat interval."},
      {Aiokafka,
       "Heartbeats stop while the event loop is blocked. Run blocking work with `await "
       "asyncio.to_thread(work)`, or raise `session_timeout_ms`."},
      {KafkaJs,
       "KafkaJS sends no heartbeats while your handler runs. Call `await heartbeat()`, which the "
       "handler gets as an argument, every few seconds, or raise `sessionTimeout` above the "
       "longest time for one record."}}},
    {OwnGroup,
     "A consumer with a different job needs its own ",
     {{Unknown, "group, which is `group.id` in Java."},
      {ConsoleTool, "`--group`."},
      {LibrdkafkaBinding, "`group.id`."},
      {Librdkafka, "`group.id`, which is `-G` in kcat."},
      {Java, "`group.id`. In Spring, set `groupId` in `@KafkaListener`."},
      {KafkaPython, "`group_id`."},
      {KafkaJs, "`groupId`."},
      {Sarama, "group ID in `sarama.NewConsumerGroup`."},
      {KafkaGo, "`GroupID`."},
      {FranzGo, "`kgo.ConsumerGroup`."}}},
    {OwnInstanceId,
     "Give each running consumer its own ",
     {{Unknown, "instance ID, which is `group.instance.id` in Java."},
      {LibrdkafkaBinding, "`group.instance.id`."},
      {KafkaPython, "`group_instance_id`."},
      {Sarama, "`config.Consumer.Group.InstanceId`."},
      {FranzGo, "`kgo.InstanceID`."}}},
    {RoundRobin,
     "Stop all members, and start them with ",
     {{Unknown, "a round-robin assignor, which Java selects with `partition.assignment.strategy`."},
      {LibrdkafkaBinding, "`partition.assignment.strategy=roundrobin`."},
      {Java,
       "`partition.assignment.strategy=org.apache.kafka.clients.consumer.RoundRobinAssignor`. In "
       "Spring Boot, use `spring.kafka.consumer.properties.partition.assignment.strategy`."},
      {KafkaPython, "`partition_assignment_strategy=[RoundRobinPartitionAssignor]`."},
      {Sarama,
       "`config.Consumer.Group.Rebalance.GroupStrategies = "
       "[]sarama.BalanceStrategy{sarama.NewBalanceStrategyRoundRobin()}`."},
      {KafkaGo,
       "one topic each, and one `GroupID` for each topic, because kafka-go's balancers divide each "
       "topic separately."},
      {FranzGo, "`kgo.Balancers(kgo.RoundRobinBalancer())`."}}},
    {SameAssignor,
     "Give this client another group, or ",
     {{Unknown, "the group's assignor, which Java selects with `partition.assignment.strategy`."},
      {LibrdkafkaBinding, "the group's assignor in `partition.assignment.strategy`."},
      {KafkaPython, "the group's assignor in `partition_assignment_strategy`."},
      {Sarama, "the group's assignor in `config.Consumer.Group.Rebalance.GroupStrategies`."},
      {KafkaGo, "the group's assignor in `GroupBalancers`."},
      {FranzGo, "the group's assignor in `kgo.Balancers`."},
      {KafkaJs,
       "stop the other members first, because other libraries do not have KafkaJS's assignor."}}},
    {Subscribe,
     "To have all partitions assigned automatically, ",
     {{Unknown, "subscribe to the topic as a member of a group."},
      {ConsoleTool, "leave out `--partition`."},
      {Java, "set `group.id`, and call `subscribe()` instead of `assign()`."},
      {KafkaPython, "set `group_id`, and call `subscribe()` instead of `assign()`."},
      {Sarama, "use `sarama.NewConsumerGroup` instead of `ConsumePartition`."},
      {KafkaGo, "set `GroupID`. Without it, a reader reads only one partition."},
      {FranzGo, "use `kgo.ConsumerGroup` and `kgo.ConsumeTopics`."}}},
    {FetchSooner,
     "To get each record at once, ",
     {{Unknown, "lower the minimum size, which is `fetch.min.bytes=1` in Java."},
      {LibrdkafkaBinding, "use `fetch.min.bytes=1`."},
      {KafkaPython, "use `fetch_min_bytes=1`."},
      {KafkaJs, "set `minBytes: 1`."},
      {Sarama, "set `config.Consumer.Fetch.Min = 1`."},
      {KafkaGo, "set `MinBytes: 1`."},
      {FranzGo, "use `kgo.FetchMinBytes(1)`."}}},
    {ReadCommitted,
     "To skip them, ",
     {{Unknown, "change the isolation level, which is `isolation.level=read_committed` in Java."},
      {ConsoleTool, "use `--isolation-level read_committed`."},
      {LibrdkafkaBinding, "use `isolation.level=read_committed`."},
      {Java,
       "use `isolation.level=read_committed`. In Spring Boot, use "
       "`spring.kafka.consumer.isolation-level=read_committed`."},
      {KafkaPython, "use `isolation_level='read_committed'`."},
      {KafkaJs, "set `readUncommitted: false`."},
      {Sarama, "set `config.Consumer.IsolationLevel = sarama.ReadCommitted`."},
      {KafkaGo, "use another library, because kafka-go returns them at either isolation level."},
      {FranzGo, "use `kgo.FetchIsolationLevel(kgo.ReadCommitted())`."}}},
    {Idempotence,
     "",
     {{Unknown, "Turn on idempotence, which is `enable.idempotence=true` with `acks=all` in Java."},
      {LibrdkafkaBinding, "Use `enable.idempotence=true` with `acks=all`."},
      {KafkaPython, "Use `enable_idempotence=True` with `acks='all'`."},
      {KafkaJs, "Pass `idempotent: true` to `kafka.producer()`, and send with `acks: -1`."},
      {Sarama,
       "Set `config.Producer.Idempotent = true`, `config.Producer.RequiredAcks = "
       "sarama.WaitForAll` and `config.Net.MaxOpenRequests = 1`."},
      {KafkaGo,
       "kafka-go has none, so give each record an ID by which consumers recognize a copy."},
      {FranzGo,
       "Remove `kgo.DisableIdempotentWrite()`, and use `kgo.RequiredAcks(kgo.AllISRAcks())`."}}},
    {AcksAll,
     "To wait for all in-sync replicas, ",
     {{Unknown, "change the producer's acknowledgments, which is `acks=all` in Java."},
      {LibrdkafkaBinding, "use `acks=all`."},
      {KafkaPython, "use `acks='all'`."},
      {KafkaJs, "pass `acks: -1` to `producer.send()`."},
      {Sarama, "set `config.Producer.RequiredAcks = sarama.WaitForAll`."},
      {KafkaGo, "set `RequiredAcks: kafka.RequireAll`."},
      {FranzGo, "use `kgo.RequiredAcks(kgo.AllISRAcks())`."}}},
    {BatchMore,
     "For more throughput, ",
     {{Unknown,
       "wait for the results only after the last record, and give batches more time, which is "
       "`linger.ms` in Java."},
      {ConsoleTool, "do not use `--sync`."},
      {LibrdkafkaBinding,
       "wait for the results only after the last record, and raise `linger.ms`."},
      {KafkaPython, "wait for the results only after the last record, and raise `linger_ms`."},
      {Aiokafka,
       "use `await producer.send()` instead of `send_and_wait()`, and raise `linger_ms`."},
      {KafkaJs, "pass many `messages` to one `producer.send()`."},
      {Sarama, "use `sarama.NewAsyncProducer`, and set `config.Producer.Flush.Frequency`."},
      {KafkaGo, "pass many messages to one `WriteMessages`, and keep `BatchSize` above 1."},
      {FranzGo, "use `client.Produce` instead of `ProduceSync`, and raise `kgo.ProducerLinger`."}}},
    {JavaPartitioner,
     "To place keys as Java does, name no partition, and ",
     {{Unknown, "choose a partitioner that hashes the key with murmur2."},
      {LibrdkafkaBinding, "use `partitioner=murmur2_random`."},
      {Java, "use the default partitioner."},
      {KafkaPython, "use the default partitioner."},
      {KafkaJs, "pass `createPartitioner: Partitioners.DefaultPartitioner` to `kafka.producer()`."},
      {Sarama, "set `config.Producer.Partitioner = sarama.NewMurmur2Partitioner`."},
      {KafkaGo, "set `Balancer: &kafka.Murmur2Balancer{}`. The default balancer ignores keys."},
      {FranzGo, "use the default partitioner."}}},
    {TransactionTimeout,
     "The producer's setting is ",
     {{Unknown, "called `transaction.timeout.ms` in Java."},
      {LibrdkafkaBinding, "`transaction.timeout.ms`."},
      {KafkaPython, "`transaction_timeout_ms`."},
      {KafkaJs, "`transactionTimeout`."},
      {Sarama, "`config.Producer.Transaction.Timeout`."},
      {FranzGo, "`kgo.TransactionTimeout`."}}},
    {OwnTransactionalId,
     "Give each running producer its own ",
     {{Unknown, "ID, which is `transactional.id` in Java."},
      {LibrdkafkaBinding, "`transactional.id`."},
      {Java,
       "`transactional.id`. In Spring Boot, use `spring.kafka.producer.transaction-id-prefix`."},
      {KafkaPython, "`transactional_id`."},
      {KafkaJs, "`transactionalId`."},
      {Sarama, "`config.Producer.Transaction.ID`."},
      {FranzGo, "`kgo.TransactionalID`."}}},
    {EnableSasl,
     "Give the client a SASL mechanism and credentials, and ",
     {{Unknown,
       "change its security settings. In Java, set `security.protocol` to `SASL_PLAINTEXT`, or "
       "with TLS to `SASL_SSL`."},
      {LibrdkafkaBinding,
       "set `security.protocol` to `SASL_PLAINTEXT`, or with TLS to `SASL_SSL`."},
      {KafkaPython, "set `security_protocol` to `SASL_PLAINTEXT`, or with TLS to `SASL_SSL`."},
      {KafkaJs, "pass them as `sasl` to `new Kafka()`."},
      {Sarama, "set `config.Net.SASL.Enable = true`."},
      {KafkaGo,
       "put them in `SASLMechanism` of a reader's `kafka.Dialer`, or in `SASL` of a writer's "
       "`kafka.Transport`."},
      {FranzGo, "pass them to `kgo.SASL`."}}},
    {DisableSasl,
     "To turn off SASL in the client, ",
     {{Unknown,
       "change its security settings. In Java, set `security.protocol` to `PLAINTEXT`, or with TLS "
       "to `SSL`."},
      {LibrdkafkaBinding, "set `security.protocol` to `PLAINTEXT`, or with TLS to `SSL`."},
      {KafkaPython, "set `security_protocol` to `PLAINTEXT`, or with TLS to `SSL`."},
      {KafkaJs, "remove `sasl` from `new Kafka()`."},
      {Sarama, "set `config.Net.SASL.Enable = false`."},
      {KafkaGo,
       "remove `SASLMechanism` from a reader's `kafka.Dialer`, or `SASL` from a writer's "
       "`kafka.Transport`."},
      {FranzGo, "remove `kgo.SASL`."}}},
};

}  // namespace
}  // namespace remedy_table

std::string remedy_text(Remedy remedy, Library library) {
  for (const remedy_table::Row& row : remedy_table::rows) {
    if (row.remedy == remedy && row.endings.contains(library)) {
      return std::string(row.beginning).append(row.endings.at(library));
    }
  }
  // Java and kcat have the names of librdkafka's settings.
  if (library == Library::Java || library == Library::Librdkafka) {
    const std::string text = remedy_text(remedy, Library::LibrdkafkaBinding);
    const char* prefix =
        library == Library::Java ? "Spring Boot, put `spring.kafka.properties.`" : "kcat, put `-X`";
    return text.contains('=') ? text + " In " + prefix + " before a setting." : text;
  }
  return library == Library::Unknown
             ? ""
             : remedy_text(remedy,
                           library == Library::Aiokafka ? Library::KafkaPython : Library::Unknown);
}

}  // namespace kraftlab::diagnoses
