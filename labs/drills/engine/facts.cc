#include "labs/drills/engine/facts.h"

#include <algorithm>
#include <thread>

#include "broker/base/text.h"
#include "labs/drills/engine/cluster_reader.h"
#include "labs/drills/engine/services.h"
#include "labs/drills/engine/write_records.h"
#include "labs/local/os/words.h"
#include "labs/local/services/local_services.h"

namespace kraftlab::drills {
namespace {

using Measure = ToolResult<int64_t>;

constexpr int64_t day_ms = 86'400'000;
constexpr int64_t stall_ms_max = 3000;
constexpr int64_t probe_wait_ms_max = 20'000;

// How many confirmations and shipments are missing, up to this order.
int64_t open_steps(const Ledger& ledger, int64_t last_order) {
  int64_t steps = 2 * std::max<int64_t>(0, last_order - ledger.last_placed());
  for (const auto& [number, order] : ledger.orders) {
    if (number <= last_order && order.placed_ms) {
      steps += (order.confirmation ? 0 : 1) + (order.shipped_ms.empty() ? 1 : 0);
    }
  }
  return steps;
}

Ledger await_probes(const Attempt& attempt, int64_t last_probe) {
  const int64_t deadline_ms = kafka::steady_clock_ms() + probe_wait_ms_max;
  int64_t progress_ms = 0;
  for (int64_t before = -1;;) {
    Ledger ledger = read_ledger(attempt.shop());
    const int64_t open = open_steps(ledger, last_probe);
    const int64_t now_ms = kafka::steady_clock_ms();
    progress_ms = open != std::exchange(before, open) ? now_ms : progress_ms;
    if (open == 0 || now_ms >= std::min(deadline_ms, progress_ms + stall_ms_max)) {
      return ledger;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

OrdersTopic read_orders(ClusterReader& reader) {
  const TopicMetadata* described = reader.topic("orders");
  OrdersTopic topic{.exists = described != nullptr};
  for (size_t i = 0; topic.exists && i < described->partitions.size(); ++i) {
    const int32_t partition = described->partitions[i].partition_index;
    const auto end = reader.read({"orders", partition}, [&](const kafka::ConsumedRecord& record) {
      if (const auto number = order_number_in(record.value.value_or(""))) {
        topic.numbers.insert(*number);
      }
    });
    if (end) {
      topic.end_offsets[partition] = *end;
    }
    topic.is_complete = topic.is_complete && end;
  }
  return topic;
}

class Measurer {
 public:
  Measurer(const Attempt& attempt, const Facts& facts, ClusterReader& reader)
      : attempt_(attempt), facts_(facts), reader_(reader) {}

  Measure measure(const std::vector<std::string>& words) {
    const std::string& kind = words.front();
    if (kind == "nodes") {
      return std::ssize(reader_.metadata().brokers);
    }
    if (kind == "services") {
      return std::ssize(running_shop_services(attempt_.folder()));
    }
    if (kind == "acks") {
      return probe_acks();
    }
    const std::string& name = words.at(1);
    if (kind == "setting") {
      return topic_number(name, words.at(2));
    }
    if (kind == "lost") {
      return lost_records(name, words.size() > 2 ? std::stoll(words[2]) * day_ms : INT64_MAX);
    }
    if (kind == "kilobytes") {
      return kilobytes({words.begin() + 1, words.end()});
    }
    static const std::map<std::string, Measure (Measurer::*)(const std::string&)> of_one_name = {
        {"in-sync", &Measurer::smallest_isr},
        {"limits", &Measurer::retention_limits},
        {"replication-rate", &Measurer::replication_rate},
        {"quota", &Measurer::quota},
        {"lost-keys", &Measurer::lost_keys}};
    return (this->*of_one_name.at(kind))(name);
  }

 private:
  static std::unexpected<kafka::ToolError> unreadable() {
    return kafka::tool_failure(kafka::kafka_exception, "The value cannot be read now.");
  }

  [[nodiscard]] int64_t probe_acks() const {
    int64_t acks = -1;
    for (const auto& [number, order] : facts_.ledger.orders) {
      if (number >= facts_.first_probe && order.confirmation) {
        acks = std::max(acks, order.confirmation->acks);
      }
    }
    return acks;
  }

  Measure topic_number(const std::string& topic, const std::string& name) {
    const auto value = TRY(reader_.topic_setting(topic, name));
    const auto number = kafka::parse_number<int64_t>(kafka::trim(value.value_or("")));
    return number ? Measure(*number) : unreadable();
  }

  Measure smallest_isr(const std::string& topic) {
    const TopicMetadata* described = reader_.topic(topic);
    if (described == nullptr) {
      return unreadable();
    }
    int64_t smallest = INT64_MAX;
    for (const auto& partition : described->partitions) {
      smallest = std::min<int64_t>(smallest, std::ssize(partition.isr_nodes));
    }
    return smallest;
  }

  Measure retention_limits(const std::string& topic) {
    const int64_t ms = TRY(topic_number(topic, "retention.ms"));
    const int64_t bytes = TRY(topic_number(topic, "retention.bytes"));
    return (ms >= 0 ? 1 : 0) + (bytes >= 0 ? 1 : 0);
  }

  Measure replication_rate(const std::string& topic) {
    int64_t lowest = INT64_MAX;
    for (const std::string side : {"leader", "follower"}) {
      const auto replicas =
          TRY(reader_.topic_setting(topic, side + ".replication.throttled.replicas"));
      if (replicas.value_or("").empty()) {
        continue;
      }
      for (const auto& broker : reader_.metadata().brokers) {
        const auto rate =
            TRY(reader_.broker_setting(broker.node_id, side + ".replication.throttled.rate"));
        lowest = std::min(lowest, kafka::parse_number<int64_t>(rate.value_or("")).value_or(lowest));
      }
    }
    return lowest;
  }

  // By the settings with which the service was started.
  Measure quota(const std::string& service) {
    const auto settings =
        TRY(kafka::read_client_properties(attempt_.shop() / (service + ".started")));
    return reader_.producer_quota(kafka::text_of(settings, "client.id", ""));
  }

  Measure kilobytes(const std::vector<std::string>& topics) {
    int64_t most = 0;
    for (const auto& broker : reader_.metadata().brokers) {
      auto bytes = TRY(reader_.log_bytes(broker.node_id));
      int64_t sum = 0;
      for (const std::string& topic : topics) {
        sum += bytes[topic];
      }
      most = std::max(most, sum);
    }
    return most / 1000;
  }

  // The records of the setup that the topic no longer has.
  ToolResult<std::vector<WrittenRecord>> missing_records(const std::string& topic,
                                                         std::vector<WrittenRecord> wanted) {
    const TopicMetadata* described = reader_.topic(topic);
    if (described == nullptr ||
        described->topic_id.to_string() != written_topic_id(attempt_, topic)) {
      return wanted;
    }
    std::set<int64_t> offsets;
    const int64_t end = TRY(reader_.read(
        {topic, 0}, [&](const kafka::ConsumedRecord& record) { offsets.insert(record.offset); }));
    std::erase_if(wanted, [&](const auto& record) { return offsets.contains(record.offset); });
    if (std::ranges::any_of(wanted, [&](const auto& record) { return record.offset >= end; })) {
      return unreadable();  // a new leader's high watermark has not caught up
    }
    return wanted;
  }

  Measure lost_records(const std::string& topic, int64_t age_ms_max) {
    const auto missing = TRY(missing_records(topic, written_records(attempt_, topic)));
    const int64_t now_ms = kafka::wall_clock_ms();  // after the reading, so no record is younger
    return std::ranges::count_if(
        missing, [&](const auto& record) { return now_ms - record.timestamp_ms < age_ms_max; });
  }

  Measure lost_keys(const std::string& topic) {
    std::map<std::string, WrittenRecord> by_key;
    for (const WrittenRecord& record : written_records(attempt_, topic)) {
      by_key[record.key] = record;
    }
    std::vector<WrittenRecord> last_values;
    for (const auto& [key, record] : by_key) {
      last_values.push_back(record);
    }
    const auto missing = TRY(missing_records(topic, last_values));
    return std::ssize(missing);
  }

  const Attempt& attempt_;
  const Facts& facts_;
  ClusterReader& reader_;
};

}  // namespace

DrillResult<Facts> collect_facts(const Attempt& attempt) {
  Facts facts;
  facts.last_probe = TRY(request_orders(attempt, probe_orders));
  facts.first_probe = facts.last_probe - probe_orders + 1;
  facts.ledger = await_probes(attempt, facts.last_probe);
  auto reader = ClusterReader::connect(attempt.bootstrap());
  if (!reader) {
    facts.topic.is_complete = false;
    return facts;
  }
  facts.topic = read_orders(*reader);
  Measurer measurer(attempt, facts, *reader);
  // The harm comes last. If a size was small enough, the records that it cost are gone by then.
  std::vector<Guard> guards = attempt.drill.guards;
  std::ranges::stable_sort(guards, {}, &Guard::is_harm);
  for (const Guard& guard : guards) {
    if (const Measure value = measurer.measure(split_at(' ', guard.measure))) {
      facts.measures[guard.measure] = *value;
    }
  }
  return facts;
}

}  // namespace kraftlab::drills
