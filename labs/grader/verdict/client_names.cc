#include "labs/grader/verdict/client_names.h"

#include <algorithm>
#include <iterator>

#include "protocol/api/18_api_versions.h"

namespace kraftlab {
namespace {

struct KnownClient {
  std::string_view software;  // as it calls itself in ApiVersions
  std::string_view name;
};

constexpr KnownClient known_clients[] = {{"confluent-kafka-python", "confluent-kafka"},
                                         {"kafka-python", "kafka-python"},
                                         {"kgo", "franz-go"}};

// Empty: the client has the same name, or none.
struct Name {
  const char* usual;
  const char* in[std::size(known_clients)];
};

constexpr Name known_names[] = {
    {"produce()", {"", "producer.send()", "client.Produce()"}},
    {"flush", {"", "", "client.Flush(ctx)"}},
    {"poll", {"", "", "client.PollFetches(ctx)"}},
    {"subscribe", {"", "", "kgo.ConsumeTopics"}},
    {"assign()", {"", "", "kgo.ConsumePartitions"}},
    {msgid("delivery report"),
     {msgid("the function given as on_delivery"), msgid("what producer.send() returns"),
      msgid("the function given to Produce()")}},
    {msgid("commit the offset"),
     {"consumer.commit(message=m, asynchronous=False)", "consumer.commit()",
      "client.CommitRecords()"}},
    {"partitioner", {"", "", "kgo.RecordPartitioner"}},
    {"acks=all", {"", "acks='all'", "kgo.RequiredAcks(kgo.AllISRAcks())"}},
    {"group.id", {"", "group_id", "kgo.ConsumerGroup"}},
    {"client.id", {"", "client_id", "kgo.ClientID"}},
    {"group.instance.id", {"", "group_instance_id", "kgo.InstanceID"}},
    {"auto.offset.reset", {"", "auto_offset_reset", "kgo.ConsumeResetOffset"}},
    {"enable.idempotence",
     {"", "enable_idempotence", msgid("on, without kgo.DisableIdempotentWrite")}},
    {"transactional.id", {"", "transactional_id", "kgo.TransactionalID"}},
    {"isolation.level", {"", "isolation_level", "kgo.FetchIsolationLevel"}},
    {"linger.ms", {"", "linger_ms", "kgo.ProducerLinger"}},
    {"compression.type", {"", "compression_type", "kgo.ProducerBatchCompression"}},
    {"session.timeout.ms", {"", "session_timeout_ms", "kgo.SessionTimeout"}},
    {"heartbeat.interval.ms", {"", "heartbeat_interval_ms", "kgo.HeartbeatInterval"}},
    {"max.poll.records", {"", "max_poll_records", "kgo.ShareMaxRecords"}},
    {"max.poll.interval.ms", {"", "max_poll_interval_ms", "kgo.RebalanceTimeout"}},
};

// Which of them the program used: the last that said its name, since the grader's own tools come first.
const KnownClient* client_of(const History& history) {
  const KnownClient* used = nullptr;
  for_each<kafka::ApiVersionsRequest, kafka::ApiVersionsResponse>(
      history, [&](const Exchange&, const kafka::ApiVersionsRequest& request, const auto*) {
        const auto* known =
            std::ranges::find(known_clients, request.client_software_name, &KnownClient::software);
        used = known != std::end(known_clients) ? known : used;
      });
  return used;
}

}  // namespace

Message names_in(std::string_view advice, const History& history) {
  const KnownClient* client = advice.empty() ? nullptr : client_of(history);
  if (client == nullptr) {
    return {};
  }
  std::vector<Message> found;
  for (const Name& name : known_names) {
    const char* own = name.in[client - known_clients];
    if (*own != '\0' && advice.contains(name.usual)) {
      found.push_back(msg("{} is {}", Message(name.usual, {}), Message(own, {})));
    }
  }
  return found.empty() ? Message() : msg("in {}: {}", client->name, joined(found, ", "));
}

}  // namespace kraftlab
